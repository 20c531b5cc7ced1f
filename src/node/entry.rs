//! Describes what a node has at one index of its log, for display.

use raft::eraftpb::{Entry, EntryType};

use super::admit::decode_changes;
use super::{Node, log};
use crate::kv::{Command, Op};
use crate::wire::{LogEntry, MemberChange};

/// The state of one log index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Slot {
    /// The entry was compacted. The snapshot at this index covers it.
    Compacted { snapshot: u64 },
    /// The log ends before this index, at `last`.
    Beyond { last: u64 },
    Entry {
        term: u64,
        /// Memory used by the entry.
        bytes: u64,
        content: Content,
    },
}

/// What an entry does to the state machine or the membership.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// The empty entry that starts every leader's term (Raft paper, section 8).
    Empty,
    /// Opens a client session.
    Open,
    Write {
        session: u64,
        seq: u64,
        op: Op,
    },
    /// Changes the membership. Empty if it leaves a joint membership.
    Membership(Vec<MemberChange>),
    /// Bytes that no node of this version would propose.
    Unknown,
}

impl Node {
    /// Describes the log at `index`.
    pub fn slot(&self, index: u64) -> Slot {
        let log = self.log();
        if index < log.first() {
            return Slot::Compacted {
                snapshot: self.snapshot().0,
            };
        }
        match log.iter_from(index).next() {
            Some(entry) => Slot::Entry {
                term: entry.term,
                bytes: log::cost(entry),
                content: content(entry),
            },
            None => Slot::Beyond { last: log.last() },
        }
    }
}

impl From<LogEntry> for Content {
    fn from(entry: LogEntry) -> Self {
        content(&entry.into())
    }
}

fn content(entry: &Entry) -> Content {
    if entry.get_entry_type() != EntryType::EntryNormal {
        if entry.context.is_empty() {
            return Content::Membership(Vec::new());
        }
        let changes = decode_changes(&entry.context);
        return changes.map_or(Content::Unknown, Content::Membership);
    }
    if entry.data.is_empty() {
        return Content::Empty;
    }
    match Command::decode(&entry.data) {
        Some(Command::Open) => Content::Open,
        Some(Command::Write {
            session, seq, op, ..
        }) => Content::Write { session, seq, op },
        None => Content::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;

    fn normal(data: Vec<u8>) -> Entry {
        Entry {
            data: data.into(),
            ..Entry::default()
        }
    }

    #[test]
    fn commands_are_described() {
        assert_eq!(content(&normal(vec![])), Content::Empty);
        assert_eq!(content(&normal(Command::Open.encode())), Content::Open);
        let op = Op::Put {
            key: "a".into(),
            value: Bytes::from_static(b"1"),
        };
        let write = Command::Write {
            session: 3,
            seq: 7,
            answered_below: 2,
            op: op.clone(),
        };
        let wanted = Content::Write {
            session: 3,
            seq: 7,
            op,
        };
        assert_eq!(content(&normal(write.encode())), wanted);
        assert_eq!(content(&normal(vec![0xff; 9])), Content::Unknown);
        // Extra bytes after a command make it invalid.
        let tail = [write.encode(), vec![0]].concat();
        assert_eq!(content(&normal(tail)), Content::Unknown);
    }

    #[test]
    fn membership_changes_are_described() {
        let mut entry = normal(vec![1]);
        entry.set_entry_type(EntryType::EntryConfChangeV2);
        assert_eq!(content(&entry), Content::Membership(vec![]));
        entry.context = vec![0xff; 3].into();
        assert_eq!(content(&entry), Content::Unknown);
    }
}
