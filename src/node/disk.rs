//! Tracks what is on a node's disk, what is being written, and what the next batch will contain.

use std::collections::VecDeque;

use raft::eraftpb::Entry;

use super::facts::DiskWrite;
use super::fold::Run;
use super::log;
use super::slow_disk::Pace;
use crate::wal::replay::Extent;
use crate::wal::{Record, Recovered, Snapshot};
use crate::wire::{LogEntry, Membership, NodeId};

/// What the node knows about its disk.
pub struct Disk {
    pub last_seq: u64,
    pub extents: VecDeque<Extent>,
    pub run: Run,
    pub bytes: u64,
    /// Index and term of the newest durable snapshot, and its membership.
    pub snapshot: (u64, u64),
    pub snapshot_membership: Membership,
    pub snapshot_keys: u64,
    /// The newest membership change is at or before this index, so a snapshot from here on has the
    /// current members.
    pub membership_index: u64,
    pub led_term: u64,
    /// The durable term, vote and commit index.
    pub term: u64,
    pub vote: NodeId,
    pub commit: u64,
    pub in_flight: Option<InFlight>,
    pub next: NextBatch,
    pub pace: Pace,
}

/// The batch that is being written.
pub struct InFlight {
    pub write: DiskWrite,
    /// When the batch was passed to the host.
    pub begun_tick: u64,
    /// The newest Ready included in the batch, if messages wait for one.
    pub ready: Option<u64>,
    pub snapshot: Option<SnapshotMetadata>,
    /// Set if the snapshot came from a leader and will replace the state machine.
    pub installs: Option<Snapshot>,
}

/// The next batch, still being collected.
#[derive(Default)]
pub struct NextBatch {
    /// Whether messages wait for this batch. If so, it is written as soon as the disk is free.
    pub is_due: bool,
    /// Whether there is anything to write. A new commit index alone can wait.
    pub dirty: bool,
    /// How many ticks have passed since there is something to write.
    pub waited_ticks: u32,
    pub entries: Vec<LogEntry>,
    /// The size of all entries that were added, including those that others have replaced since.
    pub entry_bytes: u64,
    pub membership: Option<(u64, Membership)>,
    /// A snapshot, and its encoded bytes.
    pub snapshot: Option<(SnapshotMetadata, Vec<u8>)>,
    /// Set if the snapshot came from a leader and will replace the state machine.
    pub installs: Option<Snapshot>,
}

/// What a snapshot covers.
pub struct SnapshotMetadata {
    /// Index and term of the last entry it covers.
    pub at: (u64, u64),
    pub membership: Membership,
    pub keys: u64,
}

impl Disk {
    pub fn new(recovered: &Recovered) -> Self {
        Self {
            last_seq: recovered.last_seq,
            run: Run::of(recovered.extents.iter()),
            extents: recovered.extents.clone(),
            bytes: recovered.extents.iter().map(|extent| extent.bytes).sum(),
            snapshot: recovered.snapshot,
            snapshot_membership: recovered.membership.clone(),
            snapshot_keys: recovered.snapshot_keys,
            membership_index: recovered.snapshot.0,
            led_term: recovered.led_term,
            term: recovered.hard_state.term,
            vote: recovered.hard_state.vote,
            commit: recovered.hard_state.commit,
            in_flight: None,
            next: NextBatch::default(),
            pace: Pace::default(),
        }
    }

    pub fn records(&self) -> u64 {
        self.extents.len() as u64
    }

    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Whether this term, and the vote in it, are durable.
    pub fn is_durable_in(&self, term: u64) -> bool {
        self.term == term
    }

    /// Whether everything that messages could depend on is durable.
    pub fn is_settled(&self) -> bool {
        self.in_flight.is_none() && !self.next.is_due
    }

    /// Call this at each tick. A commit index that has no other batch to go with is written after more than `delay_ticks`,
    /// if the disk is idle. New members don't wait that long.
    pub fn flush_lazily(&mut self, delay_ticks: u32) {
        let next = &mut self.next;
        next.waited_ticks = next.waited_ticks.saturating_add(next.dirty.into());
        let has_waited = next.waited_ticks > delay_ticks || next.membership.is_some();
        next.is_due |= has_waited && self.in_flight.is_none();
    }

