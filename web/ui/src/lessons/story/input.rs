//! The keys, remote controls and gestures of a slide player.

use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

use super::menu;
use super::reader::Reader;
use crate::widgets::focus::focus_first;

/// In CSS pixels.
const SWIPE_MIN: i32 = 50;

/// What a question offers.
const CHOICES: &str = ".story-row input:enabled, .story-text button, .story-next";

/// Then Space and Enter go forward, up to a question.
pub fn focus_next(reader: Reader) {
    focus_first(if reader.question.read_untracked().is_some() {
        ".story-text"
    } else {
        ".story-next"
    });
}

/// Focuses the next choice, or the one before.
fn focus_choice(by: isize) -> Option<()> {
    let all = document().query_selector_all(CHOICES).ok()?;
    let active = document().active_element().map(web_sys::Node::from);
    let place = (0..all.length()).find(|place| all.get(*place) == active);
    let next = place.map_or(0, |place| {
        (place as isize + by).rem_euclid(all.length() as isize)
    });
    all.get(next as u32)?
        .dyn_into::<web_sys::HtmlElement>()
        .ok()?
        .focus()
        .ok()
}

fn is_in(event: &Event, selector: &str) -> bool {
    let target = event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok());
    target.is_some_and(|target| matches!(target.closest(selector), Ok(Some(_))))
}

/// `forward` is told whether this is a single press, and no repetition.
pub fn listen(reader: Reader, is_blank: RwSignal<bool>, forward: Callback<bool>) {
    window_event_listener(ev::keydown, move |event| {
        let (asks, has_picks) = (
            reader.question.read().is_some(),
            !reader.response().picks.is_empty(),
        );
        match event.key().as_str() {
            _ if event.alt_key() || event.ctrl_key() || event.meta_key() => return,
            _ if is_blank.get() => is_blank.set(false),
            " " if event.shift_key() => reader.back(),
            " " if is_in(&event, "button, input") => return,
            "Enter" if is_in(&event, "button, a") => return,
            // A key that is held down stops at a question.
            "ArrowRight" if asks && !event.repeat() => reader.advance(None),
            key @ ("ArrowDown" | "ArrowUp") if asks => {
                focus_choice(if key == "ArrowUp" { -1 } else { 1 });
                return event.prevent_default();
            }
            // Enter hands ticks in, as in a form. Some remote controls have only Page Down to skip a question.
            key @ (" " | "Enter" | "PageDown")
                if asks && key != if has_picks { "Enter" } else { "PageDown" } =>
            {
                return event.prevent_default();
            }
            "ArrowRight" | "ArrowDown" | "PageDown" | " " | "Enter" => forward.run(!event.repeat()),
            "ArrowLeft" | "ArrowUp" | "PageUp" | "Backspace" => reader.back(),
            "Home" => reader.open(0, None, true),
            "End" => reader.open(reader.count() - 1, None, true),
            "b" | "B" | "." => is_blank.set(true),
            "Escape" => return menu::close(reader),
            _ => return,
        }
        event.prevent_default();
        focus_next(reader);
    });
    window_event_listener(ev::click, move |event| {
        is_blank.set(false);
        if event.detail() > 0
            && is_in(
                &event,
                ".story :is(nav, .story-status, .story-buttons) button",
            )
        {
            focus_next(reader);
        }
    });
    let start = StoredValue::new(None);
    window_event_listener(ev::pointerdown, move |event| {
        let is_one_finger = event.pointer_type() == "touch" && event.is_primary();
        start.set_value(is_one_finger.then(|| (event.client_x(), event.client_y())));
    });
    window_event_listener(ev::pointerup, move |event| {
        match start
            .get_value()
            .map(|(x, y)| (event.client_x() - x, event.client_y() - y))
        {
            Some((x, y)) if -x > SWIPE_MIN.max(y.abs()) && reader.question.read().is_none() => {
                forward.run(true)
            }
            Some((x, y)) if x > SWIPE_MIN.max(y.abs()) => reader.back(),
            _ => {}
        }
    });
}
