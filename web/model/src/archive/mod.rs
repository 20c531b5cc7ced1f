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
mod head;
mod log_end;
mod owner;
mod restore;
mod rows;
mod status;

use tabraft::wal::WriteBatch;
use tabraft::wire::NodeId;

pub use self::archiver::Archiver;
pub use self::head::{Content, Head};
pub use self::owner::Owner;
pub use self::restore::{Plan, Restore, Storage};
pub use self::rows::{is_damaged, remains};
pub use self::status::{ArchiveState, ArchiveStatus, RestoreStatus, RestoreStep};

/// Stands for the archive where disks and records name a node.
pub const ARCHIVE: NodeId = 0;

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
    /// The index and the term at which the batch ends.
    pub last_entry: Option<(u64, u64)>,
}

/// The archive at the end of a transaction that is durable.
#[derive(Clone, Debug, Default)]
pub struct Response {
    pub head: Option<Head>,
    pub is_damaged: bool,
    /// How long ago any node or page has verified it.
    pub unverified_ms: f64,
    pub last_term: Option<u64>,
}
