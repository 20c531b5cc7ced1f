//! The cluster's writes, in bounded memory: when each began, how long it took, and when none was acknowledged.
//!
//! It is made from the [reports](model::account::write_log) of all tabs. Every view takes its downtime from here. All times are in
//! milliseconds on the recording's clock, which is Unix time or the time of a simulation.

mod groups;
mod outages;
mod spans;

pub use self::groups::{GROUPS_MAX, Groups};
pub use self::outages::{Observations, Outage, WAITS_MAX, downtime_figure};
pub use model::account::write_group::Group;
use model::account::write_log::{PAUSE_MAX_MS, REPORT_EVERY_MS, Span, WriteReport};

/// A shorter outage is just a slow write, unless it has an election.
pub const NOTABLE_MS: f64 = 250.0;
/// So is one that is shorter than this many usual latencies.
const NOTABLE_LATENCIES: f64 = 3.0;
/// The usual latency is the lowest of this many writes, among those of this many milliseconds.
const USUAL_WRITES: usize = 3;
const USUAL_WITHIN_MS: f64 = 10_000.0;
/// What is known of a tab that keeps writing can be this many milliseconds behind.
pub const LAG_MAX_MS: f64 = PAUSE_MAX_MS + 2.0 * REPORT_EVERY_MS;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct WriteSeries {
    /// Whether it has the writes of all tabs. In a room, a simulation and with etcd, each tab has only its own.
    pub is_shared: bool,
    acknowledged: Groups,
    /// The writes that have failed, or have got no answer in time.
    failed: Groups,
    observations: Observations,
}

impl WriteSeries {
    /// Makes a series of the parts in a file. It leaves out what is beyond the limits, out of order, or at an invalid time.
    pub fn from_parts([mut acknowledged, mut failed]: [Groups; 2], saved: Observations) -> Self {
        acknowledged.keep_sound();
        failed.keep_sound();
        let mut observations = Observations::default();
        observations.merge(saved);
        Self {
            is_shared: false,
            acknowledged,
            failed,
            observations,
        }
    }

    /// The acknowledged writes, the failed ones, and the rest.
    pub fn parts(&self) -> ([&Groups; 2], Observations) {
        (
            [&self.acknowledged, &self.failed],
            self.observations.compact(),
        )
    }

    pub fn add(&mut self, report: &WriteReport) {
        report
            .acknowledged
            .iter()
            .for_each(|group| self.acknowledged.add(*group));
        report
            .failed
            .iter()
            .for_each(|group| self.failed.add(*group));
        self.observations.add(report);
    }

    /// A copy with all outages, and with at most this many groups of each kind.
    pub fn recent(&self, groups_max: usize) -> Self {
        Self {
            is_shared: self.is_shared,
            acknowledged: self.acknowledged.newest(groups_max),
            failed: self.failed.newest(groups_max),
            observations: self.observations.compact(),
        }
    }

    /// Adds what another tab knows.
    pub fn merge(&mut self, other: Self) {
        self.acknowledged.merge(other.acknowledged);
        self.failed.merge(other.failed);
        self.observations.merge(other.observations);
    }

    /// The outages that overlap the time between two moments, oldest first.
    pub fn outages(&self, from_ms: f64, to_ms: f64) -> Vec<Outage> {
        self.observations.outages(from_ms, to_ms)
    }

    /// Whether an outage is well above the usual latency, both before and after it. Otherwise a cluster whose leader is far away
    /// would be down all the time.
    pub fn is_notable(&self, outage: &Outage) -> bool {
        let lowest_ms = |groups: &[Group]| {
            groups
                .iter()
                .map(|group| f64::from(group.fastest_ms))
                .reduce(f64::min)
        };
        let before =
            self.acknowledged(outage.from_ms - USUAL_WITHIN_MS, outage.from_ms.next_down());
        let after = self.acknowledged(outage.to_ms, outage.to_ms + USUAL_WITHIN_MS);
        // A single write beside it may have waited in another outage.
        let sides = [before.last_chunk::<USUAL_WRITES>(), after.first_chunk()];
        let usual_ms = sides
            .into_iter()
            .flatten()
            .filter_map(|side| lowest_ms(side))
            .fold(0.0, f64::max);
        outage.length_ms() >= NOTABLE_MS.max(NOTABLE_LATENCIES * usual_ms)
    }

    /// Whether the series still has all short outages from a moment on.
    pub fn is_whole_since(&self, at_ms: f64) -> bool {
        at_ms >= self.observations.thinned_ms
    }

    /// Whether a tab was writing at a moment, so that an outage would have been noticed.
    pub fn was_writing(&self, at_ms: f64) -> bool {
        !self.observed(at_ms - PAUSE_MAX_MS, at_ms).is_empty()
    }

    /// The times in which a tab was writing and awake, as far as they overlap the time between two moments.
    pub fn observed(&self, from_ms: f64, to_ms: f64) -> &[Span] {
        self.observations.observed(from_ms, to_ms)
    }

    /// All other times between two moments. The cluster may have been down in them, or not.
    pub fn unknown(&self, from_ms: f64, to_ms: f64) -> impl Iterator<Item = Span> {
        self.observations.unknown((from_ms, to_ms))
    }

    /// How much of that time is unknown because the writing tab was too busy, or was frozen.
    pub fn stalled_ms(&self, from_ms: f64, to_ms: f64) -> f64 {
        self.observations.stalled_ms(from_ms, to_ms)
    }

    /// The acknowledged writes that began between two moments, oldest first.
    pub fn acknowledged(&self, from_ms: f64, to_ms: f64) -> &[Group] {
        self.acknowledged.between(from_ms, to_ms)
    }

    /// The same for the writes that have failed, or have got no answer in time.
    pub fn failed(&self, from_ms: f64, to_ms: f64) -> &[Group] {
        self.failed.between(from_ms, to_ms)
    }

    /// Forgets everything after a moment.
    pub fn rewind(&mut self, to_ms: f64) {
        self.acknowledged.rewind(to_ms);
        self.failed.rewind(to_ms);
        self.observations.rewind(to_ms);
    }
}

#[cfg(test)]
pub mod tests;
