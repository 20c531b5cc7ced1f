//! What views are told when something changes.

use crate::Status;
use crate::account::list::Done;
use crate::account::write_log::WriteReport;
use crate::api::speed::{Figures, Load};
use crate::protocol::names::TabId;
use crate::recording::event::Event;
use crate::recording::point::Point;
use crate::recording::telemetry::{Heartbeat, Timer};

/// Tells views what has changed.
#[derive(Clone, Debug)]
pub enum Update {
    /// Anything in the status or the room may have changed.
    Status,
    /// A host has died. Views should wait a moment, because the successor needs the processor more.
    Died,
    /// Another tab was closed, reloaded or left.
    TabEnded(TabId),
    Event(Event),
    /// A node's election timer.
    Timer(u64, Timer),
    Heartbeat(Heartbeat),
    Points(Vec<Point>),
    /// The settings have changed, in any layer or on any node, or an activity has begun or ended.
    Settings,
    /// A node's window has opened or closed, or this page has switched its view.
    Windows,
    /// The faulty links have changed.
    Faults,
    /// One successful call of this tab's clients, for the rates in the bar.
    Done {
        write: bool,
        latency_ms: f64,
    },
    /// Something was done to the cluster, in any tab.
    Acted(Box<Done>),
    /// A tab has reported what became of its writes.
    Writes(Box<WriteReport>),
    /// Simulated time has moved.
    Moment,
    /// A simulated cluster went to another moment. Forget everything after `keeps_ms`, and replace
    /// it by these statuses. All times are in Unix milliseconds.
    Jumped {
        keeps_ms: f64,
        past: Vec<(f64, Status)>,
    },
    /// The notices have changed.
    Notices,
    /// Long work has progressed.
    Progress,
    /// The linearizability checker's result may have changed.
    Verdict,
    /// A reset has reached another stage.
    Reset,
    /// The browser has agreed to keep this site's data.
    Kept,
    /// The ledger or the rate of *Keep writing* has changed.
    Ledger,
    /// The archive's status has changed.
    Archive,
    /// The board of the endurance run has changed.
    Endurance,
    /// A measurement has begun or ended, or its rows have changed.
    Rows,
    /// A trial is about to cause its fault. Views rest for [`VIEWS_REST_MS`](crate::experiments::measure::trial::VIEWS_REST_MS).
    Injecting,
    /// A benchmark has results.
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
