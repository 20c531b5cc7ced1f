//! `window.tabraftRunningTime`, through which the page's scripts count their time limits on the same clock as the client.
//! It is no part of the console API, and its functions return numbers, not promises.

use browser::running_time::{left_ms, running_ms};
use js_sys::Object;
use wasm_bindgen::prelude::Closure;

use super::set;

pub fn install() {
    let object = Object::new();
    let now = Closure::<dyn Fn() -> f64>::new(running_ms);
    set(&object, "nowMs", &now.into_js_value());
    let left = Closure::<dyn Fn(f64, f64) -> f64>::new(left_ms);
    set(&object, "leftMs", &left.into_js_value());
    set(&js_sys::global(), "tabraftRunningTime", &object);
}
