//! Rebuilds the log from WAL records, one after the other.

use std::collections::VecDeque;

use super::record::{HardState, Record};
use super::replay::{Damage, Extent};
use crate::frame::FrameError;
use crate::wire::{ClusterId, LogEntry, NodeId};

/// The log as of the last record that was added.
#[derive(Clone, Default)]
pub(super) struct Log {
    /// The oldest record that should still exist.
    pub(super) oldest_seq: u64,
    pub(super) last_seq: Option<u64>,
    pub(super) hard_state: HardState,
    pub(super) led_term: u64,
    pub(super) entries: Vec<LogEntry>,
    pub(super) extents: VecDeque<Extent>,
    /// Index and term of the newest snapshot that a record mentions.
    pub(super) marked: Option<(u64, u64)>,
}

impl Log {
    pub(super) fn add(
        &mut self,
        cluster: ClusterId,
        node: NodeId,
        seq: u64,
        bytes: &[u8],
    ) -> Result<(), Damage> {
        let record = Record::decode(bytes).map_err(|cause| match cause {
            FrameError::Newer { found, wanted } => Damage::Newer { found, wanted },
            cause => Damage::Record { seq, cause },
        })?;
        if (record.cluster, record.node) != (cluster, node) {
            return Err(Damage::Foreign {
                seq,
                cluster: record.cluster,
                node: record.node,
            });
        }
        let inconsistent = |what| Err(Damage::Inconsistent { seq, what });
        if record.seq != seq {
            return inconsistent("it was stored under another record's number");
        }
        if record.from_seq > seq {
            return inconsistent("it replaces records that come after it");
        }
        match self.last_seq {
            Some(last) if record.from_seq > last + 1 => {
                return Err(Damage::MissingRecord { seq: last + 1 });
            }
            Some(last) if record.from_seq <= last => {
                return inconsistent("it replaces records that still exist");
            }
            _ => {}
        }
        if !record.is_within_bounds() {
            return inconsistent("its numbers are too large");
        }
        if record.hard_state.term < self.hard_state.term {
            return inconsistent("its term is lower than the previous record's");
        }
        self.extents
            .push_back(Extent::of(&record, bytes.len() as u64));
        if let Some((index, term)) = record.snapshot {
            self.mark_snapshot(index, term);
        }
        let first = record.entries.first().map(|entry| entry.index);
        if first.is_some_and(|index| index <= self.hard_state.commit) {
            return inconsistent("it replaces entries that were committed");
        }
        if !self.append(record.entries) {
            return inconsistent("its entries leave a gap");
        }
        if self.last_term() > record.hard_state.term {
            return inconsistent("its entries have a later term than the record");
        }
        self.oldest_seq = record.oldest_seq;
        self.last_seq = Some(seq);
        self.hard_state = record.hard_state;
        self.led_term = record.led_term;
        Ok(())
    }

    /// Notes a snapshot that a record mentions.
    ///
    /// If the log doesn't lead up to the snapshot, it came from a leader and replaces the log, as
    /// it did in memory. If the snapshot is older than the first entry, the node took it itself,
    /// and the entries before it have been deleted since.
    fn mark_snapshot(&mut self, index: u64, term: u64) {
        let own = match self.entries.first() {
            Some(first) => index < first.index || self.term_at(index) == Some(term),
            None => true,
        };
        if !own {
            self.entries.clear();
        }
        self.marked = self.marked.max(Some((index, term)));
    }

    /// Appends entries, replacing everything from the index of the first one on. Returns whether
    /// they are valid: they must be consecutive, leave no gap, and have terms that never decrease.
    fn append(&mut self, entries: Vec<LogEntry>) -> bool {
        let Some(first) = entries.first().map(|entry| entry.index) else {
            return true;
        };
        match self.entries.first().map(|entry| entry.index) {
            Some(start)
                if (start..=start.saturating_add(self.entries.len() as u64)).contains(&first) =>
            {
                self.entries.truncate((first - start) as usize);
            }
            Some(start) if first < start => self.entries.clear(),
            Some(_) => return false,
            // Only the next index can follow directly after an installed snapshot. The first record
            // may begin anywhere.
            None if self.last_seq.is_some()
                && self.marked.is_some_and(|(index, _)| first != index + 1) =>
            {
                return false;
            }
            None => {}
        }
        let before = self.entries.last().map_or(0, |entry| entry.term);
        let terms = entries.iter().map(|entry| entry.term);
        let sound = first > 0
            && entries
                .iter()
                .zip(first..)
                .all(|(entry, index)| entry.index == index)
            && std::iter::once(before).chain(terms).is_sorted();
        self.entries.extend(entries);
        sound
    }

    fn term_at(&self, index: u64) -> Option<u64> {
        let offset = index.checked_sub(self.entries.first()?.index)?;
        let entry = self.entries.get(usize::try_from(offset).ok()?)?;
        Some(entry.term)
    }

    fn last_term(&self) -> u64 {
        let marked = self.marked.map_or(0, |(_, term)| term);
        self.entries.last().map_or(marked, |entry| entry.term)
    }

    /// Whether the log continues from the snapshot at `(index, term)` without a gap.
    pub(super) fn reaches(&self, index: u64, term: u64) -> bool {
        match self.entries.first() {
            None => self.marked == Some((index, term)),
            Some(first) => first.index == index + 1 || self.term_at(index) == Some(term),
        }
    }

    /// Whether the entries are certain to follow the snapshot at `(index, term)`, even if later records are unknown. An
    /// entry at the next index isn't enough, because it may have followed an entry that was replaced since.
    pub(super) fn follows(&self, index: u64, term: u64) -> bool {
        let is_next = |first: &LogEntry| {
            first.index - 1 == index && (first.term == term || self.hard_state.commit >= index)
        };
        self.term_at(index) == Some(term) || self.entries.first().is_some_and(is_next)
    }

    /// The entries from `index` on. Empty if the log begins after `index` or ends before it.
    pub(super) fn entries_from(&self, index: u64) -> &[LogEntry] {
        let first = self.entries.first().map_or(0, |entry| entry.index);
        let offset = index.checked_sub(first);
        let offset = offset.and_then(|offset| usize::try_from(offset).ok());
        offset
            .and_then(|offset| self.entries.get(offset..))
            .unwrap_or_default()
    }

    /// Returns the index and term just before the first entry, and the entries.
    pub(super) fn entries_around(self, snapshot: (u64, u64)) -> ((u64, u64), Vec<LogEntry>) {
        let mut entries = self.entries;
        match entries.first() {
            Some(first) if first.index <= snapshot.0 => {
                // Drop the first entry, which provides the index and term before the second.
                let base = (first.index, first.term);
                entries.remove(0);
                (base, entries)
            }
            _ => (snapshot, entries),
        }
    }
}
