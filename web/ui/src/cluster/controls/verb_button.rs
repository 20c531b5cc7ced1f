//! The buttons in the view of a node's memory and disk.

use leptos::prelude::*;

use super::NodeControls;
use crate::widgets::action::ActionStatus;
use view_model::navigation::control::Control;
use view_model::nodes::verb::Verb;

/// The buttons above a node's memory and disk. People press them in turn, so each keeps its place.
#[component]
pub fn InsideVerbs(node: NodeControls, action: ActionStatus) -> impl IntoView {
    [Verb::Snapshot, Verb::Crash, Verb::Start].map(|verb| {
        let press = move |_| {
            if action.may_act() && untrack(|| node.allows(verb)) {
                // A success gets a row in *What happened*. Only an offer of a next step stays here.
                action.run(async move {
                    let said = node.run(verb, action).await?;
                    Ok(if said.next.is_some() {
                        said
                    } else {
                        String::new().into()
                    })
                });
            }
        };
        view! {
            <button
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
