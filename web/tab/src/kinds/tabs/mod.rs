//! A cluster whose nodes run in the tabs of this browser.
//!
//! This module joins the other tabs, and `hosting.rs` decides what this tab hosts.

mod hosting;

use futures_util::future::{join, ready};

use super::{ClusterKind, KindFuture, log_guard};
use crate::control::Control;
use crate::control::backend::Backend;
use crate::data::Data;
use crate::page::{address, lesson_cluster, lost_cluster, popup, reload, stored_data};
use crate::state::PageState;
use crate::state::capabilities::{Capabilities, Words};
use crate::tabs::tab_name;
use crate::time::Time;
use crate::workers;
use browser::frame;
use browser::lock::{self, Mode};
use model::api::notice::Cause;
use model::api::status::NODES_MAX;
use model::protocol::names;
use model::recording::event::Occurrence;
use model::settings::Durability;
use model::settings::{Hosting, Settings};
use model::{ApiError, Change, Code};
use storage::registry::{self, ClusterRecord};

/// How much of this cluster's name the name of a similar one begins with.
const NAME_KEPT_MAX: usize = 58;

pub const CAPABILITIES: Capabilities = Capabilities {
    control: true,
    logs: true,
    details: true,
    disks: true,
    time: false,
    users: false,
    reset: true,
    words: Words {
        place: "",
        nodes: "",
        position: "index",
        measured: "tabraft",
        link: "In another browser, it opens a new cluster with the same size, settings and experiment. \
         Your data stays here.",
        refusal: "",
    },
};

struct TabCluster {
    control: &'static Control,
    data: &'static Data,
}

struct TabBackend;

impl Backend for TabBackend {}

pub fn prepare(settings: &Settings) -> Capabilities {
    // A new window has a copy of its opener's session storage.
    if popup::is_ours() && reload::is_new_visit() {
        stored_data::forget_session();
    }
    if settings.host != Hosting::None {
        workers::load_program();
    }
    CAPABILITIES
}

pub fn create(
    page: &'static PageState,
    data: &'static Data,
    time: &'static Time,
) -> &'static dyn ClusterKind {
    let control = Control::new(page, time, &TabBackend);
    crate::leak(TabCluster { control, data })
}

impl ClusterKind for TabCluster {
    fn join(&'static self) -> KindFuture<'static, ()> {
        Box::pin(async {
            // The nodes start meanwhile. No tab sends them a write before it has joined.
            let guard = log_guard::wait(self.control.peers.page);
            let (joined, ()) = join(self.join_tabs(), guard).await;
            match joined {
                Err(error) => Err(explain(storage::quota::explain(error).await)),
                joined => joined,
            }
        })
    }

    fn control(&self) -> Option<&'static Control> {
        Some(self.control)
    }

    fn link<'a>(&'a self, experiment: Option<&'a str>) -> KindFuture<'a, String> {
        Box::pin(ready(self.link_to_similar(experiment)))
    }
}

impl TabCluster {
    async fn join_tabs(&self) -> Result<(), ApiError> {
        let (control, peers, page) = (self.control, self.control.peers, self.control.peers.page);
        let former = reload::hosted_before(&page.name);
        lesson_cluster::note_if_new(page).await;
        let url = page.settings();
        let record = registry::open_or_create(&page.name, url.nodes, url.archive, url.durability);
        let (record, tab_name) = join(record, tab_name::claim(&page.name, &former.tab)).await;
        let record = record?;
        if lost_cluster::remember(&page.name, record.identity) {
            page.notices.add(
                Cause::LostCluster,
                &format!(
                    "This browser had a cluster “{}” before, but its data is gone. This is a new, \
                 empty cluster.",
                    page.name
                ),
            );
        }
        lost_cluster::on_replaced(&page.name, record.identity, || control.on_replacing());
        if let Some(error) = reload::take_error(&page.name) {
            page.notices.add_error(&error);
        }
        if let Some(notice) = reload::take_notice(&page.name) {
            page.notices.add(Cause::NewNodes, &notice);
        }
        follow_record(page, &record);
        if record.is_replaced(1) {
            control.delete_replaced();
        }
        control.settings.restore(record.identity);
        // If there are no locks, later steps report that. It matters more than the missing name.
        let tab_name = tab_name.unwrap_or_default();
        control.join(self.data, record.clone(), &tab_name)?;
        // A duplicate of a tab gets another name.
        if reload::is_reload() && tab_name == names::tab_name(&former.tab) {
            for id in former.hosted {
                peers.report(id, Occurrence::TabReloaded(tab_name.clone()));
            }
        }
        control.follow_nodes();
        join(self.hold_tab_lock(), peers.query_locks()).await;
        control.windows.join();
        join(
            hosting::decide(control, &record),
            control.counter.join(self.data),
        )
        .await
        .0
    }

