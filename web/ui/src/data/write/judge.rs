//! The verdict of the linearizability checker, and the history behind it as a file.

use leptos::prelude::*;
use tabraft::check::journal::Standing;

use crate::state::live::Client;
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::save;
use view_model::linearizability::sentence;
use view_model::text::bidi::isolated;

/// The verdict on this tab's operations, once there are any. It is about the present.
#[component]
pub fn Verdict(shown: Shown, verdict: RwSignal<Standing>) -> impl IntoView {
    let broken = move || verdict.with(|it| it.broken.is_some());
    view! {
        <p
            class="judged"
            class:bad=broken
            hidden=move || (shown.is_past() || verdict.with(|it| it.operations + it.left_out == 0)) && !broken()
            data-testid="verdict"
            data-claims=move || if broken() { "Broken" } else { "Linearizable" }
            aria-live="polite"
            title="This tab's puts, gets, deletes and compare-and-swaps"
        >
            {move || isolated(&verdict.with(sentence))}
        </p>
    }
}

/// Saves the operations that the verdict is about.
#[component]
pub fn History(client: Client) -> impl IntoView {
    let action = ActionStatus::keeping();
    let save = move |_| action.run_anyway(save::save_history(client.cluster()));
    view! {
        <div class="item" role="group" aria-labelledby="history-title">
            <h3 id="history-title">"Operations"</h3>
            <p class="hint">
                "Saves what this tab has written and read, to check it for linearizability with \
                 other tools."
            </p>
            <div class="acts">
                <button type="button" data-testid="save-history" on:click=save>
                    "Save history"
                </button>
            </div>
            <ActionMessage action hook="history-told" />
        </div>
    }
}
