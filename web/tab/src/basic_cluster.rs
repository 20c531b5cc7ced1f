//! What every page needs of a cluster: its status, reads and writes, and its nodes.

use std::rc::Rc;

use js_sys::Reflect;
use wasm_bindgen_futures::spawn_local;

use crate::data::Data;
use crate::kinds::{ClusterKind, tabs};
use crate::leak;
use crate::page::window;
use crate::reset::Reset;
use crate::state::PageState;
use crate::time::Time;
use model::api::status::NODES_MAX;
use model::settings::layers::Layers;
use model::settings::{Settings, cluster_name};
use model::tab::Event;
use model::{Actor, ApiError, ClusterAction, Status, Update};

/// A cluster without the tools of tabraft's own page, which [`Cluster`](crate::Cluster) adds. `web/example` is a small page that
/// needs nothing else.
#[derive(Clone, Copy)]
pub struct BasicCluster {
    /// Reads and writes.
    pub data: &'static Data,
    pub(crate) page: &'static PageState,
    pub(crate) kind: &'static dyn ClusterKind,
    pub(crate) time: &'static Time,
    pub(crate) reset: &'static Reset,
}

impl BasicCluster {
    /// Opens this browser's cluster with this name. If there is none, creates it with this number of nodes. The tab starts those
    /// nodes that no other tab runs.
    ///
    /// Returns at once, and calls wait until the tab has joined the cluster. A page may open only one cluster. Beside the page, its
    /// server must have `www/worker_loader.js` and the build of `web/worker`.
    ///
    /// # Errors
    /// `BAD_ARGUMENT` if no cluster can have this name or size.
    pub fn open(name: &str, nodes: u64) -> Result<Self, ApiError> {
        let refuse = |wanted| ApiError::bad_argument(format!("A cluster needs {wanted}."));
        if !(1..=NODES_MAX).contains(&nodes) {
            return Err(refuse(format!("1 to {NODES_MAX} nodes")));
        }
        let settings = Settings {
            cluster: cluster_name(name).map_err(|rule| refuse(format!("a name of {rule}")))?,
            nodes,
            ..Settings::default()
        };
        let capabilities = tabs::prepare(&settings);
        let page = PageState::new(Layers::new(settings, std::iter::empty()), capabilities);
        Ok(Self::open_kind(leak(page), tabs::create))
    }

    /// Does the same for any kind of cluster, and for all settings.
    pub(crate) fn open_kind(
        page: &'static PageState,
        create: fn(&'static PageState, &'static Data, &'static Time) -> &'static dyn ClusterKind,
    ) -> Self {
        let (data, time) = (leak(Data::new(page)), leak(Time::new(page)));
        let kind = create(page, data, time);
        let cluster = Self {
            data,
            page,
            kind,
            time,
            reset: leak(Reset::new(page, kind)),
        };
        end_when_left(kind);
        spawn_local(cluster.join());
        cluster
    }

    async fn join(self) {
        let page = self.page;
        if let Err(error) = page.check_target() {
            return page.set_ready(Err(error));
        }
        if page.capabilities.reset {
            self.reset.join().await;
        }
        let result = self.kind.join().await;
        if let Err(error) = &result {
            page.notices.add_error(error);
        }
        page.set_ready(result);
        page.updates.publish(Update::Status);
    }

    /// Calls `changed` whenever the status of the nodes may have changed, for as long as the page lives.
    pub fn on_status(self, changed: impl Fn(Status) + 'static) {
        self.page.updates.subscribe(Rc::new(move |update| {
            if matches!(update, Update::Status) {
                changed(self.kind.status());
            }
        }));
    }

    /// Causes a fault or repairs one, whichever tab runs the node. For example, it crashes or restarts a node.
    ///
    /// # Errors
    /// Those of the console's call for the same action, such as `NOT_RUNNING`.
    pub async fn act(self, action: ClusterAction) -> Result<(), ApiError> {
        let control = self
            .kind
            .control()
            .ok_or_else(|| self.page.unsupported("This"))?;
        control.act(Actor::Visitor, action).await.map(drop)
    }
}

/// Browsers may keep a page that the user has left, in case they come back. WebKit suspends its
/// workers, but they keep their locks, so no other page could host these nodes. If the page is
/// shown again, it reloads, because it has missed messages.
fn end_when_left(kind: &'static dyn ClusterKind) {
    let is_kept =
        |event: &_| Reflect::get(event, &"persisted".into()).is_ok_and(|kept| kept.is_truthy());
    window::on_event("pagehide", move |event| {
        if let Some(control) = kind.control() {
            control.peers.page.writes.report();
            control.peers.tab.send(Event::Leaving);
        }
        browser::lock::stop_requests();
        if is_kept(&event) {
            kind.end();
            browser::lock::leave();
        }
    });
    window::on_event("pageshow", move |event| {
        if is_kept(&event) {
            window::reload();
        }
    });
}
