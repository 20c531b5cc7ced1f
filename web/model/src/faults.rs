//! Faults of links and disks that users cause on purpose.

use serde::{Deserialize, Serialize};

/// Faults of a one-way link between two nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LinkFault {
    pub loss_pct: f64,
    pub duplicate_pct: f64,
    pub delay_ms: f64,
    pub jitter_ms: f64,
}

impl LinkFault {
    /// A link that loses everything.
    pub const CUT: Self = Self {
        loss_pct: 100.0,
        duplicate_pct: 0.0,
        delay_ms: 0.0,
        jitter_ms: 0.0,
    };

    pub fn is_cut(&self) -> bool {
        self.loss_pct >= 100.0
    }
}

/// The `LinkFault` of one direction.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct FaultyLink {
    pub from: u64,
    pub to: u64,
    pub fault: LinkFault,
}

/// Injected faults of a node's disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DiskFault {
    /// Delays the start of every write by this many milliseconds.
    pub delay_ms: f64,
    /// Aborts this many of the next transactions.
    pub fail_next: u32,
    /// Makes every write fail as if the disk were full.
    pub full: bool,
}

impl DiskFault {
    /// The longest delay. Such a disk hangs.
    pub const HANG_MS: f64 = 60_000.0;

    pub fn delay(delay_ms: f64) -> Self {
        Self {
            delay_ms,
            ..Self::default()
        }
    }

    /// The worst of its faults, if it has any.
    pub fn kind(&self) -> Option<DiskFaultKind> {
        if self.delay_ms >= Self::HANG_MS {
            Some(DiskFaultKind::Hung)
        } else if self.full {
            Some(DiskFaultKind::Full)
        } else if self.delay_ms > 0.0 {
            Some(DiskFaultKind::Slow)
        } else {
            (self.fail_next > 0).then_some(DiskFaultKind::FailsNext)
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum DiskFaultKind {
    Hung,
    Full,
    Slow,
    FailsNext,
}

/// What `corrupt` damages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stored {
    Wal,
    Snapshot,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    Last,
    Middle,
}
