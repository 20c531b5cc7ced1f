//! The × of a tab's frame on the map.

use leptos::prelude::*;

use super::Controls;
use crate::widgets::action::ActionStatus;
use model::ClusterAction;
use view_model::navigation::control::Control;

/// Closes the tab of node `id`, which is called `name`. `viewing` says whether a saved run is shown.
#[component]
pub fn CloseTab(
    controls: Controls,
    id: u64,
    name: String,
    action: ActionStatus,
    viewing: Memo<bool>,
) -> impl IntoView {
    let close = move |_| {
        action.run(async move {
            controls.client.act(ClusterAction::CloseTab(id)).await?;
            Ok(String::new())
        });
    };
    view! {
        <button
            class="quiet"
            type="button"
            data-testid=Control::CloseTab(id).test_id()
            aria-label=format!("Close {name}")
            title="Closes this browser tab"
            hidden=viewing
            on:click=close
        >
            "×"
        </button>
    }
}
