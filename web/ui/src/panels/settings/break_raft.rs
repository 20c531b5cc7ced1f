//! Plants bugs in a simulated cluster.

use leptos::prelude::*;

use crate::state::live::{Client, VirtualTime};
use crate::state::replay::Replay;

use model::protocol::simulated::{Mistake, ToSimulation};
use view_model::navigation::replays::ReplayInput;

/// `close` closes the settings, so that people see what happens.
#[component]
pub fn BreakRaft(
    client: Client,
    virtual_time: VirtualTime,
    close: impl Fn() + Copy + 'static,
) -> impl IntoView {
    let replay = Replay::get();
    let bug = Memo::new(move |_| virtual_time.with(|moment| moment.bug.clone()));
    // The list is there once the simulation has reported a moment.
    let has_begun = Memo::new(move |_| virtual_time.with(|moment| !moment.runs.is_empty()));
    let plant = move |event| {
        client.direct(&ToSimulation::Break(event_target_value(&event)));
        close();
    };
    let options = move || {
        let planted = bug.get().map(|it| it.name);
        let option = |it: Mistake| {
            let is_planted = planted.as_ref() == Some(&it.name);
            view! {
                <option value=it.name selected=is_planted>
                    {it.mistake}
                </option>
            }
        };
        has_begun.get().then(|| {
            client
                .cluster()
                .time
                .mistakes()
                .into_iter()
                .map(option)
                .collect_view()
        })
    };
    let play = move |_| replay.send(ReplayInput::PlayFromPanel);
    view! {
        <section class="part" aria-labelledby="simulation-title">
            <h3 id="simulation-title">"Break Raft"</h3>
            <label>
                <span>
                    "Plant a bug in the nodes. This opens a simulation with random faults, a few steps before a safety check fails."
                </span>
                <select data-testid="break" on:change=plant>
                    <option value="" selected=move || bug.with(Option::is_none)>
                        "No bug"
                    </option>
                    {options}
                </select>
            </label>
            <p>
                <button type="button" hidden=move || replay.offered().is_none() on:click=play>
                    {move || replay.verb()}
                </button>
            </p>
        </section>
    }
}
