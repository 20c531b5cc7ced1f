//! What several handlers of keys and pointers need. `www/clicks.js` drops the clicks that a visitor didn't mean.

use leptos::prelude::window;
use leptos::web_sys::{Element, KeyboardEvent, PointerEvent};
use wasm_bindgen::prelude::*;

/// Whether Ctrl, Alt or Meta is held. Such keys belong to the browser.
pub fn has_modifier(event: &KeyboardEvent) -> bool {
    event.ctrl_key() || event.alt_key() || event.meta_key()
}

/// Whether a key belongs to an input method. Safari ends the composition before its last key, which only has this code.
pub fn is_composing(event: &KeyboardEvent) -> bool {
    event.is_composing() || event.key_code() == 229
}

/// From now on, no handler and no form gets the Enter or Esc that ends a word of an input method.
pub fn guard_input_methods() {
    let guard = Closure::<dyn Fn(KeyboardEvent)>::new(|event: KeyboardEvent| {
        if is_composing(&event) && ["Enter", "Escape"].contains(&&*event.key()) {
            event.stop_immediate_propagation();
            if !event.is_composing() {
                event.prevent_default();
            }
        }
    });
    // Adding a listener doesn't throw.
    _ = window().add_event_listener_with_callback_and_bool(
        "keydown",
        guard.into_js_value().unchecked_ref(),
        true,
    );
}

/// A handler of keys that calls `close` for Esc, unless something inside has already handled it.
pub fn on_escape(close: impl Fn()) -> impl Fn(KeyboardEvent) {
    move |event| {
        if event.key() == "Escape" && !event.default_prevented() {
            event.prevent_default();
            close();
        }
    }
}

/// Keeps the pointer's events coming while it is dragged outside of the element.
pub fn capture_pointer(element: Option<impl AsRef<Element>>, event: &PointerEvent) {
    let captured = element.map(|element| element.as_ref().set_pointer_capture(event.pointer_id()));
    if let Some(Err(error)) = captured {
        leptos::logging::warn!("the pointer was not captured: {error:?}");
    }
}

/// Whether a finger is the main pointer.
pub fn is_touch_screen() -> bool {
    matches_media("(pointer: coarse)")
}

pub fn prefers_reduced_motion() -> bool {
    matches_media("(prefers-reduced-motion: reduce)")
}

pub fn matches_media(query: &str) -> bool {
    let query = leptos::prelude::window().match_media(query);
    query.ok().flatten().is_some_and(|query| query.matches())
}
