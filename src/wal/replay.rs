//! Recovers a node's state from the two tables, or reports what is damaged.

use std::collections::VecDeque;

use thiserror::Error;

use super::log::Log;
use super::record::{HardState, Record, WriteBatch};
use super::snapshot::Snapshot;
use crate::frame::{self, FrameError, Kind, VERSION_OFFSET};
use crate::kv::Store;
use crate::wire::{ClusterId, EntryKind, LogEntry, Membership, NodeId};

/// Everything on a node's disk, in key order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tables {
    pub records: Vec<(u64, Vec<u8>)>,
    pub snapshots: Vec<(u64, Vec<u8>)>,
}

impl Tables {
    pub fn is_empty(&self) -> bool {
        self.records.is_empty() && self.snapshots.is_empty()
    }

    /// Checks that no row comes from a newer build. It is fast, because it looks only at the headers of all other rows.
    ///
    /// # Errors
    /// The first row that is intact and has a newer format version.
    pub fn check_versions(&self) -> Result<(), Damage> {
        for (kind, rows) in [
            (Kind::Record, &self.records),
            (Kind::Snapshot, &self.snapshots),
        ] {
            for (_, bytes) in rows {
                if bytes.get(VERSION_OFFSET) > Some(&kind.version())
                    && let Err(FrameError::Newer { found, wanted }) = frame::open(kind, bytes)
                {
                    return Err(Damage::Newer { found, wanted });
                }
            }
        }
        Ok(())
    }

    /// Applies a batch as a transaction would. This makes the tables a disk in memory.
    pub fn write(&mut self, batch: &WriteBatch) {
        if let Some((index, bytes)) = &batch.snapshot {
            self.snapshots.retain(|(at, _)| at != index);
            self.snapshots.push((*index, bytes.clone()));
            self.snapshots.sort_by_key(|(at, _)| *at);
        }
        if let Some(from) = batch.folds_from {
            self.records.retain(|(seq, _)| *seq < from);
        }
        self.records.push((batch.seq, batch.record.clone()));
        if let Some(below) = batch.drop_records_below {
            self.records.retain(|(seq, _)| *seq >= below);
        }
        if let Some(below) = batch.drop_snapshots_below {
            self.snapshots.retain(|(at, _)| *at >= below);
        }
    }
}

/// The state from which a node continues.
#[derive(Clone, Debug, PartialEq)]
pub struct Recovered {
    pub cluster: ClusterId,
    /// Index and term of the newest intact snapshot, and its membership.
    pub snapshot: (u64, u64),
    pub membership: Membership,
    /// How many keys that snapshot has.
    pub snapshot_keys: u64,
    /// The state machine at index `applied`, which may be beyond the snapshot.
    pub store: Store,
    pub applied: u64,
    pub hard_state: HardState,
    pub led_term: u64,
    /// Index and term of the entry just before the first one.
    pub base: (u64, u64),
    /// Consecutive entries from index `base.0 + 1` on. They may begin before the snapshot's index.
    pub entries: Vec<LogEntry>,
    /// The newest record's sequence number, and what each record covers.
    pub last_seq: u64,
    pub extents: VecDeque<Extent>,
    /// The index of a newer snapshot that was damaged. This one and the log replace it.
    pub fell_back_from: Option<u64>,
}

impl Recovered {
    /// Returns the state up to the durable commit index. The membership is still that of the
    /// snapshot.
    pub fn committed(self) -> Snapshot {
        let (mut store, (mut index, mut term)) = (self.store, self.snapshot);
        for entry in self.entries {
            if !(index + 1..=self.hard_state.commit).contains(&entry.index) {
                continue;
            }
            if entry.index > self.applied {
                apply(&mut store, &entry);
            }
            (index, term) = (entry.index, entry.term);
        }
        Snapshot {
            cluster: self.cluster,
            index,
            term,
            membership: self.membership,
            store,
        }
    }
}

/// What one record covers. This decides when it can be deleted or folded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Extent {
    pub seq: u64,
    /// First index of its entries, or 0 if it has none.
    pub first_index: u64,
    pub last_index: u64,
    pub bytes: u64,
    /// Whether a later record with the same entries can replace it. A record with a membership or a
    /// snapshot can't be replaced, and neither can one that has replaced others.
    pub foldable: bool,
}

impl Extent {
    pub fn of(record: &Record, bytes: u64) -> Self {
        let at = |entry: Option<&LogEntry>| entry.map_or(0, |entry| entry.index);
        let alone = record.from_seq == record.seq;
        Self {
            seq: record.seq,
            first_index: at(record.entries.first()),
            last_index: at(record.entries.last()),
            bytes,
            foldable: alone && record.membership.is_none() && record.snapshot.is_none(),
        }
    }
}

