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

    /// This fault of one link, with the delay and the loss of `all` links where it has none.
    fn over(self, all: Self) -> Self {
        let or = |own: f64, common| if own > 0.0 { own } else { common };
        Self {
            delay_ms: or(self.delay_ms, all.delay_ms),
            loss_pct: or(self.loss_pct, all.loss_pct),
            ..self
        }
    }
}

/// The `LinkFault` of one direction.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct FaultyLink {
    pub from: u64,
    pub to: u64,
    pub fault: LinkFault,
}

impl FaultyLink {
    /// The list that nodes get, and that simulated runs save. What `all` links have is in it as a link from 0 to 0.
    pub fn join(mut single: Vec<Self>, all: LinkFault) -> Vec<Self> {
        single.extend((all != LinkFault::default()).then_some(Self {
            from: 0,
            to: 0,
            fault: all,
        }));
        single
    }

    /// The reverse of [`Self::join`].
    pub fn split(links: &[Self]) -> (Vec<Self>, LinkFault) {
        let (all, single): (Vec<Self>, _) = links.iter().partition(|link| link.from == 0);
        (
            single,
            all.first().map(|link| link.fault).unwrap_or_default(),
        )
    }

    /// What such a list does to one direction.
    pub fn in_force(links: &[Self], from: u64, to: u64) -> LinkFault {
        let find = |direction| {
            links
                .iter()
                .find(|link| (link.from, link.to) == direction)
                .map(|link| link.fault)
                .unwrap_or_default()
        };
        find((from, to)).over(find((0, 0)))
    }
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
