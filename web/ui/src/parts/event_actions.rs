//! Commands for a simulated cluster, and the buttons that change a single event of it.

use leptos::prelude::*;
use tabraft::sim::meddling::Meddling;

use crate::feed::Feed;
use model::simulated::{DELAY_MS, ToSimulation};

/// Gives the simulation a command. It only fails if the simulation has ended, and then the page says so.
pub fn direct(feed: Feed, word: &ToSimulation) {
    if let Err(error) = feed.cluster().direct(word) {
        leptos::logging::warn!("{}", error.message);
    }
}

/// What can be done with an event before it happens.
#[component]
pub fn EventActions(
    feed: Feed,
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
            direct(feed, &ToSimulation::Meddle(id, how));
            if let Some(then) = then {
                then.run(());
            }
        };
        view! { <button type="button" title=title data-testid=format!("{hook}-{id}") on:click=act>{label}</button> }
    });
    view! { <span class="acts">{buttons.collect_view()}</span> }
}
