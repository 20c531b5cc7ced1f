//! The start and the latency of writes.

use serde::{Deserialize, Serialize};

/// One write, or several that began close together. Recordings contain it, so a change of its fields changes their format.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Group {
    /// When its first write began, and its last.
    pub from_ms: f64,
    pub to_ms: f64,
    pub writes: u32,
    /// The lowest and the highest latency.
    pub fastest_ms: f32,
    pub slowest_ms: f32,
    /// When the slowest write began.
    pub slowest_sent_ms: f64,
}

impl Group {
    pub fn of_one(sent_ms: f64, latency_ms: f64) -> Self {
        let latency_ms = latency_ms.max(0.0) as f32;
        Self {
            from_ms: sent_ms,
            to_ms: sent_ms,
            writes: 1,
            fastest_ms: latency_ms,
            slowest_ms: latency_ms,
            slowest_sent_ms: sent_ms,
        }
    }

    pub fn add(&mut self, other: &Self) {
        if other.slowest_ms > self.slowest_ms {
            (self.slowest_ms, self.slowest_sent_ms) = (other.slowest_ms, other.slowest_sent_ms);
        }
        self.fastest_ms = self.fastest_ms.min(other.fastest_ms);
        self.from_ms = self.from_ms.min(other.from_ms);
        self.to_ms = self.to_ms.max(other.to_ms);
        self.writes = self.writes.saturating_add(other.writes);
    }
}