/// Why a node can't start from its disk. The disk remains unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Damage {
    /// Nothing is damaged, so don't replace the node. A newer build can still start it.
    #[error(
        "the disk comes from a newer build: it has format version {found}, and this build reads version {wanted}"
    )]
    Newer { found: u8, wanted: u8 },
    #[error("WAL record {seq} is damaged: {cause}")]
    Record { seq: u64, cause: FrameError },
    #[error("WAL record {seq} is missing")]
    MissingRecord { seq: u64 },
    #[error("WAL record {seq} belongs to node {node} of cluster {cluster:016x}")]
    Foreign {
        seq: u64,
        cluster: ClusterId,
        node: NodeId,
    },
    #[error("WAL record {seq} does not continue the log: {what}")]
    Inconsistent { seq: u64, what: &'static str },
    #[error(
        "the snapshot at index {index} is damaged ({cause}) and the log does not reach back far enough to do without it"
    )]
    Snapshot { index: u64, cause: FrameError },
    #[error(
        "the snapshot at index {index} is missing and the log does not reach back far enough to do without it"
    )]
    MissingSnapshot { index: u64 },
    #[error("there are records but no snapshot")]
    NoSnapshot,
}

/// Recovers a node's state from its disk.
///
/// # Errors
/// A row from a newer build, if there is one, or else the first damage found. A damaged newest
/// snapshot is not an error if an older one and the log can replace it.
pub fn replay(cluster: ClusterId, node: NodeId, tables: &Tables) -> Result<Recovered, Damage> {
    Replay::new(cluster, node).finish(tables)
}

/// Reads a disk in steps while its host is still writing to it. Little work is left when a node
/// has to start from it.
///
/// This relies on a rule that every host follows: a stored row never changes until it is deleted.
#[derive(Clone)]
pub struct Replay {
    cluster: ClusterId,
    node: NodeId,
    log: Log,
    /// The number of records read, and the sequence numbers of the first and the last.
    records: usize,
    ends: Option<(u64, u64)>,
    state: Option<State>,
}

/// The state machine of a snapshot, with later entries applied to it.
#[derive(Clone)]
struct State {
    snapshot: (u64, u64),
    membership: Membership,
    snapshot_keys: u64,
    store: Store,
    applied: u64,
}

impl Replay {
    pub fn new(cluster: ClusterId, node: NodeId) -> Self {
        Self {
            cluster,
            node,
            log: Log::default(),
            records: 0,
            ends: None,
            state: None,
        }
    }

    /// Reads what was added to the tables since the last call. Applies committed entries up to the
    /// next membership change.
    ///
    /// # Errors
    /// A damaged record. Discard this `Replay` then.
    pub fn follow(&mut self, tables: &Tables) -> Result<(), Damage> {
        self.add(&tables.records)?;
        let newest = tables.snapshots.last();
        self.state
            .take_if(|state| newest.is_none_or(|(at, _)| *at != state.snapshot.0));
        if self.state.is_none() {
            // Skip a damaged snapshot here. `finish` looks for one to replace it.
            self.state = newest
                .and_then(|(at, bytes)| decode(self.cluster, *at, bytes).ok())
                .filter(|snapshot| self.log.reaches(snapshot.index, snapshot.term))
                .map(State::of);
        }
        if let Some(state) = &mut self.state {
            let commit = self.log.hard_state.commit;
            let following = self.log.entries_from(state.applied + 1);
            for entry in following.iter().take_while(|entry| entry.index <= commit) {
                if entry.kind != EntryKind::Normal {
                    break;
                }
                apply(&mut state.store, entry);
                state.applied = entry.index;
            }
        }
        Ok(())
    }

