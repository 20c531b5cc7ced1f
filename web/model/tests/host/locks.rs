//! The Web Locks that tell followers of their leader's crash. Each node has one.

use std::collections::{BTreeMap, VecDeque};

/// A follower's request for a leader's lock.
#[derive(Clone, Copy, PartialEq)]
pub struct Request {
    pub number: u64,
    pub follower: u64,
}

#[derive(Default)]
pub struct Locks(BTreeMap<u64, Lock>);

#[derive(Default)]
struct Lock {
    /// Whether the node's own worker holds it.
    is_owned: bool,
    holder: Option<Request>,
    queue: VecDeque<Request>,
}

impl Locks {
    pub fn steal(&mut self, node: u64) {
        let lock = self.0.entry(node).or_default();
        (lock.is_owned, lock.holder) = (true, None);
    }

    pub fn request(&mut self, leader: u64, request: Request) {
        self.0.entry(leader).or_default().queue.push_back(request);
    }

    pub fn withdraw(&mut self, is_withdrawn: impl Fn(Request) -> bool) {
        for lock in self.0.values_mut() {
            lock.holder.take_if(|request| is_withdrawn(*request));
            lock.queue.retain(|request| !is_withdrawn(*request));
        }
    }

    pub fn end_worker(&mut self, node: u64) {
        self.0.entry(node).or_default().is_owned = false;
        self.withdraw(|request| request.follower == node);
    }

    /// Passes a free lock to the first request in its queue.
    pub fn grant(&mut self) -> Option<(u64, Request)> {
        self.0.iter_mut().find_map(|(leader, lock)| {
            if lock.is_owned || lock.holder.is_some() {
                return None;
            }
            lock.holder = lock.queue.pop_front();
            Some((*leader, lock.holder?))
        })
    }

    /// The nodes whose locks a follower holds or waits for.
    pub fn wanted_by(&self, follower: u64) -> Vec<u64> {
        let requests = self.0.iter().flat_map(|(leader, lock)| {
            lock.holder
                .iter()
                .chain(&lock.queue)
                .map(|request| (*leader, request.follower))
        });
        Vec::from_iter(
            requests
                .filter(|(_, of)| *of == follower)
                .map(|(leader, _)| leader),
        )
    }
}
