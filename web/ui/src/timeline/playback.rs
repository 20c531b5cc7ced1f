//! Lets people stop the time of a simulated cluster, change its speed, go from event to event, and return to
//! earlier moments and other runs.

use leptos::prelude::*;

use crate::live::{Client, VirtualTime};
use crate::panes::{Pane, Panes};
use crate::shown::player::Player;
use model::simulated::{RunName, ToSimulation};

/// The speeds to choose from, relative to real time.
const SPEEDS: [(&str, f64); 6] = [
    ("0.001", 0.001),
    ("0.01", 0.01),
    ("0.05", 0.05),
    ("0.2", 0.2),
    ("1", 1.0),
    ("10", 10.0),
];

#[component]
pub fn Playback(
    player: Player,
    client: Client,
    virtual_time: VirtualTime,
    panes: Panes,
) -> impl IntoView {
    let plays = Memo::new(move |_| virtual_time.with(|moment| moment.plays));
    let speed = Memo::new(move |_| {
        virtual_time
            .with(|moment| Some(moment.speed))
            .unwrap_or(1.0)
    });
    let seconds = move || format!("{:.3} s", virtual_time.with(|moment| moment.ms) / 1_000.0);
    // If the views show the past, time continues from there.
    let proceed = move |word: &ToSimulation| {
        if let Some(ms) = player.past_run_ms() {
            client.direct(&ToSimulation::GoTo(ms));
        } else {
            // A replay may be on.
            player.back_to_now();
        }
        client.direct(word);
    };
    let toggle = move |_| {
        let plays = plays.get_untracked() && player.past_run_ms().is_none();
        proceed(&ToSimulation::Play(!plays, speed.get_untracked()));
    };
    let choose = move |value: String| {
        if let Ok(speed) = value.parse() {
            client.direct(&ToSimulation::Play(plays.get_untracked(), speed));
        }
    };
    let step = move |word: &ToSimulation| {
        panes.show(Pane::Steps);
        proceed(word);
    };
    view! {
        <div class="playback" role="group" aria-label="Simulated time">
            <button type="button" data-testid="step-back" on:click=move |_| step(&ToSimulation::StepBack)
                title="Goes back to before the last message, disk write or timer">"‹ Step"</button>
            <button type="button" data-testid="play" class:primary=move || !plays.get() on:click=toggle>
                {move || if plays.get() { "Pause" } else { "Play" }}
            </button>
            <button type="button" data-testid="step" on:click=move |_| step(&ToSimulation::Step)
                title="Stops time and goes to the next message, disk write or timer">"Step ›"</button>
            <select data-testid="speed" aria-label="Speed" on:change=move |event| choose(event_target_value(&event))>
                {SPEEDS.map(|(value, of)| view! {
                    <option value=value selected=move || speed.get() == of>{format!("{value}×")}</option>
                }).collect_view()}
            </select>
            <span class="data" data-testid="virtual-time">{seconds}</span>
            <RunChoice client virtual_time />
        </div>
    }
}

/// Chooses between the runs, once there are several.
#[component]
fn RunChoice(client: Client, virtual_time: VirtualTime) -> impl IntoView {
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
            view! { <option value=run.number.to_string() selected=is_current>{name(&run)}</option> }
        };
        runs.into_iter().map(option).collect_view()
    };
    view! {
        <select data-testid="run" aria-label="Run" hidden=move || runs.with(|(_, runs)| runs.len() < 2)
            title="An action in the past begins a new run. The old one is kept."
            on:change=move |event| open(event_target_value(&event))>{options}</select>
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
        <button type="button" class="primary" data-testid="continue-here" hidden=move || !shown.get() on:click=go
            title="Goes back to this moment. If you act there, the old run is kept.">"Continue here"</button>
    }
}
