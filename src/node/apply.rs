//! Applies committed entries, and takes snapshots.

use raft::eraftpb::{ConfChangeSingle, ConfChangeType, ConfChangeV2, Entry, EntryType};

use super::admit::decode_changes;
use super::disk::SnapshotMetadata;
use super::{Event, Node, invariants, log};
use crate::kv::{Applied, Outcome, Refusal};
use crate::planted::{self, Bug};
use crate::wal::snapshot;
use crate::wire::{MemberChange, Membership};

impl Node {
    /// Applies up to `left` entries that are committed and durable on this node, and subtracts
    /// their number from `left`. Returns whether any were applied.
    pub(super) fn apply(&mut self, left: &mut u64) -> bool {
        let before = self.applied;
        self.note_recovered_state();
        while *left > 0
            && let Some(entry) = self.committed.pop_front()
        {
            if invariants::are_checked() {
                debug_assert_eq!(entry.index, self.applied + 1, "applied out of order");
            }
            // A crash must not take this node back to an older membership than the one it has
            // used. So it first makes the commit index that covers the change durable.
            let changes_membership = entry.get_entry_type() != EntryType::EntryNormal;
            if changes_membership
                && !planted::is(Bug::MembershipBeforeDurable)
                && !self.disk.makes_commit_durable(entry.index)
            {
                self.committed.push_front(entry);
                break;
            }
            let applied = if changes_membership {
                self.apply_membership(&entry)
            } else if entry.data.is_empty() {
                // The empty entry that starts every leader's term.
                None
            } else {
                Some(self.store.apply(entry.index, entry.term, &entry.data))
            };
            *left -= 1;
            self.applied = entry.index;
            self.note_recovered_state();
            self.bytes_since_snapshot += log::cost(&entry);
            self.answer_waiter(entry.index, entry.term, applied);
            if changes_membership {
                break;
            }
        }
        if self.applied == before {
            return false;
        }
        let last = self.raw.raft.raft_log.last_index();
        self.raw.advance_apply_to(self.applied);
        if self.raw.raft.raft_log.last_index() > last {
            // raft-rs appended the entry that leaves a joint membership, but wouldn't send it
            // before the next heartbeat.
            self.raw.raft.bcast_append();
        }
        self.take_snapshot_if_due();
        true
    }

    fn apply_membership(&mut self, entry: &Entry) -> Option<Applied> {
        let change = if entry.context.is_empty() {
            // raft-rs proposed this entry itself to leave a joint membership.
            Some(ConfChangeV2::default())
        } else {
            decode_changes(&entry.context).map(|changes| conf_change(&changes))
        };
        let was_member = self.membership().has(self.config.id);
        let conf = change.and_then(|change| self.raw.apply_conf_change(&change).ok());
        let outcome = match conf {
            Some(conf) => {
                let membership = Membership::from(conf);
                let is_member = membership.has(self.config.id);
                self.step_down_if_removed();
                self.disk.add_membership(entry.index, membership.clone());
                self.emit(Event::MembershipChanged {
                    index: entry.index,
                    membership,
                });
                if was_member && !is_member {
                    self.depart(entry.index);
                } else if is_member {
                    self.stay();
                }
                Outcome::Changed
            }
            None => Outcome::Refused(Refusal::ConfChange),
        };
        Some(Applied {
            index: entry.index,
            term: entry.term,
            outcome,
        })
    }

    /// Makes a leader that is no longer a voter step down. Otherwise it would go on leading and
    /// panic at the next commit, when raft-rs looks it up among the members.
    fn step_down_if_removed(&mut self) {
        if self.is_leader() && !self.raw.raft.promotable() {
            // Tells the others that the removal is committed.
            self.raw.raft.bcast_append();
            let term = self.raw.raft.term;
            self.raw.raft.become_follower(term, raft::INVALID_ID);
        }
    }

    /// Takes a snapshot if more than `snapshot_entries` entries were applied since the last one (as
    /// in etcd's raftexample), or if they are larger than `snapshot_bytes`. Called after each batch
    /// of applied entries.
    pub(super) fn take_snapshot_if_due(&mut self) {
        if self
            .snapshot_progress()
            .iter()
            .any(|(applied, limit)| applied > limit)
        {
            self.take_snapshot();
        }
    }

    /// How many entries and how many bytes were applied since the last snapshot, each with its limit.
    pub fn snapshot_progress(&self) -> [(u64, u64); 2] {
        let limits = self.config.limits;
        let entries = self.applied.saturating_sub(self.disk.snapshot.0);
        [
            (entries, limits.snapshot_entries),
            (self.bytes_since_snapshot, limits.snapshot_bytes),
        ]
    }

    /// Takes a snapshot now, unless there is nothing new or one is already being written.
    pub(super) fn take_snapshot(&mut self) {
        let under_way = self.disk.takes_snapshot() && !planted::is(Bug::OlderSnapshotWins);
        if self.applied <= self.disk.snapshot.0 || under_way {
            return;
        }
        if let Some((at, membership, body)) = self.encode_snapshot() {
            self.bytes_since_snapshot = 0;
            let keys = self.store.len() as u64;
            self.disk.add_snapshot(
                SnapshotMetadata {
                    at,
                    membership,
                    keys,
                },
                body,
            );
        }
    }

    /// Encodes a snapshot of everything applied so far. Returns its index and term, its membership
    /// and its bytes.
    pub(super) fn encode_snapshot(&self) -> Option<((u64, u64), Membership, Vec<u8>)> {
        let term = self.raw.store().term_at(self.applied);
        let term = term.filter(|_| self.fits_into_snapshot())?;
        let at = (self.applied, term);
        let membership = self.membership();
        let body = snapshot::encode(self.config.cluster, at, membership.clone(), &self.store);
        Some((at, membership, body))
    }
}

/// Converts changes to raft-rs's format. raft-rs uses joint consensus if there is more than one.
pub(super) fn conf_change(changes: &[MemberChange]) -> ConfChangeV2 {
    let single = |change: &MemberChange| {
        let (kind, id) = match *change {
            MemberChange::AddVoter(id) => (ConfChangeType::AddNode, id),
            MemberChange::AddLearner(id) => (ConfChangeType::AddLearnerNode, id),
            MemberChange::Remove(id) => (ConfChangeType::RemoveNode, id),
        };
        let mut single = ConfChangeSingle::default();
        single.set_change_type(kind);
        single.node_id = id;
        single
    };
    let mut change = ConfChangeV2::default();
    let changes: Vec<_> = changes.iter().map(single).collect();
    change.set_changes(changes.into());
    change
}
