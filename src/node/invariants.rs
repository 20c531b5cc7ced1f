//! What holds after every input, even one from a hostile peer. Builds with debug assertions check
//! it, and so does every simulated run of the tests.

use super::Node;
use crate::planted;
use crate::wire::{NodeId, RaftKind, RaftMessage};

/// The state that never goes back while a node runs (Raft paper, figure 2).
pub(super) struct MonotonicState {
    term: u64,
    vote: NodeId,
    commit: u64,
    applied: u64,
}

/// A planted bug must run on until the simulator's checks find and explain it.
pub(super) fn are_checked() -> bool {
    cfg!(debug_assertions) && !planted::is_any()
}

impl Node {
    pub(super) fn monotonic_state(&self) -> MonotonicState {
        MonotonicState {
            term: self.term(),
            vote: self.vote(),
            commit: self.commit(),
            applied: self.applied,
        }
    }

    /// Checks the node at the end of a turn that began in the state `before`.
    pub(super) fn assert_invariants(&self, before: &MonotonicState) {
        if !are_checked() {
            return;
        }
        debug_assert!(self.term() >= before.term);
        debug_assert!(self.commit() >= before.commit);
        debug_assert!(self.applied >= before.applied);
        if self.term() == before.term && before.vote != 0 {
            debug_assert_eq!(self.vote(), before.vote, "two votes in one term");
        }

        let (log, disk) = (self.log(), &self.disk);
        debug_assert!(disk.snapshot.0 <= self.applied);
        debug_assert!(self.applied <= self.commit());
        debug_assert!(self.commit() <= log.last());
        debug_assert_eq!(log.last(), self.raw.raft.raft_log.last_index());

        debug_assert!(disk.term <= self.term());
        debug_assert!(disk.commit <= self.commit());
        if disk.in_flight.is_none() {
            debug_assert!(!disk.next.is_due, "a batch waits for an idle disk");
            debug_assert!(self.held.is_empty(), "messages wait for an idle disk");
            debug_assert_eq!((disk.term, disk.vote), (self.term(), self.vote()));
        }
        debug_assert!(self.replies.is_empty(), "replies were not sent");
    }

    /// Checks that the term and the vote that a message promises are on disk before it leaves.
    pub(super) fn assert_promise_is_durable(&self, message: &RaftMessage) {
        use RaftKind::{Append, AppendResponse, Heartbeat, HeartbeatResponse, RequestVoteResponse};
        if !are_checked() || message.reject {
            return;
        }
        let kind = message.kind;
        if let Append | AppendResponse | Heartbeat | HeartbeatResponse | RequestVoteResponse = kind
        {
            debug_assert!(
                message.term <= self.disk.term,
                "{kind:?} leaves before its term is durable"
            );
        }
        if kind == RequestVoteResponse && message.term == self.disk.term {
            debug_assert_eq!(
                message.to, self.disk.vote,
                "a vote leaves before it is durable"
            );
        }
    }
}
