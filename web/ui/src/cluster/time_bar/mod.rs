//! The time bar at the foot of the page. A person can choose a moment, and the other views then show it.
//!
//! - [`bar`] is that bar, with the buttons of [`transport`] and the [`runs`] of a simulated cluster.
//!   [`scrub`] lets people choose a moment.
//! - [`run_bar`] is shown while a saved run is open. [`verdict`] is for the runs of other programs.
//! - [`events`] lists the events.

pub mod bar;
pub mod events;
pub mod run_bar;
mod runs;
pub mod scrub;
mod transport;
pub mod verdict;

use std::time::Duration;

use leptos::prelude::*;

use crate::state::live::Live;
use crate::state::shown::player::Player;
use crate::widgets::signal::set_if_changed;
use crate::widgets::time::time_of_day;
use browser::{beat, clock};
use view_model::time_bar::axis::Zoom;
use view_model::time_bar::picture::Picture;

/// Minimum time between two redraws, unless a person does something.
const DRAW_EVERY: Duration = Duration::from_millis(500);
/// The same while only the nodes' figures change, in milliseconds.
const DRAW_EVERY_QUIET_MS: f64 = 900.0;
/// The same while the cluster is busy, in milliseconds.
const DRAW_EVERY_BUSY_MS: f64 = 2_000.0;
/// The same while nothing but the time changes.
const DRAW_EVERY_IDLE_MS: f64 = 4_000.0;
/// Redraw only when time has moved on by this share of the width, because less wouldn't be visible.
const PIXEL: f64 = 1.0 / 600.0;

/// Which part of the history is in view, and what it looks like. The time bar and the timeline
/// share it.
#[derive(Clone, Copy)]
pub struct View {
    pub zoom: RwSignal<Zoom>,
    pub picture: RwSignal<Picture>,
}

impl View {
    pub fn new(player: Player, live: Live) -> Self {
        let (zoom, picture) = (
            RwSignal::new(Zoom::Minutes10),
            RwSignal::new(Picture::default()),
        );
        // A run that is over looks the same at each of its moments.
        let drawn = StoredValue::new(None::<Zoom>);
        let draw = move || {
            let whole = player
                .shown
                .foreign
                .get_untracked()
                .then(|| zoom.get_untracked());
            if whole == Some(Zoom::All) && drawn.get_value() == whole {
                return;
            }
            drawn.set_value(whole);
            let (before, past) = (
                picture.with_untracked(|p| p.span),
                untrack(|| player.shown.past_ms()),
            );
            let (zoom, now) = (zoom.get_untracked(), player.latest_ms());
            let next = player.history(|h| Picture::new(h, zoom, now, past, before, time_of_day));
            set_if_changed(picture, next);
        };
        Effect::new(move |_| {
            zoom.track();
            // Draw again at every moment of the past.
            player.shown.past_ms();
            draw();
        });
        Effect::new(move |_| {
            // And for every run.
            player.run();
            drawn.set_value(None);
            draw();
        });
        Effect::new(move |_| {
            if player.shown.viewing.get() {
                zoom.set(Zoom::All);
            }
        });
        let (has_news, has_new_figures) = (StoredValue::new(true), StoredValue::new(true));
        Effect::new(move |_| {
            live.faults.track();
            live.events.track();
            live.wrote.track();
            live.virtual_time.with(|_| ());
            has_news.set_value(true);
        });
        Effect::new(move |_| {
            live.status.track();
            live.pace.track();
            has_new_figures.set_value(true);
        });
        let tick = move || {
            // While the past is shown, the picture stands still.
            let stands = untrack(|| player.shown.is_past());
            if clock::ticking_ms() < live.rests_until_ms.get_value() {
                return;
            }
            let span = picture.with_untracked(|p| p.span);
            let least_ms = match (live.busy.get_untracked(), has_news.get_value()) {
                (true, _) => DRAW_EVERY_BUSY_MS,
                (_, true) => 0.0,
                _ if has_new_figures.get_value() => DRAW_EVERY_QUIET_MS,
                _ => DRAW_EVERY_IDLE_MS,
            };
            let gone_on =
                clock::recording_ms() - span.to_ms >= least_ms.max(span.length_ms() * PIXEL);
            // Simulated time may stand still, or go back.
            let has_changed = has_news.get_value() || has_new_figures.get_value();
            let gone_on = gone_on || player.shown.capabilities.time && has_changed;
            // Until a node is drawn, the panel doesn't have its final height.
            let no_node = picture.with_untracked(|p| p.rows.len() < 2);
            if !stands && (no_node || (gone_on && !document().hidden())) {
                has_news.set_value(false);
                has_new_figures.set_value(false);
                draw();
            }
        };
        beat::every(DRAW_EVERY, tick);
        Self { zoom, picture }
    }
}

/// As a CSS value.
fn percent(part: f64) -> String {
    format!("{part:.3}%")
}
