//! Reads and writes: their options and their results.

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
            node: None,
            consistency: Consistency::Linearizable,
            ticket: None,
        }
    }
}
