//! How often *Keep writing* writes.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum WriteRate {
    /// Only the counter writes, once a second.
    #[default]
    Slow,
    /// The counter's tab also writes another key, so that a short failover shows.
    Fast,
}

impl WriteRate {
    pub const ALL: [Self; 2] = [Self::Slow, Self::Fast];

    pub fn per_second(self) -> u32 {
        match self {
            Self::Slow => 1,
            Self::Fast => 20,
        }
    }

    pub fn every_ms(self) -> f64 {
        1_000.0 / f64::from(self.per_second())
    }
}
