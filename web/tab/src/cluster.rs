//! Opens the cluster that the page's URL names, and offers its handles.

use js_sys::Reflect;
use wasm_bindgen_futures::spawn_local;

use crate::activities::Activities;
use crate::control::Control;
use crate::data::Data;
use crate::kinds::room::server::{self, Room};
use crate::kinds::room::teacher::Teacher;
use crate::kinds::{self, ClusterKind};
use crate::leak;
use crate::load::LoadGenerator;
use crate::measure::Measure;
use crate::moving::Moving;
use crate::page::{address, lesson_cluster, popup, window};
use crate::repeat::Repeat;
use crate::reset::Reset;
use crate::runs::Runs;
use crate::state::PageState;
use crate::time::Time;
use model::api::notice::Cause;
use model::settings::layers::Layers;
use model::tab::Event;
use model::{ApiError, Status, Update};

/// The page's buttons and `window.tabraft` both call these handles.
#[derive(Clone, Copy)]
pub struct Cluster {
    pub page: &'static PageState,
    pub kind: &'static dyn ClusterKind,
    pub data: &'static Data,
    pub time: &'static Time,
    pub activities: Activities,
    pub load: &'static LoadGenerator,
    pub measure: &'static Measure,
    pub runs: &'static Runs,
    pub reset: &'static Reset,
    /// The experiment of the link that has opened this page, if it has one.
    pub repeat: Option<&'static Repeat>,
}

impl Cluster {
    /// Returns at once. Calls wait until the page has joined the cluster.
    pub fn open() -> Self {
        let mut address = address::read_and_watch();
        let (mut settings, notices, repeat) = match Repeat::open(&address) {
            Some((settings, repeat)) => {
                // The plan alone decides the cluster and its settings.
                address = Default::default();
                (settings, Vec::new(), repeat.map(leak))
            }
            None => {
                let (settings, notices) = address.settings();
                (settings, notices, None)
            }
        };
        // A node's window may have gone on to another page.
        if settings.own_node().is_none() {
            popup::rename("");
        }
        let capabilities = kinds::prepare(&mut settings);
        window::announce_engine(settings.engine.name());
        let page = leak(PageState::new(
            Layers::new(settings, address.names()),
            capabilities,
        ));
        notices
            .into_iter()
            .for_each(|notice| page.notices.add(Cause::BadParameter, &notice));
        let (data, time) = (leak(Data::new(page)), leak(Time::new(page)));
        let kind = kinds::create(page, data, time);
        let activities = Activities::new(page, kind.control());
        let load = leak(LoadGenerator::new(page, data, activities));
        let runs = leak(Runs::new(page, time));
        let reset = leak(Reset::new(page, kind, load));
        let measure = leak(Measure::new(page, data, activities, kind.control()));
        measure.watch();
        end_when_left(kind);
        spawn_local(async move {
            if let Err(error) = page.check_target() {
                return page.set_ready(Err(error));
            }
            if capabilities.reset {
                reset.join().await;
            }
            let result = kind.join().await;
            if let Err(error) = &result {
                page.notices.add_error(error);
            }
            page.set_ready(result);
            page.updates.publish(Update::Status);
            if repeat.is_some() {
                lesson_cluster::delete_temporary(&page.name).await;
            }
        });
        Self {
            page,
            kind,
            data,
            time,
            activities,
            load,
            measure,
            runs,
            reset,
            repeat,
        }
    }

    /// The status, after asking every member.
    pub async fn fresh_status(self) -> Result<Status, ApiError> {
        self.page.ready().await?;
        self.kind.refresh().await?;
        Ok(self.kind.status())
    }

    /// Fails with `UNSUPPORTED` if this page can't control the nodes.
    pub fn control(&self) -> Result<&'static Control, ApiError> {
        self.kind
            .control()
            .ok_or_else(|| self.page.unsupported("This"))
    }

    /// Fails like [`Cluster::control`].
    pub fn moving(&self) -> Result<Moving, ApiError> {
        let Self {
            page, data, load, ..
        } = *self;
        let snapshots = self.control()?.snapshots;
        Ok(Moving {
            page,
            data,
            load,
            snapshots,
        })
    }

    /// Fails like [`Cluster::control`].
    pub fn teacher(&self) -> Result<Teacher, ApiError> {
        self.control().map(Teacher::new)
    }

    /// The room and its devices, if the cluster is in one.
    pub fn room(&self) -> Option<Room> {
        server::room().map(std::rc::Rc::unwrap_or_clone)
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
