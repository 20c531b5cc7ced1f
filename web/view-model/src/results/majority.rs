//! Finds out how long a cluster had no majority. The recording knows that even if no tab was writing.

use std::collections::VecDeque;

use super::Results;
use super::disks::blocking_disks;
use super::reported::Report;
use super::row::{Effect, Row};
use crate::history::History;
use crate::replay::outage::has_majority;

/// Whether a majority is connected, and can write to its disks.
pub(super) fn can_commit(history: &History, reports: &VecDeque<Report>, at_ms: f64) -> bool {
    has_majority(history, at_ms) && blocking_disks(history, reports, at_ms).is_none()
}

impl Results {
    /// If the majority has returned at this moment, tells the row that had cost it.
    pub(super) fn note_majority(
        &mut self,
        history: &History,
        reports: &VecDeque<Report>,
        at_ms: f64,
    ) {
        if let Some(row) = self.row_without_majority(history, reports, at_ms.next_down())
            && can_commit(history, reports, at_ms)
        {
            self.add_effect(row, at_ms, Effect::MajorityReturned);
        }
    }

    /// The row whose cause has cost the majority, if there has been none ever since, up to a moment.
    pub(super) fn row_without_majority(
        &self,
        history: &History,
        reports: &VecDeque<Report>,
        at_ms: f64,
    ) -> Option<usize> {
        let has_returned = |row: &Row| row.majority_returned_ms().is_some();
        let first = self.newest(has_returned).map_or(0, |row| row + 1);
        let has_cost_it = |row: &Row| {
            row.effects()
                .any(|effect| matches!(effect, Effect::NoMajority | Effect::TooFewDisks { .. }))
                && can_commit(history, reports, row.at_ms.next_down())
        };
        let row = first + self.rows[first..].iter().rposition(has_cost_it)?;
        // A flapping link, or a lesson that gets no rows, can bring a majority back and take it away again without a row.
        let is_steady = !history
            .faults_at(at_ms)
            .iter()
            .any(|link| link.fault.flaps())
            && self
                .series
                .back()
                .is_none_or(|series| *series.end() < self.rows[row].at_ms);
        (is_steady && !can_commit(history, reports, at_ms)).then_some(row)
    }
}

impl Row {
    /// When the majority returned that its cause had cost.
    pub fn majority_returned_ms(&self) -> Option<f64> {
        let returned = self
            .effects
            .iter()
            .find(|(_, effect)| *effect == Effect::MajorityReturned);
        returned.map(|(at_ms, _)| *at_ms)
    }

    /// How long the cluster had no majority because of its cause, once that time is over.
    pub fn without_majority_ms(&self) -> Option<f64> {
        Some(self.majority_returned_ms()? - self.at_ms)
    }
}
