//! The buttons that change a single event of a simulated cluster.

use leptos::prelude::*;
use tabraft::sim::meddling::Meddling;

use super::Controls;
use model::State;
use model::simulated::{DELAY_MS, ToSimulation};

/// What can be done with an event before it happens.
#[component]
pub fn EventActions(
    controls: Controls,
    id: u64,
    is_message: bool,
    /// Called after each action.
    #[prop(optional)]
    then: Option<Callback<()>>,
) -> impl IntoView {
    let all = [
        ("Now", "now", "Lets it happen now", Meddling::Now),
        (
            "Later",
            "later",
            "Delays it by 100 ms",
            Meddling::Delay(DELAY_MS),
        ),
        (
            "Twice",
            "twice",
            "The message arrives twice",
            Meddling::Duplicate,
        ),
        ("Lose", "lose", "The message never arrives", Meddling::Drop),
    ];
    let possible = if is_message { 4 } else { 2 };
    let buttons = all.into_iter().take(possible).map(|(label, hook, title, how)| {
        let act = move |_| {
            controls.client.direct( &ToSimulation::Meddle(id, how));
            if let Some(then) = then {
                then.run(());
            }
        };
        view! { <button type="button" title=title data-testid=format!("{hook}-{id}") on:click=act>{label}</button> }
    });
    view! { <span class="acts">{buttons.collect_view()}</span> }
}

/// The election timers: when one expires, its node starts an election.
#[component]
pub fn Timers(controls: Controls) -> impl IntoView {
    let ids = Memo::new(move |_| {
        let timers = controls.live.timers.with(|all| {
            let running = all.iter().filter(|(_, timer)| timer.timeout > 0);
            running.map(|(id, _)| *id).collect::<Vec<_>>()
        });
        let expires = |id: &u64| {
            controls.live.status.with(|s| {
                let node = s.nodes.iter().find(|node| node.id == *id);
                *id != s.leader && node.is_some_and(|node| node.state == State::Running)
            })
        };
        timers.into_iter().filter(expires).collect::<Vec<_>>()
    });
    view! {
        <p class="timers" hidden=move || ids.with(Vec::is_empty)>
            "Let an election timer expire: "
            <For each=move || ids.get() key=|id| *id let:id>
                <button type="button" data-testid=format!("expire-{id}")
                    on:click=move |_| controls.client.direct( &ToSimulation::ExpireTimer(id))>{format!("Node {id}")}</button>
            </For>
        </p>
    }
}
