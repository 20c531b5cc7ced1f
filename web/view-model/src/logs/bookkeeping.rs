//! Entries that nobody has asked for, and that change no data. The logs draw them narrow.

use model::NodeStatus;
use model::recording::command::Command;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bookkeeping {
    FirstSnapshot,
    NoOp,
    Session,
}

impl Bookkeeping {
    /// What one of tabraft's nodes has at an index, given its command if that is known.
    pub fn of(index: u64, command: Option<&Command>) -> Option<Self> {
        match (index, command) {
            (1, _) => Some(Self::FirstSnapshot),
            (_, Some(Command::NoOp)) => Some(Self::NoOp),
            (_, Some(Command::OpenSession)) => Some(Self::Session),
            _ => None,
        }
    }

    pub fn explanation(self) -> &'static str {
        match self {
            Self::FirstSnapshot => {
                "Every log begins with the same snapshot. It says which nodes belong to the cluster."
            }
            Self::NoOp => {
                "A no-op changes no data. A new leader adds one, because committing it also commits all earlier entries."
            }
            Self::Session => {
                "A new client gets a number, its session. If it sends a write twice, the nodes apply it only once."
            }
        }
    }
}

/// Whether there is bookkeeping at an index, and no node has anything else there.
pub fn is_only_bookkeeping(
    nodes: &[NodeStatus],
    index: u64,
    command: impl Fn(&NodeStatus) -> Option<Command>,
) -> bool {
    let mut is_there = index == 1;
    for node in nodes.iter().filter(|node| node.term_at(index).is_some()) {
        // The first leader's no-op must not begin wide, and shrink when its command arrives.
        let command = command(node).or((index == 2).then_some(Command::NoOp));
        if Bookkeeping::of(index, command.as_ref()).is_none() {
            return false;
        }
        is_there = true;
    }
    is_there
}

#[test]
fn another_entry_on_one_node_needs_a_wide_column() {
    let nodes = [1, 2].map(|id| NodeStatus {
        first_index: 2,
        last_index: 2 + id,
        terms: vec![(2, 2)],
        ..NodeStatus::unknown(id)
    });
    let command = |node: &NodeStatus| {
        Some(if node.id == 1 {
            Command::Remove(3)
        } else {
            Command::NoOp
        })
    };
    let found = [1, 3, 4, 5].map(|index| is_only_bookkeeping(&nodes, index, command));
    assert_eq!(found, [true, false, true, false]);
    assert!(!is_only_bookkeeping(&nodes, 3, |_| None));
}
