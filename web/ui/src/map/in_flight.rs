//! The messages of a simulated cluster, where they are right now. A click shows what can be done with one.

use leptos::prelude::*;

use super::messages::text;
use crate::controls::selected::{Selected, Selection};
use crate::parts::size::rem;
use crate::shown::Shown;
use model::simulated::Coming;
use view_model::map::ring::Ring;

/// Between which parts of the way a message is drawn, so that it covers little of a node.
const PARTS: (f64, f64) = (0.3, 0.7);

/// How far a message has come at `now_ms`: 0 is the sender, 1 is the receiver.
fn part(event: &Coming, sent_ms: f64, now_ms: f64) -> f64 {
    let length = event.at_ms - sent_ms;
    let done = if length > 0.0 {
        ((now_ms - sent_ms) / length).clamp(0.0, 1.0)
    } else {
        0.5
    };
    PARTS.0 + (PARTS.1 - PARTS.0) * done
}

#[component]
pub fn InFlight(shown: Shown, ring: StoredValue<Ring>, selected: Selected) -> impl IntoView {
    let coming = shown.coming;
    let now = Memo::new(move |_| shown.simulation(|moment| moment.ms));
    let message = move |event: Coming| {
        let (sent_ms, message) = event.message.clone()?;
        let way = ring.read_value().way(message.from, message.to)?;
        let (id, title) = (event.id, event.what.clone());
        let place = Memo::new(move |_| way.at(part(&event, sent_ms, now.get())));
        Some(view! {
            <button type="button" title=title.clone() aria-label=title data-testid=format!("message-{id}")
                style:left=move || rem(place.get().x) style:top=move || rem(place.get().y)
                on:click=move |_| selected.toggle(Selection::Event(id))>
                <b class:reply=message.agrees.is_some()>{text(&ring.read_value(), &message)}</b>
            </button>
        })
    };
    view! {
        <div class="in-flight" translate="no">
            <For each=move || coming.get() key=|it| (it.id, it.at_ms.to_bits()) let:event>{message(event)}</For>
        </div>
    }
}
