//! Finds the downtime in the reports of all tabs: the times in which a write was waiting in some tab, and no tab got an
//! acknowledgement.
//!
//! The result doesn't depend on the order in which the reports arrive, so all tabs agree on it.

use serde::{Deserialize, Serialize};

use super::spans::Spans;
use crate::history::limits::keep_last;
use crate::text::figures::seconds;
use model::account::write_log::{Span, WAIT_MIN_MS, WriteReport};

/// If there are more waits, the shorter half of the old ones is dropped.
pub const WAITS_MAX: usize = 4_096;
/// If there are more answers, the older half is dropped, except for those at either end of a wait.
const ANSWERS_MAX: usize = 6 * WAITS_MAX;
/// The most spans in each of the other lists. The oldest are dropped.
const SPANS_MAX: usize = 4_096;
/// A report that is on its way is at most this many milliseconds old, unless its tab is stalled.
const LATE_MS: f64 = 5_000.0;
/// Another tab takes the writing over within this many milliseconds.
const TAKEOVER_MS: f64 = 3_000.0;
/// Two waits that are further apart are separate outages, even if the tab was stalled in between.
const STALL_MAX_MS: f64 = 60_000.0;

/// A time in which writes were waiting, and none was acknowledged. Kept runs store it.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outage {
    pub from_ms: f64,
    pub to_ms: f64,
    /// How much of that time no tab observed.
    pub unknown_ms: f64,
    /// Whether a tab was writing just before it, so that it can't have begun earlier.
    pub has_known_start: bool,
    /// Whether an acknowledgement has ended it. Otherwise it still lasts, or the tabs have stopped writing.
    pub is_over: bool,
}

impl Outage {
    /// The downtime that was observed.
    pub fn length_ms(&self) -> f64 {
        self.to_ms - self.from_ms - self.unknown_ms
    }

    /// Whether tabs have observed it from its beginning, and without a gap.
    pub fn is_observed(&self) -> bool {
        self.has_known_start && self.unknown_ms == 0.0
    }

    /// If not, the downtime was at least as long as [`Self::length_ms`].
    pub fn is_exact(&self) -> bool {
        self.is_over && self.is_observed()
    }

    pub fn figure(&self) -> String {
        downtime_figure(self.length_ms(), self.is_exact())
    }
}

/// "0.71 s", or "≥ 0.71 s".
pub fn downtime_figure(ms: f64, is_exact: bool) -> String {
    format!("{}{}", if is_exact { "" } else { "≥ " }, seconds(ms))
}

/// The union of what the tabs have [reported](WriteReport). Recordings store its fields by their names.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Observations {
    /// They are cut at each of the `answers`, so two of them can touch.
    waits: Spans,
    answers: Spans,
    observed: Spans,
    stalls: Spans,
    /// Before this moment, only the answers at the ends of waits are left.
    answers_since_ms: f64,
    /// Before this moment, short waits have been dropped.
    pub(super) thinned_ms: f64,
}

impl Observations {
    pub(super) fn add(&mut self, report: &WriteReport) {
        for answers in &report.answers {
            if let Some(answers) = self.answers.add(*answers) {
                self.cut_waits(answers);
            }
        }
        for &(from_ms, to_ms) in &report.waits {
            self.add_wait((from_ms.max(self.answers_since_ms), to_ms));
        }
        report
            .observed
            .iter()
            .for_each(|span| _ = self.observed.add(*span));
        report
            .stalls
            .iter()
            .for_each(|span| _ = self.stalls.add(*span));
        self.limit();
    }

    /// Adds those of another tab, or those from a file.
    pub(super) fn merge(&mut self, mut other: Self) {
        // Sorting in the spans of an oversized file could take minutes.
        keep_last(&mut other.waits.0, WAITS_MAX);
        keep_last(&mut other.answers.0, ANSWERS_MAX);
        keep_last(&mut other.observed.0, SPANS_MAX);
        keep_last(&mut other.stalls.0, SPANS_MAX);
        let Self {
            waits,
            answers,
            observed,
            stalls,
            ..
        } = other;
        let since_ms = std::mem::take(&mut self.answers_since_ms);
        self.add(&WriteReport {
            waits: waits.0,
            answers: answers.0,
            observed: observed.0,
            stalls: stalls.0,
            ..WriteReport::default()
        });
        self.answers_since_ms = self
            .answers_since_ms
            .max(since_ms)
            .max(other.answers_since_ms);
        self.thinned_ms = self.thinned_ms.max(other.thinned_ms);
    }

    /// A copy without the answers that no longer matter, for a file or for another tab.
    pub(super) fn compact(&self) -> Self {
        let mut copy = self.clone();
        let last_ms = self.answers.0.last().map_or(0.0, |last| last.1);
        // A wait that still lasts will be reported again from its beginning.
        let open_ms = self
            .waits
            .0
            .last()
            .filter(|wait| self.answers.at(wait.1).is_none())
            .map_or(last_ms, |wait| wait.0);
        copy.forget_answers(open_ms.min(last_ms - LATE_MS));
        copy
    }

