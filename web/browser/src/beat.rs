//! Timers that fire together. Waking a tab costs more than most timers do, and changes that are made together share one frame.
//! So regular work is done when [`ticking_ms`] is a multiple of its period.

use std::time::Duration;

use gloo_timers::callback::Timeout;

use crate::clock::ticking_ms;

/// A timer may fire this many milliseconds early, and must not fire again for the same multiple.
const EARLY_MS: f64 = 5.0;

/// The time until the next multiple of `period`.
pub fn until_next(period: Duration) -> Duration {
    let period_ms = period.as_millis() as f64;
    let past_ms = (ticking_ms() + EARLY_MS) % period_ms - EARLY_MS;
    Duration::from_millis((period_ms - past_ms).ceil() as u64)
}

/// Calls `work` at each multiple of `period`, for as long as the page lives.
pub fn every(period: Duration, work: impl FnMut() + 'static) {
    start(period, Box::new(work));
}

/// `setInterval` would keep the delay of its first call, which is long while the page loads.
fn start(period: Duration, mut work: Box<dyn FnMut()>) {
    let begin = move || {
        work();
        start(period, work);
    };
    Timeout::new(until_next(period).as_millis() as u32, begin).forget();
}
