//! The archive's records and its snapshot. They have the format of a node's disk.

use tabraft::frame::{self, Kind};
use tabraft::wal::{HardState, Record, Remains, Snapshot, Tables, WriteBatch};
use tabraft::wire::{ClusterId, LogEntry, NodeId};

use super::{ARCHIVE, Head};

/// Makes batches of committed data for a disk.
#[derive(Clone, Copy)]
pub(super) struct Batches {
    pub cluster: ClusterId,
    pub node: NodeId,
    pub term: u64,
    pub commit: u64,
}

impl Batches {
    /// The first batch. `at` is the snapshot's index and term.
    pub fn snapshot(self, at: (u64, u64), bytes: Vec<u8>) -> WriteBatch {
        WriteBatch {
            snapshot: Some((at.0, bytes)),
            ..batch(&self.record(1, Some(at), Vec::new()))
        }
    }

    pub fn entries(self, seq: u64, entries: Vec<LogEntry>) -> WriteBatch {
        batch(&self.record(seq, None, entries))
    }

    /// Replaces the first record by one that also has the entries after the snapshot.
    pub fn replace_first(self, at: (u64, u64), entries: Vec<LogEntry>) -> WriteBatch {
        WriteBatch {
            folds_from: Some(1),
            ..batch(&Record {
                from_seq: 1,
                oldest_seq: 2,
                ..self.record(2, Some(at), entries)
            })
        }
    }

    fn record(self, seq: u64, snapshot: Option<(u64, u64)>, entries: Vec<LogEntry>) -> Record {
        let Self {
            cluster,
            node,
            term,
            commit,
        } = self;
        let hard_state = HardState {
            term,
            vote: 0,
            commit,
        };
        Record {
            cluster,
            node,
            seq,
            from_seq: seq,
            oldest_seq: 1,
            hard_state,
            led_term: 0,
            entries,
            membership: None,
            snapshot,
        }
    }
}

fn batch(record: &Record) -> WriteBatch {
    WriteBatch {
        seq: record.seq,
        record: record.encode(),
        snapshot: None,
        folds_from: None,
        drop_records_below: None,
        drop_snapshots_below: None,
    }
}

/// Whether a row that the head promises is missing or has a wrong checksum.
pub fn is_damaged(head: Option<&Head>, tables: &Tables) -> bool {
    head.and_then(|head| head.content.as_ref()).is_some_and(|content| {
        let has_snapshot = matches!(&tables.snapshots[..], [(index, bytes)] if *index == content.snapshot_index && frame::open(Kind::Snapshot, bytes).is_ok());
        !has_snapshot || intact_records(tables) as u64 != content.last_seq
    })
}

/// The state up to the first damage. It can lack acknowledged writes.
pub fn remains(cluster: ClusterId, tables: Tables) -> Option<Snapshot> {
    let remains = Remains::read(cluster, ARCHIVE, &tables).ok()?;
    Some(remains.committed())
}

fn intact_records(tables: &Tables) -> usize {
    let numbered = tables.records.iter().zip(1..);
    numbered
        .take_while(|((seq, bytes), expected)| {
            seq == expected && frame::open(Kind::Record, bytes).is_ok()
        })
        .count()
}
