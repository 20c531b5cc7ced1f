//! Makes rows from the inputs, which have what the recording lacks.

use std::collections::VecDeque;
use std::sync::Arc;

use super::disks::blocking_disks;
use super::row::{Cause, Down, Effect, Experiment, Members, SeriesKind};
use super::words::changed_settings;
use super::{LATE_INPUT_MS, ONE_CAUSE_MS, REPORTS_MAX, Results, SERIES_MAX};
use crate::history::History;
use crate::replay::outage::leader_at;
use crate::settings::labels::idle_heartbeat_ms;
use crate::write_result::UnansweredWrite;
use model::recording::event::Occurrence;
use model::recording::point::{Ending, NodeEvent, What};
use model::settings::Settings;
use model::{DiskFault, DiskFaultKind};

#[derive(Debug)]
pub(super) struct Report {
    pub at_ms: f64,
    what: Reported,
}

#[derive(Debug)]
enum Reported {
    /// It gets a row as it is.
    Cause(Cause),
    /// A tab has begun to end the node.
    Down(u64, Down),
    /// The worker of this epoch has ended the node by itself.
    GaveUp {
        node: u64,
        epoch: u64,
        how: Down,
    },
    /// A tab has restarted the node, and nobody had asked for that.
    Revived(u64),
    Members(Members),
    /// The series that began at this time has ended.
    SeriesEnded(f64, Effect),
}

/// The time in which faults get no rows of their own. It ends at infinity while the series runs.
pub(super) type Series = std::ops::RangeInclusive<f64>;

impl Report {
    pub fn cause(at_ms: f64, cause: Cause) -> Self {
        let what = Reported::Cause(cause);
        Self { at_ms, what }
    }

    /// Whether it changes the election timeout, or how often an idle leader sends a heartbeat.
    pub fn changes_timing(&self) -> bool {
        let timing = |settings: &Settings| (settings.timeout_ms(), idle_heartbeat_ms(settings));
        matches!(&self.what, Reported::Cause(Cause::Settings { before, after, .. }) if timing(before) != timing(after))
    }

    /// The fault that it gives this node's disk.
    pub fn disk_fault_of(&self, id: u64) -> Option<DiskFault> {
        match self.what {
            Reported::Cause(Cause::Disk { node, fault }) if node == id => Some(fault),
            _ => None,
        }
    }

    pub fn is_revival_of(&self, id: u64) -> bool {
        matches!(self.what, Reported::Revived(node) if node == id)
    }
}

impl Results {
    pub(super) fn report(&mut self, report: Report) {
        self.changed_ms = self.changed_ms.min(report.at_ms - LATE_INPUT_MS);
        let position = self.reports.partition_point(|it| it.at_ms <= report.at_ms);
        self.reports.insert(position, report);
        if self.reports.len() > REPORTS_MAX {
            self.reports.pop_front();
        }
    }

    pub(super) fn on_occurrence(&mut self, at_ms: f64, node: u64, what: &Occurrence) {
        let gave_up = |epoch, how| Reported::GaveUp { node, epoch, how };
        let what = match what.clone() {
            // The recording lacks the cause if a node crashes before its first report.
            Occurrence::Crashed => Reported::Down(node, Down::Ended(Ending::Crashed)),
            Occurrence::Stopped => Reported::Down(node, Down::Ended(Ending::Stopped)),
            Occurrence::HandedOver => Reported::Down(node, Down::Moved),
            Occurrence::Failed { problem, epoch } => match epoch {
                Some(epoch) => gave_up(epoch, Down::Failed(problem)),
                None => Reported::Cause(Cause::StartFailed { node, problem }),
            },
            Occurrence::Overslept {
                ms,
                epoch: Some(epoch),
            } => gave_up(epoch, Down::Frozen(ms)),
            Occurrence::Revived | Occurrence::Restarted | Occurrence::TabReloaded(_) => {
                Reported::Revived(node)
            }
            // A busy node doesn't record its changes of members.
            Occurrence::Members {
                index,
                voters,
                learners,
                ..
            } => Reported::Members(Members {
                index,
                voters,
                learners,
            }),
            Occurrence::Disk(fault) => Reported::Cause(Cause::Disk { node, fault }),
            Occurrence::Corrupted { what, at } => {
                Reported::Cause(Cause::Corrupted { node, what, at })
            }
            Occurrence::Archive(state) => Reported::Cause(Cause::Archive(state)),
            Occurrence::Restored { nodes, index } => {
                Reported::Cause(Cause::Restored { nodes, index })
            }
            Occurrence::CounterStopped => Reported::Cause(Cause::CounterStopped),
            Occurrence::HealedByReload => {
                // It happens while the tab joins, and would be too early for a row.
                self.add_at_once(at_ms, Cause::HealedByReload);
                return;
            }
            _ => return,
        };
        if !self.is_in_series(at_ms) {
            self.report(Report { at_ms, what });
        }
    }

