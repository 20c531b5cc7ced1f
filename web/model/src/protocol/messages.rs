//! The messages between a page and its workers, and those between tabs.
//!
//! Pages and workers use `postMessage`; tabs use the channel `tabraft:<cluster>:tabs`. Both carry
//! plain JavaScript objects, and anything without one of these shapes is dropped. Data and Raft
//! messages don't go this way, but in envelopes ([`tabraft::wire`]).

use serde::{Deserialize, Serialize};

use crate::ApiError;
use crate::account::list::Done;
use crate::account::write_log::WriteReport;
use crate::api::faults::{DiskFault, FaultyLink};
use crate::api::status::NodeStatus;
use crate::archive::{ArchiveStatus, RestoreStatus};
use crate::experiments::ledger::Ledger;
use crate::outcome::search::{Finding, Search};
use crate::protocol::names::TabId;
use crate::recording::command::CommandAt;
use crate::recording::entry::EntryAt;
use crate::recording::event::Occurrence;
use crate::recording::point::{Ending, Point};
use crate::recording::telemetry::{Heartbeat, Telemetry};
use crate::recording::turn::AsOf;
use crate::settings::change::{Conditions, Live};
use crate::settings::merged::Links;
use crate::settings::{Durability, layers};
use crate::worker::inside::{DiskPage, DiskQuery, Memory};

/// The version of the messages between page and worker: raise it when one of them changes. Both
/// must come from the same build, but a cached worker can be older than its page.
pub const BUILD: &str = concat!(env!("CARGO_PKG_VERSION"), "+21");

/// Everything that a worker needs to host a node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Assignment {
    pub cluster: String,
    /// The cluster's identity, as 16 hex digits.
    pub identity: String,
    pub node: u64,
    pub tab: TabId,
    pub durability: Durability,
    pub conditions: Conditions,
    pub live: Live,
    /// Whether hosts can read each other's disks.
    pub shared_store: bool,
    /// If the cluster has an archive: the first id that no restore has replaced.
    pub archive_first_id: Option<u64>,
    pub faults: Vec<FaultyLink>,
    /// Whether to wait for the node's lock if another host holds it, or to give up.
    pub wait: bool,
}

/// Tells a spare worker to host a node if its host dies.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Order {
    pub assignment: Assignment,
    /// Whether to read in advance what its host writes.
    pub read_ahead: bool,
}

/// What a page or another tab can ask a running node to do.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum NodeCommand {
    Configure(Live),
    /// Take a snapshot. Returns its index once it is durable.
    Snapshot,
    /// Transfer leadership to this member.
    Transfer(u64),
    Disk(DiskFault),
    /// Return the log entry at an index, and when it went through each step here.
    Entry(u64),
    /// Return the keys that the last applied entries write, newest first.
    NewestKeys,
    /// Return the commands of the entries from one index to another.
    Commands(u64, u64),
    /// Return what it has in memory, with the last entries up to an index or to the end of its log.
    Memory(Option<u64>),
    /// Return by how many ticks slow writes still lengthen its election timeout.
    ExtraTimeout,
    /// Return some keys that no load or speed test has written.
    OtherKeys,
    /// Return what the node knows about a write that got no answer.
    FindWrite(Search),
}

/// The result of a [`NodeCommand`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum CommandResult {
    Nothing,
    Index(u64),
    /// The node has started, with this owner epoch.
    Epoch(u64),
    /// The command took effect at this time, in Unix milliseconds.
    DoneAt(f64),
    Entry(Box<EntryAt>),
    Keys(Vec<String>),
    Commands(Vec<CommandAt>),
    Memory(Box<Memory>),
    Disk(Box<DiskPage>),
    Ticks(usize),
    Finding(Finding),
    /// A status is serialized for scripts, which leaves out the two flags.
    Archive {
        status: Box<ArchiveStatus>,
        has_remains: bool,
        is_ahead: bool,
    },
}

/// The result of a call, from a worker or from another tab.
pub type Reply = Result<CommandResult, ApiError>;

/// The number of the call that starts a node: [`ToWorker::Host`] or [`ToWorker::StandBy`]. Its
/// reply is [`CommandResult::Epoch`], or `ALREADY_RUNNING` if another host has the node.
pub const START_CALL: u64 = 0;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct DiskRequest {
    pub cluster: String,
    /// The cluster's identity, as 16 hex digits.
    pub identity: String,
    pub node: u64,
    pub query: DiskQuery,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum ToWorker {
    Host(Box<Assignment>),
    /// Host whichever of these nodes loses its host first. Replaces the previous list.
    StandBy(Vec<Order>),
    /// Answered with the [`FromWorker::Reply`] that has the same number.
    Call(u64, WorkerCall),
    /// For a worker without a node. Answered with one [`FromWorker::Reply`].
    ReadDisk(DiskRequest),
}

/// What a page can ask of a worker whose node runs.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum WorkerCall {
    /// Hand over leadership, finish the current write, and release the lock and the database.
    Stop,
    Pause,
    Resume,
    /// There is no leader: campaign at once.
    Campaign,
    /// The faulty links and the settings have changed.
    Update(Vec<FaultyLink>, Live, Conditions),
    Command(NodeCommand),
}

