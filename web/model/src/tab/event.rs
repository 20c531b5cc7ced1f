//! Everything that can happen to a tab, and everything that the tab does in response.

use std::collections::BTreeSet;

use crate::account::list::Deed;
use crate::api::notice::Cause;
use crate::cluster::state::{ClusterRecord, ClusterState};
use crate::protocol::messages::{FromWorker, NodeCall, Reply, TabMessage, ToWorker};
use crate::protocol::names::TabId;
use crate::recording::turn::Turn;
use crate::settings::Settings;
use crate::settings::merged::Links;
use crate::{ApiError, NodeStatus, Update};

/// Identifies one of this tab's workers. It is never used again.
pub type WorkerId = u64;

pub enum Event {
    /// A button, a script or a longer procedure has given the command with this number. It gets one [`Action::Answer`].
    Command(u64, Command),
    /// Another tab, or a node's worker in any tab, has sent this.
    Message(TabId, TabMessage),
    /// A worker of this tab has sent this, at a time in Unix milliseconds.
    Worker(WorkerId, FromWorker, f64),
    /// The lock of an [`Action::Watch`] is free.
    Released(Lock),
    /// The answer to [`Action::QueryLocks`].
    Locks(u64, Result<Locks, ApiError>),
    /// It is time to query the locks. Only a room sends this, because its locks can't be watched.
    Poll,
    /// The answer to [`Action::ReadRecord`]. It has `None` if the record was deleted.
    RecordRead(u64, Result<Option<ClusterRecord>, ApiError>),
    /// The answer to [`Action::MarkStopped`].
    Marked(u64, Result<(), ApiError>),
    /// The answer to [`Action::ReadDisk`].
    DiskRead(u64, Reply),
    Configured(Box<Setup>),
    Timer(Timer),
    /// A simulation says which nodes run, and whether its scenario has cut links.
    Simulated {
        running: BTreeSet<u64>,
        has_cuts: bool,
    },
    /// The page is being closed, reloaded or left.
    Leaving,
    /// The page must run no more nodes, because its data is about to be deleted or replaced, or the browser suspends it.
    Close,
}

/// What the rest of the page can ask for.
#[derive(Debug)]
pub enum Command {
    /// Start a node in this tab. If the visitor had stopped it, this undoes that.
    Start(u64),
    /// Start a node in that tab. If the tab is closed or doesn't do it in time, start the node here.
    StartIn(u64, TabId),
    /// Start a node in this tab on the page's own initiative. If the visitor turns out to have stopped it, it stops again.
    Host(u64),
    /// Start a node here as soon as its lock is free, and ask its host to hand it over.
    TakeOver(u64),
    /// Hand a node over on request, although this tab's URL names it. That lasts until the visitor starts the node here again.
    Unpin(u64),
    /// Terminate this tab's worker of a node without counting that as a crash, for example because its start hangs.
    Abandon(u64),
    /// Record that a node must stay stopped, and then shut it down.
    Stop(u64),
    /// Only change the record, so that no tab restarts a node, or so that tabs may do that again.
    MarkStopped(u64, bool),
    /// Take a call to the node's host, in whichever tab that is. Without a timeout, it has the usual one.
    Call {
        node: u64,
        call: NodeCall,
        timeout_ms: Option<u32>,
    },
    /// All nodes have just started here, so let one campaign without waiting for its election timeout.
    Elect,
    /// Answered when the state agrees with the locks as they are now.
    QueryLocks,
    /// Answered when the state has the cluster record as it is now.
    ReadRecord,
    /// Answered when the state includes this.
    Learn(Finding),
}

