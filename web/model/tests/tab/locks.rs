//! Web Locks as their specification has them: requests are granted in order, shared ones together, and a lock can be stolen.

use std::collections::{BTreeMap, VecDeque};

use model::tab::{Lock, Locks};

use crate::world::Agent;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Name {
    /// A node's own lock.
    Node(u64),
    /// The lock that a node's host holds for pages.
    Alive(u64),
    Tab(String),
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Mode {
    Wait,
    Shared,
    IfAvailable,
    Steal,
}

#[derive(Clone, Debug)]
pub struct Request {
    pub from: Agent,
    pub name: Name,
    pub mode: Mode,
    /// What a page has asked to watch.
    pub watch: Option<Lock>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Outcome {
    Granted,
    Queued,
    Refused,
    Stolen,
}

#[derive(Default)]
pub struct LockManager(BTreeMap<Name, Entry>);

#[derive(Default)]
struct Entry {
    held: Vec<Request>,
    queue: VecDeque<Request>,
}

impl Entry {
    fn admits(&self, mode: Mode) -> bool {
        let is_shared = |request: &Request| request.mode == Mode::Shared;
        self.held.is_empty() || mode == Mode::Shared && self.held.iter().all(is_shared)
    }

    fn grant(&mut self) -> Vec<(Request, Outcome)> {
        let mut granted = Vec::new();
        while self.queue.front().is_some_and(|it| self.admits(it.mode)) {
            self.held.extend(self.queue.pop_front());
            granted.push((self.held.last().unwrap().clone(), Outcome::Granted));
        }
        granted
    }
}

impl LockManager {
    pub fn request(&mut self, request: Request) -> Vec<(Request, Outcome)> {
        let entry = self.0.entry(request.name.clone()).or_default();
        let is_free = entry.queue.is_empty() && entry.admits(request.mode);
        let mut outcomes = Vec::new();
        match request.mode {
            Mode::IfAvailable if !is_free => return vec![(request, Outcome::Refused)],
            Mode::Steal => {
                let victims = entry.held.drain(..).filter(|it| it.mode != Mode::Shared);
                outcomes.extend(victims.map(|victim| (victim, Outcome::Stolen)));
                entry.queue.push_front(request);
            }
            _ => {
                if request.mode == Mode::Wait && !is_free {
                    outcomes.push((request.clone(), Outcome::Queued));
                }
                entry.queue.push_back(request);
            }
        }
        outcomes.extend(entry.grant());
        outcomes
    }

    /// Releases what an agent holds of a lock. If the agent has ended, this also withdraws its requests.
    pub fn release(
        &mut self,
        from: Agent,
        name: &Name,
        has_ended: bool,
    ) -> Vec<(Request, Outcome)> {
        let entry = self.0.entry(name.clone()).or_default();
        entry.held.retain(|request| request.from != from);
        entry
            .queue
            .retain(|request| !has_ended || request.from != from);
        entry.grant()
    }

    /// The locks that an agent holds or waits for.
    pub fn of(&self, agent: Agent) -> Vec<Name> {
        let has = |entry: &Entry| {
            entry
                .held
                .iter()
                .chain(&entry.queue)
                .any(|it| it.from == agent)
        };
        let locks = self.0.iter().filter(|(_, entry)| has(entry));
        locks.map(|(name, _)| name.clone()).collect()
    }

    pub fn query(&self) -> Locks {
        let mut locks = Locks::default();
        for (name, entry) in &self.0 {
            let is_held = entry.held.iter().any(|it| it.mode != Mode::Shared);
            match *name {
                Name::Node(node) => {
                    locks.taken.extend(is_held.then_some(node));
                    locks.awaited.extend(entry.queue.front().map(|_| node));
                }
                Name::Alive(node) => locks.hosted.extend(is_held.then_some(node)),
                Name::Tab(_) => {}
            }
        }
        locks
    }
}
