//! The verdict of the linearizability checker, and the history behind it as a file.

use leptos::prelude::*;
use tabraft::check::journal::Standing;

use crate::state::live::Client;
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::save;
use model::experiments::ledger::Ledger;
use view_model::linearizability::{self, coverage, exclusions};
use view_model::text::bidi::isolated;

/// The verdict on this tab's operations, once there are any. It is about the present.
#[component]
pub fn Verdict(
    shown: Shown,
    verdict: RwSignal<Standing>,
    ledger: RwSignal<Ledger>,
) -> impl IntoView {
    let broken = move || verdict.with(|it| it.broken.is_some());
    let claim = move || {
        verdict.with(|standing| match standing.is_linearizable() {
            Some(true) => "Linearizable",
            Some(false) => "Broken",
            None if standing.unexplained.is_some() => "Unexplained",
            None => "Unchecked",
        })
    };
    view! {
        <details
            class="judged"
            class:bad=broken
            hidden=move || (shown.is_past() || verdict.with(|it| it.operations + it.left_out == 0)) && !broken()
            data-testid="verdict"
            data-claims=claim
        >
            <summary data-testid="verdict-summary">
                <span aria-live="polite">{move || isolated(&verdict.with(linearizability::verdict))}</span>
            </summary>
            <p>
                {move || verdict.with(coverage)} " "
                <span data-testid="unchecked">{move || exclusions(&verdict.read(), ledger.read().saved > 0)}</span>
            </p>
        </details>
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
