//! The list *What happened*. Each row is a cause, such as a fault or a changed setting, with its consequences.
//!
//! [`Results`] is a state machine. Its rows come from two sources:
//!
//! - the recording, which [`recorded`] reads
//! - [`Input`]s for what the recording lacks, which [`reported`] reads
//!
//! Both can arrive late. So [`Results::update`] takes back everything since the earliest change, and reads both sources again
//! from there, in the order of time. [`words`] turns a [`Row`] into sentences, and [`markdown`] the whole list into text.
//!
//! Elections that repeat share a row, which names their [`culprit`]s and adds up their [`downtime`]. A recording keeps its rows in [`saved`] form.

pub mod conditions;
mod culprit;
mod disks;
pub mod downtime;
mod election;
mod election_words;
mod label;
mod latency;
pub mod links;
mod majority;
pub mod markdown;
pub mod numbers;
mod recorded;
mod reported;
pub mod row;
pub mod saved;
pub mod words;

use std::collections::VecDeque;
use std::sync::Arc;

use self::downtime::Downtime;
use self::numbers::Dropped;
use self::reported::{Report, Series};
use self::row::{Cause, Effect, Experiment, Row, RowId, SeriesKind};
use crate::history::History;
use crate::history::moment::PRESENT;
use crate::write_result::UnansweredWrite;
use model::recording::event::Occurrence;
use model::settings::Settings;

/// How many rows the list keeps. Older ones are dropped.
pub const ROWS_MAX: usize = 100;
/// How many inputs are kept for reading them again.
const REPORTS_MAX: usize = 4 * ROWS_MAX;
const SERIES_MAX: usize = 16;
/// The recorded events of one cause, such as the ends of a tab's nodes, are at most this many milliseconds apart.
const ONE_CAUSE_MS: f64 = 1.0;
/// An input can explain a recorded event that came this many milliseconds before it.
const LATE_INPUT_MS: f64 = 2_000.0;

/// Something that the recording doesn't have.
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// The tab has joined the cluster. What has happened until now gets no row.
    Joined,
    /// A tab or a node has reported something about this node, or about the cluster if the id is 0.
    Occurred(u64, Arc<Occurrence>),
    /// These settings are now in force, apart from a measurement's.
    Settings {
        settings: Arc<Settings>,
        experiment: Option<Experiment>,
    },
    /// The series of faults that runs now, in any tab.
    Series(Option<SeriesKind>),
    /// The tab of a series has reported that it ended at the input's time. This tab may have noticed that end already.
    SeriesEnded,
    /// A node has taken a snapshot, because the visitor asked for one.
    SnapshotTaken { node: u64, index: u64 },
    /// One of the visitor's writes has ended without an answer, or its outcome has changed.
    Write(UnansweredWrite),
    /// A simulation has gone to another moment, which has these settings. What came after the input's time never happened.
    Jumped(Arc<Settings>),
    /// Removes all rows, except those of writes that are still open.
    Clear,
}

#[derive(Debug)]
pub struct Results {
    /// Oldest first.
    rows: Vec<Row>,
    /// The rows that were dropped last.
    dropped: VecDeque<Dropped>,
    /// Oldest first.
    reports: VecDeque<Report>,
    series: VecDeque<Series>,
    /// `None` for a saved recording and for etcd.
    settings: Option<Arc<Settings>>,
    /// Earlier causes get no row. All times are in Unix milliseconds.
    since_ms: f64,
    /// When the tab joined the cluster, or the visitor last cleared the list.
    began_ms: f64,
    /// Whether `began_ms` is the latter.
    was_cleared: bool,
    /// From when on the rows must be made again.
    changed_ms: f64,
    /// The rows that [`Self::update`] has taken back. A row that is made again gets its old id.
    taken_back: Vec<Row>,
    last_id: RowId,
}

