//! Gives each row the outages that overlap its elections, or the loss of its majority.
//!
//! An outage counts in one row only, so that the figures of all rows add up.

use std::collections::BTreeMap;

use super::row::{Cause, Effect, Row};
use crate::history::writes::{Outage, WriteSeries, downtime_figure};

/// *Keep writing* makes a write at least once a second. So a write meets a fault within this many milliseconds.
const NOTICED_WITHIN_MS: f64 = 1_250.0;
/// An outage that still lasts is only shown from this length on, in milliseconds. Most are over sooner.
const LASTING_MIN_MS: f64 = 1_000.0;
/// A shorter time without elections says little, in milliseconds.
const CALM_MIN_MS: f64 = 5_000.0;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Downtime {
    /// Oldest first.
    pub outages: Vec<Outage>,
    /// The number of an earlier row that counts an outage which lasted into this one.
    pub counted_in: Option<u32>,
    /// How many of the row's elections happened while no tab was writing.
    pub unobserved: usize,
    /// If a series of elections has ended with this change of settings: the milliseconds until the next row, and its number.
    pub calm: Option<(f64, u32)>,
}

impl Downtime {
    pub fn total_ms(&self) -> f64 {
        self.outages.iter().map(Outage::length_ms).sum()
    }

    pub fn figure(&self) -> String {
        let is_exact = self.unobserved == 0 && self.outages.iter().all(Outage::is_exact);
        downtime_figure(self.total_ms(), is_exact)
    }

    /// Whether each outage has ended with an acknowledged write.
    pub fn is_complete(&self) -> bool {
        self.outages.iter().all(|outage| outage.is_over)
    }
}

/// `rows` are oldest first. `without_majority` is the position of the one since which the cluster has had no majority.
pub(super) fn update(rows: &mut [Row], writes: &WriteSeries, without_majority: Option<usize>) {
    // The number of the row that counts an outage, by the bits of the outage's beginning.
    let mut counted = BTreeMap::new();
    for position in 0..rows.len() {
        let next_ms = rows
            .get(position + 1)
            .map_or(f64::INFINITY, |next| next.at_ms);
        let mut downtime = Downtime {
            calm: calm(rows, position),
            ..Downtime::default()
        };
        let row = &mut rows[position];
        let elections = row.elections().count();
        for (number, (from_ms, to_ms)) in spans(row, next_ms, without_majority == Some(position))
            .into_iter()
            .enumerate()
        {
            let outages = overlapping(writes, &row.downtime.outages, from_ms, to_ms);
            downtime.unobserved += usize::from(
                number < elections && outages.is_empty() && !was_observed(writes, from_ms, to_ms),
            );
            for outage in outages {
                let is_shown =
                    outage.is_over || outage.length_ms() >= LASTING_MIN_MS || elections > 0;
                match *counted
                    .entry(outage.from_ms.to_bits())
                    .or_insert(row.number)
                {
                    other if other != row.number => downtime.counted_in = Some(other),
                    _ if !is_shown || downtime.outages.contains(&outage) => {}
                    _ => downtime.outages.push(outage),
                }
            }
        }
        downtime
            .outages
            .sort_by(|one, other| one.from_ms.total_cmp(&other.from_ms));
        row.downtime = downtime;
    }
}

/// Whether a write would have had to wait in a span. The reports about its end may still be on their way.
fn was_observed(writes: &WriteSeries, from_ms: f64, to_ms: f64) -> bool {
    let is_reported = !writes.observed(to_ms, f64::INFINITY).is_empty();
    writes.was_writing(from_ms) && !(is_reported && writes.unknown(from_ms, to_ms).next().is_some())
}

fn calm(rows: &[Row], position: usize) -> Option<(f64, u32)> {
    let [before, row, next] = rows.get(position.checked_sub(1)?..)?.first_chunk()?;
    let (ms, between) = (next.at_ms - row.at_ms, row.at_ms..=next.at_ms);
    let mut elections = rows.iter().flat_map(Row::elections);
    let is_calm = matches!(row.cause, Cause::Settings { .. })
        && before.elections().count() > 1
        && ms >= CALM_MIN_MS
        && next.cause != Cause::Unknown
        && !elections.any(|(won_ms, _)| between.contains(&won_ms));
    is_calm.then_some((ms, next.number))
}

/// The times in which the row says that no leader could acknowledge a write. Those of its elections come first. `next_ms` is
/// the time of the next row.
fn spans(row: &Row, next_ms: f64, lacks_majority: bool) -> Vec<(f64, f64)> {
    let of_elections = row.elections().map(|(won_ms, election)| {
        let began_ms = election.failover.as_ref().map(|failover| failover.began_ms);
        // Without a recorded campaign, the victory is only known from a status, which comes late.
        let from_ms = election.lost_ms().or(began_ms);
        (from_ms.unwrap_or(won_ms - NOTICED_WITHIN_MS), won_ms)
    });
    let mut spans = Vec::from_iter(of_elections);
    let stops_writes = |effect: &Effect| {
        matches!(
            effect,
            Effect::NoMajority
                | Effect::LostLeader { .. }
                | Effect::TooFewDisks { .. }
                | Effect::LeaderHangs
        )
    };
    if let Some(returned_ms) = row
        .majority_returned_ms()
        .or(lacks_majority.then_some(f64::INFINITY))
    {
        spans.push((row.at_ms, returned_ms));
    } else if spans.is_empty() && row.effects().any(stops_writes) {
        spans.push((row.at_ms, next_ms.min(row.at_ms + NOTICED_WITHIN_MS)));
    }
    spans
}

/// The outages that overlap a span, without the writes at its edges that were just slow. `known` are those that the row has
/// already, because the series drops short ones after a while.
fn overlapping(writes: &WriteSeries, known: &[Outage], from_ms: f64, to_ms: f64) -> Vec<Outage> {
    let mut outages = writes.outages(from_ms, to_ms);
    if !writes.is_whole_since(from_ms) {
        let later = &known[known.partition_point(|outage| outage.to_ms < from_ms)..];
        let kept = later.iter().take_while(|outage| outage.from_ms <= to_ms);
        outages.extend(kept.filter(|outage| outage.is_over));
    }
    let longest_ms = outages.iter().map(Outage::length_ms).fold(0.0, f64::max);
    outages.retain(|outage| outage.length_ms() >= longest_ms.min(LASTING_MIN_MS));
    outages
}
