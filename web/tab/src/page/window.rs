//! Events of the window, and opening, reloading and closing tabs.

use futures_channel::oneshot;
use gloo_timers::callback::Timeout;
use wasm_bindgen::prelude::*;
use web_sys::Window;

use crate::error::browser_error;
use model::ApiError;

/// Calls `f` at each event of this name, for as long as the page exists.
pub fn on_event(name: &str, f: impl Fn(JsValue) + 'static) {
    let listener = Closure::<dyn Fn(JsValue)>::new(f).into_js_value();
    let added = web_sys::window()
        .map(|it| it.add_event_listener_with_callback(name, listener.unchecked_ref()));
    if let Some(Err(error)) = added {
        web_sys::console::error_1(&error);
    }
}

/// Tells the page's scripts what the cluster consists of. A damaged address doesn't say that.
pub(crate) fn announce_engine(name: &str) {
    if let Some(root) = web_sys::window().and_then(|it| it.document()?.document_element()) {
        crate::error::warn_if_failed("name the engine", root.set_attribute("data-engine", name));
    }
}

pub fn reload() {
    let reloaded = web_sys::window().map(|it| it.location().reload());
    if let Some(Err(error)) = reloaded {
        web_sys::console::error_1(&error);
    }
}

/// Whether the browser has begun to close this tab.
pub fn is_closed() -> bool {
    web_sys::window().is_some_and(|window| window.closed().unwrap_or(false))
}

/// Closes this tab, and returns whether the browser allows that.
pub fn try_close() -> bool {
    web_sys::window().is_some_and(|window| window.close().is_ok()) && is_closed()
}

/// Closes this tab. Browsers allow that only if it has shown no other page. Otherwise, this leaves the page, which ends
/// its workers just the same. `www/start.js` then offers the way back.
pub fn close() {
    let Some(window) = web_sys::window() else {
        return;
    };
    let leave = || {
        if try_close() {
            return Ok(());
        }
        let location = window.location();
        location.replace(&format!(
            "?closed&{}",
            location.search()?.trim_start_matches('?')
        ))
    };
    crate::error::warn_if_failed("close this tab", leave());
}

/// Opens a tab or a window, or finds the one with this name. Returns `None` if the browser blocks it.
///
/// Firefox runs its event loop while a window opens. So the window is opened from its own timer,
/// when nothing that could be re-entered is on the stack.
pub(crate) async fn open(
    url: &str,
    name: &str,
    features: &str,
) -> Result<Option<Window>, ApiError> {
    let (sender, receiver) = oneshot::channel();
    let [url, name, features] = [url, name, features].map(str::to_owned);
    let open = move || {
        let opened = web_sys::window().map_or(Ok(None), |window| {
            window.open_with_url_and_target_and_features(&url, &name, &features)
        });
        // The caller may have given up.
        drop(sender.send(opened));
    };
    Timeout::new(0, open).forget();
    receiver
        .await
        .unwrap_or(Ok(None))
        .map_err(browser_error("The tab could not be opened"))
}
