//! How long a failed node stays down. The delay grows with each failure in a row.

use crate::Code;

/// The first delay if the others have no majority without the node, in milliseconds.
const URGENT_MS: f64 = 2_000.0;
/// The same if they do. This leaves time to look at what happened.
const CALM_MS: f64 = 10_000.0;
/// Each further failure doubles the delay, up to this.
const LONGEST_MS: f64 = 60_000.0;
/// After running for this long, a node's earlier failures no longer count.
const RECOVERED_MS: f64 = 60_000.0;

pub(super) struct Backoff {
    failures: u32,
    last_ms: f64,
    /// Whether the database was only closed. The first time, it is opened again at once.
    was_closed: bool,
}

impl Backoff {
    /// Counts a failure.
    pub fn after(before: Option<Self>, code: Code, now_ms: f64) -> Self {
        let before = before.filter(|before| !before.has_expired(now_ms));
        Self {
            failures: before.map_or(0, |before| before.failures) + 1,
            last_ms: now_ms,
            was_closed: code == Code::StorageClosed,
        }
    }

    /// When the node may start again.
    pub fn end_ms(&self, is_urgent: bool) -> f64 {
        if self.was_closed && self.failures == 1 {
            return self.last_ms;
        }
        let first_ms = if is_urgent { URGENT_MS } else { CALM_MS };
        self.last_ms + (first_ms * f64::from(1 << (self.failures - 1).min(10))).min(LONGEST_MS)
    }

    pub fn has_expired(&self, now_ms: f64) -> bool {
        now_ms - self.last_ms >= LONGEST_MS + RECOVERED_MS
    }
}