    /// The row gets the time at which the node took the snapshot, unless the recording doesn't have that yet.
    pub(super) fn on_snapshot(&mut self, at_ms: f64, node: u64, index: u64, history: &History) {
        let taken = What::Event(NodeEvent::SnapshotTaken { index });
        let point = history
            .points
            .until(at_ms)
            .find(|it| it.node == node && it.what == taken);
        let cause = Cause::Snapshot { node, index };
        if self.rows.iter().all(|row| row.cause != cause) {
            self.report(Report::cause(point.map_or(at_ms, |it| it.at_ms), cause));
        }
    }

    pub(super) fn on_settings(
        &mut self,
        at_ms: f64,
        after: Arc<Settings>,
        experiment: Option<Experiment>,
    ) {
        let before = self.settings.replace(after.clone());
        if matches!(experiment, Some(Experiment::Restores(_)))
            && self.forget_idle_experiment(&after)
        {
            return;
        }
        if let Some(before) = before.filter(|before| *before != after) {
            let cause = Cause::Settings {
                before,
                after,
                experiment,
            };
            self.report(Report::cause(at_ms, cause));
        }
    }

    /// Removes the last change of settings if it was an experiment's, is now undone, and nothing has happened since.
    fn forget_idle_experiment(&mut self, now: &Arc<Settings>) -> bool {
        let is_idle = |report: &mut Report| {
            let is_undone = matches!(&report.what, Reported::Cause(Cause::Settings { before, experiment: Some(Experiment::Sets(_)), .. }) if before == now);
            is_undone && self.rows.iter().all(|row| row.at_ms <= report.at_ms)
        };
        let forgotten = self.reports.pop_back_if(is_idle);
        forgotten
            .inspect(|report| self.changed_ms = self.changed_ms.min(report.at_ms))
            .is_some()
    }

    /// The settings in force at a moment.
    pub(super) fn settings_at(
        &self,
        at_ms: f64,
        reports: &VecDeque<Report>,
    ) -> Option<Arc<Settings>> {
        let mut later = reports.iter().filter(|report| report.at_ms > at_ms);
        let before_next_change = later.find_map(|report| match &report.what {
            Reported::Cause(Cause::Settings { before, .. }) => Some(before),
            _ => None,
        });
        before_next_change.or(self.settings.as_ref()).cloned()
    }

    pub(super) fn on_series(&mut self, at_ms: f64, kind: Option<SeriesKind>) {
        match (self.is_in_series(f64::INFINITY), kind) {
            (false, Some(kind)) => {
                if self.series.len() == SERIES_MAX {
                    self.series.pop_front();
                }
                self.series.push_back(at_ms..=f64::INFINITY);
                self.report(Report::cause(at_ms, Cause::Series(kind)));
            }
            (true, None) => self.end_series(at_ms, Effect::Gone),
            _ => {}
        }
    }

    pub(super) fn end_series(&mut self, at_ms: f64, how: Effect) {
        if let Some(series) = self.series.back_mut() {
            let began_ms = *series.start();
            let at_ms = at_ms.max(began_ms);
            *series = began_ms..=at_ms;
            let what = Reported::SeriesEnded(began_ms, how);
            self.report(Report { at_ms, what });
        }
    }

