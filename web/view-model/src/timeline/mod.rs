//! The timeline: this tab's writes, the downtime, each node's role and faults, and the rows of the list, on one time axis.
//!
//! [`Timeline`] says what is true of a span of time. [`layout`] places that in a given size, and [`svg`] draws it. The page and
//! the saved picture ([`report`]) show the same drawing.

mod canvas;
mod dots;
pub mod lanes;
pub mod layout;
pub mod marks;
pub mod report;
pub mod svg;

use self::lanes::Lane;
use self::marks::Mark;
use crate::history::History;
use crate::history::writes::{Group, Outage};
use crate::results::row::Row;
use crate::time_bar::axis::Span;
use crate::time_bar::bands::Phase;
use model::experiments::ledger::WAIT_MIN_MS;

pub struct Timeline<'a> {
    pub span: Span,
    /// The moment from which the axis counts, such as the start of a simulation. For times of day, it is 0.
    pub zero_ms: f64,
    pub acknowledged: &'a [Group],
    /// The writes that have failed, or have got no answer in time.
    pub failed: &'a [Group],
    pub outages: Vec<Outage>,
    pub lanes: Vec<Lane>,
    pub marks: Vec<Mark>,
}

impl<'a> Timeline<'a> {
    pub fn new(history: &'a History, rows: &[Row], span: Span) -> Self {
        let Span { from_ms, to_ms } = span;
        let lanes = lanes::lanes(history, span);
        let wins_ms = wins_ms(&lanes, span);
        // A short downtime without an election is just a slow write.
        let is_shaded =
            |outage: &Outage| outage.length_ms() >= WAIT_MIN_MS || has_election(outage, &wins_ms);
        let rows = rows.iter().filter(|row| span.holds(row.at_ms));
        Self {
            span,
            zero_ms: 0.0,
            acknowledged: history.writes.acknowledged(from_ms, to_ms),
            failed: history.writes.failed(from_ms, to_ms),
            outages: Vec::from_iter(history.writes.outages(from_ms, to_ms).filter(is_shaded)),
            lanes,
            marks: rows.map(Mark::new).collect(),
        }
    }

    pub fn has_writes(&self) -> bool {
        !(self.acknowledged.is_empty() && self.failed.is_empty() && self.outages.is_empty())
    }

    /// What the picture shows, for people who can't see it.
    pub fn description(&self) -> String {
        use crate::text::figures::{count, seconds};
        let writes = |groups: &[Group]| groups.iter().map(|group| u64::from(group.writes)).sum();
        if !self.has_writes() {
            return "This tab recorded no writes in this time.".to_owned();
        }
        let longest_ms = self.outages.iter().map(Outage::length_ms).reduce(f64::max);
        let downtime = longest_ms.map_or("No downtime is marked.".to_owned(), |ms| {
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
            format!("{shaded} shaded{which}. The longest took {}.", seconds(ms))
        });
        format!(
            "{} acknowledged, and {} failed or got no answer. {downtime}",
            count(
                writes(self.acknowledged),
                "write of this tab was",
                "writes of this tab were"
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
