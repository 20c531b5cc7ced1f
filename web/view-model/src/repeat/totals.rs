//! The figures of a whole run. They add up what its timeline shows.

use std::collections::BTreeSet;

use crate::history::writes::{Group, NOTABLE_MS, Outage};
use crate::time_bar::bands::Phase;
use crate::timeline::Timeline;
use model::experiments::write_rate::WriteRate;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Totals {
    /// The sum of the shaded downtimes, and the longest of them. `None` without writes.
    pub downtime_ms: Option<[f64; 2]>,
    /// If not, there may have been more downtime.
    pub is_exact: bool,
    /// In how many terms a node became leader.
    pub elections: usize,
    /// The median and the 99th percentile of the acknowledged writes. `None` if there are none, or if a load has merged them.
    pub latency_ms: Option<[f64; 2]>,
    pub failed: u64,
}

impl Totals {
    pub fn new(timeline: &Timeline) -> Self {
        let lengths = || timeline.outages.iter().map(Outage::length_ms);
        let downtime_ms = [
            lengths().fold(0.0, |sum, ms| sum + ms),
            lengths().fold(0.0, f64::max),
        ];
        // Writes are up to a second apart, so the first and the last moments are never observed.
        let edge_ms = WriteRate::Slow.every_ms();
        let could_hide_outage = |&(from_ms, to_ms): &(f64, f64)| {
            let is_edge = from_ms <= timeline.span.from_ms || to_ms >= timeline.span.to_ms;
            to_ms - from_ms >= NOTABLE_MS + if is_edge { edge_ms } else { 0.0 }
        };
        Self {
            downtime_ms: timeline.has_writes().then_some(downtime_ms),
            is_exact: timeline.outages.iter().all(Outage::is_exact)
                && timeline.stalled_ms < NOTABLE_MS
                && !timeline.unknown.iter().any(could_hide_outage),
            elections: elections(timeline),
            latency_ms: latency_ms(timeline.acknowledged),
            failed: timeline
                .failed
                .iter()
                .map(|group| u64::from(group.writes))
                .sum(),
        }
    }
}

/// A run begins with a leader, whose term is the lowest.
fn elections(timeline: &Timeline) -> usize {
    let phases = timeline.lanes.iter().flat_map(|lane| &lane.phases);
    let terms = phases.filter_map(|phase| match phase.what {
        Phase::Leads { term } => Some(term),
        _ => None,
    });
    BTreeSet::from_iter(terms).len().saturating_sub(1)
}

fn latency_ms(groups: &[Group]) -> Option<[f64; 2]> {
    let mut latencies = Vec::new();
    for group in groups {
        // A group knows only its fastest and its slowest write.
        latencies.extend([group.slowest_ms, group.fastest_ms].get(..group.writes as usize)?);
    }
    latencies.sort_unstable_by(f32::total_cmp);
    let at = |share: f64| {
        latencies
            .get((share * latencies.len() as f64) as usize)
            .copied()
            .map(f64::from)
    };
    Some([at(0.5)?, at(0.99)?])
}
