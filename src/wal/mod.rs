//! What a node stores on disk, and how it recovers from it.
//!
//! # Assumptions about the storage (IndexedDB)
//!
//! 1. A transaction is written completely or not at all, so there are no torn writes.
//! 2. With strict durability, transactions that were reported complete survive a browser crash, in
//!    the order in which they completed.
//! 3. Data may be damaged later, records may go missing, and everything may be deleted at once.
//!
//! It follows from the first assumption that a record with a wrong checksum is damaged, even if it
//! is the last one. Cutting it off could undo a vote or an acknowledged entry. So [`replay()`]
//! refuses such a disk and names the record.
//!
//! # Format
//!
//! There are two tables. `wal` holds records, with the sequence numbers 1, 2, 3, ... as keys.
//! `snapshots` holds snapshots, with their index as the key. Each value is a
//! [`frame`](crate::frame) with a [`Record`] or a [`Snapshot`] in postcard's encoding. The structs
//! define the format, field by field, in order.
//!
//! One [`WriteBatch`] is one transaction. It writes one record, and a snapshot if there is one. A
//! record can replace earlier records, which are deleted in the same transaction. Each record names
//! the first record that it replaces and the oldest one that still exists. So every missing record
//! is detected, except for the newest.
//!
//! - [`record`]: records and batches
//! - [`mod@snapshot`]: snapshots of the state machine
//! - [`backup`]: snapshots as files
//! - [`first`]: the first batch of every disk
//! - `log`: rebuilds the log from records
//! - [`mod@replay`]: recovers a node's state from the tables
//! - [`remains`]: reads what is left on a damaged disk, for a backup or for new nodes
//! - [`salvage`]: reads the entries that a dead leader had not sent yet

pub mod backup;
pub mod first;
mod log;
pub mod record;
pub mod remains;
pub mod replay;
pub mod salvage;
pub mod snapshot;

pub use backup::Backup;
pub use first::{bootstrap, found, is_untouched, join};
pub use record::{HardState, Record, WriteBatch};
pub use remains::{Reach, Remains};
pub use replay::{Damage, Recovered, Replay, Tables, replay};
pub use snapshot::Snapshot;
