//! The button for a verb.

use leptos::prelude::*;

use super::NodeControls;
use crate::widgets::action::ActionStatus;
use crate::widgets::input::once_per_click;
use view_model::navigation::control::Control;
use view_model::nodes::verb::Verb;
use view_model::nodes::warning::warning;

/// It is only there while its verb can work.
#[component]
pub(super) fn VerbButton(node: NodeControls, verb: Verb, press: Callback<Verb>) -> impl IntoView {
    let asks = warning(verb, &node.allowed.read_untracked()).is_some();
    view! {
        <Show when=move || node.allows(verb)>
            <button
                class:danger=asks || verb == Verb::Crash
                type="button"
                data-testid=Control::of_verb(verb, node.id).test_id()
                title=verb.meaning()
                on:click=once_per_click(move || press.run(verb))
            >
                {verb.label()}
                {asks.then_some("…")}
            </button>
        </Show>
    }
}

/// The buttons above a node's memory and disk. People press them in turn, so each keeps its place.
#[component]
pub fn InsideVerbs(node: NodeControls, action: ActionStatus) -> impl IntoView {
    [Verb::Snapshot, Verb::Crash, Verb::Start].map(|verb| {
        let press = move |_| {
            if action.may_act() && untrack(|| node.allows(verb)) {
                action.run(node.run(verb, action));
            }
        };
        view! {
            <button
                class:danger=verb == Verb::Crash
                type="button"
                data-testid=Control::of_verb(verb, node.id).test_id()
                title=verb.meaning()
                on:click=press
                aria-disabled=move || action.disabled().or((!node.allows(verb)).then_some("true"))
            >
                {verb.label()}
            </button>
        }
    })
}