    /// Reads the rest of the tables and returns the state from which the node continues.
    ///
    /// # Errors
    /// The same as for [`replay`].
    pub fn finish(mut self, tables: &Tables) -> Result<Recovered, Damage> {
        tables.check_versions()?;
        self.add(&tables.records)?;
        let mut log = self.log;
        let Some(last_seq) = log.last_seq else {
            let first = tables.snapshots.first();
            return Err(first.map_or(Damage::NoSnapshot, |_| Damage::MissingRecord { seq: 1 }));
        };
        let oldest = tables.records.first().map(|(seq, _)| *seq);
        if oldest.is_some_and(|seq| seq > log.oldest_seq) {
            let seq = log.oldest_seq;
            return Err(Damage::MissingRecord { seq });
        }
        let newest = tables.snapshots.last().map(|(at, _)| *at);
        let ahead = self.state.filter(|state| {
            let (index, term) = state.snapshot;
            newest == Some(index) && log.reaches(index, term)
        });
        let (state, fell_back_from) = match ahead {
            Some(state) => (state, None),
            None => {
                let (newest, fell_back_from) =
                    newest_snapshot(self.cluster, &tables.snapshots, &log)?;
                (State::of(newest), fell_back_from)
            }
        };
        let (hard_state, led_term) = (log.hard_state, log.led_term);
        let extents = std::mem::take(&mut log.extents);
        let (base, entries) = log.entries_around(state.snapshot);
        let last_index = entries.last().map_or(base.0, |entry| entry.index);
        let commit = hard_state.commit.max(state.snapshot.0);
        if commit > last_index {
            return Err(Damage::Inconsistent {
                seq: last_seq,
                what: "it commits entries that the log does not have",
            });
        }
        debug_assert!(base.0 <= state.snapshot.0, "the log begins after a gap");
        debug_assert!(state.snapshot.0 <= state.applied);
        debug_assert!(
            entries
                .iter()
                .zip(1..)
                .all(|(entry, offset)| entry.index == base.0 + offset),
            "the recovered entries leave a gap"
        );
        debug_assert!(entries.is_sorted_by_key(|entry| entry.term));
        debug_assert_eq!(extents.back().map(|extent| extent.seq), Some(last_seq));
        Ok(Recovered {
            cluster: self.cluster,
            snapshot: state.snapshot,
            membership: state.membership,
            snapshot_keys: state.snapshot_keys,
            store: state.store,
            applied: state.applied,
            hard_state: HardState {
                commit,
                ..hard_state
            },
            led_term,
            base,
            entries,
            last_seq,
            extents,
            fell_back_from,
        })
    }

    /// Adds new records. Begins again with the first one if any of the known records were deleted.
    fn add(&mut self, records: &[(u64, Vec<u8>)]) -> Result<(), Damage> {
        if ends(records.get(..self.records).unwrap_or_default()) != self.ends {
            (self.log, self.records) = (Log::default(), 0);
        }
        for (seq, bytes) in &records[self.records..] {
            self.log.add(self.cluster, self.node, *seq, bytes)?;
        }
        (self.records, self.ends) = (records.len(), ends(records));
        Ok(())
    }
}

impl State {
    fn of(snapshot: Snapshot) -> Self {
        Self {
            snapshot: (snapshot.index, snapshot.term),
            membership: snapshot.membership,
            snapshot_keys: snapshot.store.len() as u64,
            store: snapshot.store,
            applied: snapshot.index,
        }
    }
}

/// The first and the last sequence number. If these and the count are the same, so are those in
/// between.
fn ends(records: &[(u64, Vec<u8>)]) -> Option<(u64, u64)> {
    Some((records.first()?.0, records.last()?.0))
}

pub(super) fn apply(store: &mut Store, entry: &LogEntry) {
    if entry.kind == EntryKind::Normal && !entry.data.is_empty() {
        store.apply(entry.index, entry.term, &entry.data);
    }
}

pub(super) fn decode(cluster: ClusterId, at: u64, bytes: &[u8]) -> Result<Snapshot, FrameError> {
    let snapshot = Snapshot::decode(bytes)?;
    let ours = snapshot.cluster == cluster && snapshot.index == at;
    ours.then_some(snapshot).ok_or(FrameError::Contents)
}

/// Returns the newest intact snapshot from which the log continues, and the index of a newer one
/// that was damaged.
fn newest_snapshot(
    cluster: ClusterId,
    stored: &[(u64, Vec<u8>)],
    log: &Log,
) -> Result<(Snapshot, Option<u64>), Damage> {
    let mut damaged = None;
    for (index, bytes) in stored.iter().rev() {
        match decode(cluster, *index, bytes) {
            Ok(snapshot) if log.reaches(snapshot.index, snapshot.term) => {
                return Ok((snapshot, damaged.map(|(index, _)| index)));
            }
            Ok(_) => {}
            Err(cause) => damaged = damaged.or(Some((*index, cause))),
        }
    }
    Err(match damaged {
        Some((index, cause)) => Damage::Snapshot { index, cause },
        None if stored.is_empty() => Damage::NoSnapshot,
        None => log
            .marked
            .map_or(Damage::NoSnapshot, |(index, _)| Damage::MissingSnapshot {
                index,
            }),
    })
}
