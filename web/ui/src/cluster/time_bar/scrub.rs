//! Chooses a moment by pointer or keys in the time bar.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::{KeyboardEvent, PointerEvent};

use super::percent;
use crate::state::shown::player::Player;
use crate::widgets::input::{capture_pointer, has_modifier};
use crate::widgets::swipe::own_swipes;
use crate::widgets::time::time_of_day;
use browser::clock;
use view_model::history::marks::MarkKind;
use view_model::summary::Summary;
use view_model::text::figures;
use view_model::time_bar::picture::{self, Picture};

/// The id of the slider, to focus it.
pub const SLIDER: &str = "time-slider";
/// How far a finger may move without dragging.
const TREMBLE_PX: i32 = 8;

/// A click or drag at a part of the width goes to its moment.
#[derive(Clone, Copy)]
struct Drag {
    player: Player,
    picture: RwSignal<Picture>,
    area: NodeRef<html::Div>,
    is_pressed: StoredValue<bool>,
    /// Where a finger was put down, until it has moved to the side.
    finger: StoredValue<Option<(i32, i32)>>,
    /// The moment under the pointer, in milliseconds since the Unix epoch.
    pointed: RwSignal<Option<f64>>,
}

impl Drag {
    fn new(player: Player, picture: RwSignal<Picture>) -> Self {
        Self {
            player,
            picture,
            area: NodeRef::new(),
            is_pressed: StoredValue::new(false),
            finger: StoredValue::new(None),
            pointed: RwSignal::new(None),
        }
    }

    fn moment_of(self, event: &PointerEvent) -> f64 {
        let width = self.area.get_untracked().map_or(0, |it| it.client_width());
        let part = f64::from(event.offset_x()) / f64::from(width.max(1));
        self.picture.with_untracked(|p| p.span.moment(part))
    }

    fn press(self, event: &PointerEvent) {
        if event.button() != 0 {
            return;
        }
        capture_pointer(self.area.get_untracked(), event);
        self.is_pressed.set_value(true);
        // A finger may only want to scroll the page. It then moves up or down first, and the browser takes over.
        let is_finger = event.pointer_type() == "touch";
        self.finger
            .set_value(is_finger.then(|| (event.client_x(), event.client_y())));
        if !is_finger {
            self.player.look_back(self.moment_of(event));
        }
    }

    fn point(self, event: &PointerEvent) {
        let at_ms = self.moment_of(event);
        self.pointed.set(Some(at_ms));
        let drags = self.finger.get_value().is_none_or(|(x, y)| {
            (event.client_x() - x).abs() > (event.client_y() - y).abs().max(TREMBLE_PX)
        });
        if self.is_pressed.get_value() && drags {
            self.finger.set_value(None);
            self.player.look_back(at_ms);
        }
    }

    fn release(self, event: &PointerEvent) {
        if self.is_pressed.get_value() && event.pointer_type() == "touch" {
            self.player.look_back(self.moment_of(event));
        }
        self.end();
    }

    fn end(self) {
        self.is_pressed.set_value(false);
    }
}

/// The slider in the time bar. It also works with keys.
#[component]
pub fn Scrub(player: Player, picture: RwSignal<Picture>, summary: Memo<Summary>) -> impl IntoView {
    let drag = Drag::new(player, picture);
    let keys = move |event: KeyboardEvent| {
        if has_modifier(&event) {
            return;
        }
        if press_key(player, picture, &event.key()) {
            event.prevent_default();
        }
    };
    let shown = move || player.shown.past_ms();
    // Seconds since the first sample.
    let seconds = move |at_ms: f64| {
        let first = picture.with(|p| p.first_ms).unwrap_or(at_ms);
        ((at_ms - first) / 1_000.0).max(0.0).round() as u64
    };
    let until = move || seconds(picture.with(|p| p.span.to_ms)).max(shown().map_or(0, seconds));
    let value = move || shown().map_or_else(until, seconds);
    let text = Memo::new(move |_| match shown() {
        None => "Live".to_owned(),
        Some(at_ms) => {
            let ago = figures::ago(clock::cluster_ms() - at_ms);
            let said = summary.with(|s| format!("{}. {}", s.badge.word(), s.text()));
            format!("{}, {ago} ago. {said}", time_of_day(at_ms))
        }
    });
    view! {
        <div
            class="scrub"
            id=SLIDER
            role="slider"
            tabindex="0"
            aria-label="Moment shown"
            data-testid=SLIDER
            node_ref=drag.area
            use:own_swipes
            aria-valuemin="0"
            aria-valuemax=until
            aria-valuenow=value
            aria-valuetext=text
            title="Click or drag to look back. Page Up and Page Down go from event to event"
            on:pointerdown=move |event| drag.press(&event)
            on:pointermove=move |event| drag.point(&event)
            on:pointerup=move |event| drag.release(&event)
            on:pointercancel=move |_| drag.end()
            on:pointerleave=move |_| drag.pointed.set(None)
            on:keydown=keys
        ></div>
        <Moments player picture drag />
    }
}

/// The lines for the moment that is shown, and the one under the pointer.
#[component]
fn Moments(player: Player, picture: RwSignal<Picture>, drag: Drag) -> impl IntoView {
    let line = move |at_ms: f64| picture.with(|p| percent(p.span.at(at_ms)));
    let contradictions = move || {
        picture.with(|p| {
            let marks = p.rows.iter().flat_map(|r| &r.marks);
            marks
                .filter(|m| m.kind == MarkKind::Contradiction)
                .map(|m| view! { <i class="broken" style:left=percent(m.left)></i> })
                .collect_view()
        })
    };
    view! {
        <div class="over" aria-hidden="true">
            {contradictions}
            {move || drag.pointed.get().map(|at| view! { <i class="pointed" style:left=line(at)></i> })}
            {move || player.shown.past_ms().map(|at| view! { <i class="moment" style:left=line(at)></i> })}
        </div>
    }
}

/// Goes to the next or previous event.
pub fn to_mark(player: Player, picture: RwSignal<Picture>, later: bool) {
    press_key(player, picture, if later { "PageUp" } else { "PageDown" });
}

/// Returns whether the key does anything here.
fn press_key(player: Player, picture: RwSignal<Picture>, key: &str) -> bool {
    let at_ms = untrack(|| player.shown.past_ms()).unwrap_or_else(|| player.latest_ms());
    let step_ms = picture.with_untracked(|p| p.span.step_ms());
    let to_mark = |later: bool| player.history(|h| picture::neighbour(h, at_ms, later));
    match key {
        "ArrowLeft" | "ArrowDown" if player.shown.foreign.get_untracked() => {
            player.step_line(false)
        }
        "ArrowRight" | "ArrowUp" if player.shown.foreign.get_untracked() => player.step_line(true),
        "ArrowLeft" | "ArrowDown" => player.look_back(at_ms - step_ms),
        "ArrowRight" | "ArrowUp" => player.look_back(at_ms + step_ms),
        "PageDown" => player.look_at(to_mark(false).unwrap_or(f64::MIN)),
        "PageUp" => match to_mark(true) {
            Some(at_ms) => player.look_at(at_ms),
            None => player.back_to_now(),
        },
        "Home" => player.look_back(f64::MIN),
        "End" | "Escape" => player.back_to_now(),
        _ => return false,
    }
    true
}
