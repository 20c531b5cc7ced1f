//! The results of a speed test, as rows and as a sentence.

use crate::text::figures::{duration, grouped};
use model::api::speed::{Disturbance, Figures, Kind, Load};
use model::label;

pub struct Row {
    pub what: String,
    pub per_second: f64,
    pub p50_ms: f64,
    /// `None` for a sum of medians.
    pub p99_ms: Option<f64>,
}

pub fn rows(load: Load, figures: &Figures, name: &str) -> Vec<Row> {
    let mut rows = vec![Row {
        what: format!("{name}, {}", calls(load.kind)),
        per_second: figures.ops_per_second,
        p50_ms: figures.p50_ms,
        p99_ms: Some(figures.p99_ms),
    }];
    if let Some(beside) = figures.beside {
        rows.push(Row {
            what: "IndexedDB alone, writes".to_owned(),
            per_second: beside.plain.ops_per_second,
            p50_ms: beside.plain.p50_ms,
            p99_ms: Some(beside.plain.p99_ms),
        });
        let floor_ms = beside.floor.sum_ms();
        rows.push(Row {
            what: "Baseline: one write at a time, without Raft".to_owned(),
            per_second: 1e3 / floor_ms.max(f64::MIN_POSITIVE),
            p50_ms: floor_ms,
            p99_ms: None,
        });
    }
    rows
}

fn calls(kind: Kind) -> &'static str {
    match kind {
        Kind::Put => "writes",
        Kind::Get => "linearizable reads",
    }
}

/// Warns that the figures may not show the cluster's speed. `None` if nothing disturbed the speed test.
pub fn warning(figures: &Figures) -> Option<String> {
    let clause = |disturbance: &Disturbance| match disturbance {
        Disturbance::Load => "a load ran",
        Disturbance::SpeedTest => "another speed test ran",
        Disturbance::KeyDeletion => "test keys were deleted",
        Disturbance::KeepWriting => concat!("“", label!(keep_writing), "” was on"),
        Disturbance::Experiment => "an experiment ran",
        Disturbance::Measurement => "a failure was measured",
        Disturbance::Suspension => "the browser was suspended",
    };
    let clauses: Vec<_> = figures.disturbed_by.iter().map(clause).collect();
    (!clauses.is_empty()).then(|| {
        format!(
            "These figures may be misleading, because {} during the speed test.",
            clauses.join(" and ")
        )
    })
}

pub fn sentence(load: Load, figures: &Figures) -> String {
    let what = calls(load.kind);
    let rate = grouped(figures.ops_per_second as u64);
    let ours = format!("{rate} {what} a second, {} at once.", load.in_flight);
    let Some(beside) = figures.beside else {
        return ours;
    };
    let times = match load.kind {
        Kind::Put if beside.plain.ops_per_second > 0.0 => {
            let ratio = figures.ops_per_second / beside.plain.ops_per_second;
            format!(
                " That is {ratio:.1} times the rate of IndexedDB alone, which keeps only one copy."
            )
        }
        _ => String::new(),
    };
    format!(
        "{ours}{times} In this browser, a message's round trip takes {} from the page to a worker \
         and {} between workers. A transaction that is flushed to disk takes {} while three workers write.",
        duration(beside.floor.round_trip_ms),
        duration(beside.floor.worker_round_trip_ms),
        duration(beside.floor.transaction_ms),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::api::speed::{Beside, Floor, Plain};

    #[test]
    fn what_was_measured_is_a_sentence() {
        let mut load = Load {
            ops: 10_000,
            in_flight: 64,
            value_bytes: 256,
            kind: Kind::Put,
        };
        let mut figures = Figures {
            ops: 10_000,
            seconds: 1.0,
            ops_per_second: 10_000.4,
            p50_ms: 6.0,
            p99_ms: 12.0,
            disturbed_by: Vec::new(),
            beside: None,
        };
        let ours = "10,000 writes a second, 64 at once.";
        assert_eq!(sentence(load, &figures), ours);
        assert_eq!(rows(load, &figures, "tabraft").len(), 1);
        figures.beside = Some(Beside {
            floor: Floor {
                round_trip_ms: 0.4,
                worker_round_trip_ms: 0.3,
                transaction_ms: 0.9,
            },
            plain: Plain {
                ops_per_second: 800.0,
                p50_ms: 80.0,
                p99_ms: 120.0,
            },
        });
        let floor = "In this browser, a message's round trip takes 0.40 ms from the page to a \
                     worker and 0.30 ms between workers. A transaction that is flushed to disk takes 0.90 ms while \
                     three workers write.";
        let times = "That is 12.5 times the rate of IndexedDB alone, which keeps only one copy.";
        assert_eq!(sentence(load, &figures), format!("{ours} {times} {floor}"));
        let drawn = rows(load, &figures, "tabraft");
        assert_eq!(drawn.len(), 3);
        assert!(
            (drawn[2].p50_ms - 1.6).abs() < 1e-9,
            "the floor is their sum"
        );
        load.kind = Kind::Get;
        let reads = "10,000 linearizable reads a second, 64 at once.";
        assert_eq!(sentence(load, &figures), format!("{reads} {floor}"));

        assert_eq!(warning(&figures), None);
        figures.disturbed_by = vec![Disturbance::Load, Disturbance::KeyDeletion];
        assert_eq!(
            warning(&figures).unwrap(),
            "These figures may be misleading, because a load ran and test keys were deleted during the speed test."
        );
    }
}