    pub(super) fn is_in_series(&self, at_ms: f64) -> bool {
        self.series.iter().any(|series| series.contains(&at_ms))
    }

    pub(super) fn on_write(&mut self, write: UnansweredWrite) {
        let row = self.newest(
            |row| matches!(&row.cause, Cause::Write(known) if known.number == write.number),
        );
        match row {
            Some(row) => self.rows[row].cause = Cause::Write(write),
            // An open write may be from before a reload.
            None if write.at_ms >= self.since_ms || write.is_open() => {
                self.add_at_once(write.at_ms, Cause::Write(write));
            }
            None => {}
        }
    }

    /// Adds a row that [`Results::update`] never takes back.
    fn add_at_once(&mut self, at_ms: f64, cause: Cause) {
        let reports = std::mem::take(&mut self.reports);
        self.add(at_ms, cause, &reports);
        self.reports = reports;
        self.limit();
    }

    pub(super) fn read_report(
        &mut self,
        report: &Report,
        history: &History,
        reports: &VecDeque<Report>,
    ) {
        let at_ms = report.at_ms;
        let epoch_at = |node| Some(history.points.lanes.at(node, at_ms)?.position.epoch);
        match &report.what {
            // The endurance run sets its own conditions.
            Reported::Cause(Cause::Settings {
                experiment: Some(_),
                ..
            }) if self.is_in_series(at_ms) => {}
            Reported::Cause(Cause::Settings { before, after, .. })
                if changed_settings(before, after).is_empty() => {}
            Reported::Cause(cause @ Cause::Disk { node, fault })
                if fault.kind() == Some(DiskFaultKind::Hung) =>
            {
                let row = self.add(at_ms, cause.clone(), reports);
                let blocking = blocking_disks(history, reports, at_ms);
                if let Some(hung) = blocking.filter(|hung| hung.contains(node)) {
                    self.add_effect(row, at_ms, Effect::TooFewDisks { hung });
                } else if leader_at(history, at_ms) == Some(*node) {
                    self.add_effect(row, at_ms, Effect::LeaderHangs);
                }
            }
            Reported::Cause(cause) => {
                self.add(at_ms, cause.clone(), reports);
                self.note_majority(history, reports, at_ms);
            }
            // This must not change the row of an earlier end.
            Reported::Down(node, _) if !was_running(history, *node, at_ms) => {}
            // Only the recording has the order of crashes within a millisecond, on which their consequences depend.
            Reported::Down(node, Down::Ended(Ending::Crashed))
                if is_crash_recorded(history, *node, at_ms) => {}
            // A worker that another one has replaced says nothing about the node.
            Reported::GaveUp { node, epoch, .. } if epoch_at(*node) != Some(*epoch) => {}
            Reported::Down(node, how) | Reported::GaveUp { node, how, .. } => {
                self.add_down(at_ms, *node, how.clone(), history, reports);
            }
            Reported::Members(members) => {
                self.add_members(at_ms, members.clone(), history, reports);
            }
            Reported::SeriesEnded(began_ms, how) => {
                if let Some(row) = self
                    .newest(|row| matches!(row.cause, Cause::Series(_)) && row.at_ms == *began_ms)
                {
                    self.add_effect(row, at_ms, how.clone());
                }
            }
            Reported::Revived(_) => {}
        }
    }
}

/// Whether the recording has a node running when its tab begins to end it. Both can have the same millisecond.
fn was_running(history: &History, node: u64, at_ms: f64) -> bool {
    let known = history.points.lanes.at(node, at_ms);
    known.is_some_and(|known| match known.ending {
        None => true,
        Some(Ending::Unknown) => at_ms - known.at_ms < ONE_CAUSE_MS && !known.is_wiped,
        Some(_) => false,
    })
}

/// Whether the recording says that a node which runs at this moment ends with a crash.
fn is_crash_recorded(history: &History, node: u64, at_ms: f64) -> bool {
    let mut later = history.points.lanes.after(node, at_ms);
    later.find_map(|known| known.ending) == Some(Ending::Crashed)
}