    fn add_wait(&mut self, wait: Span) {
        if let Some(joined) = self.waits.add(wait) {
            self.cut_waits(joined);
        }
    }

    /// Takes the answers out of the waits that overlap a span.
    fn cut_waits(&mut self, (from_ms, to_ms): Span) {
        let overlapped = self.waits.positions(from_ms, to_ms);
        let waits = self.waits.0[overlapped.clone()].iter();
        let pieces = Vec::from_iter(waits.flat_map(|wait| self.answers.gaps(*wait)));
        self.waits.0.splice(overlapped, pieces);
    }

    fn limit(&mut self) {
        while self.waits.0.len() > WAITS_MAX {
            let old = self.waits.0.len() - WAITS_MAX / 4;
            self.thinned_ms = self.thinned_ms.max(self.waits.0[old].0);
            let mut lengths =
                Vec::from_iter(self.waits.0[..old].iter().map(|wait| wait.1 - wait.0));
            let (_, &mut median_ms, _) = lengths.select_nth_unstable_by(old / 2, f64::total_cmp);
            // Of equally long ones, the oldest go.
            let short = self
                .waits
                .0
                .extract_if(..old, |wait| wait.1 - wait.0 <= median_ms);
            short.take(old / 2).for_each(drop);
        }
        if let Some(excess) = self.answers.0.len().checked_sub(ANSWERS_MAX) {
            self.forget_answers(self.answers.0[excess + ANSWERS_MAX / 2].0);
        }
        keep_last(&mut self.observed.0, SPANS_MAX);
        keep_last(&mut self.stalls.0, SPANS_MAX);
    }

    fn forget_answers(&mut self, before_ms: f64) {
        let touches_wait =
            |&(from_ms, to_ms): &Span| !self.waits.between(from_ms, to_ms).is_empty();
        self.answers
            .0
            .retain(|answers| answers.1 >= before_ms || touches_wait(answers));
        self.answers_since_ms = self.answers_since_ms.max(before_ms);
    }

    pub(super) fn rewind(&mut self, to_ms: f64) {
        for spans in [
            &mut self.waits,
            &mut self.answers,
            &mut self.observed,
            &mut self.stalls,
        ] {
            spans.rewind(to_ms);
        }
        self.answers_since_ms = self.answers_since_ms.min(to_ms);
    }

    pub(super) fn outages(&self, from_ms: f64, to_ms: f64) -> Vec<Outage> {
        let waits = &self.waits.0;
        let mut first = self.waits.positions(from_ms, from_ms).start;
        while first > 0
            && first < waits.len()
            && self.are_one_outage(waits[first - 1], waits[first])
        {
            first -= 1;
        }
        let chains = waits[first..].chunk_by(|one, next| self.are_one_outage(*one, *next));
        let outages = chains.map(|chain| {
            let (from_ms, to_ms) = (chain[0].0, chain[chain.len() - 1].1);
            Outage {
                from_ms,
                to_ms,
                unknown_ms: chain
                    .array_windows()
                    .map(|[one, next]| next.0 - one.1)
                    .sum(),
                has_known_start: self
                    .observed
                    .at(from_ms)
                    .is_some_and(|span| span.0 < from_ms),
                is_over: self.answers.at(to_ms).is_some(),
            }
        });
        let outages = outages.take_while(|outage| outage.from_ms <= to_ms);
        outages
            .filter(|outage| outage.length_ms() >= WAIT_MIN_MS)
            .collect()
    }

    /// Whether only a stalled or closed tab has interrupted the waiting.
    fn are_one_outage(&self, (_, from_ms): Span, (to_ms, _): Span) -> bool {
        let mut unexplained = self.stalls.gaps((from_ms, to_ms));
        to_ms - from_ms <= STALL_MAX_MS
            && unexplained.all(|gap| gap.1 - gap.0 <= TAKEOVER_MS)
            && self.answers.between(from_ms, to_ms).is_empty()
            && self.unknown((from_ms, to_ms)).eq([(from_ms, to_ms)])
    }

    pub(super) fn observed(&self, from_ms: f64, to_ms: f64) -> &[Span] {
        self.observed.between(from_ms, to_ms)
    }

    pub(super) fn unknown(&self, span: Span) -> impl Iterator<Item = Span> {
        self.observed.gaps(span)
    }

    pub(super) fn stalled_ms(&self, from_ms: f64, to_ms: f64) -> f64 {
        let stalls = self.stalls.between(from_ms, to_ms).iter();
        let unknown =
            stalls.flat_map(|stall| self.unknown((stall.0.max(from_ms), stall.1.min(to_ms))));
        unknown.map(|span| span.1 - span.0).sum()
    }
}
