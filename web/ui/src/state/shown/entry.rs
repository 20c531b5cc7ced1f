//! The entry of the log that a person has chosen. The nodes are asked for it then, and when it changes. For a
//! moment of the past, no node is asked.

use leptos::prelude::*;

use super::Shown;
use crate::state::live::Client;
use crate::widgets::action::ActionStatus;
use model::{EntryAt, NodeStatus};
use view_model::text::node_names::nodes;

/// The chosen entry.
#[derive(Clone, Copy)]
pub struct EntrySelection {
    client: Client,
    shown: Shown,

    pub action: ActionStatus,
    /// The position of the cursor.
    pub cursor: RwSignal<Option<u64>>,
    /// The moment and the entry of the finding that is chosen, in the run of another program.
    pub finding: RwSignal<Option<(f64, Option<u64>)>>,
    /// The entry that was chosen last. It is shown once the nodes have answered.
    wanted: StoredValue<Option<u64>>,
    /// The entry that is shown, with the nodes' answers, or `None` if no node was asked.
    entry: RwSignal<Option<(u64, Option<Vec<EntryAt>>)>>,
}

impl EntrySelection {
    pub fn new(client: Client, shown: Shown) -> Self {
        let selection = Self {
            client,
            shown,
            finding: RwSignal::new(None),
            action: ActionStatus::keeping(),
            cursor: RwSignal::new(None),
            wanted: StoredValue::new(None),
            entry: RwSignal::new(None),
        };
        // What the answers depend on. For an entry that a node lacks, they name an end of its log.
        let versions = Memo::new(move |_| {
            let index = selection.index().filter(|_| !shown.is_past())?;
            let version = |node: &NodeStatus| {
                let snapshot = (index < node.first_index).then_some(node.snapshot_index);
                (
                    node.state,
                    node.term_at(index),
                    node.last_index.min(index),
                    snapshot,
                )
            };
            Some(shown.status(|status| Vec::from_iter(status.nodes.iter().map(version))))
        });
        Effect::new(move |_| {
            if let (true, Some(index)) = (versions.read().is_some(), selection.wanted.get_value()) {
                selection.fetch(index);
            }
        });
        selection
    }

    pub fn index(self) -> Option<u64> {
        Some(self.entry.read().as_ref()?.0)
    }

    /// What the nodes have answered. `None` for the past.
    pub fn answers(self) -> Option<Vec<EntryAt>> {
        self.entry.get()?.1.filter(|_| !self.shown.is_past())
    }

    /// Asks the nodes for an entry and shows it. For the past, shows what is known.
    pub fn ask(self, index: u64) {
        let index = index.max(1);
        self.cursor.set(Some(index));
        self.wanted.set_value(Some(index));
        self.fetch(index);
    }

    fn fetch(self, index: u64) {
        let is_past = self.shown.past.with_untracked(Option::is_some);
        let (false, Ok(control)) = (is_past, self.client.cluster().control()) else {
            self.entry.set(Some((index, None)));
            return self.action.clear();
        };
        self.action.run_anyway(async move {
            let told = control.nodes.entry(index).await;
            // Otherwise, another entry or none has been chosen in the meantime.
            if self.wanted.try_get_value().flatten() == Some(index) {
                let found = told.as_deref().unwrap_or_default().to_vec();
                self.entry.set(Some((index, Some(found))));
            }
            let told = told?;
            // Compare with the answers: the page may learn only later that a node has stopped.
            let silent = self.shown.live.status.with_untracked(|s| {
                let ids = s.nodes.iter().map(|n| n.id);
                let answered = |id: &u64| told.iter().any(|answer| answer.node == *id);
                ids.filter(|id| !answered(id)).collect::<Vec<_>>()
            });
            Ok(match silent.as_slice() {
                [] => String::new(),
                _ => format!("No answer from {}.", nodes(&silent)),
            })
        });
    }

    pub fn close(self) {
        self.cursor.set(None);
        self.wanted.set_value(None);
        self.entry.set(None);

        self.action.clear();
    }
}