/// What the page has found out in other ways than through events.
#[derive(Debug)]
pub enum Finding {
    /// A node has answered a request for its status. The turn is its last one before that request.
    Status(Box<NodeStatus>, Turn),
    /// The recording of another tab has this epoch of a node, and not its end.
    Epoch { node: u64, epoch: u64 },
    /// This tab exists, and its end must be noticed.
    Tab(TabId),
    /// A node's disk has a fault that keeps it from starting.
    Failure(u64, ApiError),
    /// A node's last failure no longer counts, because another tab is about to try it.
    Retry(u64),
    /// A node's disk has turned out to be empty.
    Empty(u64),
    /// A node's disk was emptied at this time, in Unix milliseconds.
    Wiped(u64, f64),
    /// A simulation has gone to another moment, at which this was the state.
    Jump(Box<ClusterState>),
}

/// The tab must carry out its actions in order.
#[derive(Debug)]
pub enum Action {
    /// Start a worker. Its first message is [`FromWorker::Ready`].
    Spawn(WorkerId),
    Post(WorkerId, ToWorker),
    Terminate(WorkerId),
    /// Send this to all other tabs.
    Send(TabMessage),
    /// Queue for a lock in shared mode, and release it at once.
    Watch(Lock),
    QueryLocks(u64),
    ReadRecord(u64),
    /// Change the cluster record.
    MarkStopped {
        number: u64,
        node: u64,
        is_stopped: bool,
    },
    /// Carry out a call that reads a database, which needs no help from the node.
    ReadDisk {
        number: u64,
        node: u64,
        call: NodeCall,
    },
    /// Replace this timer, if it is already set.
    SetTimer {
        timer: Timer,
        after_ms: u32,
    },
    ClearTimer(Timer),
    Answer(u64, Reply),
    /// The state has changed, so the client may have to ask another node, and views must be told.
    Changed,
    Publish(Update),
    /// Add an event to this tab's list.
    Log(crate::Event),
    /// Add this to the list of what was done, in all tabs.
    Noticed(Deed),
    Notice(Cause, String),
    /// A node now runs in this tab.
    Started(u64),
    /// This tab's worker of a node is gone, with the error if it gave up.
    Ended(u64, Option<ApiError>),
    /// The state has a newer cluster record. If a restore has just finished, this has each old id with its new one.
    RecordChanged(Vec<(u64, u64)>),
    /// Write into the cluster record that a node's addition is committed.
    RecordJoined(u64),
}

/// A lock whose release means that its holder has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lock {
    /// The [lock that a node's host holds for pages](crate::protocol::names::alive_lock_for_pages). The number tells this
    /// request from earlier ones.
    Host { node: u64, number: u64 },
    /// The [lock of another tab](crate::protocol::names::alive_lock_of_tab).
    Tab(TabId),
}

/// The locks of all nodes at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Locks {
    /// The nodes whose [own lock](crate::protocol::names::node_lock) is held. No other worker can start them.
    pub taken: BTreeSet<u64>,
    /// The nodes for whose own lock a worker waits.
    pub awaited: BTreeSet<u64>,
    /// The nodes whose [`Lock::Host`] is held. A worker takes it just after the node's own lock.
    pub hosted: BTreeSet<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// The open command with this number must be answered now.
    Deadline(u64),
    /// That command has waited long enough in its current step.
    Step(u64),
    /// This node's worker has released its lock, and should have said why by now.
    LastMessage(u64),
    /// This node's pause is over.
    Resume(u64),
    /// A lock that can't be watched may be free by now.
    Locks,
    /// A node that is down is due to be started.
    Revival,
    /// A spare worker may start.
    Spare,
    /// Nodes in other tabs may have been silent for too long.
    Silence,
}

impl Timer {
    /// Whether it gives up on something. Such a timer must not count the time in which the browser was suspended.
    pub fn is_time_limit(self) -> bool {
        matches!(
            self,
            Self::Deadline(_) | Self::Step(_) | Self::LastMessage(_)
        )
    }
}

/// What the tab needs to know of the settings and the links. Other parts of the page own them.
#[derive(Clone, Default)]
pub struct Setup {
    pub settings: Settings,
    pub links: Links,
    /// The nodes whose disks this tab can open. `None` for all.
    pub disks: Option<Vec<u64>>,
}
