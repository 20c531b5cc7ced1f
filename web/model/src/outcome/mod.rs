//! Finds out what became of a write that got no answer.
//!
//! A timeout doesn't tell a client whether its write will take effect. The page therefore asks the nodes. It identifies the write
//! by its session and sequence number, never by its key or value, because two writes can have the same text.
//!
//! - [`search`] runs in a node's worker. It looks for the write in that node's session table and log.
//! - [`follower`] runs in the tab. It combines the nodes' findings into a [`WriteOutcome`].
//!
//! A write whose entry was replaced can still take effect, because another copy of the request may be on its way. The nodes ignore
//! such a copy only after the client has told them that it no longer waits for the write. Every later write of the session says
//! that. If the visitor sends none, the tab sends a request that says nothing else: [`WriteId::give_up`].

pub mod follower;
pub mod search;

use serde::{Deserialize, Serialize};
use tabraft::kv::{NO_SESSION, Op};
use tabraft::wire::Ask;

/// How many writes with an open outcome a tab follows at once. It asks every node about each of them.
pub const FOLLOWED_MAX: usize = 16;

/// The sequence number of a request that only gives up earlier writes. Real writes start at 1, so the state machine never
/// carries out its operation.
const GIVE_UP_SEQ: u64 = 0;

/// Identifies a write in every log and in every attempt to send it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "IdBytes", into = "IdBytes")]
pub struct WriteId {
    pub session: u64,
    pub seq: u64,
}

/// A [`WriteId`] in a message between tabs. Its numbers can be too large for JavaScript.
type IdBytes = [[u8; 8]; 2];

impl From<WriteId> for IdBytes {
    fn from(WriteId { session, seq }: WriteId) -> Self {
        [session, seq].map(u64::to_le_bytes)
    }
}

impl From<IdBytes> for WriteId {
    fn from(bytes: IdBytes) -> Self {
        let [session, seq] = bytes.map(u64::from_le_bytes);
        Self { session, seq }
    }
}

impl WriteId {
    pub fn has_session(self) -> bool {
        self.session != NO_SESSION
    }

    /// The request that tells the nodes that the client no longer waits for this write. It changes no data. It carries the
    /// write's key only so that the logs can show what it is about. All calls of the session below `answered_below` must have
    /// ended.
    pub fn give_up(self, key: &str, answered_below: u64) -> Ask {
        Ask::Write {
            session: self.session,
            seq: GIVE_UP_SEQ,
            answered_below,
            op: Op::Put {
                key: key.to_owned(),
                value: Default::default(),
            },
        }
    }
}

/// Whether a write with these numbers was made by [`WriteId::give_up`].
pub fn is_give_up(session: u64, seq: u64) -> bool {
    session != NO_SESSION && seq == GIVE_UP_SEQ
}

/// What the page knows about a write.
#[derive(Clone, Debug, PartialEq)]
pub enum WriteOutcome {
    /// The nodes have applied the write.
    Committed {
        index: u64,
        /// Whether a delete found its key, or a compare-and-swap its value. `None` if the nodes no longer remember that.
        effect: Option<bool>,
    },
    /// The write has not been applied, and never will be.
    Discarded(Discarded),
    /// The write may still be committed or discarded.
    Open(Whereabouts),
    /// The facts that would decide it are missing.
    Unknown(Missing),
}

impl WriteOutcome {
    pub fn is_open(&self) -> bool {
        matches!(self, Self::Open(_))
    }
}

/// An entry of one node's log that contains the write.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LogCopy {
    pub node: u64,
    pub index: u64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Discarded {
    /// A node had the write in its log, but a newer leader has committed a log without that entry.
    Replaced(LogCopy),
    /// A copy was committed at this index after the client had given the write up.
    Ignored { index: u64 },
    /// The client gave the write up before any copy of it was committed.
    GivenUp,
}

/// Where a write is, while its outcome is open.
#[derive(Clone, Debug, PartialEq)]
pub enum Whereabouts {
    /// These nodes have the write in their logs, and haven't applied it.
    Held {
        copies: Vec<LogCopy>,
        /// Whether all other members have answered that they don't have it.
        is_only: bool,
        /// Whether a newer leader has committed a log without any of these entries.
        is_overruled: bool,
    },
    /// No node that answers has the write. This node had it, but a newer leader has committed a log without that entry.
    Replaced(LogCopy),
    /// No node that answers has the write. These members don't answer. The list may be empty.
    NotFound { silent: Vec<u64> },
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Missing {
    /// The entries that would tell have been compacted, or the nodes have dropped the client's session.
    Forgotten,
    /// None of the nodes that could have got the write is still a member.
    Nodes,
    /// The page can't read this cluster's logs, as with etcd.
    Logs,
    /// The tab has stopped following the write, because [`FOLLOWED_MAX`] newer ones were open.
    TooMany,
    /// A simulation went back to before the write's session was opened. Another session may get the same id.
    Session,
}
