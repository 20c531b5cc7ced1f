//! The archive: a snapshot and the committed entries after it, in a database that belongs to no node.
//!
//! **No reply to a write or a linearizable read leaves a node before the archive has the index that it depends on.** So new
//! nodes can continue from the archive alone. Committed entries never change, so any node may append them.
//!
//! It has the tables of a node's disk, and a [`Head`]. Each change is a compare-and-swap of that head.
//!
//! - [`Archiver`] runs beside each node. It holds replies back, appends entries, and fills a lost archive again.
//! - [`Restore`] makes new nodes from the archive.
//! - `rows.rs` writes and checks the tables, and `status.rs` has what pages show.

mod archiver;
mod restore;
mod rows;
mod status;

use serde::{Deserialize, Serialize};
use tabraft::frame::{self, Kind};
use tabraft::wal::WriteBatch;
use tabraft::wire::{ClusterId, NodeId};

pub use self::archiver::Archiver;
pub use self::restore::{Plan, Restore, Storage};
pub use self::rows::{is_damaged, remains};
pub use self::status::{ArchiveState, ArchiveStatus, RestoreStatus, RestoreStep};

/// Stands for the archive where disks and records name a node.
pub const ARCHIVE: NodeId = 0;

/// Says what the archive has. An archive without a head is lost.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Head {
    /// New after each loss: the node that noticed it, its epoch, and the number of its request.
    pub fill: (NodeId, u64, u64),
    /// `None` until it is complete again.
    pub content: Option<Content>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Content {
    pub cluster: ClusterId,
    /// Nodes with lower ids are shut out, because a restore has replaced them.
    pub first_id: NodeId,
    /// In case the cluster's record is lost.
    pub voters: Vec<NodeId>,
    pub snapshot_index: u64,
    pub last_index: u64,
    pub last_seq: u64,
    pub bytes: u64,
    /// The leader and the term that the last writer knew.
    pub leader: NodeId,
    pub term: u64,
}

impl Head {
    pub fn encode(&self) -> Vec<u8> {
        frame::encode(Kind::Record, self)
    }

    pub fn decode(bytes: &[u8]) -> Option<Self> {
        frame::decode(Kind::Record, bytes).ok()
    }

    fn with(&self, content: Content) -> Self {
        Self {
            fill: self.fill,
            content: Some(content),
        }
    }
}

/// One transaction of the archive.
#[derive(Clone, Debug)]
pub enum Request {
    ReadHead,
    /// Also reads all rows, for [`is_damaged`].
    Verify,
    Swap(Box<Swap>),
}

/// Changes nothing unless the head is as expected.
#[derive(Clone, Debug)]
pub struct Swap {
    pub expected: Option<Head>,
    pub head: Head,
    /// One with a snapshot replaces all rows.
    pub batch: Option<WriteBatch>,
}

/// The archive at the end of a transaction that is durable.
#[derive(Clone, Debug, Default)]
pub struct Response {
    pub head: Option<Head>,
    pub is_damaged: bool,
}
