//! Adds a voter or a learner.

use leptos::prelude::*;

use super::Controls;
use crate::parts::action::{ActionMessage, ActionStatus};

fn add(controls: Controls, action: ActionStatus, learner: bool) {
    let cluster = controls.client.cluster();
    action.run(async move {
        let id = cluster
            .control()?
            .members
            .change(model::membership::Goal::Add { id: None, learner })
            .await?;
        Ok(format!(
            "Node {id} has joined as a {}.",
            if learner { "learner" } else { "voter" }
        ))
    });
}

/// The button on the map.
#[component]
pub fn AddNode(controls: Controls, action: ActionStatus) -> impl IntoView {
    view! {
        <button class="quiet" type="button" data-testid="map-add-node" hidden=move || action.is_refused()
            on:click=move |_| add(controls, action, false)>"+ Add a node"</button>
    }
}

/// The buttons below the table. Beside them are their results and those of the rows' buttons.
#[component]
pub fn Adding(controls: Controls, of_rows: ActionStatus) -> impl IntoView {
    let action = ActionStatus::keeping();
    view! {
        <div class="acts adding" role="group" aria-label="Add nodes">
            <button type="button" data-testid="add-node" aria-disabled=move || action.disabled()
                on:click=move |_| add(controls, action, false)
                title="Starts a new node. It copies the data as a learner, then becomes a voter">
                "Add node"
            </button>
            <button type="button" data-testid="add-learner" aria-disabled=move || action.disabled()
                on:click=move |_| add(controls, action, true)
                title="Starts a node that gets the log but has no vote">
                "Add learner"
            </button>
            <ActionMessage action hook="nodes-told" />
            <ActionMessage action=of_rows hook="rows-told" />
        </div>
    }
}
