//! The line below the verdict of the linearizability checker, which says what that verdict doesn't cover.

use leptos::prelude::*;
use model::experiments::ledger::Ledger;
use tabraft::check::journal::Standing;
use view_model::linearizability::exclusions;

#[component]
pub fn Unchecked(verdict: RwSignal<Standing>, ledger: RwSignal<Ledger>) -> impl IntoView {
    let text = Memo::new(move |_| exclusions(&verdict.read(), ledger.read().saved > 0));
    view! {
        <p
            class="judged exclusions"
            data-testid="unchecked"
            hidden=move || text.read().is_empty()
        >
            {text}
        </p>
    }
}
