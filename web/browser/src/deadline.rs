//! The time limit of a call, which covers everything that the call waits for.

use gloo_timers::future::TimeoutFuture;

use crate::clock::simulated_ms;
use crate::running_time::{self, running_ms};

/// The clock on which calls time out: the time of a simulated cluster, or else the page's [running time](running_time).
pub fn call_clock_ms() -> f64 {
    simulated_ms().unwrap_or_else(running_ms)
}

#[derive(Clone, Copy, Debug)]
pub struct Deadline {
    began_ms: f64,
    whole_ms: f64,
}

impl Deadline {
    pub fn after(ms: f64) -> Self {
        Self {
            began_ms: call_clock_ms(),
            whole_ms: ms,
        }
    }

    pub fn is_over(self) -> bool {
        self.left_ms() <= 0.0
    }

    fn left_ms(self) -> f64 {
        match simulated_ms() {
            Some(now_ms) => self.began_ms + self.whole_ms - now_ms,
            None => running_time::left_ms(self.began_ms, self.whole_ms),
        }
    }

    /// The remaining time in milliseconds, at least 1 and at most `most`.
    pub fn left(self, most: f64) -> f64 {
        self.left_ms().clamp(1.0, most.max(1.0))
    }

    /// The whole time limit for use in a sentence, such as "15 s".
    pub fn in_words(self) -> String {
        if self.whole_ms < 1_000.0 {
            format!("{} ms", self.whole_ms)
        } else {
            format!("{} s", (self.whole_ms / 100.0).round() / 10.0)
        }
    }

    /// Waits for `ms` milliseconds. Returns `false` without waiting if the time is already up.
    pub async fn pause(self, ms: u32) -> bool {
        if self.is_over() {
            return false;
        }
        TimeoutFuture::new(ms).await;
        true
    }
}
