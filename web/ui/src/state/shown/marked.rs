//! What the views mark in red: a lost entry, and the cell, vote or term that is the reason for a refusal.

use leptos::prelude::*;
use tabraft::node::Refused;

use super::Shown;

#[derive(Clone, Copy)]
pub struct Marked {
    /// The refusals whose reasons still hold, each with its node. Newest first.
    pub standing: Memo<Vec<(u64, Refused)>>,
    /// What would become of the coming message whose menu is open.
    pub expected: RwSignal<Option<(u64, Refused)>>,
    /// The index and the term of a committed entry that is lost.
    pub lost: RwSignal<Option<(u64, u64)>>,
}

impl Marked {
    pub fn new(shown: Shown) -> Self {
        let standing = Memo::new(move |_| {
            if shown.is_visible.get() {
                shown.refusals()
            } else {
                Vec::new()
            }
        });
        Self {
            standing,
            expected: RwSignal::new(None),
            lost: RwSignal::new(None),
        }
    }

    pub fn of(self, id: u64) -> Option<Refused> {
        let all = self
            .expected
            .get()
            .map_or_else(|| self.standing.get(), |one| vec![one]);
        all.into_iter()
            .find(|(node, _)| *node == id)
            .map(|(_, refused)| refused)
    }
}