    /// Holds this tab's lock until the page ends. Its release tells the other tabs that this tab's nodes have ended with it.
    async fn hold_tab_lock(&self) {
        let peers = self.control.peers;
        let Some(connection) = peers.connection() else {
            return;
        };
        let name = names::alive_lock_of_tab(&peers.page.name, &connection.tabs.tab);
        // Without locks, no node can start here, and that is reported.
        if let Ok(held) = lock::acquire(&name, Mode::Wait).await {
            crate::leak(held);
        }
    }

    /// The similar cluster has the same settings and number of voters, but no data. It has a name
    /// of its own, because the other person may have a cluster with this one's.
    fn link_to_similar(&self, experiment: Option<&str>) -> Result<String, ApiError> {
        let (state, mut settings) = (
            self.control.peers.state(),
            self.control.peers.page.layers().own(),
        );
        settings.nodes = (state.voters().len() as u64).clamp(1, NODES_MAX);
        let name = &settings.cluster[..settings.cluster.len().min(NAME_KEPT_MAX)];
        settings.cluster = format!(
            "{name}-{}{:04x}",
            settings.nodes, state.record.identity as u16
        );
        let mut parameters = settings.unusual();
        // It names defaults too, because that cluster stores changes for the next time that the link is opened.
        let live = Change::to(&settings);
        parameters.retain(|(name, _)| *name != "nodes" && !live.has(name));
        parameters.extend(settings.values().filter(|(name, _)| live.has(name)));
        parameters.extend(address::experiment_parameter(experiment)?);
        parameters.push(("nodes", settings.nodes.to_string()));
        address::with(&parameters)
    }
}

/// A cluster gets its archive and its durability when it is created. A URL can't change them later.
fn follow_record(page: &PageState, record: &ClusterRecord) {
    let url = page.settings();
    if url.archive && record.archive.is_none() {
        page.notices.add(
            Cause::BadParameter,
            "This cluster was made without an archive. To get one, save a backup from the cluster's menu, and restore that file with an archive.",
        );
    }
    if record.durability == Durability::Relaxed {
        page.notices.add(
            Cause::Relaxed,
            "This cluster was created with relaxed durability, so a power cut can undo acknowledged writes.",
        );
    } else if url.durability == Durability::Relaxed {
        page.notices.add(
            Cause::BadParameter,
            "The URL says durability=relaxed, but only a new cluster can be relaxed. This cluster keeps flushing every write to disk.",
        );
    }
    page.settings.borrow_mut().overrule(|settings| {
        settings.archive = record.archive.is_some();
        settings.durability = record.durability;
    });
}

/// Explains why the page has no cluster, and what works instead. If the page is in a frame, that is
/// why the browser refused something.
fn explain(error: ApiError) -> ApiError {
    let is_refusal = matches!(
        error.code,
        Code::Browser | Code::LockError | Code::NoLocks | Code::NoStorage | Code::StorageError
    );
    if !is_refusal {
        return error;
    }
    if let Some(address) = frame::own_address() {
        return ApiError::new(error.code, frame::sentence(&address));
    }
    match address::with(&[("engine", "sim".to_owned())]) {
        Ok(link) => ApiError::new(
            error.code,
            format!(
                "{} A simulated cluster works without it: {link}",
                error.message
            ),
        ),
        Err(_) => error,
    }
}
