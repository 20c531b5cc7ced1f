//! The cluster as it is now, as signals. Only [`updates`] sets them.
//!
//! Views that draw the cluster get nothing from here. They get [`Shown`](crate::state::shown::Shown).

pub mod archive;
pub mod commands;
pub mod recent;
pub mod updates;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use leptos::prelude::*;
use tabraft::check::journal::Standing;

use crate::widgets::signal::set_if_changed;
use browser::clock;
use model::api::notice::Notice;
use model::archive::ArchiveStatus;
use model::experiments::ledger::Ledger;
use model::recording::message::Message;
use model::recording::point::Ending;
use model::recording::telemetry::Timer;
use model::worker::inside::DiskPage;
use tab::Cluster;
use tab::control::act::Answer;
use tab::control::endurance::Board;
use tab::kinds::facts::NodeFacts;
use tab::measure::Progress;
use tab::state::capabilities::Capabilities;

use model::api::reset::Stage;
use model::api::speed::{Figures, Load};
use model::cluster::windows::WindowStatus;
use model::protocol::simulated::{Moment, ToSimulation};
use model::settings::Settings;
use model::settings::activity::Activity;
use model::settings::layers::Differences;
use model::{Actor, ApiError, ClusterAction, Event, FaultyLink, NodeStatus, Status, Work};
use view_model::history::moment::PRESENT;
use view_model::history::pace::Pace;
use view_model::history::{History, events};
use view_model::results::row::Row;

/// The page's client of the cluster. Cheap to copy.
#[derive(Clone, Copy)]
pub struct Client(StoredValue<Cluster, LocalStorage>);

impl Client {
    pub fn new(cluster: Cluster) -> Self {
        Self(StoredValue::new_local(cluster))
    }

    pub fn cluster(self) -> Cluster {
        self.0.get_value()
    }

    /// Carries out an action of the visitor.
    pub async fn act(self, action: ClusterAction) -> Result<Answer, ApiError> {
        self.cluster().control()?.act(Actor::Visitor, action).await
    }

    /// What this kind of cluster offers.
    pub fn capabilities(self) -> Capabilities {
        self.cluster().page.capabilities
    }

    /// Sends a command to a simulated cluster. It only fails if the simulation has ended, and then
    /// the page says so.
    pub fn direct(self, command: &ToSimulation) {
        if let Err(error) = self.cluster().time.send(command) {
            leptos::logging::warn!("{}", error.message);
        }
    }
}

/// The time of a simulated cluster.
#[derive(Clone, Copy)]
pub struct VirtualTime(RwSignal<Option<Moment>>);

impl VirtualTime {
    /// Returns the default of `T` if the cluster isn't simulated, or hasn't begun.
    pub fn with<T: Default>(self, read: impl FnOnce(&Moment) -> T) -> T {
        self.0
            .with(|moment| moment.as_ref().map(read))
            .unwrap_or_default()
    }
}

/// The nodes and links, and what this page has recorded of them.
#[derive(Clone, Copy)]
pub struct Live {
    /// What the nodes and the browser's locks have said last. Buttons act on this.
    pub status: RwSignal<Status>,
    /// The cluster at the end of the record. Views draw this.
    pub present: RwSignal<Status>,
    /// Ids of the members, ascending. Changes only with the membership.
    pub members: Memo<Vec<u64>>,
    /// The nodes that are being started.
    pub starting: RwSignal<Vec<u64>>,
    pub windows: RwSignal<WindowStatus>,
    /// What is known of the nodes besides their status.
    pub facts: RwSignal<Vec<NodeFacts>>,
    pub faults: RwSignal<Vec<FaultyLink>>,
    /// Newest first.
    pub events: RwSignal<VecDeque<Arc<Event>>>,
    /// Samples of the messages that nodes have just sent to each other, and whether each was lost.
    pub just_sent: RwSignal<Vec<(Message, bool)>>,
    /// The election timer and votes of each node.
    pub timers: RwSignal<BTreeMap<u64, Timer>>,
    pub virtual_time: VirtualTime,
    pub pace: RwSignal<Pace>,
    /// That of *Keep writing*.
    pub ledger: RwSignal<Ledger>,
    /// The archive's status and its newest rows, if the cluster has one.
    pub archive: RwSignal<Option<ArchiveStatus>>,
    pub archive_rows: RwSignal<Option<DiskPage>>,
    pub endurance: RwSignal<Option<Board>>,
    /// This tab's measurement. It also notifies when that has changed a row.
    pub measuring: RwSignal<Option<Progress>>,
    /// Whether the cluster is busy, so that views are updated less often.
    pub busy: RwSignal<bool>,
    /// Drawing before this time on the ticking clock would delay a failover.
    pub rests_until_ms: StoredValue<f64>,
    /// Whether there are more calls than anybody can follow. That begins long before `busy`.
    pub has_load: RwSignal<bool>,
    /// What the signals above have shown so far.
    pub history: StoredValue<History>,
    /// The list *What happened*, oldest first. [`Results`](crate::state::results::Results) makes it.
    pub rows: RwSignal<Vec<Row>>,
    /// Notifies when it has new points, marks or commands.
    pub recorded: Trigger,
    /// Notifies when it has new writes.
    pub wrote: Trigger,
    /// Notifies when a simulated cluster has gone to another moment.
    pub jumped: Trigger,
    /// Is set after each election: whether this page had seen another leader before.
    pub elected: RwSignal<Option<bool>>,
    /// The first and the last entry whose commands the logs have room for.
    pub entries_in_view: StoredValue<Option<(u64, u64)>>,
}

