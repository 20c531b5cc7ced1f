//! The commands of the entries that the page has shown. Index and term identify an entry in all
//! logs and at all moments, so each is asked for only once. A compare-and-swap is asked for again once it is
//! applied, because only then does a node know whether it has changed anything.

use std::collections::BTreeMap;

use model::recording::command::{Command, CommandAt, Write};
use model::{NodeStatus, State, Status};

/// Maximum number of commands. Those with the lowest indices are dropped.
pub const COMMANDS_MAX: usize = 4_096;

/// By index and term. Each command comes with whether the node that reported it had applied it.
#[derive(Debug, Default)]
pub struct KnownCommands(BTreeMap<(u64, u64), (Command, bool)>);

impl KnownCommands {
    pub fn add(&mut self, new: Vec<CommandAt>) {
        self.insert(new, 0);
    }

    /// Adds the answer of a node that had applied its log up to `applied`. It may know less than an earlier answer did.
    pub fn add_answer(&mut self, mut new: Vec<CommandAt>, applied: u64) {
        new.retain(|(index, term, _)| !matches!(self.0.get(&(*index, *term)), Some((_, true))));
        self.insert(new, applied);
    }

    fn insert(&mut self, new: Vec<CommandAt>, applied: u64) {
        while !self.0.is_empty() && self.0.len() + new.len() > COMMANDS_MAX {
            self.0.pop_first();
        }
        for (index, term, command) in new {
            self.0.insert((index, term), (command, index <= applied));
        }
    }

    pub fn list(&self) -> Vec<CommandAt> {
        self.0
            .iter()
            .map(|(&(index, term), (command, _))| (index, term, command.clone()))
            .collect()
    }

    /// The command of an entry in a node's log.
    pub fn get(&self, node: &NodeStatus, index: u64) -> Option<Command> {
        let term = node.term_at(index)?;
        // Every leader begins with an empty entry. It may have crashed before it could be asked.
        let is_first = node
            .term_at(index.saturating_sub(1))
            .is_some_and(|before| before != term);
        let known = self
            .0
            .get(&(index, term))
            .map(|(command, _)| command.clone());
        known.or(is_first.then_some(Command::NoOp))
    }

    /// A running node that has entries in this range about which it can tell more, and the first and
    /// the last of these.
    pub fn missing(&self, status: &Status, from: u64, to: u64) -> Option<(u64, u64, u64)> {
        let mut running = status
            .nodes
            .iter()
            .filter(|node| node.state == State::Running);
        running.find_map(|node| {
            let is_missing = |&index: &u64| {
                node.term_at(index)
                    .is_some_and(|term| match self.0.get(&(index, term)) {
                        Some((
                            Command::Write {
                                write: Write::Cas { .. },
                                skipped: None,
                                ..
                            },
                            false,
                        )) => index <= node.applied,
                        _ => self.get(node, index).is_none(),
                    })
            };
            let mut missing = (from..=to).filter(is_missing);
            let first = missing.next()?;
            Some((node.id, first, missing.next_back().unwrap_or(first)))
        })
    }
}

#[test]
fn a_swap_is_asked_for_once_more_when_it_is_applied() {
    let status = |applied| {
        let mut node = NodeStatus::unknown(1);
        (node.state, node.terms) = (State::Running, vec![(1, 2)]);
        (node.first_index, node.last_index, node.applied) = (1, 5, applied);
        Status {
            nodes: vec![node],
            ..Status::default()
        }
    };
    let swap = Command::Write {
        key: "n".to_owned(),
        write: Write::Cas {
            expected: None,
            value: "1".to_owned(),
        },
        skipped: None,
    };
    let marked = Command::Text("no change".to_owned());
    let mut known = KnownCommands::default();
    known.add(vec![(4, 2, swap.clone()), (5, 2, swap.clone())]);
    assert_eq!(known.missing(&status(3), 4, 5), None);
    assert_eq!(known.missing(&status(4), 4, 5), Some((1, 4, 4)));
    known.add_answer(vec![(4, 2, marked.clone()), (5, 2, swap.clone())], 4);
    assert_eq!(known.missing(&status(5), 4, 5), Some((1, 5, 5)));
    // A node that has started from a snapshot doesn't know the outcome of entry 4.
    known.add_answer(vec![(4, 2, swap.clone()), (5, 2, swap)], 5);
    assert_eq!(known.missing(&status(5), 4, 5), None);
    assert_eq!(known.get(&status(5).nodes[0], 4), Some(marked));
}
