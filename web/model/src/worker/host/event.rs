//! Everything that can happen to a node's worker, and everything that the worker does in response.

use std::rc::Rc;

use tabraft::wal::WriteBatch;
use tabraft::wire::{Address, Envelope, NodeId};

use super::backlog::Pending;
use super::publisher::{Audience, Subscription};
use crate::archive::{Request, Response};
use crate::protocol::messages::{FromWorker, Reply, TabMessage, WorkerCall};
use crate::recording::turn::Turn;
use crate::{ApiError, DiskFault};

#[derive(Debug)]
pub enum Event {
    /// A client or another node has sent these bytes. They are dropped if too many inputs wait.
    Message(Vec<u8>),
    /// It is the turn of an input in the backlog. The host gives itself this event.
    Waited(Pending),
    /// The page has made a call with this number. It gets one reply, unless the node ends first.
    Call(u64, WorkerCall),
    /// A tab wants to know more about the node.
    Subscription(Subscription),
    /// The time of the last [`Action::SetTimer`] has come.
    Timer,
    /// The time of [`Action::SetHandoverTimer`] has passed.
    HandoverTimeout,
    /// The answer to [`Action::Again`].
    Again,
    /// The batch of [`Action::Write`] is durable. An injected fault may have been used up, so this has what is left of it.
    Written(DiskFault),
    /// That batch couldn't be written, even with retries. The node ends.
    WriteFailed(ApiError),
    /// The answer to [`Action::Fetch`]. The body is `None` if there is no such snapshot.
    Fetched {
        from: NodeId,
        index: u64,
        body: Result<Option<Vec<u8>>, ApiError>,
    },
    /// The answer to [`Action::ReadSnapshot`]. The body is `None` if there is no such snapshot.
    SnapshotRead {
        call: u64,
        index: u64,
        body: Result<Option<Vec<u8>>, ApiError>,
    },
    /// The answer to [`Action::Archive`].
    Archived(Result<Response, ApiError>),
    /// This worker has got the lock that [`Action::WatchLeader`] waits for, so that leader's worker has ended.
    LeaderCrashed(NodeId),
    /// The answer to [`Action::ReadLog`]. `is_whole` says that the log has no older records.
    LogRead {
        leader: NodeId,
        records: Result<Vec<(u64, Vec<u8>)>, ApiError>,
        is_whole: bool,
    },
    /// Something has failed that the node can do without.
    Problem(ApiError),
    /// The worker has lost a lock, its database or its epoch. Another worker may be running the node, so this one ends at once.
    Fatal(ApiError),
}

/// The worker must carry out its actions in order.
#[derive(Debug)]
pub enum Action {
    Send {
        to: Address,
        envelope: Envelope,
        turn: Turn,
        /// Only a link with an injected fault has a delay, which may be zero.
        delay_ms: Option<f64>,
    },
    /// Write the batch in one durable transaction.
    Write(Rc<WriteBatch>),
    /// Send [`Event::Again`] in a new browser task, so that waiting messages get their turn.
    Again,
    /// Replace the timer. The time is on the clock of [`Now::ticking_ms`](super::Now::ticking_ms).
    SetTimer {
        at_ms: f64,
    },
    SetHandoverTimer {
        after_ms: u32,
    },
    /// Read a snapshot from another node's database.
    Fetch {
        from: NodeId,
        index: u64,
    },
    /// Run one transaction of the archive.
    Archive(Request),
    /// Queue for the lock that a leader holds as long as it runs. `opens_log` says to open its database in advance.
    WatchLeader {
        leader: NodeId,
        opens_log: bool,
    },
    /// Read the newest records of the watched leader's write-ahead log.
    ReadLog {
        count: u32,
    },
    /// Leave that queue, or release the lock, after a delay.
    UnwatchLeader {
        after_ms: u32,
    },
    /// Tell tabs about the node.
    Publish(Audience, TabMessage),
    /// Answer a call of the page.
    Reply(u64, Reply),
    /// Read this node's snapshot at an index, for the call with this number.
    ReadSnapshot {
        call: u64,
        index: u64,
    },
    SetDiskFault(DiskFault),
    /// Close the database and the channels, release the locks, and send this to the page. No action follows.
    End(FromWorker),
}
