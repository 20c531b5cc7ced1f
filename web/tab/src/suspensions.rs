//! Notices when the browser was suspended, for example because the computer slept.
//!
//! Timeouts count the time of the wall clock. So a call that fails across a suspension says nothing about the cluster.

use std::cell::Cell;
use std::rc::Rc;

use crate::control::timer::Timer;
use crate::error::browser_error;
use browser::clock::wall_ms;
use model::ApiError;
use model::experiments::measure::trial::SUSPENDED_MS;

const TICK_MS: f64 = 250.0;
const RETRIES_MAX: usize = 10;

#[derive(Default)]
struct Ticks {
    /// When the timer's worker sent its last tick. `None` until that worker has started.
    last_ms: Cell<Option<f64>>,
    /// When the last suspension ended.
    resumed_ms: Cell<f64>,
}

impl Ticks {
    fn is_overdue(&self, now_ms: f64) -> bool {
        self.last_ms
            .get()
            .is_some_and(|last_ms| now_ms - last_ms > SUSPENDED_MS)
    }
}

/// Watches for gaps between the ticks of a worker, until it is dropped.
pub struct Suspensions {
    ticks: Rc<Ticks>,
    _timer: Timer,
}

impl Suspensions {
    pub fn watch() -> Result<Self, ApiError> {
        let ticks = Rc::<Ticks>::default();
        let timer = Timer::start(TICK_MS, {
            let ticks = ticks.clone();
            move |queued_ms| {
                let sent_ms = wall_ms() - queued_ms;
                if ticks.is_overdue(sent_ms) {
                    ticks.resumed_ms.set(sent_ms);
                }
                ticks.last_ms.set(Some(sent_ms));
            }
        });
        Ok(Self {
            ticks,
            _timer: timer.map_err(browser_error("A timer did not start"))?,
        })
    }

    /// Whether the browser was suspended after this time of the wall clock.
    pub fn any_since(&self, since_ms: f64) -> bool {
        // Just after a suspension, a timeout can fire before the next tick arrives.
        self.ticks.resumed_ms.get() > since_ms || self.ticks.is_overdue(wall_ms())
    }

    /// Makes a call, and repeats it if it fails across a suspension. It must be safe to repeat.
    pub async fn retry<T>(
        &self,
        call: impl AsyncFn() -> Result<T, ApiError>,
    ) -> Result<T, ApiError> {
        for _ in 0..RETRIES_MAX {
            let began_ms = wall_ms();
            let result = call().await;
            if result.is_ok() || !self.any_since(began_ms) {
                return result;
            }
        }
        call().await
    }
}
