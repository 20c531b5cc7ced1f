//! The commands of the entries that the page has shown. Index and term identify an entry in all
//! logs and at all moments, so each is asked for only once.

use std::collections::BTreeMap;

use model::entry::Command;
use model::host::effect::Skipped;
use model::{NodeStatus, State, Status};

/// Maximum number of commands. Those with the lowest indices are dropped.
pub const COMMANDS_MAX: usize = 4_096;

#[derive(Debug, Default)]
pub struct KnownCommands(BTreeMap<(u64, u64), String>);

/// A command for a narrow cell: without the beginning of a key like `experiment/before`.
pub fn without_path(command: &str) -> String {
    let mut prefixes = [Skipped::Retry, Skipped::Late]
        .map(Skipped::prefix)
        .into_iter();
    let prefix = prefixes.find(|it| command.starts_with(it)).unwrap_or("");
    let command = &command[prefix.len()..];
    // A condition must stay, and may contain anything.
    let put = command
        .split_once(" = ")
        .filter(|_| !command.starts_with("if ") && !command.starts_with("delete "));
    let key = put.map_or("", |(key, _)| key);
    match key.trim_end_matches('/').rfind('/').filter(|at| *at > 2) {
        Some(at) => format!("{prefix}…{}", &command[at..]),
        None => format!("{prefix}{command}"),
    }
}

impl KnownCommands {
    pub fn add(&mut self, new: Vec<Command>) {
        while !self.0.is_empty() && self.0.len() + new.len() > COMMANDS_MAX {
            self.0.pop_first();
        }
        for (index, term, text) in new {
            self.0.insert((index, term), text);
        }
    }

    pub fn list(&self) -> Vec<Command> {
        let command = |((index, term), text): (&(u64, u64), &String)| (*index, *term, text.clone());
        self.0.iter().map(command).collect()
    }

    /// The command of an entry in a node's log.
    pub fn get(&self, node: &NodeStatus, index: u64) -> Option<String> {
        let term = node.term_at(index)?;
        // Every leader begins with an empty entry. It may have crashed before it could be asked.
        let is_first = node
            .term_at(index.saturating_sub(1))
            .is_some_and(|before| before != term);
        let known = self.0.get(&(index, term)).cloned();
        known.or_else(|| is_first.then(|| format!("term {term} begins")))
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
fn only_the_path_of_a_key_is_left_out() {
    let commands = ["experiment/x = a/b", "a/b = 1", "key = a/b", "new client"];
    assert_eq!(
        commands.map(without_path),
        ["…/x = a/b", "a/b = 1", "key = a/b", "new client"]
    );
}

#[test]
fn a_condition_and_a_retry_stay_with_a_path() {
    let commands = ["if 9: config/x = 1", "again: config/x = 1"];
    assert_eq!(
        commands.map(without_path),
        ["if 9: config/x = 1", "again: …/x = 1"]
    );
}
