//! What JavaScript has thrown.

use wasm_bindgen::JsValue;

/// The message of an `Error`, or a description of any other value.
pub fn message(error: &JsValue) -> String {
    let message = js_sys::Reflect::get(error, &"message".into()).ok();
    message
        .and_then(|message| message.as_string())
        .unwrap_or_else(|| format!("{error:?}"))
}
