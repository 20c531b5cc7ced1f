//! What a node reports about itself: its state when asked, and events as they happen.

use raft::StateRole;
use serde::{Deserialize, Serialize};

use super::{Node, Seen};
use crate::wire::{Membership, NodeId, Progress, REPORT_TERMS_MAX, Report, Role};

/// How close a node is to an election, and how its own one is going.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Election {
    /// Ticks since the node last heard from a leader, or since its own election began.
    pub elapsed: u32,
    /// The election timeout in ticks: when `elapsed` reaches it, the next election begins.
    pub timeout: u32,
    /// Votes for and against a candidate, or a node that asks whether it could win.
    pub granted: u32,
    pub rejected: u32,
}

/// Something that happened to a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    /// The role, term or leader changed.
    Changed {
        role: Role,
        term: u64,
        leader: NodeId,
    },
    SnapshotTaken {
        index: u64,
        first_index: u64,
    },
    /// A leader's snapshot replaced the state machine.
    SnapshotInstalled {
        index: u64,
    },
    MembershipChanged {
        index: u64,
        membership: Membership,
    },
    /// The cluster has removed this node, as of `index`. The host must stop it.
    Removed {
        index: u64,
    },
    /// Entries that were only on a dead leader's disk were added to this node's log. `entries`
    /// is their number.
    Salvaged {
        leader: NodeId,
        entries: u64,
    },
    /// Nothing was taken from the dead leader's log.
    NotSalvaged {
        leader: NodeId,
        reason: String,
    },
    /// This leader stepped down, because it had slept for `ticks` ticks.
    SteppedDown {
        ticks: u64,
    },
}

/// How far a node's log has progressed, as indices. They only grow, as long as no entries are
/// replaced. A host that records the time of each change can tell when a write passed each step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marks {
    /// The end of the log. A leader proposed this entry; any other node received it.
    pub last: u64,
    /// On a leader, the newest entry sent to any follower. Otherwise 0.
    pub sent: u64,
    /// Durable on this node's disk.
    pub persisted: u64,
    /// Known to be durable on a majority of disks.
    pub committed: u64,
    pub applied: u64,
}

impl Node {
    pub fn report(&self) -> Report {
        let raft = &self.raw.raft;
        let log = self.raw.store();
        let mut progress: Vec<_> = if self.is_leader() {
            raft.prs()
                .iter()
                .map(|(id, pr)| Progress {
                    id: *id,
                    matched: pr.matched,
                    next: pr.next_idx,
                })
                .collect()
        } else {
            Vec::new()
        };
        progress.sort_unstable_by_key(|progress| progress.id);
        Report {
            id: self.config.id,
            epoch: self.config.epoch,
            role: self.role(),
            term: raft.term,
            vote: raft.vote,
            leader: raft.leader_id,
            first_index: log.first(),
            last_index: log.last(),
            commit: raft.raft_log.committed,
            applied: self.applied,
            snapshot: self.disk.snapshot,
            wal_records: self.disk.records(),
            wal_bytes: self.disk.bytes(),
            keys: self.store.len() as u64,
            digest: self.store.digest(),
            membership: self.membership(),
            dropped: self.dropped,
            terms: log.terms(REPORT_TERMS_MAX),
            progress,
        }
    }

    pub fn election(&self) -> Election {
        let raft = &self.raw.raft;
        let (granted, rejected) = match raft.state {
            StateRole::Candidate | StateRole::PreCandidate => {
                let (granted, rejected, _) = raft.prs().tally_votes();
                (granted, rejected + self.refused_votes.count(raft.term))
            }
            StateRole::Leader | StateRole::Follower => (0, 0),
        };
        Election {
            elapsed: raft.election_elapsed as u32,
            timeout: raft.randomized_election_timeout() as u32,
            granted: granted as u32,
            rejected: rejected as u32,
        }
    }

    /// The term and the vote that are on its disk.
    pub fn stored_vote(&self) -> (u64, NodeId) {
        (self.disk.term, self.disk.vote)
    }

    pub fn marks(&self) -> Marks {
        let raft = &self.raw.raft;
        let others = raft.prs().iter().filter(|(id, _)| **id != raft.id);
        let next = others.map(|(_, progress)| progress.next_idx).max();
        Marks {
            last: raft.raft_log.last_index(),
            sent: next
                .filter(|_| self.is_leader())
                .map_or(0, |next| next.saturating_sub(1)),
            persisted: raft.raft_log.persisted,
            committed: raft.raft_log.committed,
            applied: self.applied,
        }
    }

    /// The membership in force, as of the applied index.
    pub fn membership(&self) -> Membership {
        self.raw.raft.prs().conf().to_conf_state().into()
    }

    pub fn role(&self) -> Role {
        match self.raw.raft.state {
            StateRole::Leader => Role::Leader,
            StateRole::Candidate => Role::Candidate,
            StateRole::PreCandidate => Role::PreCandidate,
            StateRole::Follower if self.raw.raft.promotable() => Role::Follower,
            StateRole::Follower => Role::Learner,
        }
    }

    /// Emits an event if the role, term or leader changed. If this node no longer leads, also
    /// tells waiting clients to retry.
    pub(super) fn tell_changes(&mut self) {
        let now = Seen {
            role: Some(self.role()),
            term: self.raw.raft.term,
            leader: self.raw.raft.leader_id,
        };
        if now == self.seen {
            return;
        }
        let was_leader = self.seen.role == Some(Role::Leader);
        if was_leader && (now.role != self.seen.role || now.term != self.seen.term) {
            self.give_back_waiters();
        }
        self.emit(Event::Changed {
            role: self.role(),
            term: now.term,
            leader: now.leader,
        });
        self.seen = now;
    }
}