impl Results {
    /// A list that waits for [`Input::Joined`].
    pub fn new(settings: Option<Arc<Settings>>) -> Self {
        Self {
            rows: Vec::new(),
            dropped: VecDeque::new(),
            reports: VecDeque::new(),
            series: VecDeque::new(),
            settings,
            since_ms: f64::INFINITY,
            began_ms: 0.0,
            was_cleared: false,
            changed_ms: f64::INFINITY,
            taken_back: Vec::new(),
            last_id: RowId::default(),
        }
    }

    /// The rows of a recording that doesn't have its own: one from an older build, or another program's trace.
    pub fn of_recording(history: &History) -> Self {
        let mut results = Self {
            since_ms: f64::NEG_INFINITY,
            ..Self::new(None)
        };
        results.update(history, Some(f64::NEG_INFINITY));
        results
    }

    /// Oldest first.
    pub fn rows(&self) -> &[Row] {
        &self.rows
    }

    /// The rows without anything that came after a moment.
    pub fn rows_until(&self, to_ms: f64, history: &History) -> Vec<Row> {
        let mut rows = self.rows[..self.rows.partition_point(|row| row.at_ms <= to_ms)].to_vec();
        for row in &mut rows {
            row.effects.retain(|(at_ms, _)| *at_ms <= to_ms);
            row.downtime.outages.retain(|outage| outage.to_ms <= to_ms);
        }
        let mut writes = history.writes.clone();
        writes.rewind(to_ms);
        let without_majority = self.row_without_majority(history, &self.reports, to_ms);
        downtime::update(&mut rows, &writes, without_majority);
        rows
    }

    /// From when on the list shows what has happened. A link repeats the actions of the same time.
    pub fn began_ms(&self) -> f64 {
        self.began_ms
    }

    /// When the visitor last cleared the list. The timeline leaves out what was before, because no row explains it.
    pub fn cleared_ms(&self) -> Option<f64> {
        self.was_cleared.then_some(self.began_ms)
    }

    /// Whether an input only repeats the settings in force, or the fact that a series of faults runs or doesn't run.
    pub fn knows(&self, input: &Input) -> bool {
        match input {
            Input::Settings { settings, .. } => self.settings.as_ref() == Some(settings),
            Input::Series(kind) => kind.is_some() == self.is_in_series(f64::INFINITY),
            _ => false,
        }
    }

    /// Takes an input. This is cheap, because the rows only follow with the next [`Self::update`].
    pub fn handle(&mut self, mut at_ms: f64, input: Input, history: &History) {
        // A simulation's clock may stand still, so its time alone would put the input before what has just been recorded.
        if history.is_fine && !matches!(input, Input::Jumped(_) | Input::Write(_)) {
            at_ms = at_ms.max(history.points.last_ms().next_up());
        }
        match input {
            Input::Joined => {
                (self.since_ms, self.began_ms) = (at_ms, at_ms);
                self.changed_ms = at_ms;
            }
            Input::Series(kind) => self.on_series(at_ms, kind),
            Input::SeriesEnded => self.end_series(at_ms, Effect::Ended),
            Input::Write(write) => self.on_write(write),
            Input::Jumped(settings) => {
                self.rows.retain(|row| row.at_ms <= at_ms);
                for row in &mut self.rows {
                    row.downtime.outages.retain(|outage| outage.to_ms <= at_ms);
                }
                self.reports.retain(|report| report.at_ms <= at_ms);
                self.settings = Some(settings);
                self.since_ms = self.since_ms.min(at_ms);
                self.began_ms = self.began_ms.min(at_ms);
                self.changed_ms = self.changed_ms.min(at_ms);
            }
            Input::Clear => {
                (self.began_ms, self.was_cleared) = (at_ms, true);
                let ends_ms = self.rows.iter().map(|row| row.last_ms().next_up());
                self.since_ms = ends_ms.fold(self.since_ms, f64::max);
                // The visitor must still learn what becomes of these.
                self.rows
                    .retain(|row| matches!(&row.cause, Cause::Write(write) if write.is_open()));
                self.dropped.clear();
                self.renumber(0);
            }
            Input::Settings {
                settings,
                experiment,
            } => self.on_settings(at_ms, settings, experiment),
            Input::Occurred(node, what) => self.on_occurrence(at_ms, node, &what),
            Input::SnapshotTaken { node, index } => {
                self.on_snapshot(at_ms, node, index, history);
            }
        }
    }

