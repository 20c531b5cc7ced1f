//! Which indices, records, pairs and step of the recovery a person has chosen.

use leptos::prelude::*;

use model::worker::inside::DiskQuery;
use view_model::inside::recovery::Step;

/// More records than this aren't drawn at once.
pub const ROWS_MAX: u32 = 16;

#[derive(Clone, Copy, Default)]
pub struct Position {
    pub step: RwSignal<Option<Step>>,
    pub to_index: RwSignal<Option<u64>>,
    pub before: RwSignal<Option<u64>>,
    pub skip_pairs: RwSignal<u32>,
}

impl Position {
    pub fn show_step(self, step: Option<Step>) {
        self.step.set(step);
        self.skip_pairs.set(0);
        self.show_records(None);
    }

    /// The axis follows the records.
    pub fn show_records(self, before: Option<u64>) {
        self.before.set(before);
        self.to_index.set(None);
    }

    /// Whether the panel shows the node as it was during its start.
    pub fn is_replay(self) -> bool {
        self.step.get().is_some_and(|step| step != Step::CatchUp)
    }

    pub fn query(self) -> DiskQuery {
        DiskQuery {
            before: self.before.get(),
            limit: ROWS_MAX,
            to_index: self.to_index.get(),
            skip_pairs: Some(self.skip_pairs.get()),
            ..DiskQuery::default()
        }
    }
}
