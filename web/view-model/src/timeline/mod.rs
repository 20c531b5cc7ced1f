//! The timeline: the writes, the downtime, each node's role and faults, and the rows of the list, on one time axis.
//!
//! [`Timeline`] says what is true of a span of time. [`layout`] places that in a given size, and [`svg`] draws it. The page and
//! the saved picture ([`report`]) show the same drawing. `stack` draws several timelines one above the other.

pub(crate) mod canvas;
mod dots;
pub mod lanes;
pub mod layout;
mod legend;
pub mod marks;
pub mod report;
pub(crate) mod stack;
pub mod svg;

use self::lanes::Lane;
use self::marks::Mark;
use crate::history::History;
use crate::history::writes::{Group, LAG_MAX_MS, Outage};
use crate::results::row::Row;
use crate::text::figures::{count, seconds};
use crate::time_bar::axis::Span;
use crate::time_bar::bands::Phase;

/// Shorter stalls in one picture aren't worth a sentence, in milliseconds.
pub const STALLED_MIN_MS: f64 = 1_000.0;

pub struct Timeline<'a> {
    pub span: Span,
    /// The moment from which the axis counts, such as the start of a simulation. For times of day, it is 0.
    pub zero_ms: f64,
    pub acknowledged: &'a [Group],
    /// The writes that have failed, or have got no answer in time.
    pub failed: &'a [Group],
    pub outages: Vec<Outage>,
    /// The times in which no tab was both writing and awake. It is empty if there are no writes at all.
    pub unknown: Vec<(f64, f64)>,
    /// How much of those times the writing tab was stalled.
    pub stalled_ms: f64,
    /// Whether these are the writes of all tabs.
    pub is_shared: bool,
    pub lanes: Vec<Lane>,
    pub marks: Vec<Mark>,
}

impl<'a> Timeline<'a> {
    pub fn new(history: &'a History, rows: &[Row], span: Span) -> Self {
        let Span { from_ms, to_ms } = span;
        let lanes = lanes::lanes(history, span);
        let wins_ms = wins_ms(&lanes, span);
        let writes = &history.writes;
        let mut outages = writes.outages(from_ms, to_ms);
        outages.retain(|outage| has_election(outage, &wins_ms) || writes.is_notable(outage));
        // The reports about the last moments may be on their way.
        let is_awaited = |&(since_ms, until_ms): &(f64, f64)| {
            until_ms - since_ms < LAG_MAX_MS && writes.observed(until_ms, f64::INFINITY).is_empty()
        };
        let rows = rows.iter().filter(|row| span.holds(row.at_ms));
        let mut timeline = Self {
            span,
            zero_ms: 0.0,
            acknowledged: writes.acknowledged(from_ms, to_ms),
            failed: writes.failed(from_ms, to_ms),
            outages,
            unknown: Vec::new(),
            stalled_ms: writes.stalled_ms(from_ms, to_ms),
            is_shared: writes.is_shared,
            lanes,
            marks: rows.map(Mark::new).collect(),
        };
        if timeline.has_writes() {
            let from_ms = history
                .first_ms()
                .map_or(from_ms, |first_ms| first_ms.max(from_ms));
            timeline.unknown.extend(
                writes
                    .unknown(from_ms, to_ms)
                    .filter(|gap| !is_awaited(gap)),
            );
        }
        timeline
    }

    /// Says whose writes these are, or else why a part of the time is unknown.
    pub fn remark(&self) -> String {
        match (self.stall(), self.is_shared) {
            (Some(stall), _) => stall,
            (None, true) => "These are the writes of all tabs.".to_owned(),
            (None, false) => "These are only this tab's writes.".to_owned(),
        }
    }

    fn stall(&self) -> Option<String> {
        let time = seconds(self.stalled_ms);
        (self.stalled_ms >= STALLED_MIN_MS).then(|| {
            format!(
                "For {time}, nothing was measured, because the writing tab was too busy or frozen."
            )
        })
    }

    pub fn has_writes(&self) -> bool {
        !(self.acknowledged.is_empty() && self.failed.is_empty() && self.outages.is_empty())
    }

    /// What the picture shows, for people who can't see it.
    pub fn description(&self) -> String {
        let writes = |groups: &[Group]| groups.iter().map(|group| u64::from(group.writes)).sum();
        if !self.has_writes() {
            return "No writes were recorded in this time.".to_owned();
        }
        let longest = self
            .outages
            .iter()
            .max_by(|one, other| one.length_ms().total_cmp(&other.length_ms()));
        let downtime = longest.map_or("No downtime is marked.".to_owned(), |longest| {
            let wins_ms = wins_ms(&self.lanes, self.span);
            let elected = self.outages.iter().filter(|it| has_election(it, &wins_ms));
            // On a slow disk, there are many short ones, which the rows of elections don't count.
            let which = match (elected.count(), self.outages.len()) {
                (some, all) if some < all && some > 0 => {
                    format!(", {some} of them with an election")
                }
                _ => String::new(),
            };
            let shaded = count(self.outages.len() as u64, "downtime is", "downtimes are");
            let at_least = if longest.is_exact() { "" } else { "at least " };
            format!(
                "{shaded} shaded{which}. The longest took {at_least}{}.",
                seconds(longest.length_ms())
            )
        });
        let whose = if self.is_shared { "" } else { " of this tab" };
        let stall = self
            .stall()
            .map(|stall| format!(" {stall}"))
            .unwrap_or_default();
        format!(
            "{} acknowledged, and {} failed or got no answer. {downtime}{stall}",
            count(
                writes(self.acknowledged),
                &format!("write{whose} was"),
                &format!("writes{whose} were")
            ),
            writes(self.failed),
        )
    }
}

/// When a node became leader within the span. A paused leader that goes on has won nothing.
fn wins_ms(lanes: &[Lane], span: Span) -> Vec<f64> {
    let changes = lanes.iter().flat_map(|lane| lane.phases.array_windows());
    let wins = changes.filter(|[before, next]| {
        matches!(next.what, Phase::Leads { .. }) && before.what != Phase::Paused
    });
    let times = wins.map(|[_, leads]| leads.from_ms);
    Vec::from_iter(times.filter(|ms| *ms > span.from_ms))
}

fn has_election(outage: &Outage, wins_ms: &[f64]) -> bool {
    let during = outage.from_ms..=outage.to_ms;
    wins_ms.iter().any(|ms| during.contains(ms))
}

#[cfg(test)]
mod tests;
