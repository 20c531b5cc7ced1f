//! The commands of the entries that the page has shown. Index and term identify an entry in all
//! logs and at all moments, so each is asked for only once.

use std::collections::BTreeMap;

use model::recording::command::{Command, CommandAt};
use model::{NodeStatus, State, Status};

/// Maximum number of commands. Those with the lowest indices are dropped.
pub const COMMANDS_MAX: usize = 4_096;

#[derive(Debug, Default)]
pub struct KnownCommands(BTreeMap<(u64, u64), Command>);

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
