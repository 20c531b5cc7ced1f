//! The messages of a simulated cluster, where they are right now. A click shows what can be done with one.

use leptos::prelude::*;

use crate::controls::selected::{Selected, Selection};
use crate::shown::Shown;
use model::simulated::Coming;
use view_model::map::ring::{Frame, Link, way};

/// Between which parts of the way a message is drawn, so that it never covers a node.
const PARTS: (f64, f64) = (0.12, 0.88);

/// How far a message has come at `now_ms`: 0 is the sender, 1 is the receiver.
fn part(event: &Coming, sent_ms: f64, now_ms: f64) -> f64 {
    let length = event.at_ms - sent_ms;
    let done = match length > 0.0 {
        true => ((now_ms - sent_ms) / length).clamp(0.0, 1.0),
        false => 0.5,
    };
    PARTS.0 + (PARTS.1 - PARTS.0) * done
}

#[component]
pub fn InFlight(shown: Shown, links: Vec<Link>, frame: Frame, selected: Selected) -> impl IntoView {
    let links = StoredValue::new(links);
    let flying = Memo::new(move |_| {
        let mut coming = shown.simulation(|moment| moment.events.coming.clone());
        coming.retain(|event| event.flight.is_some());
        coming
    });
    let now = Memo::new(move |_| shown.simulation(|moment| moment.ms));
    let message = move |event: Coming| {
        let (sent_ms, flight) = event.flight?;
        let way = links.with_value(|links| way(links, frame, (flight.from, flight.to)))?;
        let id = event.id;
        let title = event.what.clone();
        let place = Memo::new(move |_| way.at(part(&event, sent_ms, now.get())));
        Some(view! {
            <button type="button" class="flying" title=title.clone() aria-label=title data-testid=format!("message-{id}")
                style:left=move || format!("{:.2}%", place.get().0) style:top=move || format!("{:.2}%", place.get().1)
                style=("--turn", format!("{:.0}deg", way.degrees))
                on:click=move |_| selected.toggle(Selection::Message(id))>
                <i class=flight.kind.name() class:reply=flight.reply></i>
            </button>
        })
    };
    view! {
        <div class="in-flight" hidden=move || shown.is_past()>
            <For each=move || flying.get() key=|it| (it.id, it.at_ms.to_bits()) let:event>{message(event)}</For>
        </div>
    }
}