    /// Brings the rows up to date. `recorded_ms` is the earliest moment at which the recording has changed since the last call.
    pub fn update(&mut self, history: &History, recorded_ms: Option<f64>) {
        let changed_ms = std::mem::replace(&mut self.changed_ms, f64::INFINITY);
        let from_ms = changed_ms.min(recorded_ms.map_or(f64::INFINITY, |ms| ms - ONE_CAUSE_MS));
        // Rows can't be made again from events that the recording has dropped.
        let from_ms = from_ms
            .max(self.since_ms)
            .max(history.points.dropped_ms().next_up());
        self.take_back(from_ms);
        let reports = std::mem::take(&mut self.reports);
        let mut unread = reports.iter().filter(|it| it.at_ms >= from_ms).peekable();
        for point in history.points.after(from_ms.next_down()) {
            while let Some(report) = unread.next_if(|report| report.at_ms <= point.at_ms) {
                self.read_report(report, history, &reports);
            }
            if !self.is_in_series(point.at_ms) {
                self.read_point(point, history, &reports);
            }
        }
        unread.for_each(|report| self.read_report(report, history, &reports));
        self.reports = reports;
        self.taken_back.clear();
        self.limit();
        let without_majority = self.row_without_majority(history, &self.reports, PRESENT);
        downtime::update(&mut self.rows, &history.writes, without_majority);
        latency::update(&mut self.rows, &history.writes);
    }

    /// Removes the rows and the consequences from a moment on. Those that [`Self::handle`] has added itself stay.
    fn take_back(&mut self, from_ms: f64) {
        let is_read_again = |row: &mut Row| {
            row.at_ms >= from_ms && !matches!(row.cause, Cause::Write(_) | Cause::HealedByReload)
        };
        self.taken_back = self.rows.extract_if(.., is_read_again).collect();
        for row in &mut self.rows {
            row.effects.retain(|(at_ms, _)| *at_ms < from_ms);
        }
        self.dropped.retain(|old| old.at_ms < from_ms);
        self.renumber(self.rows.partition_point(|row| row.at_ms < from_ms));
    }

    /// Adds a row in its place, and returns its position.
    fn add(&mut self, at_ms: f64, cause: Cause, reports: &VecDeque<Report>) -> usize {
        let is_same = |old: &Row| old.cause.is_like(&cause);
        let id = match self.taken_back.iter().position(is_same) {
            Some(position) => self.taken_back.remove(position).id,
            None => self.last_id.advance(),
        };
        self.limit();
        let position = self.rows.partition_point(|row| row.at_ms <= at_ms);
        let row = Row {
            id,
            number: 0,
            at_ms,
            cause,
            effects: Vec::new(),
            downtime: Downtime::default(),
            latency: None,
            settings: self.settings_at(at_ms, reports),
        };
        self.rows.insert(position, row);
        self.renumber(position);
        position
    }

    /// Adds a consequence to the row at this position, unless the row has it already.
    fn add_effect(&mut self, row: usize, at_ms: f64, effect: Effect) {
        let row = &mut self.rows[row];
        if row.effects().all(|known| *known != effect) {
            row.effects.push((at_ms, effect));
        }
    }

    /// The position of the newest row that meets a condition.
    fn newest(&self, is_wanted: impl Fn(&Row) -> bool) -> Option<usize> {
        self.rows.iter().rposition(is_wanted)
    }
}

#[cfg(test)]
mod tests;
