//! The commands of the entries that the page has shown. Index and term identify an entry in all
//! logs and at all moments, so each is asked for only once.

use std::collections::BTreeMap;

use crate::text::invisible;
use model::recording::command::{Command, CommandAt};
use model::{NodeStatus, State, Status};

/// Maximum number of commands. Those with the lowest indices are dropped.
pub const COMMANDS_MAX: usize = 4_096;

#[derive(Debug, Default)]
pub struct KnownCommands(BTreeMap<(u64, u64), Command>);

/// A command for a narrow cell: without the beginning of a key like `experiment/before`.
pub fn cell_text(mut command: Command) -> String {
    if let Command::Write { key, .. } = &mut command
        && let Some(at) = key.trim_end_matches('/').rfind('/').filter(|at| *at > 2)
    {
        key.replace_range(..at, "…");
    }
    command.words(invisible::plain)
}

impl KnownCommands {
    pub fn add(&mut self, new: Vec<CommandAt>) {
        while !self.0.is_empty() && self.0.len() + new.len() > COMMANDS_MAX {
            self.0.pop_first();
        }
        for (index, term, command) in new {
            self.0.insert((index, term), command);
        }
    }

    pub fn list(&self) -> Vec<CommandAt> {
        self.0
            .iter()
            .map(|(&(index, term), command)| (index, term, command.clone()))
            .collect()
    }

    /// The command of an entry in a node's log.
    pub fn get(&self, node: &NodeStatus, index: u64) -> Option<Command> {
        let term = node.term_at(index)?;
        // Every leader begins with an empty entry. It may have crashed before it could be asked.
        let is_first = node
            .term_at(index.saturating_sub(1))
            .is_some_and(|before| before != term);
        let known = self.0.get(&(index, term)).cloned();
        known.or(is_first.then_some(Command::NoOp))
    }

    /// A running node that has entries in this range whose commands are unknown, and the first and
    /// the last of these.
    pub fn missing(&self, status: &Status, from: u64, to: u64) -> Option<(u64, u64, u64)> {
        let mut running = status
            .nodes
            .iter()
            .filter(|node| node.state == State::Running);
        running.find_map(|node| {
            let is_missing =
                |index: &u64| node.term_at(*index).is_some() && self.get(node, *index).is_none();
            let mut missing = (from..=to).filter(is_missing);
            let first = missing.next()?;
            Some((node.id, first, missing.next_back().unwrap_or(first)))
        })
    }
}

#[test]
fn a_cell_leaves_out_the_path_of_a_key_and_shows_its_spaces() {
    use model::recording::command::Write;
    let put = |value: &str| Write::Put(value.to_owned());
    let cas = Write::Cas {
        expected: Some("some/9".to_owned()),
        value: "1".to_owned(),
    };
    for (key, write, wanted) in [
        ("experiment/x", put("a/b"), "…/x = a/b"),
        ("a/b", put(""), "a/b = "),
        ("a ", put(" "), "a␣ = ␣"),
        ("if a = b/c", put("1"), "…/c = 1"),
        (" a", Write::Delete, "delete ␣a"),
        ("config/x", cas, "…/x = 1 if some/9"),
    ] {
        let (key, skipped) = (key.to_owned(), None);
        assert_eq!(
            cell_text(Command::Write {
                key,
                write,
                skipped
            }),
            wanted
        );
    }
}
