//! The writes in a recording of version 9, which has those of one tab, with its finished outages.

use serde::Deserialize;

use crate::history::writes::{Groups, WriteSeries};
use model::account::write_log::{PAUSE_MAX_MS, WriteReport};

#[derive(Deserialize)]
pub struct WritesV9 {
    groups: [Groups; 2],
    outages: Vec<OutageV9>,
    open: Option<OutageV9>,
}

#[derive(Deserialize)]
struct OutageV9 {
    from_ms: f64,
    to_ms: f64,
    is_over: bool,
}

impl From<WritesV9> for WriteSeries {
    fn from(old: WritesV9) -> Self {
        let mut series = Self::from_parts(old.groups, Default::default());
        let mut report = WriteReport::default();
        let mut last_ms = f64::NEG_INFINITY;
        for group in series.acknowledged(0.0, f64::INFINITY) {
            let from_ms = if group.from_ms - last_ms <= PAUSE_MAX_MS {
                last_ms
            } else {
                group.from_ms
            };
            last_ms = group.to_ms + f64::from(group.fastest_ms);
            report.observed.push((from_ms.min(group.from_ms), last_ms));
        }
        for outage in old.outages.into_iter().chain(old.open) {
            report.waits.push((outage.from_ms, outage.to_ms));
            report
                .answers
                .extend(outage.is_over.then_some((outage.to_ms, outage.to_ms)));
            // That version took the beginning of every outage for known.
            report
                .observed
                .push((outage.from_ms.next_down(), outage.to_ms));
        }
        series.add(&report);
        series
    }
}
