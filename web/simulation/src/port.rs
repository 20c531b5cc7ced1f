//! All that the simulation needs of the browser: a clock, and the port to its page.

use js_sys::{Array, Uint8Array};
use serde::Serialize;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::DedicatedWorkerGlobalScope;

pub use browser::clock::ticking_ms;

/// Sends a message to the page, as if on the channel of this name.
pub fn send(channel: &str, message: &impl Serialize) {
    let message = message.serialize(&browser::channel::serializer());
    match message {
        Ok(message) => post(channel, &message),
        Err(error) => web_sys::console::error_1(&error.into()),
    }
}

pub fn send_bytes(channel: &str, bytes: &[u8]) {
    post(channel, &Uint8Array::from(bytes));
}

fn post(channel: &str, message: &JsValue) {
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    if let Err(error) = scope.post_message(&Array::of2(&channel.into(), message)) {
        web_sys::console::error_1(&error);
    }
}
