//! Draws a node's own state. Nothing here can read that of another node.

use leptos::prelude::*;

use crate::cluster::logs::row::command_text;
use view_model::node_view::own::{Entry, OwnState};
use view_model::term_colours::TermColours;
use view_model::text::bidi::isolated;
use view_model::text::figures::grouped;

/// `faults` are the labels of what was injected. Its child is the node's shape.
#[component]
pub fn Role(
    id: u64,
    own: Memo<OwnState>,
    faults: Memo<Vec<String>>,
    children: Children,
) -> impl IntoView {
    let term = move || {
        Some(own.read().term)
            .filter(|term| *term > 0)
            .map(|term| format!("term {}", grouped(term)))
    };
    view! {
        <div class=move || format!("own-role {}", own.read().look.class())>
            <div class="ring large">
                <svg viewBox="-32 -32 64 64" aria-hidden="true" translate="no">
                    {children()}
                </svg>
            </div>
            <h1>
                <span class="unseen">{format!("Node {id}: ")}</span>
                <span data-testid="own-role">{move || own.read().word}</span>
            </h1>
            <p class="own-term" data-testid="own-term">
                {move || {
                    faults.get().into_iter().map(|fault| view! { <span class="pill bad">{fault}</span> }).collect_view()
                }}
                <span>{term}</span>
            </p>
            <p class="belief" data-testid="own-sentence">
                {move || own.read().sentence.clone()}
            </p>
        </div>
    }
}

#[component]
pub fn Data(own: Memo<OwnState>) -> impl IntoView {
    view! {
        <div class="own-data">
            <h2 class="label">"Its copy of the data, latest write first"</h2>
            <p class="data last" translate="no" data-testid="own-data">
                {move || own.read().last_pair.as_deref().map(isolated)}
            </p>
            <p class="data hint" translate="no" data-testid="own-other-data">
                {move || isolated(&own.read().other_data)}
            </p>
        </div>
    }
}

#[component]
pub fn Log(own: Memo<OwnState>) -> impl IntoView {
    let entries = Memo::new(move |_| own.read().entries.clone());
    view! {
        <div class="own-log">
            <h2 class="label">"The end of its log"</h2>
            <p class="label">{move || own.read().stored.clone()}</p>
            <ol translate="no" data-testid="own-log">
                {move || entries.get().into_iter().map(draw).collect_view()}
            </ol>
        </div>
    }
}

fn draw(
    Entry {
        index,
        term,
        is_committed,
        command,
    }: Entry,
) -> impl IntoView {
    let (class, word, state) = if is_committed {
        ("committed", "committed", "committed")
    } else {
        ("open", "pending", "not known to be committed")
    };
    // A term has the same colour in all windows.
    let colour = TermColours::default().of(term);
    view! {
        <li title=format!("Term {term}, {state}")>
            <span class="label">
                <span class="noun">"entry "</span>
                {format!("{}, {word}", grouped(index))}
            </span>
            <b class=format!("log-entry {class} term-{colour}")>{command.map(command_text)}</b>
        </li>
    }
}
