//! The list of events, newest first.

use std::sync::Arc;
use std::time::Duration;

use leptos::html;
use leptos::prelude::*;

use crate::state::live::Client;
use crate::state::shown::player::Player;
use crate::widgets::time::{exact, time_of_day};
use crate::widgets::visibility::in_sight;
use browser::{beat, clock};
use model::Event;
use view_model::history::events::EVENTS_MAX;
use view_model::text::bidi::isolated;
use view_model::text::figures;
use view_model::text::node_names::name;

/// All kinds of events, in the order of the filter.
const KINDS: [&str; 9] = [
    "role",
    "host",
    "recovered",
    "disk",
    "link",
    "snapshot",
    "conf",
    "problem",
    "page",
];

/// What the page calls a kind of event.
fn kind_label(kind: &str) -> &str {
    match kind {
        "host" => "worker",
        "conf" => "members",
        other => other,
    }
}

#[component]
pub fn Events(player: Player, client: Client) -> impl IntoView {
    // `None` shows all events. Node 0 is the page itself.
    let node = RwSignal::new(None::<u64>);
    let kind = RwSignal::new(None::<String>);
    let now = RwSignal::new(clock::cluster_ms());
    let panel = NodeRef::<html::Section>::new();
    let seen = in_sight(panel);
    let tick = move || {
        if seen.get_untracked() {
            now.set(clock::cluster_ms());
        }
    };
    beat::every(Duration::from_secs(1), tick);
    Effect::new(move |_| {
        if seen.get() {
            now.set(clock::cluster_ms());
        }
    });

    let rows = move || {
        let (node, kind) = (node.get(), kind.get());
        let wanted = |e: &Arc<Event>| {
            node.is_none_or(|n| e.node == n) && kind.as_ref().is_none_or(|k| e.kind.name() == *k)
        };
        player.events(|list| {
            let wanted = list.filter(|e| wanted(e)).take(EVENTS_MAX);
            wanted.cloned().collect::<Vec<_>>()
        })
    };
    let full = move || player.events(|list| list.take(EVENTS_MAX).count() == EVENTS_MAX);
    view! {
        <section class="events" aria-labelledby="events-title" node_ref=panel>
            <div class="head">
                <h2 id="events-title">"Events"</h2>
                <span class="count">{move || full().then(|| format!("the last {EVENTS_MAX}"))}</span>
                <div class="choosers">
                    <label>
                        <span>"Node"</span>
                        <select
                            data-testid="events-node"
                            on:change=move |ev| node.set(event_target_value(&ev).parse().ok())
                        >
                            <option value="all">"all"</option>
                            <option value="0">"page"</option>
                            <For each=move || player.shown.ids.get() key=|id| *id let:id>
                                <option value=id.to_string()>{name(id)}</option>
                            </For>
                        </select>
                    </label>
                    <label hidden=player.shown.foreign>
                        <span>"Kind"</span>
                        <select
                            data-testid="events-kind"
                            on:change=move |ev| {
                                let chosen = event_target_value(&ev);
                                kind.set(KINDS.contains(&chosen.as_str()).then_some(chosen));
                            }
                        >
                            <option value="all">"all"</option>
                            {KINDS.map(|kind| view! { <option value=kind>{kind_label(kind)}</option> }).collect_view()}
                        </select>
                    </label>
                </div>
            </div>
            <ol class="scroll" tabindex="0" aria-labelledby="events-title" data-testid="events">
                // Events of a saved run and of the live cluster can have the same numbers.
                <For each=rows key=|event| (event.at_ms.to_bits(), event.seq) let:event>
                    <Row player client event now />
                </For>
            </ol>
        </section>
    }
}

#[component]
fn Row(player: Player, client: Client, event: Arc<Event>, now: RwSignal<f64>) -> impl IntoView {
    let (at, chosen) = (event.at_ms, event.clone());
    let virtual_ms = client.cluster().time.virtual_ms(at);
    // "12 s ago" makes no sense while the past is shown, or while time can stand still.
    let when = Memo::new(move |_| {
        // A saved run may be from another cluster.
        let virtual_ms = virtual_ms.filter(|_| !player.shown.viewing.get());
        match (virtual_ms, player.shown.is_past()) {
            (Some(ms), _) => format!("{:.3}", ms / 1_000.0),
            (None, true) => time_of_day(at),
            (None, false) => figures::ago(now.get() - at),
        }
    });
    let who = if event.node == 0 {
        "page".to_owned()
    } else {
        format!("node {}", name(event.node))
    };
    view! {
        <li data-node=event.node data-kind=event.kind.name()>
            <button
                class="bare"
                type="button"
                title=format!("{}: show this moment", exact(at))
                data-live-label
                on:click=move |_| player.look_at_event(&chosen)
            >
                <time>{when}</time>
            </button>
            <span class="from">{who}</span>
            <span class="kind">{kind_label(event.kind.name())}</span>
            <span class="text">{isolated(&event.text)}</span>
        </li>
    }
}
