//! Envelopes: everything that nodes and clients send each other.
//!
//! An envelope names its cluster and its sender. A receiver drops and counts envelopes from other
//! clusters. On the wire, an envelope is a [`frame`] of kind envelope around postcard's encoding of
//! [`Envelope`]. Channels may lose, duplicate and reorder envelopes.
//!
//! Raft messages have their own types here ([`RaftMessage`], [`LogEntry`]). They don't use
//! raft-rs's protobuf encoding, because hostile bytes can make its decoder overflow the stack
//! (RUSTSEC-2024-0437). No bytes from outside reach that decoder.

mod entries;
mod quorum;
mod raft;
mod report;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

pub use self::entries::Entries;
pub use self::quorum::Quorum;
pub use self::raft::{EntryKind, LogEntry, Membership, RaftKind, RaftMessage, SnapshotMessage};
pub use self::report::{Dropped, Progress, REPORT_TERMS_MAX, Report, Role};
use crate::frame::{self, FrameError, Kind};
use crate::kv::page::{Page, Query};
use crate::kv::{Applied, Op, Refusal};

/// A node's id within its cluster. Never 0.
pub type NodeId = u64;
/// A random number that a client chooses for itself.
pub type ClientId = u64;
/// A cluster's id, chosen at random when the cluster is created. Two clusters with the same name
/// have different ids.
pub type ClusterId = u64;

/// Maximum number of pairs that one scan returns.
pub const SCAN_MAX: u32 = 100_000;
/// Terms and indices must be lower than this, because raft-rs adds to them without overflow checks.
pub const NUMBER_MAX: u64 = 1 << 60;

/// The sender or receiver of an envelope.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Address {
    Node(NodeId),
    Client(ClientId),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Envelope {
    pub cluster: ClusterId,
    pub from: Address,
    pub body: Body,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Body {
    /// From node to node, in the order in which they were created.
    Raft(Vec<RaftMessage>),
    /// From client to node.
    Requests(Vec<Request>),
    /// From node to leader: requests that a client sent to the wrong node.
    Forwarded {
        client: ClientId,
        requests: Vec<Request>,
    },
    /// From node to client. `leader` is the leader that the node knows of, or 0.
    Replies { leader: NodeId, replies: Vec<Reply> },
    /// From node to node: I have restarted and missed earlier messages.
    Hello,
    /// From leader to follower: a snapshot. The snapshot in `message` has an empty body, and `part`
    /// says where the body is.
    Snapshot {
        message: Box<RaftMessage>,
        part: Part,
    },
    /// From follower to leader: the progress of the snapshot at `index`.
    SnapshotAnswer { index: u64, answer: SnapshotAnswer },
    /// From node to node: you are not a member as of index `applied`.
    NotMember { applied: u64 },
}

impl Body {
    /// Whether it contains nothing but [heartbeats](RaftMessage::is_heartbeat).
    pub fn has_only_heartbeats(&self) -> bool {
        matches!(self, Self::Raft(messages) if messages.iter().all(RaftMessage::is_heartbeat))
    }
}

/// Where to find a snapshot's body.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Part {
    /// On the sender's disk, which the receiver can read.
    Stored,
    /// A part of it is here: `bytes` begins at `offset` in a body of `total` bytes.
    Chunk {
        total: u64,
        offset: u64,
        bytes: Bytes,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SnapshotAnswer {
    /// This many bytes have arrived, counted from the beginning.
    Have(u64),
    /// The snapshot is not on the sender's disk. Send it in full.
    NotFound,
    /// What arrived is not a valid snapshot.
    Damaged,
    /// The snapshot is durable and applied.
    Installed,
}

/// One request. The client chooses `id`, and the reply repeats it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Request {
    pub id: u64,
    pub ask: Ask,
}

/// The body of a [`Request`]: what the client wants the node to do.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Ask {
    OpenSession,
    /// A write in a session. See [`Command::Write`](crate::kv::Command::Write) for the fields.
    Write {
        session: u64,
        seq: u64,
        answered_below: u64,
        op: Op,
    },
    Get {
        key: String,
        read: Read,
    },
    /// Short for an [`Ask::Page`] with the first whole pairs. Saved simulations contain this request, so its fields can't change.
    Scan {
        prefix: String,
        /// Maximum number of pairs to return. Values above [`SCAN_MAX`] are lowered to it.
        limit: u32,
        read: Read,
    },
    Status,
    /// Uses joint consensus if there is more than one change.
    ChangeMembership(Vec<MemberChange>),
    /// Reads a part of the pairs with a prefix, all from one state of the store.
    Page {
        query: Query,
        read: Read,
    },
}

impl Ask {
    /// How up to date the answer must be, if this reads keys.
    pub fn read(&self) -> Option<Read> {
        match self {
            Self::Get { read, .. } | Self::Scan { read, .. } | Self::Page { read, .. } => {
                Some(*read)
            }
            Self::OpenSession | Self::Write { .. } | Self::Status | Self::ChangeMembership(_) => {
                None
            }
        }
    }
}

/// How up to date a read must be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Read {
    /// Includes all writes that were answered before the read was sent. Confirmed by a quorum with
    /// ReadIndex (Raft thesis, section 6.4).
    Linearizable,
    /// Whatever the node has applied so far.
    Stale,
}

/// One membership change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MemberChange {
    AddVoter(NodeId),
    AddLearner(NodeId),
    Remove(NodeId),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Reply {
    pub id: u64,
    pub answer: Answer,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Answer {
    /// Answers [`Ask::OpenSession`], [`Ask::Write`] and [`Ask::ChangeMembership`] after the entry
    /// was applied.
    Applied(Applied),
    /// The value of the key that was read, if it exists.
    Value(Option<Bytes>),
    /// Answers [`Ask::Page`] and [`Ask::Scan`].
    Page(Page),
    Status(Box<Report>),
    /// Not done here, and it may never be. Ask again, and ask the leader if the reply names one. A
    /// write must be retried with the same sequence number.
    Retry,
    Refused(Refusal),
}

impl Envelope {
    pub fn encode(&self) -> Vec<u8> {
        frame::encode(Kind::Envelope, self)
    }

    /// Decodes an envelope. Never panics, whatever the bytes are.
    ///
    /// # Errors
    /// What is wrong with the bytes.
    pub fn decode(bytes: &[u8]) -> Result<Self, FrameError> {
        frame::decode(Kind::Envelope, bytes)
    }
}
