//! A speed test: what is asked for, and its results.

use serde::{Deserialize, Serialize};

use crate::settings::activity;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Put,
    /// Linearizable.
    Get,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Load {
    pub ops: u64,
    /// How many operations are in flight at any time.
    pub in_flight: u64,
    pub value_bytes: usize,
    pub kind: Kind,
}

/// Something that happened during a speed test, and may have changed its figures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Disturbance {
    Load,
    SpeedTest,
    KeyDeletion,
    KeepWriting,
    Experiment,
    Measurement,
    /// The browser was suspended, and that time is part of the figures.
    Suspension,
}

impl From<&activity::Kind> for Disturbance {
    fn from(kind: &activity::Kind) -> Self {
        match kind {
            activity::Kind::Load => Self::Load,
            activity::Kind::SpeedTest => Self::SpeedTest,
            activity::Kind::KeyDeletion => Self::KeyDeletion,
            activity::Kind::Experiment { .. } => Self::Experiment,
            activity::Kind::Measurement { .. } => Self::Measurement,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Figures {
    pub ops: u64,
    pub seconds: f64,
    pub ops_per_second: f64,
    pub p50_ms: f64,
    pub p99_ms: f64,
    /// Empty if the speed test had the cluster to itself, as far as this tab knows.
    pub disturbed_by: Vec<Disturbance>,
    #[serde(flatten)]
    pub beside: Option<Beside>,
}

/// Measurements for comparison, from the same browser at nearly the same time.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Beside {
    pub floor: Floor,
    pub plain: Plain,
}

/// How long the browser alone takes, in milliseconds. All are medians.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Floor {
    /// From the page to a worker and back, through a channel.
    pub round_trip_ms: f64,
    /// From one worker to another and back.
    pub worker_round_trip_ms: f64,
    /// One strict transaction with one record, while three workers write.
    pub transaction_ms: f64,
}

impl Floor {
    /// The time for the steps of a lone write without the cluster's own work: to the leader and
    /// back, to a follower and back, and one transaction.
    pub fn sum_ms(&self) -> f64 {
        self.round_trip_ms + self.worker_round_trip_ms + self.transaction_ms
    }
}

/// What a page could do without a cluster: one strict transaction per put.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Plain {
    pub ops_per_second: f64,
    pub p50_ms: f64,
    pub p99_ms: f64,
}
