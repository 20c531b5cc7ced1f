//! The last result, at the top of the side column: a failover with its duration, or an installed snapshot.

use std::sync::Arc;

use leptos::prelude::*;

use crate::controls::selected::Selected;
use crate::live::Live;
use crate::measure::Measuring;
use crate::replay::Replay;
use crate::shown::Shown;
use model::Event;
use model::event::EventCode;
use view_model::replay::failover::Failover;

/// The record can move a point a little when a late report arrives.
const NEAR_MS: f64 = 1_000.0;

#[component]
pub fn LastResult(
    shown: Shown,
    live: Live,
    replay: Replay,
    selected: Selected,
    measuring: Measuring,
) -> impl IntoView {
    // It would contradict the map once its winner has lost the lead or its majority.
    let failover = Memo::new(move |_| {
        replay.failover.get().filter(|failover| {
            !shown.is_past()
                && shown.status(|status| {
                    status.leader == failover.winner && status.has_working_majority()
                })
        })
    });
    let closed = RwSignal::new(None);
    let installed = Memo::new(move |_| {
        let events = live.events.read();
        let event = events
            .iter()
            .find(|event| event.code == Some(EventCode::SnapshotInstalled))?;
        // An election is a newer result.
        let mut newer = events.iter().take_while(|other| other.seq > event.seq);
        let is_current = !newer
            .any(|other| other.code == Some(EventCode::Role) && other.node != event.node)
            && shown.status(|status| status.node(event.node).is_some_and(|node| node.is_hosted()));
        (is_current && !shown.is_past() && closed.get() != Some(event.seq)).then(|| event.clone())
    });
    let result = move || match installed.get() {
        Some(event) => view! { <SnapshotResult event selected closed /> }.into_any(),
        None => failover
            .get()
            .map(|failover| view! { <FailoverResult shown replay failover measuring /> })
            .into_any(),
    };
    view! { <div role="status">{result}</div> }
}

#[component]
fn FailoverResult(
    shown: Shown,
    replay: Replay,
    failover: Failover,
    measuring: Measuring,
) -> impl IntoView {
    let (Failover { term, won_ms, .. }, fault) = (failover.clone(), failover.fault());
    let (time, words) = failover.headline();
    let is_gone = RwSignal::new(false);
    let open = move |_| match replay.victory_ms(term, won_ms - NEAR_MS, 2.0 * NEAR_MS) {
        Some(won_ms) => replay.open_election(won_ms),
        None => is_gone.set(true),
    };
    // If the fault isn't known, the button only opens the panel.
    let starts_measurement = shown.capabilities.disks && fault.is_some();
    let repair_notice = move || {
        measuring
            .announce_repairs("“Measure it”")
            .filter(|_| starts_measurement)
    };
    view! {
        <div class="last-result" class:succession=failover.is_succession() data-testid="failover" data-claims=format!("{failover:?}")>
            <h2>{failover.cause().unwrap_or("An election".to_owned())}</h2>
            <p class="headline"><b>{time}</b>" "{words}</p>
            <p class="hint">{failover.explanation()}</p>
            <p class="buttons">
                <button type="button" data-testid="failover-replay" on:click=open aria-disabled=move || is_gone.get().then_some("true")>
                    {move || if is_gone.get() { "No longer recorded" } else { "Replay it" }}
                </button>
                {shown.capabilities.disks.then(|| view! {
                    <button type="button" data-testid="failover-measure" on:click=move |_| measuring.repeat(fault)>"Measure it"</button>
                })}
            </p>
            {move || repair_notice().map(|notice| view! { <p class="hint repairs" data-testid="failover-repairs">{notice}</p> })}
            <button class="quiet close" type="button" aria-label="Close this result" data-testid="failover-close" on:click=move |_| replay.failover.set(None)>"×"</button>
        </div>
    }
}

/// `closed` gets the number of the event when a person closes it.
#[component]
fn SnapshotResult(
    event: Arc<Event>,
    selected: Selected,
    closed: RwSignal<Option<u64>>,
) -> impl IntoView {
    let (seq, node) = (event.seq, event.node);
    view! {
        <div class="last-result" data-testid="installed" data-claims=format!("node={node}")>
            <h2>{event.text.clone()}</h2>
            <p class="hint">"It needed older entries than the leader's log has."</p>
            <p class="buttons"><button type="button" on:click=move |_| selected.look_inside(node)>{format!("Look inside node {node}")}</button></p>
            <button class="quiet close" type="button" aria-label="Close this result" data-testid="installed-close" on:click=move |_| closed.set(Some(seq))>"×"</button>
        </div>
    }
}
