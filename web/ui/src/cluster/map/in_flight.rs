//! The messages of a simulated cluster, where they are right now. A click shows what can be done with one.

use leptos::prelude::*;

use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use crate::widgets::size::rem;
use model::protocol::simulated::Coming;
use view_model::map::messages::{Flight, place};
use view_model::map::ring::Ring;
use view_model::navigation::open::Menu;
use view_model::text::bidi::isolated;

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
pub fn InFlight(shown: Shown, ring: StoredValue<Ring>) -> impl IntoView {
    let navigation = Navigation::get();
    let coming = shown.coming;
    let now = Memo::new(move |_| shown.simulation(|moment| moment.ms));
    let labels = Memo::new(move |_| {
        let (now_ms, coming) = (now.get(), coming.get());
        let flights = coming.iter().filter_map(|event| {
            let (sent_ms, message) = event.message.as_ref()?;
            Some((
                event.id,
                Flight {
                    has_arrived: false,
                    message,
                    position: part(event, *sent_ms, now_ms),
                    travel: 0.0,
                    reach: 1.0,
                },
            ))
        });
        let (ids, flights): (Vec<u64>, Vec<Flight>) = flights.unzip();
        Vec::from_iter(ids.into_iter().zip(place(&ring.read_value(), &flights)))
    });
    let message = move |event: Coming| {
        let (_, message) = event.message?;
        ring.read_value().way(message.from, message.to)?;
        let (id, title) = (event.id, isolated(&event.what));
        let label = Memo::new(move |_| {
            let labels = labels.read();
            let (_, label) = labels.iter().find(|(other, _)| *other == id)?;
            label.clone()
        });
        let middle = move || label.get().map(|label| label.to).unwrap_or_default();
        Some(view! {
            <button
                class="bare"
                type="button"
                title=title.clone()
                aria-label=title
                aria-haspopup="dialog"
                data-testid=format!("message-{id}")
                hidden=move || label.read().is_none()
                style:left=move || rem(middle().x)
                style:top=move || rem(middle().y)
                on:click=move |_| navigation.toggle_menu(Menu::Event(id))
            >
                <b class="pill" class:reply=message.agrees.is_some() class:no={message.agrees == Some(false)}>
                    {move || label.get().map(|label| label.text).unwrap_or_default()}
                </b>
            </button>
        })
    };
    view! {
        <div class="in-flight" translate="no">
            <For each=move || coming.get() key=|it| (it.id, it.at_ms.to_bits(), it.what.clone()) let:event>
                {message(event)}
            </For>
        </div>
    }
}
