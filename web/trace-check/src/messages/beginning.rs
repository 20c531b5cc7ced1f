//! A file may begin anywhere in a run, even inside the first election. Then a missing call proves nothing.

use std::collections::HashSet;

use super::runs::{Rpc, Run};
use crate::read::Recording;
use crate::read::rpc::Kind;
use crate::read::runner::Boundary;
use tabraft::wire::Quorum;

pub struct Beginning {
    /// Whether the first call asks for a vote in term 1.
    pub is_first_election: bool,
    /// Whether the file also shows how the test starts.
    is_complete: bool,
    /// For each node, the lowest term in which it agrees to a request. Its later campaigns are all in the file.
    first_terms: Vec<u64>,
}

impl Beginning {
    pub fn of(recording: &Recording, run: &Run) -> Self {
        let calls = || {
            run.calls
                .iter()
                .filter(|rpc| rpc.request.kind != Kind::PreVote)
        };
        let mut first_terms = vec![u64::MAX; run.names.len()];
        for rpc in calls().filter(|rpc| rpc.is_promised()) {
            first_terms[rpc.receiver] = first_terms[rpc.receiver].min(rpc.request.term);
        }
        let first = calls().next();
        let is_first_election = first.is_some_and(|rpc| rpc.is_vote() && rpc.request.term <= 1);
        let shows_start = !recording.calls.started.is_empty()
            || recording
                .runner
                .marks
                .first()
                .is_some_and(|mark| mark.calls == 0 && mark.boundary == Boundary::Run);
        Self {
            is_first_election,
            is_complete: is_first_election && shows_start,
            first_terms,
        }
    }

    /// How many nodes may have voted for a leader before the first line. `calls` are those of its term. Nodes that pass for
    /// learners count too, because the only request for their vote may be cut off.
    pub fn unseen_votes(&self, leader: &Rpc, calls: &[Rpc]) -> usize {
        if self.is_complete || self.first_terms[leader.sender] < leader.request.term {
            return 0;
        }
        let requests = calls
            .iter()
            .filter(|rpc| rpc.is_vote() && rpc.sender == leader.sender);
        let asked: HashSet<_> = requests
            .map(|rpc| rpc.receiver)
            .chain([leader.sender])
            .collect();
        self.first_terms.len() - asked.len()
    }

    /// Whether a leader can't have won before the first line, so that the file has all its requests as leader.
    pub fn precedes_win(&self, leader: &Rpc, calls: &[Rpc]) -> bool {
        self.unseen_votes(leader, calls) + 1 < Quorum::majority_of(self.first_terms.len())
    }
}
