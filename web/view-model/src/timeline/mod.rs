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
        let phases = lanes.iter().flat_map(|lane| &lane.phases);
        let leads = phases.filter(|phase| matches!(phase.what, Phase::Leads { .. }));
        let wins_ms = Vec::from_iter(leads.map(|phase| phase.from_ms).filter(|ms| *ms > from_ms));
        // A short downtime without an election is just a slow write.
        let is_shaded = |outage: &Outage| {
            let during = outage.from_ms..=outage.to_ms;
            outage.length_ms() >= WAIT_MIN_MS || wins_ms.iter().any(|ms| during.contains(ms))
        };
        let rows = rows.iter().filter(|row| span.holds(row.at_ms));
        Self {
            span,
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
            return "This tab made no writes in this time.".to_owned();
        }
        let longest_ms = self.outages.iter().map(Outage::length_ms).reduce(f64::max);
        let downtime = longest_ms.map_or("No downtime is marked.".to_owned(), |ms| {
            let times = count(self.outages.len() as u64, "time", "times");
            format!(
                "Writes stopped {times}. The longest downtime was {}.",
                seconds(ms)
            )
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

#[cfg(test)]
mod tests;
