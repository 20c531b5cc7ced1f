//! The entries that a store has applied without an effect, for display. Snapshots don't have them.

use std::collections::VecDeque;

/// How many of them are remembered.
const INDICES_MAX: usize = 1_024;

/// Their indices, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct NoEffect(VecDeque<u64>);

impl NoEffect {
    pub fn add(&mut self, index: u64) {
        if self.0.len() == INDICES_MAX {
            self.0.pop_front();
        }
        self.0.push_back(index);
    }

    pub fn has(&self, index: u64) -> bool {
        self.0.iter().any(|other| *other == index)
    }
}

/// They are no part of the replicated state, so they never make two stores differ.
impl PartialEq for NoEffect {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for NoEffect {}