/// A worker posts it as a pair with the time in Unix milliseconds, because a busy tab handles it much later.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum FromWorker {
    /// The worker's first message.
    Ready {
        build: String,
    },
    Reply(u64, Reply),
    /// Another host has the node's lock, and this one is waiting for it.
    Waiting,
    /// This spare has taken a node whose host has died, and is starting it.
    Took(u64),
    /// The node slept so long that it must be ended and restarted from its disk.
    Overslept {
        ms: f64,
    },
    Failed(ApiError),
}

/// A page that follows the nodes sends this after each request, if they are to record heartbeats.
pub const WANTS_HEARTBEATS: &str = "heartbeats";
/// A page sends this to make each node report the next heartbeat that it receives.
pub const WANTS_SAMPLE: &str = "sample";

/// What is sent on the tabs' channel.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct TabEnvelope {
    pub protocol: u32,
    /// The cluster's identity.
    pub identity: String,
    pub from: TabId,
    #[serde(rename = "word")]
    pub message: TabMessage,
}

/// The version of the messages between tabs. `tests/core/protocol.rs` fails if they change and this doesn't.
pub const TAB_PROTOCOL: u32 = 26;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum TabMessage {
    /// From a new tab. Workers answer with their status, and tabs with the faults they know.
    Hello,
    /// From a worker: the status of its node. `from` is the tab that hosts it.
    Status(Box<NodeStatus>, Telemetry, AsOf),
    /// From a worker: what has happened since the last of these.
    Points(#[serde(with = "crate::recording::packed_points")] Vec<Point>),
    /// From a worker: the answer to [`WANTS_SAMPLE`].
    Heartbeat(Heartbeat),
    /// From a worker: an event.
    Event {
        node: u64,
        term: u64,
        at_ms: f64,
        what: Occurrence,
    },
    /// From a page: its worker of this node is gone, and why if it gave up. A worker that never ran the node has no `end`,
    /// nor has a simulated node.
    Ended {
        node: u64,
        end: Option<End>,
        problem: Option<ApiError>,
    },
    /// From a page, for a new tab: this node doesn't run, and ran there last.
    Hosted { node: u64 },
    /// The links' faults, as far as this tab knows them.
    Links(Links),
    /// A change of the settings, or of what runs.
    Settings(layers::Message),
    /// The origin's record of the cluster has changed.
    Record,
    /// The sender is about to record that a node is stopped, or no longer is. If it ends before it can say that it has, the
    /// other tabs must read the record.
    Marking,
    /// The record now says that `node` was stopped on purpose, or no longer says so. This is
    /// announced because a tab that would revive the node has no time to read the record.
    Stopped { node: u64, stopped: bool },
    /// Asks this tab to close.
    Close { tab: TabId },
    /// This tab should start a node, unless it gets this message only after that time, in Unix milliseconds.
    Restart {
        tab: TabId,
        node: u64,
        until_ms: f64,
    },
    /// The sender is this node's window, or else an ordinary page.
    Window {
        node: Option<u64>,
        /// When a node last left the sender for a window, in Unix milliseconds. It is 0 if none has.
        departure_ms: u64,
    },
    /// The nodes return from their windows: to this tab, or else to the sender.
    BringBack { tab: Option<TabId> },
    /// Asks all nodes' windows to close once their nodes have left.
    CloseWindows,
    /// This tab should hand a node over on request, even if it was opened for it.
    Release { tab: TabId, node: u64 },
    /// New nodes are about to take the place of all.
    Replacing,
    /// A restore from the archive has taken a step.
    Restore(RestoreStatus),
    /// The ledger of *Keep writing* has changed.
    Ledger(Ledger),
    /// An action has begun or ended in the sender, or the sender has noticed what the browser did.
    Acted(Box<Done>),
    /// What has become of the sender's writes, as of a time on the recording's clock.
    Writes(f64, Box<WriteReport>),
    /// All data of this node was deleted.
    Wiped { node: u64, at_ms: f64 },
    /// To the tab that runs this epoch of `node`. It must answer within `timeout_ms`. Without an epoch, a tab first sends an
    /// [`Offer`](Self::Offer), except for a hand-over.
    Call {
        id: u64,
        node: u64,
        epoch: Option<u64>,
        call: NodeCall,
        timeout_ms: u32,
    },
    /// To tab `to`: the result of its call. That tab sends it itself to withdraw the call.
    Result { to: TabId, id: u64, result: Reply },
    /// To tab `to`: the sender has a worker for which that tab's call may be meant.
    Offer { to: TabId, id: u64 },
    /// This tab, and no other, should carry out the sender's call.
    Accept { tab: TabId, id: u64 },
}

/// How and when an epoch of a node has ended. The time is in Unix milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct End {
    pub epoch: u64,
    pub ending: Ending,
    pub at_ms: f64,
}

/// What a page can ask of the tab that hosts a node.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum NodeCall {
    /// Only for a simulated cluster: other nodes are started by the tab that is to host them.
    Start,
    Stop,
    Crash,
    Pause {
        ms: Option<f64>,
    },
    Resume,
    /// Stop, so that another tab can host the node.
    HandOver,
    /// Answered once the worker knows all links and settings that were announced before.
    Sync,
    Do(NodeCommand),
    /// The tab reads the node's disk for the caller.
    ReadDisk(DiskQuery),
    /// The same for the archive's rows, and for its status.
    ReadArchive(DiskQuery),
    ArchiveStatus {
        must_verify: bool,
    },
}
