//! Why a node refuses or ignores another node's request. raft-rs decides, but doesn't say why.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::succession::CAMPAIGN_TRANSFER;
use super::{ELECTION_TICKS, Node, invariants};
use crate::wire::{NodeId, RaftKind, RaftMessage};

/// How many refusals a node remembers.
const KEPT_MAX: usize = 16;

/// What decided against a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reason {
    /// The node is in this later term.
    LaterTerm(u64),
    /// It has given this candidate its vote of the term.
    VotedFor(NodeId),
    /// It knows that this node has won the term.
    TermHasLeader(NodeId),
    /// It has heard from this leader within the election timeout. The request gets no answer.
    LeaderIsAlive(NodeId),
    /// Its log, which ends with this entry, is more up-to-date than the candidate's.
    NewerLog { index: u64, term: u64 },
    /// It has no entry before the new ones.
    MissingEntry,
    /// Its entry before the new ones is of this other term.
    OtherTerm(u64),
    /// It is new, and doesn't vote before it has a log. The request gets no answer.
    NoLog,
}

/// A request that a node refuses, with the fields of its [`RaftMessage`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Refused {
    pub kind: RaftKind,
    pub from: NodeId,
    pub term: u64,
    pub index: u64,
    pub log_term: u64,
    pub reason: Reason,
}

/// The last refusals, each with its number.
#[derive(Default)]
pub(super) struct Refusals(VecDeque<(u64, Refused)>);

impl Refusals {
    pub fn add(&mut self, refused: Refused) {
        let number = self.0.back().map_or(1, |(last, _)| last + 1);
        if self.0.len() == KEPT_MAX {
            self.0.pop_front();
        }
        self.0.push_back((number, refused));
    }
}

impl RaftMessage {
    /// Whether this asks for a vote in an election that a handover began, not a timeout.
    pub fn is_handover(&self) -> bool {
        self.context == CAMPAIGN_TRANSFER
    }
}

impl Node {
    /// The last few refusals, oldest first. They are numbered from 1 since the node started.
    pub fn refusals(&self) -> impl Iterator<Item = (u64, Refused)> {
        self.refusals.0.iter().copied()
    }

    /// Why this node would refuse a request for its vote, an append or a heartbeat that arrived now.
    pub fn would_refuse(&self, request: &RaftMessage) -> Option<Refused> {
        let &RaftMessage {
            kind,
            from,
            term,
            index,
            log_term,
            ..
        } = request;
        let stale = (term < self.term()).then(|| Reason::LaterTerm(self.term()));
        let reason = match kind {
            RaftKind::RequestVote | RaftKind::RequestPreVote => {
                stale.or_else(|| self.why_no_vote(request))
            }
            RaftKind::Append => stale.or_else(|| self.why_no_append(request)),
            RaftKind::Heartbeat => stale,
            _ => None,
        }?;
        Some(Refused {
            kind,
            from,
            term,
            index,
            log_term,
            reason,
        })
    }

    fn why_no_vote(&self, request: &RaftMessage) -> Option<Reason> {
        let (raft, log) = (&self.raw.raft, &self.raw.raft.raft_log);
        let is_new_term = request.term > raft.term;
        let hears_leader =
            raft.check_quorum && raft.leader_id != 0 && raft.election_elapsed < ELECTION_TICKS;
        let is_free = is_new_term || raft.vote == request.from || self.may_vote_again();
        if log.last_index() == 0 {
            Some(Reason::NoLog)
        } else if is_new_term && hears_leader && !request.is_handover() {
            Some(Reason::LeaderIsAlive(raft.leader_id))
        } else if !is_free && raft.vote != 0 {
            Some(Reason::VotedFor(raft.vote))
        } else if !is_free && raft.leader_id != 0 {
            Some(Reason::TermHasLeader(raft.leader_id))
        } else if !log.is_up_to_date(request.index, request.log_term) {
            Some(Reason::NewerLog {
                index: log.last_index(),
                term: log.last_term(),
            })
        } else {
            None
        }
    }

    fn why_no_append(&self, request: &RaftMessage) -> Option<Reason> {
        let log = &self.raw.raft.raft_log;
        if request.index < log.committed || log.match_term(request.index, request.log_term) {
            return None;
        }
        Some(match log.term(request.index) {
            Ok(term @ 1..) => Reason::OtherTerm(term),
            _ => Reason::MissingEntry,
        })
    }

    /// Passes a request for a vote or an append to raft-rs, and checks that it decides as [`Node::would_refuse`] said.
    pub(super) fn step_request(
        &mut self,
        request: RaftMessage,
        is_refused: bool,
    ) -> raft::Result<()> {
        // No correct peer sends these.
        let is_hostile = request.priority != 0
            || request.kind == RaftKind::Append && self.is_leader() && request.term == self.term();
        let (is_append, earlier) = (request.kind == RaftKind::Append, self.raw.raft.msgs.len());
        self.raw.step(request.into_raft())?;
        if invariants::are_checked() && !is_hostile {
            let response = self.raw.raft.msgs.get(earlier);
            let agrees = response.is_some_and(|it| !it.reject && (!is_append || it.index > 0));
            debug_assert_ne!(agrees, is_refused, "raft-rs decided otherwise");
        }
        Ok(())
    }
}
