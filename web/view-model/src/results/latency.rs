//! Gives the row of a slow disk the latency of the writes before and after it. Such a disk often causes no election, and then
//! the row has no downtime.

use super::row::{Cause, Row};
use crate::history::writes::{Group, WriteSeries};
use model::DiskFaultKind;

/// How much time on each side of the row is compared, in milliseconds. Another row ends it sooner.
const COMPARED_MS: f64 = 5_000.0;
/// Fewer writes on one side say little.
const WRITES_MIN: usize = 3;

/// The median latencies before and after a row, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Latency {
    pub before_ms: f64,
    pub after_ms: f64,
}

/// `rows` are oldest first.
pub(super) fn update(rows: &mut [Row], writes: &WriteSeries) {
    for position in 0..rows.len() {
        let row = &rows[position];
        if !matches!(&row.cause, Cause::Disk { fault, .. } if fault.kind() == Some(DiskFaultKind::Slow))
        {
            continue;
        }
        let (earlier, later) = (rows[..position].last(), rows.get(position + 1));
        let from_ms = earlier
            .map_or(0.0, |it| it.at_ms)
            .max(row.at_ms - COMPARED_MS);
        let to_ms = later
            .map_or(f64::INFINITY, |it| it.at_ms)
            .min(row.at_ms + COMPARED_MS);
        let compare = || {
            Some(Latency {
                before_ms: median_ms(writes.acknowledged(from_ms, row.at_ms))?,
                after_ms: median_ms(writes.acknowledged(row.at_ms, to_ms))?,
            })
        };
        // Until a later write is acknowledged, the slowest ones may be missing. The row keeps its result, because old writes are merged.
        let is_over = !writes.acknowledged(to_ms, f64::INFINITY).is_empty();
        rows[position].latency = is_over.then(|| row.latency.or_else(compare)).flatten();
    }
}

/// `None` if there are too few writes, or if some were merged and have lost their own latency. Two writes that began together
/// keep theirs, as a group's lowest and highest.
fn median_ms(groups: &[Group]) -> Option<f64> {
    if groups.len() < WRITES_MIN || groups.iter().any(|group| group.writes > 2) {
        return None;
    }
    let latencies = |group: &Group| {
        [group.slowest_ms, group.fastest_ms]
            .into_iter()
            .take(group.writes as usize)
    };
    let mut all_ms = Vec::from_iter(groups.iter().flat_map(latencies).map(f64::from));
    let middle = all_ms.len() / 2;
    all_ms.sort_by(f64::total_cmp);
    all_ms.get(middle).copied()
}
