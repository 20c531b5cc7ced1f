//! Keeps a node's snapshots and WAL records small enough to be read back ([`Kind::payload_max`]).
//!
//! # How a full cluster refuses a write
//!
//! The leader decides, but it can't simply reply: the request may be a retry of a write that was applied, and a copy of it may
//! arrive when there is room again. So the leader proposes the write with a placeholder for its operation. The session table
//! then gives all attempts the answer of the first one in the log.
//!
//! The state machine itself knows no limit. If it did, a log could have another result in another build.

use super::{Node, log};
use crate::frame::Kind;
use crate::kv::{Command, Op, Refusal, SESSION_WINDOW_MAX, SESSIONS_MAX};
use crate::wire::RaftMessage;

/// The most bytes of keys and values in a cluster. Each pair counts five more, for its two lengths.
pub const DATA_BYTES_MAX: u64 = 512 << 20;
const PAIR_OVERHEAD_BYTES: u64 = 5;
/// The most that sessions add to a snapshot. A stored answer has at most four numbers of ten bytes, and two tags.
const SESSIONS_BYTES_MAX: u64 = (SESSIONS_MAX * (SESSION_WINDOW_MAX + 1) * 42) as u64;
/// The most bytes of entries in one WAL record.
pub const RECORD_BYTES_MAX: u64 = Kind::Record.payload_max() as u64 / 2;

const _: () = assert!(
    snapshot_data_max(DATA_BYTES_MAX) + SESSIONS_BYTES_MAX < Kind::Snapshot.payload_max() as u64
);

/// A cluster can be over its limit if it began with a backup, or in a build without the limit. It still takes snapshots up to
/// this size.
const fn snapshot_data_max(limit: u64) -> u64 {
    limit + limit / 2
}

/// What pairs count towards [`DATA_BYTES_MAX`], given their number and the bytes of their keys and values.
pub const fn counted_bytes(pairs: u64, bytes: u64) -> u64 {
    bytes + PAIR_OVERHEAD_BYTES * pairs
}

/// Stands in the log for an operation that didn't fit. The state machine refuses its empty key, which no client gets past a node.
fn placeholder() -> Op {
    Op::Delete { key: String::new() }
}

/// Whether this operation of a log entry stands for a write that was refused because the cluster was full.
pub fn is_placeholder(op: &Op) -> bool {
    op.key().is_empty()
}

/// What the state machine's refusal of an entry means for its client.
pub(super) fn for_client(refusal: Refusal) -> Refusal {
    match refusal {
        Refusal::KeyEmpty => Refusal::Full,
        other => other,
    }
}

/// How many more bytes a leader may propose.
pub(super) struct Room(u64);

impl Room {
    /// Encodes a command, with the placeholder if it doesn't fit. A command is longer than what it adds to the data.
    pub(super) fn encode(&mut self, mut command: Command) -> Vec<u8> {
        let data = command.encode();
        if let Command::Write { op, .. } = &mut command
            && !matches!(op, Op::Delete { .. })
        {
            let Some(left) = self.0.checked_sub(data.len() as u64) else {
                *op = placeholder();
                return command.encode();
            };
            self.0 = left;
        }
        data
    }
}

impl Node {
    /// Lowers [`DATA_BYTES_MAX`] for this node, for a host with little memory. Give all nodes the same limit.
    pub fn limit_data(&mut self, bytes: u64) {
        self.data_bytes_max = bytes.min(DATA_BYTES_MAX);
    }

    /// Whether a snapshot of the applied state could be read back. If not, the node keeps its log until keys are deleted.
    pub fn fits_into_snapshot(&self) -> bool {
        self.stored_bytes() <= snapshot_data_max(self.data_bytes_max)
    }

    fn stored_bytes(&self) -> u64 {
        counted_bytes(self.store.len() as u64, self.store.bytes())
    }

    /// The room that is left if all entries that are not applied yet add new keys.
    pub(super) fn room(&self) -> Room {
        let free = self.data_bytes_max.saturating_sub(self.stored_bytes());
        // raft-rs passes this turn's entries to the log only at the end of the turn.
        let newest = self.raw.raft.raft_log.unstable_entries().iter();
        let free = free.saturating_sub(newest.map(log::cost).sum());
        // Far from the limit, the size of the whole log is a good enough estimate, and costs no time.
        let pending = match self.log().bytes() {
            all if all < free / 2 && free > self.data_bytes_max / 2 => all,
            _ => self.log().iter_from(self.applied + 1).map(log::cost).sum(),
        };
        Room(free.saturating_sub(pending))
    }

    /// Whether the next WAL record has room for a message's entries. That record collects all that arrives while the disk hangs,
    /// and a crashed leader's log arrives as a single message. A leader sends dropped entries again.
    pub(super) fn fits_into_record(&self, message: &RaftMessage) -> bool {
        let overhead = log::ENTRY_OVERHEAD_BYTES * message.entries.len() as u64;
        let bytes = message.entry_bytes() + overhead;
        bytes == 0 || self.disk.next.entry_bytes + bytes <= RECORD_BYTES_MAX
    }
}
