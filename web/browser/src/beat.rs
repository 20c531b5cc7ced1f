//! Timers that fire together. Waking a tab costs more than most timers do, and changes that are made together share one frame.
//! So regular work is done when [`ticking_ms`] is a multiple of its period.

use std::time::Duration;

use gloo_timers::callback::{Interval, Timeout};

use crate::clock::ticking_ms;

/// The time until the next multiple of `period`.
pub fn until_next(period: Duration) -> Duration {
    let period_ms = period.as_millis() as f64;
    Duration::from_millis((period_ms - ticking_ms() % period_ms).ceil() as u64)
}

/// Calls `work` at each multiple of `period`, for as long as the page lives.
pub fn every(period: Duration, work: impl FnMut() + 'static) {
    start(period, Box::new(work));
}

/// This isn't generic, so the module has its code only once.
fn start(period: Duration, mut work: Box<dyn FnMut()>) {
    let begin = move || {
        work();
        Interval::new(period.as_millis() as u32, work).forget();
    };
    Timeout::new(until_next(period).as_millis() as u32, begin).forget();
}
