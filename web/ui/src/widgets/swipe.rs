//! Swipes that the page handles itself.

use leptos::prelude::*;
use leptos::web_sys::{Element, Touch, TouchEvent};
use wasm_bindgen::prelude::*;

/// Keeps the browser out of swipes to the side that begin on this element. `touch-action` alone isn't enough:
/// Chromium then sometimes ignores the next tap, wherever it is.
pub fn own_swipes(element: Element) {
    let began = StoredValue::new(None::<(i32, i32)>);
    let place = |event: &TouchEvent| {
        let finger: Option<Touch> = event.touches().get(0);
        finger.map(|it| (it.client_x(), it.client_y()))
    };
    let start = move |event: TouchEvent| began.set_value(place(&event));
    let go = move |event: TouchEvent| {
        let (Some(from), Some(to)) = (began.get_value(), place(&event)) else {
            return;
        };
        let is_sideways = (to.0 - from.0).abs() > (to.1 - from.1).abs();
        if is_sideways && event.cancelable() {
            event.prevent_default();
        }
    };
    listen(&element, "touchstart", start);
    listen(&element, "touchmove", go);
}

fn listen(element: &Element, name: &str, f: impl Fn(TouchEvent) + 'static) {
    let listener = Closure::<dyn Fn(TouchEvent)>::new(f).into_js_value();
    let added = element.add_event_listener_with_callback(name, listener.unchecked_ref());
    if let Err(error) = added {
        leptos::logging::warn!("swipes are left to the browser: {error:?}");
    }
}
