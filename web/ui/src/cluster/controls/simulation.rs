//! The buttons that change a single event of a simulated cluster.

use leptos::prelude::*;
use tabraft::sim::meddling::Meddling;

use super::Controls;
use model::lessons::puzzle::Move;
use model::protocol::simulated::{DELAY_MS, ToSimulation};

impl Controls {
    /// Makes a move in a puzzle.
    pub fn play(self, next: Move) {
        self.client.direct(&ToSimulation::Move(next));
    }
}

/// What can be done with an event before it happens.
#[component]
pub fn EventActions(
    controls: Controls,
    id: u64,
    is_message: bool,
    /// Called after each action.
    then: Callback<()>,
) -> impl IntoView {
    let all = [
        (
            if is_message { "Deliver" } else { "Now" },
            "now",
            "Lets it happen now",
            Meddling::Now,
        ),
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
    let buttons = all
        .into_iter()
        .take(possible)
        .map(|(label, hook, title, how)| {
            let act = move |_| {
                controls.client.direct(&ToSimulation::Meddle(id, how));
                then.run(());
            };
            view! {
                <button type="button" title=title data-testid=format!("{hook}-{id}") on:click=act>
                    {label}
                </button>
            }
        });
    view! { <div class="acts">{buttons.collect_view()}</div> }
}
