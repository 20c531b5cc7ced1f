//! A node that this page can't control, with everything that is known of it.

use leptos::prelude::*;

use super::facts::Fact;
use crate::state::shown::Shown;
use crate::widgets::look::RoleMark;
use tab::kinds::facts::{self, NodeFacts, Value};
use view_model::nodes::look::Look;
use view_model::text::figures::{bytes, grouped};

/// Shown instead of what isn't known.
const UNKNOWN: &str = "–";
/// The longest text that fits into one column, in characters.
const COLUMN: usize = 10;

fn figure(figure: u64, words: fn(u64) -> String) -> String {
    match figure {
        0 => UNKNOWN.to_owned(),
        known => words(known),
    }
}

fn words(value: &Value) -> String {
    match value {
        Value::Text(text) if text.is_empty() => UNKNOWN.to_owned(),
        Value::Text(text) => text.clone(),
        Value::Number(number) => figure(*number, grouped),
        Value::Bytes(size) => figure(*size, bytes),
    }
}

#[component]
pub fn Machine(shown: Shown, id: u64) -> impl IntoView {
    let node = shown.node(id, Memo::new(|_| true));
    let look = Memo::new(move |_| node.with(Look::from_node));
    let own = Memo::new(move |_| shown.facts(id));
    let plain = |n: u64| n.to_string();
    view! {
        <article
            class=move || look.get().class()
            id=format!("card-{id}")
            tabindex="-1"
            aria-label=move || format!("Node {id}, {}", look.get().word())
            data-testid=format!("node-{id}")
        >
            <div class="who">
                <h3>"Node " {id}</h3>
                <RoleMark look word=Signal::derive(move || look.get().word()) />
                <span class="where" data-testid="where">
                    {move || own.with(|it| it.name.clone())}
                </span>
            </div>
            <dl class="facts">
                <Fact name="term" hook="term" value=move || node.with(|n| n.term.to_string()) />
                <Fact name="commit" hook="commit" value=move || figure(node.with(|n| n.commit), plain) />
                <Fact name="applied" hook="applied" value=move || figure(node.with(|n| n.applied), plain) />
                <For each=move || 0..own.with(|it| it.facts.len()) key=|at| *at let:at>
                    <OwnFact own at />
                </For>
            </dl>
            <div class="trouble" hidden=move || node.with(|n| n.problem.is_empty())>
                <p class="problem" data-testid="problem">
                    {move || node.with(|n| n.problem.clone())}
                </p>
            </div>
        </article>
    }
}

/// The fact at this place among those that only this kind of cluster knows.
#[component]
fn OwnFact(own: Memo<NodeFacts>, at: usize) -> impl IntoView {
    let of = move |look: fn(&facts::Fact) -> String| {
        own.with(|it| it.facts.get(at).map_or_else(String::new, look))
    };
    let value = move || of(|it| words(&it.value));
    let label = own.with_untracked(|it| it.facts.get(at).map_or("", |it| it.label));
    let title = move || match of(|it| it.meaning.to_owned()) {
        meaning if meaning.is_empty() => value(),
        meaning => meaning,
    };
    let is_wide = untrack(value).chars().count() > COLUMN;
    view! { <Fact name=label hook=label wide=is_wide value=value title=title /> }
}
