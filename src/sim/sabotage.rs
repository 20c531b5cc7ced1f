//! [Planted bugs](crate::planted) of the simulated host. It writes something else to the disk than
//! the node wants, recovers a wrong state, or reports a write too early. Nothing here has an
//! effect unless a bug is planted.

use super::World;
use crate::node::Input;
use crate::planted::{self, Bug, Rule};
use crate::wal::{Record, Recovered, Snapshot, Tables, WriteBatch};
use crate::wire::{EntryKind, LogEntry, NodeId};

/// Changes a batch that is about to be written to these tables.
pub(super) fn write(batch: &mut WriteBatch, tables: &Tables) {
    if planted::is(Bug::VoteNotPersisted) {
        change_record(batch, |record| record.hard_state.vote = 0);
    }
    if planted::is(Bug::SalvagesFollower) {
        change_record(batch, |record| record.led_term = record.hard_state.term);
    }
    if planted::is(Bug::FoldForgets) && batch.folds_from.is_some() {
        change_record(batch, |record| {
            let entries = std::mem::take(&mut record.entries);
            record.entries = entries.into_iter().skip(1).collect();
        });
    }
    if planted::is(Bug::SnapshotWithoutSessions) {
        change_snapshot(batch, |snapshot| {
            snapshot.store = snapshot.store.without_sessions();
        });
    }
    if planted::is(Bug::SnapshotWithoutMembership)
        && let Some((_, previous)) = tables.snapshots.last()
        && let Ok(previous) = Snapshot::decode(previous)
        && !previous.is_nothing()
    {
        change_snapshot(batch, |snapshot| snapshot.membership = previous.membership);
    }
}

fn change_record(batch: &mut WriteBatch, change: impl FnOnce(&mut Record)) {
    if let Ok(mut record) = Record::decode(&batch.record) {
        change(&mut record);
        batch.record = record.encode();
    }
}

fn change_snapshot(batch: &mut WriteBatch, change: impl FnOnce(&mut Snapshot)) {
    if let Some((_, bytes)) = &mut batch.snapshot
        && let Ok(mut snapshot) = Snapshot::decode(bytes)
    {
        change(&mut snapshot);
        *bytes = snapshot.encode();
    }
}

/// Takes the snapshot out of a batch whose host has crashed, as if it had a transaction of its own.
/// Returns whether the rest of the batch is written.
pub(super) fn splits_snapshot_off(batch: &mut WriteBatch) -> bool {
    planted::is(Bug::CompactsBeforeDurable) && batch.snapshot.take().is_some()
}

/// Changes a disk before a node's state is recovered from it.
pub(super) fn recover(tables: &mut Tables) {
    if planted::is(Bug::DamagedTailCut) {
        let is_damaged = |(_, bytes): &mut (u64, Vec<u8>)| Record::decode(bytes).is_err();
        tables.records.pop_if(is_damaged);
    }
}

/// Changes the recovered state before a node starts from it.
pub(super) fn start(recovered: &mut Recovered) {
    match planted::omitted() {
        Some(Rule::StoredVote) => recovered.hard_state.vote = 0,
        Some(Rule::StoredLog) => recovered
            .entries
            .retain(|entry| entry.index <= recovered.hard_state.commit),
        _ => {}
    }
    if planted::is(Bug::AppliesTwice) {
        let (snapshot, _) = recovered.snapshot;
        let is_covered = |it: &&LogEntry| it.index <= snapshot && it.kind == EntryKind::Normal;
        for entry in recovered.entries.iter().filter(is_covered) {
            let store = &mut recovered.store;
            store.apply(entry.index, entry.term, &entry.data);
        }
    }
}

impl World {
    /// Reports a write as complete when it has only begun.
    pub(super) fn report_early(&mut self, id: NodeId, seq: u64, leads: bool) {
        let bug = match leads {
            true => Bug::AcknowledgesBeforeComplete,
            false => Bug::AnswersBeforeDurable,
        };
        if planted::is(bug) {
            self.input(id, Input::Persisted(seq));
        }
    }

    /// Completes a write that was reported early, so that the next one can begin.
    pub(super) fn complete_reported(&mut self, id: NodeId) {
        let reports_early =
            planted::is(Bug::AcknowledgesBeforeComplete) || planted::is(Bug::AnswersBeforeDurable);
        let host = self.hosts.get_mut(&id).filter(|_| reports_early);
        let completed = host.and_then(|host| host.disk.complete());
        self.completed(id, completed);
    }
}
