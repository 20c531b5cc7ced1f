//! The browser's clocks, for pages and workers.

use std::cell::Cell;
use std::future::Future;

use futures_util::future::{Either, select};
use js_sys::{Date, Reflect};
use wasm_bindgen::JsCast;
use web_sys::Performance;

use crate::running_time::timeout;

/// The monotonic clock, and when it started, in Unix milliseconds.
struct Ticking {
    clock: Performance,
    origin_ms: f64,
}

/// Ignore smaller differences between the clocks. They were only read at different moments, or one is being
/// adjusted.
const SLEEP_MIN_MS: f64 = 1_000.0;
/// Another tab's time that is more than a day ahead is taken for an error, because the recording's clock never goes back.
const SET_BACK_MAX_MS: f64 = 86_400_000.0;

thread_local! {
    /// How far the monotonic clock is behind the wall clock because the computer slept.
    static ASLEEP_MS: Cell<f64> = const { Cell::new(0.0) };
    /// What [`recording_ms`] adds to [`ticking_ms`]. It never shrinks.
    static RECORDING_OFFSET_MS: Cell<f64> = const { Cell::new(0.0) };
    /// The time of a simulated cluster.
    static VIRTUAL_MS: Cell<Option<f64>> = const { Cell::new(None) };
    /// Every supported browser has one. Looked up only once, because clocks are read several times per call.
    static TICKING: Option<Ticking> = ticking();
}

fn ticking() -> Option<Ticking> {
    let found = Reflect::get(&js_sys::global(), &"performance".into()).ok()?;
    let clock: Performance = found.dyn_into().ok()?;
    let origin_ms = clock.time_origin();
    Some(Ticking { clock, origin_ms })
}

/// Milliseconds since this page or worker started, with fractions. Never goes back, so use it for durations.
pub fn ticking_ms() -> f64 {
    TICKING.with(|it| it.as_ref().map_or_else(wall_ms, |it| it.clock.now()))
}

/// Unix milliseconds of the wall clock.
pub fn wall_ms() -> f64 {
    Date::now()
}

/// The clock of the cluster, in Unix milliseconds: the wall clock, or the time of a simulated cluster. It has the
/// times that the views show.
pub fn cluster_ms() -> f64 {
    simulated_ms().unwrap_or_else(wall_ms)
}

/// Like [`cluster_ms`], but it goes on if the wall clock is set back, as the times of recorded events do. It counts eighths of
/// a millisecond, which survive being written as decimals.
pub fn recording_ms() -> f64 {
    simulated_ms().unwrap_or_else(|| {
        let ticking_ms = ticking_ms();
        RECORDING_OFFSET_MS.update(|offset_ms| offset_ms.max(wall_ms() - ticking_ms));
        ((ticking_ms + RECORDING_OFFSET_MS.get()) * 8.0).floor() / 8.0
    })
}

/// Sets [`recording_ms`] forward to the time of another tab, if that is clearly later.
pub fn advance_recording_to(at_ms: f64) {
    let behind_ms = at_ms - recording_ms();
    if (SLEEP_MIN_MS..=SET_BACK_MAX_MS).contains(&behind_ms) {
        RECORDING_OFFSET_MS.update(|offset_ms| offset_ms + behind_ms);
    }
}

/// The time of the simulated cluster, if the page has one.
pub(crate) fn simulated_ms() -> Option<f64> {
    VIRTUAL_MS.get()
}

/// Sets the time of a simulated cluster.
pub fn set_cluster_ms(ms: f64) {
    VIRTUAL_MS.set(Some(ms));
}

/// Unix milliseconds, with fractions, that never go back. Pages and workers agree on them, unless the wall
/// clock was set back after one of them started.
pub fn unix_ms() -> f64 {
    let read = |it: &Ticking| it.origin_ms + it.clock.now() + ASLEEP_MS.get();
    TICKING.with(|it| it.as_ref().map_or_else(wall_ms, read))
}

/// How long the computer has slept since the last call, as far as [`ticking_ms`] missed it: on Linux and
/// macOS, that clock stops during sleep. Also corrects [`unix_ms`].
pub fn missed_sleep_ms() -> f64 {
    let missed = wall_ms() - unix_ms();
    if missed < SLEEP_MIN_MS {
        return 0.0;
    }
    ASLEEP_MS.set(ASLEEP_MS.get() + missed);
    missed
}

/// Waits for a future, up to a timeout in [running time](crate::running_time).
pub async fn within<T>(future: impl Future<Output = T>, timeout_ms: u32) -> Option<T> {
    match select(Box::pin(future), Box::pin(timeout(timeout_ms))).await {
        Either::Left((value, _)) => Some(value),
        Either::Right(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    /// Moves `Date.now()` forward by `ms`.
    fn set_wall_clock_ahead(ms: f64) {
        let body = format!("const now = Date.now; Date.now = () => now.call(Date) + {ms};");
        let set = js_sys::Function::new_no_args(&body);
        assert!(set.call0(&wasm_bindgen::JsValue::UNDEFINED).is_ok());
    }

    #[test]
    fn a_sleep_that_stopped_the_ticking_clock_is_noticed_once() {
        assert_eq!(missed_sleep_ms(), 0.0);
        set_wall_clock_ahead(3_600_000.0);
        let before = unix_ms();
        let missed = missed_sleep_ms();
        assert!((missed - 3_600_000.0).abs() < 1_000.0, "{missed}");
        assert!((unix_ms() - before - missed).abs() < 1_000.0);
        assert_eq!(missed_sleep_ms(), 0.0);
        set_wall_clock_ahead(-3_600_000.0);
        assert_eq!(missed_sleep_ms(), 0.0);
    }
}
