//! The visitor's writes that got no answer, and what became of them.

use leptos::prelude::*;

use view_model::write_result::UnansweredWrite;

/// The tab provides this as a context, for both the full page and a node's view.
#[derive(Clone, Copy)]
pub struct UnansweredWrites {
    /// Oldest first.
    pub list: RwSignal<Vec<UnansweredWrite>>,
}

impl UnansweredWrites {
    pub fn provide() {
        provide_context(Self {
            list: RwSignal::default(),
        });
    }

    pub fn get() -> Self {
        expect_context()
    }
}