    /// Returns whether it is durable that `index` is committed. If it isn't, makes sure that it
    /// will be written without delay.
    pub fn makes_commit_durable(&mut self, index: u64) -> bool {
        let under_way = |batch: &InFlight| batch.write.hard_state.commit >= index;
        let durable = self.commit >= index;
        self.next.is_due |= !durable && !self.in_flight.as_ref().is_some_and(under_way);
        durable
    }

    pub fn add_membership(&mut self, index: u64, membership: Membership) {
        self.membership_index = index;
        self.next.membership = Some((index, membership));
        self.next.dirty = true;
    }

    pub fn add_entries(&mut self, entries: &[Entry]) {
        let Some(first) = entries.first().map(|entry| entry.index) else {
            return;
        };
        let keep = self.next.entries.partition_point(|e| e.index < first);
        self.next.entries.truncate(keep);
        self.next.entry_bytes += entries.iter().map(log::cost).sum::<u64>();
        let entries = entries.iter().cloned().map(LogEntry::from);
        self.next.entries.extend(entries);
        self.next.is_due = true;
    }

    pub fn install(&mut self, snapshot: Snapshot, body: Vec<u8>) {
        self.next.entries.clear();
        let metadata = SnapshotMetadata {
            at: (snapshot.index, snapshot.term),
            membership: snapshot.membership.clone(),
            keys: snapshot.store.len() as u64,
        };
        self.next.snapshot = Some((metadata, body));
        self.next.installs = Some(snapshot);
        self.next.is_due = true;
    }

    /// Whether a snapshot is being written, or is in the next batch.
    pub fn takes_snapshot(&self) -> bool {
        let under_way = |batch: &InFlight| batch.snapshot.is_some();
        self.next.snapshot.is_some() || self.in_flight.as_ref().is_some_and(under_way)
    }

    pub fn add_snapshot(&mut self, metadata: SnapshotMetadata, body: Vec<u8>) {
        self.next.snapshot = Some((metadata, body));
        self.next.is_due = true;
    }
}

impl Disk {
    /// The oldest record to keep when a new snapshot is written: the first one with entries after
    /// the current newest snapshot.
    pub fn first_needed(&self) -> Option<u64> {
        let needed = |extent: &&Extent| extent.last_index > self.snapshot.0;
        let first = self.extents.iter().find(needed);
        first.map(|extent| extent.seq)
    }

    /// What can be deleted when `next` is durable: records with a sequence number below the first
    /// result, and snapshots with an index below the second. `None` if `next` has no snapshot.
    pub fn obsolete_below(&self, next: &NextBatch) -> (Option<u64>, Option<u64>) {
        match (&next.installs, &next.snapshot) {
            // A leader's snapshot makes everything before it obsolete.
            (Some(snapshot), _) => (Some(self.last_seq + 1), Some(snapshot.index)),
            // Keep two snapshots, and the log from the older one on. Recovery then works without
            // the newer one.
            (None, Some(_)) => (self.first_needed(), Some(self.snapshot.0)),
            (None, None) => (None, None),
        }
    }

    /// Adds the record that is about to be written, and removes those that are deleted with it: the
    /// ones it folds, and those below `drop_below`. Returns the record's bytes.
    pub fn add_record(&mut self, mut record: Record, drop_below: Option<u64>) -> Vec<u8> {
        let is_folded = |extent: &mut Extent| extent.seq >= record.from_seq;
        while let Some(folded) = self.extents.pop_back_if(is_folded) {
            self.bytes -= folded.bytes;
        }
        let is_dropped = |extent: &mut Extent| drop_below.is_some_and(|below| extent.seq < below);
        while let Some(dropped) = self.extents.pop_front_if(is_dropped) {
            self.bytes -= dropped.bytes;
        }
        let oldest = self.extents.front();
        record.oldest_seq = oldest.map_or(record.seq, |extent| extent.seq);
        let bytes = record.encode();
        let extent = Extent::of(&record, bytes.len() as u64);
        self.last_seq = record.seq;
        self.run.add(&extent);
        self.bytes += extent.bytes;
        self.extents.push_back(extent);
        bytes
    }
}
