//! Adds a voter or a learner, and leads to the removal of a node.

use leptos::prelude::*;

use super::Controls;
use super::actions::Actions;
use model::{ApiError, ClusterAction, Code};
use view_model::navigation::open::Menu;

#[component]
pub fn AddNodes(controls: Controls, actions: Actions) -> impl IntoView {
    let is_adding = RwSignal::new(false);
    let busy = move || is_adding.get().then_some("true");
    let add = move |learner: bool| {
        if is_adding.get_untracked() {
            return;
        }
        if !controls.live.status.read_untracked().has_working_majority() {
            return actions.inside.fail(ApiError::new(
                Code::NoQuorum,
                "A majority must commit the new member. Repair the cluster first.",
            ));
        }
        actions.run(async move {
            is_adding.try_set(true);
            let added = controls
                .client
                .act(ClusterAction::Add { id: None, learner })
                .await;
            is_adding.try_set(false);
            let id = added?.number()?;
            Ok(format!(
                "Node {id} has joined as a {}.",
                if learner { "learner" } else { "voter" }
            ))
        });
    };
    view! {
        <button
            type="button"
            data-testid="add-node"
            title="It copies the data as a learner, then becomes a voter"
            aria-disabled=busy
            on:click=move |_| add(false)
        >
            "Add a node"
        </button>
        <button type="button" data-testid="add-learner" aria-disabled=busy on:click=move |_| add(true)>
            "Add a learner"
            <small>"it has no vote"</small>
        </button>
        <button
            type="button"
            data-testid="remove-node"
            hidden=move || controls.live.members.read().len() < 2
            on:click=move |_| {
                if let Some(id) = controls.live.members.read_untracked().last() {
                    actions.navigation.open_menu(Menu::Node(*id));
                }
            }
        >
            "Remove a node"
            <small>"in its menu"</small>
        </button>
    }
}
