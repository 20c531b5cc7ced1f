//! Finds out from a node's own reports why it has stopped leading.
//!
//! A leader that learns of a later term takes that term. A leader that becomes a follower and keeps its term has stepped down by
//! itself, which has three causes: it was frozen, which it reports in an event; it is no longer a voter, which its status says; or
//! check quorum found that no majority had answered it.

use model::recording::event::EventCode;
use model::{Event, NodeStatus, Role};

/// In a term in which a node steps down, it becomes a candidate, the leader, and then a follower.
const ROLE_CHANGES: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum StepDown {
    NoMajority,
    Frozen,
}

/// The epoch and the term in which a node has reported that it leads.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Leadership {
    epoch: u64,
    term: u64,
}

impl Leadership {
    /// `None` if the node doesn't lead.
    pub fn of(node: &NodeStatus) -> Option<Self> {
        (node.role == Role::Leader).then(|| Self::in_term_of(node))
    }

    fn in_term_of(node: &NodeStatus) -> Self {
        Self {
            epoch: node.epoch,
            term: node.term,
        }
    }

    /// Why the node has given this leadership up. `None` if it hasn't, if it is in a later term by now, or if the `events`,
    /// which are newest first, don't reach from its election to its step-down.
    pub fn end<'a>(
        self,
        node: &NodeStatus,
        events: impl Iterator<Item = &'a Event>,
    ) -> Option<StepDown> {
        let has_stepped_down = matches!(node.role, Role::Follower | Role::Precandidate)
            && self == Self::in_term_of(node);
        if !has_stepped_down || !node.voters.contains(&node.id) {
            return None;
        }
        let mut role_changes = 0;
        for event in events.filter(|event| event.node == node.id) {
            match event.code {
                Some(EventCode::SteppedDown) => return Some(StepDown::Frozen),
                Some(EventCode::Role) if event.term >= self.term => role_changes += 1,
                // This event is older than the election, so the node wasn't frozen as leader.
                Some(EventCode::Role) => {
                    return (role_changes >= ROLE_CHANGES).then_some(StepDown::NoMajority);
                }
                _ => {}
            }
        }
        None
    }
}
