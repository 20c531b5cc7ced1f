//! A click on the diagram shows that moment or opens a message, a drag or the wheel scrolls, and two fingers or the
//! wheel with Control zoom. Keys do all of it.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::{KeyboardEvent, MouseEvent, PointerEvent, WheelEvent};

use super::window::Window;
use crate::state::navigation::Navigation;
use crate::state::shown::player::Player;
use crate::widgets::input::{capture_pointer, has_modifier};
use crate::widgets::pinch::Pinch;
use crate::widgets::size::scale;
use crate::widgets::swipe::own_swipes;
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;

/// A drag scrolls in steps of this many pixels. A press that moves less is a click.
const STEP: f64 = 24.0;
/// The height of a line in pixels, for wheels that count in lines.
const LINE: f64 = 16.0;

#[component]
pub fn Cursor(player: Player, window: Window, children: Children) -> impl IntoView {
    let navigation = Navigation::get();
    let (shown, slider) = (player.shown, NodeRef::<html::Div>::new());
    let width = move || {
        f64::from(
            slider
                .get_untracked()
                .map_or(1, |it| it.client_width().max(1)),
        )
    };
    // Where the pointer was when the diagram last moved, and whether it has moved since the press.
    let held = StoredValue::new((0.0, false));
    let pinch = Pinch::new();
    let press = move |event: PointerEvent| {
        pinch.press(&event);
        held.set_value((event.client_x().into(), false));
    };
    let drag = move |event: PointerEvent| {
        let (x, by) = (
            f64::from(event.client_x()),
            f64::from(event.client_x()) - held.get_value().0,
        );
        if let Some((apart, _)) = pinch.moved(&event) {
            window.zoom_by(1.0 / apart);
            held.set_value((x, true));
        } else if event.buttons() & 1 == 1 && by.abs() >= STEP {
            capture_pointer(slider.get_untracked(), &event);
            window.scroll(-by / width());
            held.set_value((x, true));
        }
    };
    let click = move |event: MouseEvent| {
        let Some(place) = slider
            .get_untracked()
            .map(|it| it.get_bounding_client_rect())
        else {
            return;
        };
        let x = (f64::from(event.client_x()) - place.left()) / scale();
        let y = (f64::from(event.client_y()) - place.top()) / scale();
        let arrow = window.drawing.with_untracked(|it| it.arrow_at((x, y)));
        navigation.leave_menu();
        if let Some(at_ms) = arrow.filter(|_| !held.get_value().1 && !shown.foreign.get_untracked())
        {
            player.look_at_point(at_ms);
            return navigation.open_menu(Menu::Message(at_ms));
        }
        let nearer = |a: &&(f64, f64), b: &&(f64, f64)| (a.0 - x).abs().total_cmp(&(b.0 - x).abs());
        let column = window
            .drawing
            .with_untracked(|it| it.columns.iter().min_by(nearer).copied());
        if let (Some((_, at_ms)), false) = (column, held.get_value().1) {
            player.look_at_point(at_ms);
        }
    };
    let turned = StoredValue::new(0.0);
    let wheel = move |event: WheelEvent| {
        let unit = if event.delta_mode() == WheelEvent::DOM_DELTA_PIXEL {
            1.0
        } else {
            LINE
        };
        let sideways = if event.shift_key() {
            event.delta_x() + event.delta_y()
        } else {
            event.delta_x()
        };
        if event.ctrl_key() {
            // Where there is nothing to zoom here, the browser zooms the page.
            if window.zoom_by((event.delta_y() * unit / 100.0).exp().clamp(0.5, 2.0)) {
                event.prevent_default();
            }
        } else if event.shift_key() || sideways.abs() > event.delta_y().abs() {
            let by = turned.get_value() + sideways * unit;
            turned.set_value(if by.abs() < STEP { by } else { 0.0 });
            if by.abs() >= STEP {
                window.scroll(by / width());
            }
            // Otherwise, some browsers go back a page.
            event.prevent_default();
        }
    };
    let step = move |later: bool| match window.beside(later) {
        _ if shown.foreign.get_untracked() => player.step_line(later),
        Some(at_ms) => player.look_at_point(at_ms),
        None => player.back_to_now(),
    };
    let keys = move |event: KeyboardEvent| {
        match event.key().as_str() {
            _ if has_modifier(&event) => return,
            "ArrowLeft" | "ArrowDown" => step(false),
            "ArrowRight" | "ArrowUp" => step(true),
            "Enter" if !shown.foreign.get_untracked() => {
                let shown_ms = untrack(|| shown.past_ms()).unwrap_or(f64::INFINITY);
                let last = player.history(|history| {
                    Some(
                        history
                            .points
                            .until(shown_ms)
                            .find(|point| point.message().is_some())?
                            .at_ms,
                    )
                });
                last.inspect(|at_ms| navigation.open_menu(Menu::Message(*at_ms)));
            }
            "PageDown" => window.scroll(-0.8),
            "PageUp" => window.scroll(0.8),
            "Home" => window.scroll(-1e9),
            "End" | "Escape" => {
                player.back_to_now();
                window.follow();
            }
            "+" | "=" => _ = window.zoom_by(0.5),
            "-" => _ = window.zoom_by(2.0),
            _ => return,
        }
        event.prevent_default();
    };
    let count = move |at_ms: Option<f64>| {
        if !window.is_drawn.get() {
            return 0;
        }
        shown.track_points();
        player.history(|history| history.points.count_until(at_ms.unwrap_or(f64::INFINITY)))
    };
    let text = Memo::new(move |_| {
        window.drawing.with(|it| {
            it.list
                .last()
                .cloned()
                .unwrap_or_else(|| "No messages".to_owned())
        })
    });
    view! {
        <div
            id="diagram-cursor"
            role="slider"
            tabindex="0"
            aria-label="Moment in the diagram"
            data-testid=Control::DiagramCursor.test_id()
            aria-valuemin="0"
            aria-valuemax=move || count(None)
            aria-valuenow=move || count(shown.past_ms())
            aria-valuetext=text
            node_ref=slider
            use:own_swipes
            on:pointerdown=press
            on:pointermove=drag
            on:click=click
            on:wheel=wheel
            on:keydown=keys
            on:pointerup=move |event| pinch.release(&event)
            on:pointercancel=move |event| pinch.release(&event)
        >
            {children()}
        </div>
    }
}
