//! What the map says about each node, next to it. The text keeps its size when the map grows or shrinks.

use leptos::prelude::*;

use super::node::word;
use crate::controls::partition::Choice;
use crate::shown::Shown;
use model::{NodeStatus, State};
use view_model::map::ring::{self, Frame, Label};
use view_model::nodes::look::Look;
use view_model::nodes::whereabouts;
use view_model::replay::EntryState;
use view_model::text::figures::short_id;

#[component]
pub fn NodeLabels(
    shown: Shown,
    ids: Vec<u64>,
    frame: Frame,
    follows: Memo<bool>,
    choice: Choice,
) -> impl IntoView {
    let count = ids.len();
    let labels = ids.into_iter().enumerate().map(|(i, id)| {
        let at = ring::place(i, count);
        let label = Label::new(at, count);
        let (left, top) = frame.percent(label.place(at));
        view! { <NodeLabel shown id label left top follows choice /> }
    });
    view! { <div class="labels" aria-hidden="true" translate="no">{labels.collect_view()}</div> }
}

#[component]
fn NodeLabel(
    shown: Shown,
    id: u64,
    label: Label,
    left: f64,
    top: f64,
    follows: Memo<bool>,
    choice: Choice,
) -> impl IntoView {
    let node = shown.node(id, follows);
    let look = Memo::new(move |_| node.with(Look::from_node));
    let side = move || {
        let side = choice.is_open().then(|| choice.side(id));
        side.map(|it| format!(", {}", it.words()))
    };
    let term = move || match node.with(|it| it.term) {
        0 => String::new(),
        term => format!("term {term}"),
    };
    let vote = move || match node.with(|it| (it.term, it.vote)) {
        (term, _) if term == 0 || !shown.offers.details => String::new(),
        // Another program may just not have written it.
        (_, 0) if shown.foreign.get() => String::new(),
        (_, 0) => "hasn't voted".to_owned(),
        (_, vote) => format!("voted for {}", short_id(vote)),
    };
    let entry = move || {
        let (class, words) = match shown.scene()?.entry.get(&id)? {
            EntryState::Missing => ("entry-missing", "not yet"),
            EntryState::InMemory => ("entry-in-memory", "in memory"),
            EntryState::Stored => ("entry-stored", "on disk"),
            EntryState::Committed => ("entry-committed", "✓ counts"),
        };
        Some(
            view! { <p class=format!("followed {class}") data-testid=format!("map-entry-{id}")>{words}</p> },
        )
    };
    let here = Memo::new(move |_| node.with(|n| n.here) && !shown.viewing.get());
    view! {
        <div class=move || format!("{} {}", label.side.class(), look.get().class()) data-node=id
            style:left=format!("{left:.2}%") style:top=format!("{top:.2}%")>
            <p class="word" data-testid=format!("map-role-{id}")>{move || word(shown, id, look.get())}{side}</p>
            {(label.lines > 1).then(|| view! {
                {entry}
                <p class="term" data-testid=format!("map-term-{id}")>{term}</p>
                <p class="voted" data-testid=format!("map-vote-{id}")>{vote}</p>
            })}
            // The table says it, too.
            {(label.lines > 3).then(|| view! {
                <p class="tab" class:here=here data-testid=format!("map-tab-{id}")>
                    {move || node.with(|it| tab(it, shown))}
                </p>
            })}
        </div>
    }
}

/// The tab that hosts the node, if any and if known.
pub fn tab(node: &NodeStatus, shown: Shown) -> String {
    let viewing = shown.viewing.get();
    let is_hosted = matches!(node.state, State::Running | State::Paused);
    let is_known = !viewing || !node.tab.is_empty();
    if shown.offers.control && is_hosted && is_known {
        whereabouts::words(node, viewing)
    } else {
        String::new()
    }
}
