//! Says that a stale read has returned an old value, and how far its node was behind.

use crate::text::figures::count;
use crate::text::node_names::name;
use model::{State, Status};

/// A node has applied fewer entries than another one. Applied entries are committed, so the other's data is newer.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Lag {
    node: u64,
    /// The running member that has applied most.
    pub ahead: u64,
    entries: u64,
}

impl Lag {
    /// `None` unless a running member is ahead of the node.
    pub fn of(status: &Status, node: u64) -> Option<Self> {
        let applied = status.node(node)?.applied;
        let members = status.nodes.iter().filter(|other| other.member);
        let ahead = members
            .filter(|other| other.state == State::Running && other.applied > applied)
            .max_by_key(|other| (other.applied, other.id == status.leader))?;
        Some(Self {
            node,
            ahead: ahead.id,
            entries: ahead.applied - applied,
        })
    }

    /// `newer` is the quoted value of the node that is ahead, or `None` if that node doesn't have the key.
    pub fn sentences(self, newer: Option<String>) -> String {
        format!(
            "That is outdated: node {} has {}, and node {} was {} behind. Stale reads aren't checked for linearizability.",
            name(self.ahead),
            newer.as_deref().unwrap_or("deleted it"),
            name(self.node),
            count(self.entries, "entry", "entries"),
        )
    }
}

#[test]
fn only_a_running_member_that_has_applied_more_is_ahead() {
    let mut status = crate::history::tests::led(1, 2);
    for (node, applied) in status.nodes.iter_mut().zip([9, 8, 6]) {
        node.applied = applied;
    }
    assert_eq!(Lag::of(&status, 1), None);
    let text = Lag::of(&status, 3)
        .unwrap()
        .sentences(Some("“b”".to_owned()));
    assert!(text.contains("node 1 has “b”, and node 3 was 3 entries behind"));
    status.nodes[0].state = State::Paused;
    assert_eq!(Lag::of(&status, 3).map(|lag| lag.ahead), Some(2));
    assert_eq!(Lag::of(&status, 2), None);
}
