//! The figure that a comparison was asked for.

use model::experiments::fault::Fault;
use model::experiments::measure::plan::Question;
use model::experiments::measure::row::{Outcome, Row};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Figure {
    Wait,
    /// The longer of the waits during the fault and after its repair.
    AnyWait,
    P50,
    P99,
}

impl Figure {
    pub fn of(row: &Row) -> Self {
        // Rows of earlier builds have only the waits of their trials.
        let has_latencies = row.trials.iter().any(|trial| trial.p50_ms.is_some());
        match (row.question, row.failure.fault) {
            (Some(Question::Rules | Question::Flapping), _) => Self::AnyWait,
            (Some(Question::Loss), _) => Self::P99,
            (Some(Question::SlowDisk), _) => Self::P50,
            (Some(_), _) => Self::Wait,
            _ if !has_latencies => Self::Wait,
            // Its cost comes with the follower's return.
            (_, Fault::Cut | Fault::Link) if row.failure.needs_follower() && !row.by_hand => {
                Self::AnyWait
            }
            (_, Fault::SlowDisk) => Self::P50,
            (_, Fault::None) if row.conditions.loss_pct > 0.0 => Self::P99,
            (_, Fault::None) => Self::P50,
            _ => Self::Wait,
        }
    }

    /// The figure by which two rows can be compared. A row without a fault is about its latency.
    pub fn of_pair(pair: [&Row; 2]) -> Self {
        let own = pair.map(Self::of);
        let lacks_fault = pair.iter().any(|row| row.failure.fault == Fault::None);
        let [usual, other] = if lacks_fault || own.iter().all(|it| it.is_latency()) {
            [Self::P50, Self::P99]
        } else {
            [Self::Wait, Self::AnyWait]
        };
        let wanted = if own.contains(&other) { other } else { usual };
        if pair.iter().all(|row| wanted.is_measured_by(row)) {
            wanted
        } else {
            Self::Wait
        }
    }

    pub fn is_measured_by(self, row: &Row) -> bool {
        row.counted().any(|trial| match self {
            Self::Wait => true,
            Self::AnyWait => trial.elections.is_some() && !row.by_hand,
            Self::P50 | Self::P99 => trial.p50_ms.is_some(),
        })
    }

    pub fn is_latency(self) -> bool {
        matches!(self, Self::P50 | Self::P99)
    }

    /// In milliseconds. It is infinite if the writes weren't acknowledged.
    pub fn of_trial(self, trial: &Outcome) -> f64 {
        let value = match self {
            Self::Wait => trial.wait_ms.map(|ms| ms as f64),
            Self::AnyWait => trial
                .wait_ms
                .map(|ms| ms.max(trial.wait_after_repair_ms.unwrap_or(0)) as f64),
            Self::P50 => trial.p50_ms,
            Self::P99 => trial.p99_ms,
        };
        value.unwrap_or(f64::INFINITY)
    }

    pub fn sample(self, row: &Row) -> Vec<f64> {
        row.counted().map(|trial| self.of_trial(trial)).collect()
    }

    pub fn of_row(self, row: &Row) -> f64 {
        let value = match self {
            Self::Wait => row.median_wait_ms.map(|ms| ms as f64),
            Self::AnyWait => Some(
                Self::Wait
                    .of_row(row)
                    .max(wait_after_repair(row).unwrap_or(0.0)),
            ),
            Self::P50 => row.p50_ms,
            Self::P99 => row.p99_ms,
        };
        value.unwrap_or(f64::INFINITY)
    }
}

pub fn median(mut values: Vec<f64>) -> Option<f64> {
    values.sort_unstable_by(f64::total_cmp);
    Some(f64::midpoint(
        *values.get(values.len() / 2)?,
        values[(values.len() - 1) / 2],
    ))
}

pub fn wait_after_repair(row: &Row) -> Option<f64> {
    median(
        row.counted()
            .filter_map(|trial| Some(trial.wait_after_repair_ms? as f64))
            .collect(),
    )
    .map(f64::ceil)
}

/// In all trials that count.
pub fn elections(row: &Row) -> Option<u64> {
    row.counted()
        .filter_map(|trial| trial.elections)
        .reduce(u64::saturating_add)
}
