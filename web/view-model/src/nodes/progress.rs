//! What the leader knows about each member's log.

use super::look::Look;
use model::{NodeStatus, Progress, Status};

/// Whether a node reports the progress of the others. A stopped leader no longer does.
pub fn leads(node: &NodeStatus) -> bool {
    matches!(Look::from_node(node), Look::Leader | Look::Paused) && !node.progress.is_empty()
}

/// What the leader knows about another node's log.
pub fn known(status: &Status, id: u64) -> Option<Progress> {
    let leader = status.nodes.iter().find(|n| n.id == status.leader)?;
    let is_told = leads(leader) && leader.id != id;
    let progress = leader.progress.iter().find(|p| p.id == id);
    progress.copied().filter(|_| is_told)
}

/// The newest entry that the member is known to have. A new leader knows none before the first
/// answer.
pub fn answered(progress: &Progress) -> Option<u64> {
    (progress.matched > 0).then_some(progress.matched)
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::{Role, State};

    #[test]
    fn only_who_leads_knows_the_others() {
        let progress = |id, matched| Progress {
            id,
            matched,
            next: matched + 1,
        };
        let leader = |id, matched| NodeStatus {
            state: State::Running,
            role: Role::Leader,
            progress: vec![progress(1, matched), progress(2, matched), progress(3, 5)],
            ..NodeStatus::unknown(id)
        };
        // Node 1 is cut off and still leads an older term.
        let mut status = Status {
            leader: 2,
            nodes: vec![leader(1, 7), leader(2, 9), NodeStatus::unknown(3)],
            ..Status::default()
        };
        assert_eq!(known(&status, 1), Some(progress(1, 9)));
        assert_eq!(known(&status, 3), Some(progress(3, 5)));
        assert_eq!(known(&status, 2), None);
        assert_eq!(known(&status, 4), None);
        status.nodes[1].state = State::Stopped;
        assert_eq!(known(&status, 3), None);
        status.leader = 0;
        assert_eq!(known(&status, 3), None);
    }
}
