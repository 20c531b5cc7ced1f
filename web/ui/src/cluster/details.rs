//! What the map, the logs and the diagram show only when somebody asks for it.

use leptos::prelude::*;

/// The ids of these parts.
pub const MAP_DETAILS: &str = "map-details";
pub const LOGS_DETAILS: &str = "logs-details";
pub const DIAGRAM_DETAILS: &str = "diagram-details";

#[component]
pub fn DetailsButton(details: RwSignal<bool>) -> impl IntoView {
    view! {
        <button
            type="button"
            class="details-button"
            data-testid="details"
            aria-expanded=move || details.get().to_string()
            aria-controls=format!("{MAP_DETAILS} {LOGS_DETAILS} {DIAGRAM_DETAILS}")
            title="Shows heartbeats, the leader's match and next indexes, and more controls"
            on:click=move |_| details.update(|it| *it = !*it)
        >
            "Details"
        </button>
    }
}