impl Live {
    pub fn new(cluster: &Cluster) -> Self {
        let status = RwSignal::new(cluster.kind.status());
        let live = Self {
            status,
            present: RwSignal::new(status.get_untracked()),
            members: Memo::new(move |_| {
                status.with(|status| sorted_ids(status, |node| node.member))
            }),
            starting: RwSignal::default(),
            windows: RwSignal::new(window_status(cluster)),
            facts: RwSignal::default(),
            faults: RwSignal::new(cluster.kind.faults()),
            events: RwSignal::default(),
            just_sent: RwSignal::default(),
            timers: RwSignal::default(),
            virtual_time: VirtualTime(RwSignal::new(cluster.time.moment())),
            pace: RwSignal::default(),
            ledger: RwSignal::default(),
            archive: RwSignal::default(),
            archive_rows: RwSignal::default(),
            endurance: RwSignal::default(),
            measuring: RwSignal::default(),
            busy: RwSignal::default(),
            rests_until_ms: StoredValue::default(),
            has_load: RwSignal::default(),
            history: StoredValue::default(),
            rows: RwSignal::default(),
            recorded: Trigger::new(),
            wrote: Trigger::new(),
            jumped: Trigger::new(),
            entries_in_view: StoredValue::default(),
            elected: RwSignal::default(),
        };
        live.history.write_value().is_fine = cluster.page.capabilities.time;
        live.history.write_value().infers_points = !cluster.page.capabilities.control;
        live.history.write_value().writes.is_shared = cluster.page.capabilities.disks;
        live.add_events(cluster.page.events.since(0));
        live
    }

    /// Adds the present state to the history.
    pub fn record(self) {
        let now_ms = clock::cluster_ms();
        let (status, faults) = (self.status.read_untracked(), self.faults.read_untracked());
        self.history.write_value().record(now_ms, &status, &faults);
    }

    /// The leader, a checksum of the nodes' states and epochs, and how many links are faulty.
    pub fn situation(self) -> (u64, u64, usize) {
        let status = self.status.read();
        let numbers = status.nodes.iter().flat_map(|node| {
            [
                node.state as u64,
                node.epoch,
                node.member.into(),
                node.voters.len() as u64,
            ]
        });
        (
            status.leader,
            numbers.fold(0, |sum, number| sum.wrapping_mul(31).wrapping_add(number)),
            self.faults.read().len(),
        )
    }

    /// The status, in which a member with an erased disk has already failed, although it hasn't tried to start yet. It also says
    /// which disks were damaged, which only the recording knows.
    pub fn status_with_wiped(self) -> Status {
        self.recorded.track();
        let mut status = self.status.get();
        status.mark_wiped(|id| self.history.read_value().is_wiped(id, PRESENT));
        let present = self.present.read();
        for node in &mut status.nodes {
            node.as_of = present
                .node(node.id)
                .map_or(node.as_of, |known| known.as_of);
        }
        status
    }

    /// Whether a node has crashed. To Raft, the end of a tab is a crash.
    pub fn has_crashed(self, id: u64) -> bool {
        matches!(
            self.history.read_value().ending(id, PRESENT),
            Ending::Crashed | Ending::TabClosed
        )
    }

    fn update_present(self) {
        let present = self
            .history
            .read_value()
            .fold(self.status.get_untracked(), PRESENT);
        set_if_changed(self.present, present);
    }

    /// Redraws the views of the record. The map and the logs must not stay behind them.
    fn redraw(self) {
        self.update_present();
        self.recorded.notify();
    }

    /// `new` is oldest first.
    fn add_events(self, new: Vec<Event>) {
        for event in &new {
            self.history.write_value().on_event(event);
        }
        self.redraw();
        self.events.update(|list| events::add(list, new));
    }
}

/// What the client reports about itself. None of it is recorded. Views take the one signal that
/// they show.
#[derive(Clone, Copy)]
pub struct Reports {
    pub notices: RwSignal<Vec<Notice>>,
    /// Any tab can change them.
    pub settings: RwSignal<Settings>,
    /// What forms show. A measurement's conditions aren't in them.
    pub editable: RwSignal<Settings>,
    pub differences: RwSignal<Differences>,
    /// What runs in any tab.
    pub activities: RwSignal<Vec<Activity>>,
    /// A long operation in progress.
    pub work: RwSignal<Option<Work>>,
    /// Whether the operations of this tab are linearizable.
    pub verdict: RwSignal<Standing>,
    /// The latest result of `bench`.
    pub measured: RwSignal<Option<(Load, Figures)>>,
    /// The progress of a full reset, once one has begun.
    pub reset: RwSignal<Option<Stage>>,
}

impl Reports {
    pub fn new(cluster: &Cluster) -> Self {
        Self {
            notices: RwSignal::new(cluster.page.notices.list()),
            settings: RwSignal::new(cluster.page.settings()),
            editable: RwSignal::new(cluster.page.settings()),
            differences: RwSignal::default(),
            activities: RwSignal::default(),
            work: RwSignal::new(cluster.page.progress.get()),
            verdict: RwSignal::new(cluster.data.verdict()),
            measured: RwSignal::new(None),
            reset: RwSignal::new(cluster.reset.stage()),
        }
    }
}

fn window_status(cluster: &Cluster) -> WindowStatus {
    let control = cluster
        .kind
        .control()
        .filter(|_| cluster.page.capabilities.disks);
    control
        .map(|control| control.windows.status())
        .unwrap_or_default()
}

/// Ids of the nodes that `wanted` selects, ascending.
pub fn sorted_ids(status: &Status, wanted: impl Fn(&NodeStatus) -> bool) -> Vec<u64> {
    let nodes = status.nodes.iter().filter(|node| wanted(node));
    let mut ids: Vec<u64> = nodes.map(|node| node.id).collect();
    ids.sort_unstable();
    ids
}
