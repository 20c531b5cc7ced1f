//! The messages that travel on the map's links, each with its label.
//!
//! Live ones are samples: at most one per link and direction at a time, and none while the cluster
//! is busy, because every animated frame takes time from it. In the past, the map shows the
//! messages that a scene or a point is about.

use std::time::Duration;

use leptos::prelude::*;

use crate::parts::size::rem;
use crate::shown::Shown;
use model::message::Message;
use model::simulated::Moment;
use view_model::map::ring::Ring;

/// How long a request and its reply take together. The stylesheet animates them for the same time.
const WAVE: Duration = Duration::from_millis(1_300);
/// Between more nodes than this, there is only room for signs.
const LABELLED_MAX: usize = 5;

#[component]
pub fn Messages(shown: Shown, ring: StoredValue<Ring>, follows: Memo<bool>) -> impl IntoView {
    let wave = RwSignal::new(Vec::new());
    Effect::new(move |before: Option<()>| {
        let sent = shown.just_sent();
        // A slow simulation shows every single message.
        let is_wanted = untrack(|| {
            !shown.simulation(Moment::is_slow) && follows.get() && wave.with(Vec::is_empty)
        });
        if before.is_some() && is_wanted && !sent.is_empty() {
            wave.set(sent);
            set_timeout(move || _ = wave.try_set(Vec::new()), WAVE);
        }
    });
    let of_moment = Memo::new(move |_| shown.messages());
    let draw = move |all: Vec<(Message, bool)>| {
        let has = |from, to| all.iter().any(|(it, _)| (it.from, it.to) == (from, to));
        let label = |(it, is_lost): &(Message, bool)| {
            label(&ring.read_value(), it, *is_lost, has(it.to, it.from))
        };
        all.iter().filter_map(label).collect_view()
    };
    view! {
        <div class="flights sampled" aria-hidden="true" translate="no" hidden=move || shown.is_past()>{move || draw(wave.get())}</div>
        <div class="flights" aria-hidden="true" translate="no" data-testid="map-messages">
            // New elements for each moment, because each moves only once.
            <For each=move || [of_moment.get()] key=|all| all.clone() let:all>{draw(all)}</For>
        </div>
    }
}

/// What a message says on a map, with an arrow. Heartbeats are only dots.
pub fn text(ring: &Ring, message: &Message) -> String {
    let is_short = ring.ids().count() > LABELLED_MAX || !ring.card.is_wide;
    let text = match message.agrees {
        _ if message.is_heartbeat() => return String::new(),
        _ if !is_short => &message.label,
        None if message.is_about_votes() => "?",
        None => "+",
        Some(true) => "✓",
        Some(false) => "✕",
    };
    ring.way(message.from, message.to)
        .map_or_else(String::new, |way| way.with_arrow(text))
}

/// `meets` says that another message takes the same link in the other direction.
fn label(
    ring: &Ring,
    message: &Message,
    is_lost: bool,
    meets: bool,
) -> Option<impl IntoView + use<>> {
    let way = ring.way(message.from, message.to)?;
    // Requests end and replies begin near the node that is asked, where they don't meet others.
    let parts = match (message.agrees, ring.ids().count() > 3) {
        (_, false) => [0.25, 0.5],
        (None, true) => [0.3, 0.62],
        (Some(_), true) => [0.1, 0.38],
    };
    let [from, to] = parts.map(|part| way.at(part));
    let aside = if !meets {
        0.0
    } else if message.from < message.to {
        -11.0
    } else {
        11.0
    };
    Some(view! {
        <b class:reply=message.agrees.is_some() class:no=message.agrees == Some(false) class:lost=is_lost
            style=("--x0", rem(from.x)) style=("--y0", rem(from.y + aside)) style=("--x1", rem(to.x)) style=("--y1", rem(to.y + aside))>
            {text(ring, message)}
        </b>
    })
}
