//! Where the drawn logs differ from the status.

use leptos::prelude::*;
use model::{NodeStatus, Status};

use crate::state::shown::Shown;

/// A removed node leaves the logs once it has ended.
pub fn has_row(node: &NodeStatus) -> bool {
    node.is_hosted() || !node.was_removed()
}

/// Nodes begin with a snapshot at index 1. With the paper's rules, the logs show it as an entry of term 1.
pub fn add_first_entry(node: &mut NodeStatus) {
    if node.first_index == 2 {
        node.first_index = 1;
        node.terms.retain(|(_, term)| *term > 1);
        node.terms.insert(0, (1, 1));
    }
}

impl Shown {
    /// The status, with the logs as they are drawn.
    pub(super) fn logs<T>(self, read: impl FnOnce(&Status) -> T) -> T {
        if !self.is_paper.get() && self.status(|status| status.nodes.iter().all(has_row)) {
            return self.status(read);
        }
        let mut status = self.status(Status::clone);
        status.nodes.retain(has_row);
        if self.is_paper.get() {
            status.nodes.iter_mut().for_each(add_first_entry);
        }
        read(&status)
    }
}
