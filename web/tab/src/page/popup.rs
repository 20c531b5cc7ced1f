//! Small windows that can raise each other. For that, each needs an opener and a name.

use std::cell::Cell;

use gloo_timers::callback::Timeout;
use js_sys::Reflect;
use wasm_bindgen::JsValue;

use super::window;
use crate::error::warn_if_failed;
use model::ApiError;
use model::cluster::windows::screen::{Rect, Screen, Size};
use model::protocol::names::OUR_WINDOWS;

/// How long a window manager takes to resize a window, in milliseconds.
const RESIZE_MS: u32 = 400;

/// What the browser reports about this window and its screen. A figure that it lacks is 0.
pub fn screen() -> Screen {
    let get = |object: &JsValue, name: &str| Reflect::get(object, &name.into()).unwrap_or_default();
    let pixels = |object: &JsValue, name: &str| get(object, name).as_f64().unwrap_or(0.0) as i32;
    let rect = |object: &JsValue, names: [&str; 4]| {
        let [left, top, width, height] = names.map(|name| pixels(object, name));
        Rect {
            left,
            top,
            width,
            height,
        }
    };
    let window = JsValue::from(js_sys::global());
    Screen {
        available: rect(
            &get(&window, "screen"),
            ["availLeft", "availTop", "availWidth", "availHeight"],
        ),
        window: rect(&window, ["screenX", "screenY", "outerWidth", "outerHeight"]),
        viewport: Size::new(
            pixels(&window, "innerWidth"),
            pixels(&window, "innerHeight"),
        ),
        pixel_ratio: get(&window, "devicePixelRatio").as_f64().unwrap_or(1.0),
        is_brave: get(&get(&window, "navigator"), "brave").is_object(),
    }
}

/// Calls `listener` whenever the page zoom changes, if this window is ours.
pub fn on_zoom(listener: impl Fn() + 'static) {
    if !is_ours() {
        return;
    }
    let last = Cell::new(screen());
    window::on_event("resize", move |_| {
        let now = screen();
        if now.is_zoomed_since(&last.replace(now)) {
            listener();
        }
    });
}

/// Returns `None` if the browser blocks it. It allows one for each press.
pub async fn open(
    url: &str,
    name: &str,
    Rect {
        left,
        top,
        width,
        height,
    }: Rect,
) -> Result<Option<web_sys::Window>, ApiError> {
    let features = format!("popup,left={left},top={top},width={width},height={height}");
    window::open(url, name, &features).await
}

/// Brings a window to the front. Returns `false` if it doesn't descend from the same tab as this one.
pub async fn raise(name: &str) -> Result<bool, ApiError> {
    let Some(found) = window::open("", name, "popup,width=100,height=100").await? else {
        return Ok(false);
    };
    let is_new = found
        .location()
        .href()
        .is_ok_and(|href| href == "about:blank");
    warn_if_failed(
        "raise a window",
        if is_new { found.close() } else { found.focus() },
    );
    Ok(!is_new)
}

/// Whether [`open`] has opened this window. Its name outlasts a reload.
pub fn is_ours() -> bool {
    web_sys::window().is_some_and(|window| {
        window
            .name()
            .is_ok_and(|name| name.starts_with(OUR_WINDOWS))
    })
}

/// Renames this window, if it is ours.
pub fn rename(name: &str) {
    if let Some(window) = web_sys::window().filter(|_| is_ours()) {
        warn_if_failed("name this window", window.set_name(name));
    }
}

/// Moves this window, if it is ours. Firefox ignores the position that a window is opened with.
pub fn move_to(
    Rect {
        left,
        top,
        width,
        height,
    }: Rect,
) {
    if let Some(window) = web_sys::window().filter(|_| is_ours()) {
        warn_if_failed(
            "move this window",
            window
                .move_to(left, top)
                .and(window.resize_to(width, height)),
        );
        // Browsers keep a window on the screen, so one that shrinks can only reach its place afterwards.
        Timeout::new(RESIZE_MS, move || {
            warn_if_failed("move this window", window.move_to(left, top))
        })
        .forget();
    }
}
