//! The keys, remote controls and gestures of a slide player.

use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

use super::menu;
use super::reader::Reader;
use crate::parts::focus::focus_first;

/// In CSS pixels.
const SWIPE_MIN: i32 = 50;

/// Then Space and Enter go forward.
pub fn focus_next() {
    focus_first("[data-testid=story-next]");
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
        match event.key().as_str() {
            _ if event.alt_key() || event.ctrl_key() || event.meta_key() => return,
            _ if is_blank.get() => is_blank.set(false),
            " " if event.shift_key() => reader.back(),
            " " if is_in(&event, "button, input") => return,
            "Enter" if is_in(&event, "button, a") => return,
            "ArrowRight" | "ArrowDown" | "PageDown" | " " | "Enter" => forward.run(!event.repeat()),
            "ArrowLeft" | "ArrowUp" | "PageUp" | "Backspace" => reader.back(),
            "Home" => reader.open(0, None, true),
            "End" => reader.open(reader.count() - 1, None, true),
            "b" | "B" | "." => is_blank.set(true),
            "Escape" => return menu::close(reader),
            _ => return,
        }
        event.prevent_default();
        focus_next();
    });
    window_event_listener(ev::click, move |event| {
        is_blank.set(false);
        if event.detail() > 0
            && is_in(
                &event,
                ".story :is(nav, .story-status, .story-buttons) button",
            )
        {
            focus_next();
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
            Some((x, y)) if -x > SWIPE_MIN.max(y.abs()) => forward.run(true),
            Some((x, y)) if x > SWIPE_MIN.max(y.abs()) => reader.back(),
            _ => {}
        }
    });
}
