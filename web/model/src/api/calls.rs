//! Reads and writes: their options and their results.

use crate::cluster::time_limit::TimeLimit;

/// The position of a committed write in the log.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Written {
    pub index: u64,
    pub term: u64,
    /// For delete, whether the key existed. For cas, whether the value was swapped. Always true for
    /// put.
    pub effect: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Consistency {
    #[default]
    Linearizable,
    Stale,
}

/// Options of a read or write.
#[derive(Clone, Copy, Debug)]
pub struct CallOptions {
    pub timeout_ms: f64,
    /// Whether that timeout also holds in a slow network. See [`CallOptions::in_network`].
    pub is_timeout_exact: bool,
    /// The node to ask instead of the leader.
    pub node: Option<u64>,
    pub consistency: Consistency,
    /// Marks a write whose [outcome](crate::outcome) the page follows. Each write has its own ticket.
    pub ticket: Option<u64>,
}

impl Default for CallOptions {
    fn default() -> Self {
        Self {
            timeout_ms: 5000.0,
            is_timeout_exact: false,
            node: None,
            consistency: Consistency::Linearizable,
            ticket: None,
        }
    }
}

impl CallOptions {
    /// Lengthens the timeout if the cluster's network may need more time. A call takes up to two round trips between nodes:
    /// a first write opens a session, and a follower's read asks the leader.
    pub fn in_network(mut self, election_timeout_ms: u64) -> Self {
        let limit = TimeLimit {
            election_timeouts: if self.is_timeout_exact { 0 } else { 2 },
            least_ms: self.timeout_ms,
        };
        self.timeout_ms = limit.ms(election_timeout_ms);
        self
    }
}
