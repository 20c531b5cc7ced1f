//! Writes batches to disk, and compacts the log once a snapshot is durable.
//!
//! The host writes one batch at a time. While it does, the next batch collects everything that has
//! to be written (`NextBatch` in `disk.rs`).

use super::disk::{InFlight, SnapshotMetadata};
use super::facts::DiskWrite;
use super::{Event, Node, Output};
use crate::wal::{HardState, Record, Snapshot, WriteBatch};

/// The delay that tabs pass to [`Node::set_commit_delay`], in milliseconds. It outlasts the pause between one write a second.
pub const COMMIT_DELAY_MS: u32 = 1_200;

impl Node {
    /// Lets a new commit index wait this many ticks for the next entries, so that both share one flush. By default, it is
    /// stored at the next tick.
    ///
    /// Safety doesn't depend on this, because a node that restarts with an older commit index learns the rest from its leader.
    pub fn set_commit_delay(&mut self, ticks: u32) {
        self.commit_delay_ticks = ticks;
    }

    /// Stores a commit index that is still waiting. Call this before a planned stop, and then [`Node::poll`].
    pub fn flush_commit(&mut self) {
        self.disk.next.is_due |= self.disk.next.dirty;
        self.start_persist();
    }

    /// Passes the next batch to the host, if it has to be written now and the disk is free.
    pub(super) fn start_persist(&mut self) {
        if !self.disk.next.is_due || self.disk.in_flight.is_some() {
            return;
        }
        let next = std::mem::take(&mut self.disk.next);
        debug_assert!(
            next.entries
                .is_sorted_by(|entry, next| entry.index + 1 == next.index),
            "a record's entries leave a gap"
        );
        debug_assert!(
            next.entries
                .iter()
                .all(|entry| entry.index > self.disk.commit),
            "a record replaces committed entries"
        );
        let seq = self.disk.last_seq + 1;
        let hard_state = self.hard_state();
        let (drop_records_below, drop_snapshots_below) = self.disk.obsolete_below(&next);
        let (snapshot, snapshot_bytes) = next.snapshot.unzip();
        let snapshot_at = snapshot.as_ref().map(|snapshot| snapshot.at);
        let mut record = Record {
            cluster: self.config.cluster,
            node: self.config.id,
            seq,
            from_seq: seq,
            oldest_seq: seq,
            hard_state,
            led_term: self.disk.led_term,
            entries: next.entries,
            membership: next.membership,
            snapshot: snapshot_at,
        };
        let write = DiskWrite::new(&record);
        let folds_from = self.fold_into(&mut record);
        self.disk.in_flight = Some(InFlight {
            write,
            begun_tick: self.tick,
            ready: self.newest_held(),
            snapshot,
            installs: next.installs,
        });
        self.outputs.push_back(Output::Persist(WriteBatch {
            seq,
            record: self.disk.add_record(record, drop_records_below),
            snapshot: snapshot_at.map(|(index, _)| index).zip(snapshot_bytes),
            folds_from,
            drop_records_below,
            drop_snapshots_below,
        }));
    }

    fn hard_state(&self) -> HardState {
        let hard_state = &self.raw.store().hard_state;
        HardState {
            term: hard_state.term,
            vote: hard_state.vote,
            commit: hard_state.commit,
        }
    }

    /// Handles a batch that is durable: releases what waited for it.
    pub(super) fn on_persisted(&mut self, seq: u64) {
        let Some(batch) = self.disk.in_flight.take_if(|batch| batch.write.seq == seq) else {
            return;
        };
        self.disk.pace.note(self.tick - batch.begun_tick);
        let HardState { term, vote, commit } = batch.write.hard_state;
        self.facts.last_write = Some(batch.write);
        if (self.disk.term, self.disk.vote) != (term, vote) {
            self.begin_election_timeout();
        }
        self.disk.term = term;
        self.disk.vote = vote;
        self.disk.commit = commit;
        if let Some(ready) = batch.ready {
            self.release(ready);
        }
        self.count_early_votes();
        if let Some(SnapshotMetadata {
            at,
            membership,
            keys,
        }) = batch.snapshot
        {
            self.disk.snapshot = at;
            self.disk.snapshot_membership = membership;
            self.disk.snapshot_keys = keys;
            match batch.installs {
                Some(snapshot) => self.install(snapshot),
                None => {
                    self.compact();
                    self.emit(Event::SnapshotTaken {
                        index: at.0,
                        first_index: self.raw.store().first(),
                    });
                }
            }
        }
        self.release_if_settled();
    }

    /// Replaces the state machine with that of a leader's snapshot, which is durable now.
    fn install(&mut self, snapshot: Snapshot) {
        self.applied = snapshot.index;
        self.facts.installed_snapshot = Some(snapshot.index);
        self.disk.membership_index = snapshot.index;
        self.store = snapshot.store;
        self.bytes_since_snapshot = 0;
        self.committed.retain(|entry| entry.index > snapshot.index);
        self.raw.advance_apply_to(snapshot.index);
        if self.membership().has(self.config.id) {
            self.stay();
        }
        self.tell_installed(snapshot.index);
        self.emit(Event::SnapshotInstalled {
            index: snapshot.index,
        });
    }

    /// Discards log entries that the durable snapshot covers, except those kept for slow followers.
    pub(super) fn compact(&mut self) {
        let (index, limits) = (self.disk.snapshot.0, self.config.limits);
        let log = self.raw.mut_store();
        log.compact(index, limits.catchup_entries, limits.snapshot_bytes);
    }
}
