//! Time limits that grow with the election timeout.
//!
//! The election timeout is what a cluster knows about its network: elections succeed only if a round trip between two nodes
//! takes less. So whatever waits for messages between nodes counts its time in election timeouts.

/// So many election timeouts, but at least a fixed time, which covers the delays of a busy browser.
#[derive(Clone, Copy, Debug)]
pub struct TimeLimit {
    pub election_timeouts: u64,
    pub least_ms: f64,
}

impl TimeLimit {
    pub fn ms(self, election_timeout_ms: u64) -> f64 {
        let ms = self.election_timeouts * election_timeout_ms;
        self.least_ms.max(ms as f64)
    }
}
