//! What to do with an error of the browser.

use wasm_bindgen::JsValue;

use model::ApiError;

/// For `map_err`. `what` is the beginning of the sentence.
pub fn browser_error(what: &str) -> impl Fn(JsValue) -> ApiError + Copy {
    move |error| ApiError::browser(what, browser::error::message(&error))
}

pub(crate) fn no_channel(error: JsValue) -> ApiError {
    browser_error("The browser could not open a BroadcastChannel")(error)
}

/// Logs an error that no caller waits for. `what` follows "could not".
pub(crate) fn warn_if_failed(what: &str, result: Result<(), JsValue>) {
    if let Err(error) = result {
        web_sys::console::warn_2(&format!("tabraft: could not {what}:").into(), &error);
    }
}
