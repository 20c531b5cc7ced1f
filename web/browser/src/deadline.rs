//! The time limit of a call, which covers everything that the call waits for.

use gloo_timers::future::TimeoutFuture;

use crate::clock::cluster_ms;

#[derive(Clone, Copy, Debug)]
pub struct Deadline {
    at_ms: f64,
    whole_ms: f64,
}

impl Deadline {
    pub fn after(ms: f64) -> Self {
        Self {
            at_ms: cluster_ms() + ms,
            whole_ms: ms,
        }
    }

    pub fn is_over(self) -> bool {
        cluster_ms() >= self.at_ms
    }

    /// The remaining time in milliseconds, at least 1 and at most `most`.
    pub fn left(self, most: f64) -> f64 {
        (self.at_ms - cluster_ms()).clamp(1.0, most.max(1.0))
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
