//! One entry of the log as each node has it: its contents, and when it went through each step. The
//! nodes are asked only when a person chooses an entry. For a moment of the past, no node is asked,
//! and only what is known about that moment is shown.

use leptos::prelude::*;

use crate::feed::Feed;
use crate::panes::{Pane, Panes};
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::time::time_of_day;
use crate::parts::visible_text;
use model::EntryAt;
use view_model::logs::entry::{EARLIER, UNKNOWN, known, sentences, table};
use view_model::text::figures::grouped;
use view_model::text::node_names::subject;

/// The chosen entry.
#[derive(Clone, Copy)]
pub struct Looked {
    feed: Feed,
    panes: Panes,
    action: ActionStatus,
    /// The position of the cursor.
    pub cursor: RwSignal<Option<u64>>,
    /// The entry that is shown, with the nodes' answers, or `None` if no node was asked.
    shown: RwSignal<Option<(u64, Option<Vec<EntryAt>>)>>,
}

impl Looked {
    pub fn new(feed: Feed, panes: Panes) -> Self {
        Self {
            feed,
            panes,
            action: ActionStatus::keeping(),
            cursor: RwSignal::new(None),
            shown: RwSignal::new(None),
        }
    }

    /// Asks the nodes for an entry and shows it. For the past, shows what is known.
    pub fn ask(self, index: u64) {
        let index = index.max(1);
        self.cursor.set(Some(index));
        self.panes.show(Pane::Entry);
        let is_past = self.feed.past.with_untracked(Option::is_some);
        let (false, Ok(nodes)) = (is_past, self.feed.cluster().nodes()) else {
            self.shown.set(Some((index, None)));
            return self.action.clear();
        };
        self.action.take(async move {
            let told = nodes.entry(index).await;
            // Otherwise, another entry or none has been chosen in the meantime.
            if self.cursor.try_get_untracked().flatten() == Some(index) {
                let found = told.as_deref().unwrap_or_default().to_vec();
                self.shown.set(Some((index, Some(found))));
            }
            let told = told?;
            // Compare with the answers: the page may learn only later that a node has stopped.
            let silent = self.feed.status.with_untracked(|s| {
                let ids = s.nodes.iter().map(|n| n.id);
                let answered = |id: &u64| told.iter().any(|it| it.node == *id);
                ids.filter(|id| !answered(id)).collect::<Vec<_>>()
            });
            Ok(match silent.as_slice() {
                [] => String::new(),
                _ => format!("{} did not answer.", subject(&silent)),
            })
        });
    }

    pub fn close(self) {
        self.cursor.set(None);
        self.shown.set(None);
        self.panes.close_entry();
        self.action.clear();
    }
}

#[component]
pub fn Entry(looked: Looked) -> impl IntoView {
    let shown = looked.shown;
    let index = Memo::new(move |_| shown.with(|s| s.as_ref().map(|(index, _)| *index)));
    let title = move || index.get().map(|index| format!("Entry {}", grouped(index)));
    let step = move |by: i64| {
        if let Some(index) = index.get_untracked() {
            looked.ask(index.saturating_add_signed(by));
        }
    };
    let live = Memo::new(move |_| looked.feed.past.with(Option::is_none));
    // Back in the present, ask the nodes for the entry that was chosen in the past.
    Effect::new(move |_| {
        let unasked =
            shown.with_untracked(|s| s.as_ref().filter(|it| it.1.is_none()).map(|it| it.0));
        if let (true, Some(index)) = (live.get(), unasked) {
            looked.ask(index);
        }
    });
    view! {
        <div class="entry" data-testid="entry" hidden=move || index.get().is_none()>
            <div class="head">
                <h3>{title}</h3>
                <div class="acts">
                    <button type="button" data-testid="entry-before"
                        on:click=move |_| step(-1)>"Previous"</button>
                    <button type="button" data-testid="entry-after"
                        on:click=move |_| step(1)>"Next"</button>
                    <button type="button" data-testid="entry-close"
                        on:click=move |_| looked.close()>"Close"</button>
                </div>
            </div>
            {move || shown.with(|s| s.as_ref().map(|(index, told)| match told {
                Some(told) if live.get() => view! { <Inside told=told.clone() /> }.into_any(),
                _ => view! { <Known feed=looked.feed told=looked.feed.shown(|s| known(s, *index, |id| looked.feed.command(id, *index))) /> }.into_any(),
            }))}
        </div>
        <ActionMessage action=looked.action hook="entry-told" />
    }
}

/// What is known without a request.
#[component]
fn Known(feed: Feed, told: Vec<EntryAt>) -> impl IntoView {
    let sentences = sentences(&told).into_iter();
    view! {
        <div data-testid="entry-is">
            {sentences.map(|it| view! { <p>{visible_text::sentence(&it)}</p> }).collect_view()}
        </div>
        <p class="hint" hidden=feed.foreign>
            "You can see the content and steps only of the live cluster's entries."
        </p>
    }
}

#[component]
fn Inside(told: Vec<EntryAt>) -> impl IntoView {
    let steps = told.iter().flat_map(|e| &e.steps);
    let first_ms = steps.map(|s| s.at_ms).min_by(f64::total_cmp);
    let unit = first_ms.map(|at_ms| format!(", in ms after {}", time_of_day(at_ms)));
    let sentences = sentences(&told).into_iter();
    let heads = told
        .iter()
        .map(|e| view! { <th scope="col">"node " {e.node}</th> });
    let table = table(&told);
    let has = |word: &str| {
        table
            .iter()
            .any(|row| row.cells.iter().any(|it| it == word))
    };
    let (has_earlier, has_unknown) = (has(EARLIER), has(UNKNOWN));
    let rows = table.into_iter().map(|row| {
        let cells = row.cells.into_iter().map(|cell| view! { <td>{cell}</td> });
        view! {
            <tr>
                <th scope="row">{row.words}</th>
                {cells.collect_view()}
            </tr>
        }
    });
    view! {
        <div data-testid="entry-is">
            {sentences.map(|it| view! { <p>{visible_text::sentence(&it)}</p> }).collect_view()}
        </div>
        <div class="way" hidden=told.is_empty()>
            <div class="scroll" role="region" tabindex="0" aria-label="Steps of the entry">
                <table data-testid="entry-steps">
                    <thead>
                        <tr>
                            <th scope="col">"Step" {unit}</th>
                            {heads.collect_view()}
                        </tr>
                    </thead>
                    <tbody>{rows.collect_view()}</tbody>
                </table>
            </div>
            <p class="hint">
                "A dash: not yet, or not a step of this node."
                {has_earlier.then_some(" “Earlier”: before the node last started, or before the oldest \
                                        moment it remembers.")}
                {has_unknown.then_some(" “Unknown”: only the leader does this, and the node no longer \
                                        knows whether it led then.")}
            </p>
        </div>
    }
}
