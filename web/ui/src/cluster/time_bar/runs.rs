//! The runs of a simulated cluster: an action in the past begins a new one.

use leptos::prelude::*;

use crate::state::live::{Client, VirtualTime};
use crate::state::shown::player::Player;
use model::protocol::simulated::{RunName, ToSimulation};

/// Chooses between the runs, once there are several.
#[component]
pub fn RunChoice(client: Client, virtual_time: VirtualTime) -> impl IntoView {
    let runs = Memo::new(move |_| virtual_time.with(|moment| (moment.run, moment.runs.clone())));
    let open = move |value: String| {
        if let Ok(run) = value.parse() {
            client.direct(&ToSimulation::Open(run));
        }
    };
    let options = move || {
        let (current, runs) = runs.get();
        let option = |run: RunName| {
            let is_current = run.number == current;
            view! {
                <option value=run.number.to_string() selected=is_current>
                    {name(&run)}
                </option>
            }
        };
        runs.into_iter().map(option).collect_view()
    };
    view! {
        <select
            class="run-choice"
            data-testid="run"
            aria-label="Run"
            hidden=move || runs.with(|(_, runs)| runs.len() < 2)
            title="An action in the past begins a new run. The old one is kept."
            on:change=move |event| open(event_target_value(&event))
        >
            {options}
        </select>
    }
}

fn name(run: &RunName) -> String {
    match run.since_ms {
        0.0 => format!("Run {}", run.number),
        ms => format!("Run {}, from {:.3} s", run.number, ms / 1_000.0),
    }
}

/// Continues a simulated cluster from the moment that the views show.
#[component]
pub fn ContinueHere(player: Player, client: Client) -> impl IntoView {
    let shown = Memo::new(move |_| player.shown.is_past() && player.shown.scene().is_none());
    let go = move |_| {
        if let Some(ms) = player.past_run_ms() {
            client.direct(&ToSimulation::GoTo(ms));
        }
    };
    view! {
        <button
            type="button"
            class="primary continue-here"
            data-testid="continue-here"
            hidden=move || !shown.get()
            on:click=go
            title="Goes back to this moment. The old run is kept."
        >
            "Continue here"
        </button>
    }
}
