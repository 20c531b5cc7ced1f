//! The messages that travel on the map's links, each with its label.
//!
//! Live ones are samples: at most one per link and direction at a time, and none while the cluster
//! is busy, because every animated frame takes time from it. In the past, the map shows the
//! messages that a scene or a point is about.

use std::time::Duration;

use leptos::prelude::*;

use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use crate::widgets::size::rem;
use model::protocol::simulated::Moment;
use model::recording::message::Message;
use view_model::map::messages::{Flight, MessageLabel, fits_nodes, place};
use view_model::map::ring::Ring;
use view_model::map::walls;
use view_model::navigation::open::Menu;
use view_model::replay::Delivery;

/// How long a request and its reply take together. The stylesheet animates them for the same time.
const WAVE: Duration = Duration::from_millis(1_300);

#[component]
pub fn Messages(shown: Shown, ring: StoredValue<Ring>, follows: Memo<bool>) -> impl IntoView {
    let navigation = Navigation::get();
    let open = Callback::new(move |message: Message| {
        if let Some(at_ms) = shown.departure_ms(&message) {
            navigation.open_menu(Menu::Message(at_ms));
        }
    });
    let wave = RwSignal::new(Vec::<(Message, bool)>::new());
    let fits =
        move |(message, _): &(Message, bool)| shown.status(|status| fits_nodes(message, status));
    Effect::new(move |_| {
        if !wave.with(|all| all.iter().all(fits)) {
            wave.set(Vec::new());
        }
    });
    // No label may cross a link that has been cut since.
    let faults = Memo::new(move |_| shown.faults(<[_]>::to_vec));
    Effect::new(move |_| {
        faults.with(|_| ());
        wave.set(Vec::new());
    });
    Effect::new(move |before: Option<()>| {
        let mut sent = shown.just_sent();
        untrack(|| sent.retain(fits));
        // A slow simulation shows every single message.
        let is_wanted = untrack(|| {
            !shown.simulation(Moment::is_slow) && follows.get() && wave.with(Vec::is_empty)
        });
        if before.is_some() && is_wanted && !sent.is_empty() {
            wave.set(sent);
            set_timeout(move || _ = wave.try_set(Vec::new()), WAVE);
        }
    });
    let of_moment = Memo::new(move |_| (shown.messages(), shown.is_arrival()));
    // Replies move after the requests have disappeared.
    let draw_wave = move || {
        let (requests, replies): (Vec<_>, Vec<_>) = wave
            .get()
            .into_iter()
            .map(|(message, is_lost)| {
                (
                    message,
                    if is_lost {
                        Delivery::Lost
                    } else {
                        Delivery::InFlight
                    },
                )
            })
            .partition(|(message, _)| message.agrees.is_none());
        [requests, replies].map(|all| draw(&ring.read_value(), &all, false, open))
    };
    view! {
        <div class="flights sampled" aria-hidden="true" translate="no" hidden=move || shown.is_past()>
            {draw_wave}
        </div>
        <div class="flights" aria-hidden="true" translate="no" data-testid="map-messages">
            // New elements for each moment, because each moves only once.
            <For each=move || [of_moment.get()] key=Clone::clone let((all, has_arrived))>
                {draw(&ring.read_value(), &all, has_arrived, open)}
            </For>
        </div>
    }
}

/// Draws messages that move at the same time.
fn draw(
    ring: &Ring,
    all: &[(Message, Delivery)],
    has_arrived: bool,
    open: Callback<Message>,
) -> impl IntoView + use<> {
    let reach = |message: &Message, is_lost: bool| match is_lost {
        true => walls::reach(ring, message.from, message.to),
        false => 1.0,
    };
    let flights = all.iter().map(|(message, delivery)| Flight {
        message,
        has_arrived: *delivery == Delivery::Arrived,
        reach: reach(message, *delivery == Delivery::Lost),
        // Requests end and replies begin near the node that is asked, where they don't meet others.
        position: match (message.agrees, ring.ids().count() > 3) {
            _ if *delivery == Delivery::Lost => reach(message, true).min(0.5),
            _ if has_arrived => 0.9,
            (_, false) => 0.5,
            (None, true) => 0.62,
            (Some(_), true) => 0.38,
        },
        travel: 0.28,
    });
    let labels = place(ring, &Vec::from_iter(flights)).into_iter().zip(all);
    let views = labels.filter_map(|(label, (message, delivery))| {
        let MessageLabel { text, from, to } = label?;
        let pressed = message.clone();
        Some(view! {
            <b
                class="pill"
                class:reply=message.agrees.is_some()
                class:no=message.agrees == Some(false)
                class:undelivered=*delivery == Delivery::Lost
                on:pointerdown:target=move |event| {
                    // The label moves on, but the click must still be its own.
                    _ = event.target().set_pointer_capture(event.pointer_id());
                    open.run(pressed.clone());
                }
                style=("--x0", rem(from.x))
                style=("--y0", rem(from.y))
                style=("--x1", rem(to.x))
                style=("--y1", rem(to.y))
            >
                {text}
            </b>
        })
    });
    views.collect_view()
}
