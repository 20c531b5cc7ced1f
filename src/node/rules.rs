//! Which Raft a node runs: that of production systems, or that of the paper's figure 2.
//!
//! Safety doesn't depend on the rules. So they may change while a cluster runs, one node at a time.

use std::collections::BTreeSet;

use raft::{ProgressState, StateRole};
use serde::{Deserialize, Serialize};

use super::Node;
use crate::edition::{self, Change};
use crate::wire::{NodeId, RaftKind, RaftMessage};

/// The rules of a node. Begin with one of the constants, and change its fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Rules {
    /// Whether the node keeps as close to figure 2 as raft-rs allows. It then doesn't announce a restart,
    /// forward writes, or step down after a sleep.
    pub is_paper: bool,
    /// Whether it asks if it could win before it starts a term (Raft thesis, section 9.6).
    pub pre_vote: bool,
    /// Whether a leader steps down if no majority answers, and a node that hears a leader ignores requests
    /// for votes (Raft thesis, sections 6.2 and 4.2.3).
    pub check_quorum: bool,
}

impl Rules {
    /// The default.
    pub const PRODUCTION: Self = Self {
        is_paper: false,
        pre_vote: true,
        check_quorum: true,
    };
    pub const PAPER: Self = Self {
        is_paper: true,
        pre_vote: false,
        check_quorum: false,
    };
}

impl Default for Rules {
    fn default() -> Self {
        Self::PRODUCTION
    }
}

/// An election timer in a term, in ticks.
#[derive(Clone, Copy)]
pub(super) struct Timer {
    term: u64,
    elapsed: usize,
    timeout: usize,
}

/// The voters that have refused a candidate, where raft-rs doesn't know of them.
#[derive(Default)]
pub(super) struct RefusedVotes {
    term: u64,
    voters: BTreeSet<NodeId>,
}

impl RefusedVotes {
    pub fn count(&self, term: u64) -> usize {
        if self.term == term {
            self.voters.len()
        } else {
            0
        }
    }
}

impl Node {
    pub fn rules(&self) -> Rules {
        self.rules
    }

    /// Uses these rules from the next input on.
    pub fn set_rules(&mut self, rules: Rules) {
        self.rules = rules;
        self.raw.raft.pre_vote = rules.pre_vote;
        self.raw.raft.check_quorum = rules.check_quorum;
    }

    /// Answers a request from an earlier term that raft-rs would ignore. Its sender then learns the current term.
    pub(super) fn answer_stale_term(&mut self, request: &RaftMessage) {
        let Rules {
            is_paper,
            pre_vote,
            check_quorum,
        } = self.rules;
        let kind = match request.kind {
            _ if request.term >= self.term() => return,
            RaftKind::RequestVote if is_paper => RaftKind::RequestVoteResponse,
            RaftKind::RequestVote if !pre_vote && self.never_asks(request.from) => {
                RaftKind::RequestVoteResponse
            }
            RaftKind::Append | RaftKind::Heartbeat if !pre_vote && !check_quorum => {
                RaftKind::AppendResponse
            }
            _ => return,
        };
        let response = RaftMessage {
            kind,
            to: request.from,
            from: self.id(),
            term: self.term(),
            // To a leader, raft-rs itself says this with an empty response.
            reject: kind == RaftKind::RequestVoteResponse,
            ..RaftMessage::empty()
        };
        self.raw.raft.msgs.push(response.into_raft());
    }

    /// Whether this node campaigns without asking node `id`, because it doesn't know it as a voter. Then
    /// only an answer can tell that node how far the term has risen.
    fn never_asks(&self, id: NodeId) -> bool {
        let raft = &self.raw.raft;
        raft.leader_id == 0
            && !raft.prs().conf().voters().contains(id)
            && !edition::replays_without(Change::NewVoterLearnsTerm)
    }

    /// Keeps a refused vote from raft-rs, which would give up once a majority has refused. The paper's
    /// candidate waits for its timeout. Returns whether the message was kept.
    pub(super) fn keeps_refused_vote(&mut self, message: &RaftMessage) -> bool {
        let (raft, term) = (&self.raw.raft, self.term());
        // This may be the only way to learn that a change of members is committed.
        let commits = || {
            message.commit > self.commit()
                && raft
                    .raft_log
                    .match_term(message.commit, message.commit_term)
        };
        let is_kept = self.rules.is_paper
            && raft.state == StateRole::Candidate
            && (message.kind, message.reject, message.term)
                == (RaftKind::RequestVoteResponse, true, term)
            && raft.prs().get(message.from).is_some()
            && !commits();
        if is_kept {
            if self.refused_votes.term != term {
                self.refused_votes = RefusedVotes {
                    term,
                    voters: BTreeSet::new(),
                };
            }
            self.refused_votes.voters.insert(message.from);
        }
        is_kept
    }

    /// The election timer as it is now. A leader has none.
    pub(super) fn timer(&self) -> Option<Timer> {
        let raft = &self.raw.raft;
        (!self.is_leader()).then(|| Timer {
            term: raft.term,
            elapsed: raft.election_elapsed,
            timeout: raft.randomized_election_timeout(),
        })
    }

    /// raft-rs restarts the election timer in every new term. In figure 2 it runs on, unless the node votes or hears
    /// its leader. Otherwise a candidate that can't win would delay one that can.
    pub(super) fn keep_timer(&mut self, before: Timer) {
        if self.term() > before.term {
            self.kept_timer = Some(Timer {
                term: self.term(),
                ..before
            });
            if self.kept_timeout().is_some() {
                self.raw.raft.election_elapsed = before.elapsed;
            }
            self.set_election_timeout();
        }
    }

    /// The timeout of a timer that has been running since an earlier term.
    pub(super) fn kept_timeout(&self) -> Option<usize> {
        let (raft, timer) = (&self.raw.raft, self.kept_timer?);
        let runs_on = raft.state == StateRole::Follower
            && (raft.term, raft.vote, raft.leader_id) == (timer.term, 0, 0);
        // Slow disks need longer timeouts.
        (runs_on && self.extra_timeout_ticks() == 0).then_some(timer.timeout)
    }

    /// A new leader's first append is empty, as in figure 2. Until a follower accepts one, the next ones have
    /// a single older entry. raft-rs would always add the new term's no-op, so figure 8 couldn't happen.
    pub(super) fn shorten_probe(&self, message: &mut RaftMessage) {
        let progress = self.raw.raft.prs().get(message.to);
        if message.kind == RaftKind::Append
            && self.is_leader()
            && progress.is_some_and(|it| it.state == ProgressState::Probe && it.matched == 0)
        {
            let older = message
                .entries
                .first()
                .filter(|entry| entry.term < message.term);
            message.entries = Vec::from_iter(older.cloned()).into();
        }
    }
}
