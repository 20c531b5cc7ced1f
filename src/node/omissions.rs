//! Takes a [`Rule`] out of raft-rs for a puzzle, by changing what it sees.

use raft::StateRole;

use super::Node;
use crate::planted::{self, Rule};
use crate::wire::{RaftKind, RaftMessage};

impl Node {
    /// Makes a request pass the omitted check.
    pub(super) fn skip_omitted_check(&mut self, request: &mut RaftMessage) {
        let Some(rule) = planted::omitted() else {
            return;
        };
        let may_vote_again = self.may_vote_again();
        let raft = &mut self.raw.raft;
        let (last, last_term) = (raft.raft_log.last_index(), raft.raft_log.last_term());
        match (rule, request.kind) {
            (Rule::OneVote, RaftKind::RequestVote)
                if may_vote_again
                    && request.term == raft.term
                    && raft.raft_log.is_up_to_date(request.index, request.log_term) =>
            {
                raft.vote = request.from
            }
            (Rule::ElectionRestriction, RaftKind::RequestVote) => {
                (request.index, request.log_term) = (last, last_term)
            }
            (Rule::TermsBeforeLength, RaftKind::RequestVote) => request.log_term = last_term,
            (Rule::ConsistencyCheck, RaftKind::Append) if request.index <= last => {
                request.log_term = raft.raft_log.term(request.index).unwrap_or_default()
            }
            _ => {}
        }
    }

    /// Whether an earlier vote of this term doesn't bind it.
    pub(super) fn may_vote_again(&self) -> bool {
        planted::omitted() == Some(Rule::OneVote) && self.raw.raft.state == StateRole::Follower
    }

    /// Commits what a majority has, whatever its term, if that rule is omitted.
    pub(super) fn commit_by_count(&mut self) {
        if planted::omitted() == Some(Rule::CommitOwnTerm) && self.is_leader() {
            let (index, _) = self.raw.raft.mut_prs().maximal_committed_index();
            self.raw.raft.raft_log.commit_to(index);
        }
    }
}
