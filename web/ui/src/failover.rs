//! Says what the last failover was and how long it took, while the map stays live.

use leptos::prelude::*;

use crate::replay::Replay;
use crate::shown::Shown;
use model::measure::fault::Fault;
use view_model::replay::failover::Failover;

/// The record can move a point a little when a late report arrives.
const NEAR_MS: f64 = 1_000.0;

#[component]
pub fn FailoverResult(
    shown: Shown,
    replay: Replay,
    measure: Callback<Option<Fault>>,
) -> impl IntoView {
    // It would contradict the map once its winner has lost the lead.
    let current = Memo::new(move |_| {
        replay.failover.get().filter(|failover| {
            !shown.is_past() && shown.status(|status| status.leader == failover.winner)
        })
    });
    let card = move |failover: Failover| {
        let (Failover { term, won_ms, .. }, fault) = (failover.clone(), failover.fault());
        let is_gone = RwSignal::new(false);
        let open = move |_| match replay.victory_ms(term, won_ms - NEAR_MS, 2.0 * NEAR_MS) {
            Some(won_ms) => replay.open_election(won_ms),
            None => is_gone.set(true),
        };
        view! {
            <div class="failover" class:succession=failover.is_succession() data-testid="failover" data-claims=format!("{failover:?}")>
                <p class="hint">{failover.cause()}</p>
                <h2>{failover.headline()}</h2>
                <small>{failover.explanation()}</small>
                <p class="buttons">
                    <button type="button" data-testid="failover-replay" on:click=open aria-disabled=move || is_gone.get().then_some("true")>
                        {move || if is_gone.get() { "No longer recorded" } else { "Replay it" }}
                    </button>
                    {shown.capabilities.disks.then(|| view! { <button type="button" data-testid="failover-measure" on:click=move |_| measure.run(fault)>"Measure it"</button> })}
                </p>
                <button class="quiet close" type="button" aria-label="Close this result" data-testid="failover-close" on:click=move |_| replay.failover.set(None)>"×"</button>
            </div>
        }
    };
    view! { <div role="status">{move || current.get().map(card)}</div> }
}
