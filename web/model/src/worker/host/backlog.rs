//! Inputs that arrived while a node was paused, in order.

use std::collections::VecDeque;

use tabraft::node::Input;

use super::budget::Budget;
use crate::recording::turn::Turn;

/// The most inputs that a paused node keeps, as a frozen tab's event loop would.
const BACKLOG_MAX: usize = 10_000;

pub struct Backlog {
    /// Messages from other nodes come with the turn that sent them.
    pub inputs: VecDeque<(Input, Option<Turn>)>,
    budget: Budget,
}

impl Default for Backlog {
    fn default() -> Self {
        Self {
            inputs: VecDeque::new(),
            budget: Budget::new(BACKLOG_MAX),
        }
    }
}

impl Backlog {
    /// Drops inputs when there is no room, as any channel may. Results that the node itself asked
    /// for are always kept.
    pub fn keep(&mut self, input: Input, sent: Option<Turn>, bytes: usize) {
        let asked = matches!(
            input,
            Input::Persisted(_) | Input::Again | Input::Fetched { .. }
        );
        if self.budget.take(bytes) || asked {
            self.inputs.push_back((input, sent));
        }
    }
}
