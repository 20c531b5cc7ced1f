//! Which node a form asks, the leader or a certain one, and how fresh its answer must be.

use leptos::prelude::*;

use model::{CallOptions, Consistency};

/// A person's choice, as signals.
#[derive(Clone, Copy)]
pub struct Choice {
    /// `None` for the leader.
    pub node: RwSignal<Option<u64>>,
    pub consistency: RwSignal<Consistency>,
}

impl Choice {
    pub fn new() -> Self {
        Self {
            node: RwSignal::new(None),
            consistency: RwSignal::new(Consistency::Linearizable),
        }
    }

    /// Chooses the leader and linearizable reads.
    pub fn reset(self) {
        self.node.set(None);
        self.consistency.set(Consistency::Linearizable);
    }

    pub fn options(&self) -> CallOptions {
        CallOptions {
            node: self.node.get_untracked(),
            consistency: self.consistency.get_untracked(),
            ..CallOptions::default()
        }
    }
}
