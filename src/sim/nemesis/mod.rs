//! Causes faults.
//!
//! - this file: the types of strikes. A strike is one fault, or the end of one.
//! - [`schedule`]: draws the strikes of a run from its seed before the run begins. A schedule that
//!   makes a run fail can therefore be reduced strike by strike ([`shrink`](super::shrink)).
//! - [`strike`]: carries out strikes, and ends all faults

pub mod schedule;
pub mod strike;
mod words;

use super::loss::Damaged;
use super::network::Weather;
use super::origin::Notice;
use crate::node::Limits;
use crate::wire::MemberChange;

/// A strike and its time, in virtual milliseconds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timed {
    pub at_ms: u64,
    pub strike: Strike,
}

/// The node that a strike affects. It is chosen when the strike takes place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Who {
    /// Counted around all nodes that are not lost.
    Nth(u64),
    /// The leader of the newest term.
    Leader,
}

/// One fault, or the end of one.
///
/// `fates` has one bit for each node. It says whether the node's current write reaches the
/// disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Strike {
    Crash {
        who: Who,
        survives: bool,
        notice: Notice,
    },
    /// Crashes all nodes in the same tab as this one.
    CrashTab {
        who: Who,
        fates: u64,
        notice: Notice,
    },
    CrashBrowser {
        fates: u64,
    },
    CutPower {
        fates: u64,
    },
    Start(Who),
    StartAll,
    Pause(Who),
    Resume(Who),
    TakeOver {
        who: Who,
        survives: bool,
    },
    ThawAll,
    /// Separates the nodes whose bit is set from the others.
    Split(u64),
    Isolate(Who),
    /// Cuts all links from this node. It still receives messages.
    Mute(Who),
    /// Cuts all links to this node, except from nodes that have two hosts.
    Deafen(Who),
    /// Cuts the link from the first node to the second.
    Cut(Who, Who),
    /// Lets the link to the `other` node flap, or else all links of this node. Lasts until [`Strike::Heal`].
    Flap {
        who: Who,
        other: Option<Who>,
        down_ms: u32,
        up_ms: u32,
    },
    Heal,
    Weather(Weather),
    SlowDisk(Who),
    /// Slows down the disks of all nodes whose bit is set.
    SlowDisks(u64),
    /// Lasts until [`Strike::Heal`].
    HangDisk(Who),
    Abort {
        who: Who,
        times: u32,
    },
    Fill(Who),
    /// Ends [`Strike::Fill`] and [`Strike::Abort`] on all disks.
    Free,
    CloseDisk {
        who: Who,
        survives: bool,
    },
    Damage(Who, Damaged),
    Evict(Who),
    JumpClock {
        who: Who,
        ticks: u64,
    },
    StopClock(Who),
    /// Sets the speed of a node's clock, in percent.
    Skew {
        who: Who,
        pace_pct: u64,
    },
    Change(Vec<MemberChange>),
    Transfer,
    Campaign(Who),
    Snapshot(Who),
    Trap(Trap),
    /// Applies to all nodes that start from now on.
    Limit(Limits),
    /// The operator takes care of lost nodes.
    Operate,
}

/// A crash that waits until a node is in a certain situation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trap {
    /// A node is receiving a leader's snapshot.
    Transfer,
    /// A node is writing a leader's snapshot to disk. `survives` says whether the write is
    /// completed.
    Install { survives: bool },
    /// A deposed leader has just written the new leader's term. Its log still differs from the new
    /// leader's.
    Deposed { notice: Notice },
}
