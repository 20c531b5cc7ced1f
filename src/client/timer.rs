//! How long to wait for a reply before a retry. It adapts like TCP's timer (RFC 6298), because
//! early retries would slow down nodes that are already slow.

/// The shortest and the longest wait for a first attempt, in milliseconds.
const MIN_MS: f64 = 500.0;
const MAX_MS: f64 = 4_000.0;

#[derive(Default)]
pub(super) struct RetryTimer {
    /// The mean and the deviation of round trips, in milliseconds.
    round_trip: Option<(f64, f64)>,
    /// How often the wait was doubled since the last round trip, and when last.
    backoff: u32,
    backoff_at_ms: f64,
}

impl RetryTimer {
    /// The wait for a request that has been sent this often before.
    pub fn wait_ms(&self, attempts: u32) -> f64 {
        let usual = self
            .round_trip
            .map_or(0.0, |(mean, deviation)| mean + 4.0 * deviation);
        let first = (usual.max(MIN_MS) * f64::from(1 << self.backoff)).min(MAX_MS);
        first * f64::from(attempts.min(4) + 1)
    }

    pub fn on_round_trip(&mut self, ms: f64) {
        self.round_trip = Some(match self.round_trip {
            None => (ms, ms / 2.0),
            Some((mean, deviation)) => (
                mean + (ms - mean) / 8.0,
                deviation + ((ms - mean).abs() - deviation) / 4.0,
            ),
        });
        self.backoff = 0;
    }

    /// A reply is missing. All requests that are late at about the same time count as one.
    pub fn on_expired(&mut self, now_ms: f64) {
        if now_ms - self.backoff_at_ms >= self.wait_ms(0) {
            self.backoff = (self.backoff + 1).min(4);
            self.backoff_at_ms = now_ms;
        }
    }
}
