//! The single events of a simulated cluster: what has just happened, what comes next, and how to change that.

use leptos::prelude::*;

use crate::controls::Controls;
use crate::controls::simulation::{EventActions, Timers};
use crate::live::{Client, VirtualTime};
use crate::panes::{Pane, Panes};
use model::simulated::{Coming, Events, Happened, Mistake, ToSimulation};

#[component]
pub fn Steps(
    client: Client,
    controls: Controls,
    virtual_time: VirtualTime,
    panes: Panes,
) -> impl IntoView {
    // It says here what is wrong.
    let is_broken = Memo::new(move |_| virtual_time.with(|moment| !moment.violation.is_empty()));
    Effect::new(move |_| {
        if is_broken.get() {
            panes.show(Pane::Steps);
        }
    });
    let is_slow = Memo::new(move |_| virtual_time.with(|moment| moment.is_slow()));
    let events = Memo::new(move |_| virtual_time.with(|moment| moment.events.clone()));
    let past = move || events.with(|it| it.past.iter().rev().map(happened).collect_view());
    let is_empty = move |count: fn(&Events) -> usize| events.with(|it| count(it) == 0);
    view! {
        <section class="steps" aria-label="Steps">
            <BreakRaft client virtual_time />
            <p class="hint" hidden=move || is_slow.get()>
                "Pause, or slow down to 0.05×, to see every message and disk write."
            </p>
            <div class="coming" hidden=move || !is_slow.get()>
                <h3>"Coming next"</h3>
                <p class="hint" hidden=move || !is_empty(|it| it.coming.len())>
                    "Nothing is on its way. The next timer will change that."
                </p>
                <ol data-testid="coming">
                    <For each=move || events.get().coming key=|it| (it.id, it.at_ms.to_bits()) let:event>
                        <Next controls event />
                    </For>
                </ol>
                <Timers controls />
            </div>
            <div class="happened" hidden=move || !is_slow.get()>
                <h3>"Just happened"</h3>
                <ol data-testid="happened">{past}</ol>
            </div>
        </section>
    }
}

fn happened(it: &Happened) -> impl IntoView + use<> {
    view! {
        <li title=it.exactly.clone()>
            <span class="data">{time(it.at_ms)}</span><span>{it.what.clone()}</span>
        </li>
    }
}

fn time(ms: f64) -> String {
    format!("{:.3}", ms / 1_000.0)
}

#[component]
fn Next(controls: Controls, event: Coming) -> impl IntoView {
    view! {
        <li title=event.exactly.clone()>
            <span class="data">{time(event.at_ms)}</span>
            <span>{event.what.clone()}</span>
            <EventActions controls id=event.id is_message=event.is_message />
        </li>
    }
}

/// Lets people plant a bug, and says which promise a bug has broken.
#[component]
fn BreakRaft(client: Client, virtual_time: VirtualTime) -> impl IntoView {
    let bug = Memo::new(move |_| virtual_time.with(|moment| moment.bug.clone()));
    let violation = Memo::new(move |_| virtual_time.with(|moment| Some(moment.violation.clone())));
    // The list is there once the simulation has reported a moment.
    let has_begun = Memo::new(move |_| virtual_time.with(|moment| !moment.runs.is_empty()));
    let mistakes = Memo::new(move |_| match has_begun.get() {
        true => client.cluster().time.mistakes(),
        false => Vec::new(),
    });
    let plant = move |name: String| client.direct(&ToSimulation::Break(name));
    let options = move || {
        let planted = bug.get().map(|it| it.name);
        let option = |it: Mistake| {
            let is_planted = planted.as_ref() == Some(&it.name);
            view! { <option value=it.name selected=is_planted>{it.mistake}</option> }
        };
        mistakes.get().into_iter().map(option).collect_view()
    };
    let broken = move || violation.get().filter(|it| !it.is_empty());
    view! {
        <p class="break-raft" hidden=move || mistakes.with(Vec::is_empty)>
            <label for="break-raft">"Plant a bug:"</label>
            <select id="break-raft" data-testid="break" on:change=move |event| plant(event_target_value(&event))>
                <option value="" selected=move || bug.with(Option::is_none)>"No bug"</option>
                {options}
            </select>
        </p>
        <p class="broken" role="status" data-testid="broken" hidden=move || broken().is_none()>
            {move || bug.get().map(|it| view! { <strong>{format!("Broken promise: {}", it.promise)}</strong> " " })}
            {broken}
        </p>
    }
}
