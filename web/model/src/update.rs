//! What views are told when something changes.

use crate::Status;
use crate::activity::Activity;
use crate::event::Event;
use crate::speed::{Figures, Load};

/// Tells views what has changed.
#[derive(Clone, Debug)]
pub enum Update {
    /// Anything in `Cluster::status()` or `Cluster::room()` may have changed.
    Status,
    /// A host has died. Views should wait a moment, because the successor needs the processor more.
    Died,
    Event(Event),
    /// What a node has done since its last report.
    Activity(u64, Activity),
    /// `Cluster::faults()` changed.
    Faults,
    /// One successful call of this tab's clients, for the rates in the bar.
    Done {
        write: bool,
        latency_ms: f64,
    },
    /// `Cluster::moment()` changed.
    Moment,
    /// A simulated cluster went to another moment. Forget everything after `keeps_ms`, and replace
    /// it by these statuses. All times are in Unix milliseconds.
    Jumped {
        keeps_ms: f64,
        past: Vec<(f64, Status)>,
    },
    /// `Cluster::notices()` changed.
    Notices,
    /// `Cluster::progress()` changed.
    Progress,
    /// `Cluster::standing()` changed.
    Judged,
    /// `Cluster::reset_stage()` changed.
    Reset,
    /// The browser has agreed to keep this site's data.
    Kept,
    /// `Cluster::bench()` has results.
    Measured(Load, Figures),
}

/// The progress of a long operation.
#[derive(Clone, Debug, PartialEq)]
pub struct Work {
    /// The beginning of a sentence, such as "Reading the file".
    pub what: String,
    /// From 0 to 1, or `None` if the total isn't known.
    pub done: Option<f64>,
}
