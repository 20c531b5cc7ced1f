//! Whether the votes of a term still matter.

use model::{NodeStatus, Role, Status};

/// Whether no node is known to have won this term. The leader of another term doesn't count.
pub fn is_undecided(status: &Status, term: u64) -> bool {
    let knows_winner = |node: &NodeStatus| {
        (node.role, node.term) == (Role::Leader, term)
            || node.term_at(node.last_index) == Some(term)
    };
    !status.nodes.iter().any(knows_winner)
}

#[test]
fn an_old_leader_does_not_decide_a_new_election() {
    let mut status = Status {
        leader: 1,
        term: 2,
        ..Status::default()
    };
    status.nodes.extend((1..=3).map(|id| NodeStatus {
        state: model::State::Running,
        term: 2,
        ..NodeStatus::unknown(id)
    }));
    status.nodes[0].role = Role::Leader;
    (status.nodes[2].role, status.nodes[2].term) = (Role::Candidate, 3);
    assert_eq!(
        [2, 3].map(|term| is_undecided(&status, term)),
        [false, true]
    );
}
