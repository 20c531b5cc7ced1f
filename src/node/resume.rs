//! Gives the simulated copy of a node what the real one had only in memory: its role, and what is committed.
//!
//! A real node must never lead after a restart. It may have sent entries that it had not stored.

use raft::StateRole;

use super::Node;
use crate::wire::NodeId;

impl Node {
    /// Whether this node has led its current term.
    pub(crate) fn has_led_its_term(&self) -> bool {
        self.disk.led_term == self.term() && self.raw.raft.promotable()
    }

    /// Leads on. `matched` says how many of its entries each follower has. No log may have other entries of its term.
    pub(crate) fn resume_as_leader(&mut self, matched: &[(NodeId, u64)]) {
        let raft = &mut self.raw.raft;
        (raft.state, raft.leader_id) = (StateRole::Leader, raft.id);
        raft.pending_conf_index = raft.raft_log.last_index();
        for &(id, index) in matched {
            if let Some(progress) = raft.mut_prs().get_mut(id) {
                progress.maybe_update(index);
                progress.become_replicate();
            }
        }
        raft.maybe_commit();
        self.settle();
    }

    /// Campaigns on with its own vote, unless its disk contradicts that. It sends no requests until its next timeout.
    pub(crate) fn resume_as_candidate(&mut self, is_pre_vote: bool) {
        let has_campaigned =
            self.leader() == 0 && self.raw.raft.vote == self.id() && !self.has_led_its_term();
        let raft = &mut self.raw.raft;
        if raft.promotable() && raft.state == StateRole::Follower && (is_pre_vote || has_campaigned)
        {
            raft.leader_id = 0;
            raft.state = if is_pre_vote {
                StateRole::PreCandidate
            } else {
                StateRole::Candidate
            };
            let id = raft.id;
            raft.mut_prs().record_vote(id, true);
            self.settle();
        }
    }

    pub(crate) fn resume_as_follower(&mut self, leader: NodeId) {
        self.raw.raft.leader_id = leader;
    }

    /// Raises the commit index to an entry of its log.
    pub(crate) fn resume_commit(&mut self, commit: u64) {
        self.raw.raft.raft_log.commit_to(commit);
        self.settle();
    }
}
