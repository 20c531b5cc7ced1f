//! The time bar: who led when, which nodes ended, and the way back to an earlier moment and to the
//! present. It is always visible.

use std::time::Duration;

use leptos::prelude::*;

use super::runs::{ContinueHere, RunChoice};
use super::scrub::{SLIDER, Scrub};
use super::transport::Transport;
use super::{View, percent};
use crate::state::live::{Client, VirtualTime};
use crate::state::replay::Replay;
use crate::state::shown::player::Player;
use crate::widgets::focus::focus_first;
use crate::widgets::time::time_of_day;
use browser::{beat, clock};
use view_model::navigation::replays::ReplayInput;
use view_model::summary::Summary;
use view_model::term_colours::TermColours;
use view_model::text::figures;
use view_model::text::node_names::name;
use view_model::time_bar::bands::{Band, Phase};

/// In percent of the bar. Where more than two crosses would meet, each becomes a tick.
const CROSS_WIDTH: f64 = 2.5;

#[component]
pub fn TimeBar(
    player: Player,
    client: Client,
    virtual_time: VirtualTime,

    time: View,
    summary: Memo<Summary>,
    /// What comes before the buttons.
    children: Children,
) -> impl IntoView {
    let replay = Replay::get();
    let picture = time.picture;
    let is_past = Memo::new(move |_| player.shown.is_past());
    let now = RwSignal::new(clock::cluster_ms());
    let tick = move || {
        if is_past.get_untracked() {
            now.set(clock::cluster_ms());
        }
    };
    beat::every(Duration::from_secs(1), tick);
    let moment = move || match player.shown.past_ms() {
        None => virtual_time.with(|moment| format!("{:.3} s", moment.ms / 1_000.0)),
        Some(_) if replay.is_on() => replay.place().unwrap_or_default(),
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
    let live = move |_| {
        replay.send(ReplayInput::End);
        player.back_to_now();
        focus_first(&format!("#{SLIDER}"));
    };
    // Who led when. Two nodes can lead at the same time, in different terms. The later term is drawn on top.
    let leaders = move || {
        picture.with(|p| {
            let bands = p
                .rows
                .iter()
                .flat_map(|row| row.bands.iter().map(|it| (row.id, it)));
            let mut bands = Vec::from_iter(bands);
            bands.sort_by_key(|(_, band)| match band.what {
                Phase::Leads { term } => term,
                _ => 0,
            });
            bands
                .into_iter()
                .filter_map(|(id, it)| leader(id, it, &player.shown.term_colours.read()))
                .collect_view()
        })
    };
    let ends = move || {
        picture.with(|p| {
            let marks = p.rows.iter().flat_map(|row| &row.marks);
            let ends = Vec::from_iter(marks.filter(|it| it.kind.ends()));
let drawn = ends.iter().map(|it| {
let is_crowded = ends.iter().filter(|other| (other.left - it.left).abs() < CROSS_WIDTH).count() > 2;
                view! {
                    <svg
                        class=format!("ended {}", it.kind.class())
                        style:left=percent(it.left)
                        viewBox="-7 -7 14 14"
                        aria-hidden="true"
                    >
                        <path class:tick=is_crowded d=if is_crowded { "M0-5V5" } else { it.kind.path() }></path>
                    </svg>
                }
            });
            drawn.collect_view()
        })
    };
    view! {
        <section class="time" aria-label="Time" class:back=is_past data-testid="time">
            {children()}
            <Transport player client virtual_time picture />
            <div class="track lane">
                <span class="label" data-testid="time-label">
                    "Who led when"
                    <span>". Drag to look back."</span>
                </span>
                {leaders}{ends}<Scrub player picture summary />
            </div>
            <p data-testid="past-moment" title=moment>
                {moment}
            </p>
            <Show when=move || player.shown.capabilities.time && !player.shown.viewing.get()>
                <RunChoice client virtual_time />
                <ContinueHere player client />
            </Show>
            <button
                type="button"
                class="back-to-now"
                data-testid="live"
                on:click=live
                class:idle=move || !is_past.get()
                aria-disabled=move || (!is_past.get()).then_some("true")
            >
                {move || if player.shown.viewing.get() { "End" } else { "Live" }}
            </button>
        </section>
    }
}

fn leader(id: u64, band: &Band<Phase>, colours: &TermColours) -> Option<impl IntoView + use<>> {
    let Phase::Leads { term } = band.what else {
        return None;
    };

    Some(view! {
        <b
            class=format!("leads term-{}", colours.of(term))
            aria-hidden="true"
            style:left=percent(band.left)
            style:width=percent(band.width)
            title=format!("Node {} led in term {term}", name(id))
        ></b>
    })
}
