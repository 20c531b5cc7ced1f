//! Small windows that can raise each other. For that, each needs an opener and a name.

use gloo_timers::callback::Timeout;
use js_sys::Reflect;
use serde::Deserialize;

use super::window;
use crate::error::warn_if_failed;
use model::ApiError;
use model::names::OUR_WINDOWS;
use model::windows::Rect;

/// How long a window manager takes to resize a window, in milliseconds.
const RESIZE_MS: u32 = 400;

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Screen {
    avail_left: i32,
    avail_top: i32,
    avail_width: i32,
    avail_height: i32,
}

/// The part of this window's screen that no task bar takes.
pub fn screen() -> Rect {
    let screen = Reflect::get(&js_sys::global(), &"screen".into()).unwrap_or_default();
    let screen: Screen = serde_wasm_bindgen::from_value(screen).unwrap_or_default();
    Rect {
        left: screen.avail_left,
        top: screen.avail_top,
        width: screen.avail_width,
        height: screen.avail_height,
    }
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
