//! The time bar: who led when, which nodes ended, and the way back to an earlier moment and to the
//! present. It is always visible.

use std::time::Duration;

use leptos::prelude::*;

use super::View;
use super::playback::{ContinueHere, Playback};
use super::rows::{glyph, percent};
use super::scrub::{SLIDER, Scrub, to_mark};
use super::verdict::Lines;
use crate::live::{Client, VirtualTime};
use crate::panes::Panes;
use crate::parts::focus::focus_first;
use crate::parts::time::time_of_day;
use crate::replay::Replay;
use crate::shown::player::Player;
use browser::clock;
use model::settings::Settings;
use view_model::logs::segments::LOOKS;
use view_model::summary::Summary;
use view_model::text::figures;
use view_model::text::node_names::name;
use view_model::timeline::bands::{Band, Phase};

#[component]
pub fn TimeBar(
    player: Player,
    client: Client,
    virtual_time: VirtualTime,
    settings: RwSignal<Settings>,
    time: View,
    summary: Memo<Summary>,
    panes: Panes,
    replay: Replay,
) -> impl IntoView {
    let picture = time.picture;
    let is_past = Memo::new(move |_| player.shown.is_past());
    let now = RwSignal::new(clock::cluster_ms());
    let tick = move || {
        if is_past.get_untracked() {
            now.set(clock::cluster_ms());
        }
    };
    set_interval(tick, Duration::from_secs(1));
    let moment = move || match player.shown.past_ms() {
        None => {
            let step = virtual_time.with(|moment| Some(moment.step.clone()));
            let step = step.filter(|it| !it.is_empty());
            step.unwrap_or_else(|| "Drag to look back".to_owned())
        }
        Some(at_ms) if player.shown.viewing.get() => time_of_day(at_ms),
        Some(at_ms) => {
            now.track();
            let ago = match clock::cluster_ms() - at_ms {
                ms if ms < 1_000.0 => "just now".to_owned(),
                ms => format!("{} ago", figures::ago(ms)),
            };
            format!("Showing {}, {ago}", time_of_day(at_ms))
        }
    };
    let go = move |later: bool| match untrack(|| replay.is_on()) {
        true => replay.step(if later { 1 } else { -1 }),
        false => to_mark(player, picture, later),
    };
    let title = move || match is_past.get() {
        true => {
            "Status, map, nodes, keys and logs show this moment. Buttons still act on the present"
                .to_owned()
        }
        // There isn't always room for all of it.
        false => moment(),
    };
    let live = move |_| {
        player.back_to_now();
        focus_first(&format!("#{SLIDER}"));
    };
    // Who led when. Two nodes can lead at the same time, in different terms.
    let leaders = move || {
        picture.with(|p| {
            let bands = p
                .rows
                .iter()
                .flat_map(|row| row.bands.iter().map(|it| (row.id, it)));
            bands.filter_map(|(id, it)| leader(id, it)).collect_view()
        })
    };
    let ends = move || {
        picture.with(|p| {
            let marks = p.rows.iter().flat_map(|row| &row.marks);
            let ends = marks.filter(|it| it.kind.ends());
            let drawn = ends.map(|it| {
                view! { <span class="ended" style:left=percent(it.left)>{glyph(it.kind)}</span> }
            });
            drawn.collect_view()
        })
    };
    view! {
        <section class="time" aria-label="Time" class:back=is_past class:slow=move || replay.is_on() data-testid="time">
            <Show when=move || player.shown.foreign.get()><Lines player /></Show>
            <Show when=move || player.shown.offers.time && !player.shown.viewing.get()><Playback player client virtual_time panes /></Show>
            <button type="button" data-testid="mark-before" aria-label="Previous event"
                title="Goes to the previous event, such as a crash or a new leader"
                on:click=move |_| go(false)>"◀"</button>
            <button type="button" data-testid="mark-after" aria-label="Next event"
                title="Goes to the next event"
                aria-disabled=move || (!is_past.get()).then_some("true")
                on:click=move |_| go(true)>"▶"</button>
            <div class="track lane">
                {leaders}
                {ends}
                <Scrub player picture summary />
            </div>
            <p data-testid="past-moment" title=title>{moment}</p>
            <Show when=move || player.shown.offers.time && !player.shown.viewing.get()><ContinueHere player client /></Show>
            <button type="button" data-testid="live" on:click=live
                class:primary=move || is_past.get() && !player.shown.offers.time
                aria-disabled=move || (!is_past.get()).then_some("true")>
                {move || if player.shown.viewing.get() { "End" } else { "Live" }}
            </button>
            {player.shown.offers.disks.then(|| view! { <SlowMotion client settings viewing=player.shown.viewing /> })}
        </section>
    }
}

/// Leads to a simulated copy of the cluster.
#[component]
fn SlowMotion(client: Client, settings: RwSignal<Settings>, viewing: Memo<bool>) -> impl IntoView {
    let link = move || {
        settings.track();
        client::kinds::simulated::slow_motion_link(&client.cluster().page.settings()).ok()
    };
    view! {
        <a data-testid="slow-motion" target="_blank" rel="noopener" href=link
            hidden=viewing
            title="Copies the nodes and their logs into a simulator in a new tab. There, you can slow time down, \
                   stop it and go back. This cluster isn't affected.">"Simulate"</a>
    }
}

/// A band that is at least this wide, in percent, has room for a label.
const LABELLED: f64 = 12.0;

fn leader(id: u64, band: &Band<Phase>) -> Option<impl IntoView + use<>> {
    let Phase::Leads { term } = band.what else {
        return None;
    };
    let label = (band.width >= LABELLED).then(|| format!("node {}, term {term}", name(id)));
    Some(view! {
        <b class=format!("leads term-{}", term % LOOKS) aria-hidden="true"
            style:left=percent(band.left) style:width=percent(band.width)
            title=format!("Node {} led in term {term}", name(id))>{label}</b>
    })
}
