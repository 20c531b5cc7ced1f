//! The last result, at the top of the side column: a failover with its duration, or an installed snapshot.

use std::sync::Arc;

use leptos::prelude::*;

use crate::experiments::measure::Measuring;
use crate::state::navigation::Navigation;
use crate::state::replay::Replay;
use crate::state::shown::Shown;
use model::Event;
use model::label;
use view_model::navigation::replays::ReplayInput;
use view_model::navigation::result::{Installed, SideResult};
use view_model::replay::failover::Failover;
use view_model::replay::hung_disk;

/// The record can move a point a little when a late report arrives.
const NEAR_MS: f64 = 1_000.0;

#[component]
pub fn LastResult(shown: Shown, measuring: Measuring) -> impl IntoView {
    let navigation = Navigation::get();
    let result = move || {
        Some(match navigation.result()? {
            SideResult::Snapshot(Installed(event)) => view! { <SnapshotResult event /> }.into_any(),
            SideResult::Failover(failover) => {
                view! { <FailoverResult shown failover measuring /> }.into_any()
            }
        })
    };
    view! { <div role="status">{result}</div> }
}

#[component]
fn FailoverResult(shown: Shown, failover: Failover, measuring: Measuring) -> impl IntoView {
    let replay = Replay::get();
    let (Failover { term, won_ms, .. }, fault) = (failover.clone(), failover.fault());
    let (time, words) = failover.headline();
    let navigation = Navigation::get();
    let is_gone = RwSignal::new(false);
    let open = move |_| match replay.victory_ms(term, won_ms - NEAR_MS, 2.0 * NEAR_MS) {
        Some(won_ms) => replay.send(ReplayInput::OpenElection(won_ms)),
        None => is_gone.set(true),
    };
    let hung_disk = navigation
        .player()
        .live_history(|history| hung_disk::explanation(&failover, history));
    // If the fault isn't known, the button only opens the panel.
    let starts_measurement = shown.capabilities.disks && fault.is_some();
    let repair_notice = move || {
        measuring
            .announce_repairs(concat!("“", label!(measure_it), "”"))
            .filter(|_| starts_measurement)
    };
    view! {
        <div
            class="last-result"
            class:succession=failover.is_succession()
            data-testid="failover"
            data-claims=format!("{failover:?}")
        >
            <h2>{failover.cause().unwrap_or("An election".to_owned())}</h2>
            <p class="headline">
                <b>{time}</b>
                " "
                {words}
            </p>
            <p class="hint">{hung_disk.is_none().then(|| failover.explanation())} {hung_disk.clone()}</p>
            <p class="buttons">
                <button
                    type="button"
                    data-testid="failover-replay"
                    on:click=open
                    aria-disabled=move || is_gone.get().then_some("true")
                >
                    {move || if is_gone.get() { "No longer recorded" } else { "Replay it" }}
                </button>
                {shown
                    .capabilities
                    .disks
                    .then(|| {
                        view! {
                            <button
                                type="button"
                                data-testid="failover-measure"
                                on:click=move |_| measuring.repeat(fault)
                            >
                                {if starts_measurement { label!(measure_it) } else { concat!("Open ", label!(measure)) }}
                            </button>
                        }
                    })}
            </p>
            {move || {
                repair_notice()
                    .map(|notice| {
                        view! {
                            <p class="hint repairs" data-testid="failover-repairs">
                                {notice}
                            </p>
                        }
                    })
            }}
            <button
                class="quiet close"
                type="button"
                aria-label="Close this result"
                data-testid="failover-close"
                on:click=move |_| navigation.close_result()
            >
                "×"
            </button>
        </div>
    }
}

#[component]
fn SnapshotResult(event: Arc<Event>) -> impl IntoView {
    let navigation = Navigation::get();
    let node = event.node;
    view! {
        <div class="last-result" data-testid="installed" data-claims=format!("node={node}")>
            <h2>{event.text.clone()}</h2>
            <p class="hint">"The node was missing entries that the leader's log no longer has."</p>
            <p class="buttons">
                <button type="button" on:click=move |_| navigation.look_inside(node)>
                    {format!("Look inside node {node}")}
                </button>
            </p>
            <button
                class="quiet close"
                type="button"
                aria-label="Close this result"
                data-testid="installed-close"
                on:click=move |_| navigation.close_result()
            >
                "×"
            </button>
        </div>
    }
}
