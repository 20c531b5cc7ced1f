//! The entries that a store has applied without an effect, for display. Snapshots don't have them.

use std::collections::VecDeque;

/// How many of them are remembered.
const INDICES_MAX: usize = 1_024;

#[derive(Clone, Debug, Default)]
pub(super) struct NoEffect {
    /// Oldest first.
    indices: VecDeque<u64>,
    /// From this index on, none is missing.
    complete_from: Option<u64>,
}

impl NoEffect {
    /// Call this for each entry that is applied.
    pub fn note(&mut self, index: u64, has_effect: bool) {
        self.complete_from.get_or_insert(index);
        if has_effect {
            return;
        }
        if self.indices.len() == INDICES_MAX {
            self.complete_from = self.indices.pop_front().map(|dropped| dropped + 1);
        }
        self.indices.push_back(index);
    }

    /// Whether an applied entry is one of them. `None` if that is no longer known.
    pub fn has(&self, index: u64) -> Option<bool> {
        (index >= self.complete_from?).then(|| self.indices.iter().any(|other| *other == index))
    }
}

/// They are no part of the replicated state, so they never make two stores differ.
impl PartialEq for NoEffect {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for NoEffect {}
