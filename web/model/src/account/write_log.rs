//! Summarizes the writes of one tab. A few times a second, the tab sends that summary to all tabs, including itself.
//!
//! All times are in milliseconds on the recording's clock, which is Unix time or the time of a simulation.

use serde::{Deserialize, Serialize};

use super::write_group::Group;
use crate::experiments::ledger::writes::Waits;

/// How often a tab reports while it writes.
pub const REPORT_EVERY_MS: f64 = 250.0;
/// Every write has to wait a little. A shorter time without an acknowledgement isn't reported.
pub const WAIT_MIN_MS: f64 = 15.0;
/// *Keep writing* makes at least one write a second. So a tab was writing if its writes were at most this far apart.
pub const PAUSE_MAX_MS: f64 = 2_000.0;
/// A write that fails sooner than this was refused. That alone doesn't show that the cluster was down.
const REFUSAL_MS: f64 = 1_000.0;
/// Once a report has this many groups, writes that began within [`GROUP_MS`] share one.
const SINGLE_WRITES_MAX: usize = 256;
const GROUP_MS: f64 = 4.0;
/// A report with this many groups is due at once.
const GROUPS_MAX: usize = 2_048;

/// A time, by its first and its last moment.
pub type Span = (f64, f64);

/// What has become of a tab's writes since its last report. A wait that still lasts is repeated from its beginning.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct WriteReport {
    pub acknowledged: Vec<Group>,
    /// The writes that have failed, or have got no answer in time.
    pub failed: Vec<Group>,
    /// When acknowledgements arrived. Those that are less than [`WAIT_MIN_MS`] apart share a span.
    pub answers: Vec<Span>,
    /// When a write to the cluster was waiting, and the tab got no acknowledgement.
    pub waits: Vec<Span>,
    /// When the tab was writing and awake, so that it would have noticed a downtime.
    pub observed: Vec<Span>,
    /// When the tab had a write in flight, but was too busy to notice an answer, or was frozen.
    pub stalls: Vec<Span>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    Cluster,
    /// A write that must go to a particular node tests that node, and so starts no downtime.
    Node,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteEnd {
    Acknowledged,
    /// It was refused, or has got no answer in time.
    Failed,
    /// Nobody waits for its answer any more.
    Abandoned,
}

/// Call [`Self::advance`] before each other method.
#[derive(Debug, Default)]
pub struct WriteLog {
    report: WriteReport,
    now_ms: f64,
    /// How many writes to the cluster have no answer yet.
    pending: u64,
    /// Knows when the present wait began. *Measure* finds its downtimes with the same type.
    waits: Waits,
    /// Until when a write was waiting, and up to when that has been reported.
    waited_ms: f64,
    reported_ms: f64,
    acknowledged_ms: Option<f64>,
}

impl WriteLog {
    /// Lets time pass. While a write is pending, a longer step than `silence_max_ms` means that the tab was stalled.
    pub fn advance(&mut self, now_ms: f64, silence_max_ms: f64) {
        // Recordings store these times as decimals, which eighths of a millisecond survive.
        let now_ms = (now_ms * 8.0).floor() / 8.0;
        let last_ms = std::mem::replace(&mut self.now_ms, now_ms);
        if self.pending == 0 {
            if now_ms - self.waited_ms > PAUSE_MAX_MS {
                self.waits.stop();
            }
        } else if now_ms - last_ms > silence_max_ms {
            self.report.stalls.push((last_ms, now_ms));
            self.end_wait();
        }
        self.waits.tick(now_ms);
        self.keep_waiting();
    }

    pub fn on_sent(&mut self, target: Target) {
        if target == Target::Node {
            return;
        }
        if let Some(last_ms) = self
            .acknowledged_ms
            .take()
            .filter(|ms| self.now_ms - ms <= PAUSE_MAX_MS)
        {
            extend(&mut self.report.observed, (last_ms, self.now_ms), 0.0);
        }
        self.pending += 1;
        self.keep_waiting();
    }

    pub fn on_end(&mut self, target: Target, sent_ms: f64, end: WriteEnd) {
        let (now_ms, is_to_cluster) = (self.now_ms, target == Target::Cluster);
        let write = Group::of_one(sent_ms, now_ms - sent_ms);
        self.pending = self.pending.saturating_sub(is_to_cluster.into());
        if end == WriteEnd::Acknowledged {
            add(&mut self.report.acknowledged, write);
            if let Some(wait) = self.short_wait() {
                extend(&mut self.report.observed, wait, 0.0);
            }
            self.end_wait();
            extend(&mut self.report.answers, (now_ms, now_ms), WAIT_MIN_MS);
            extend(&mut self.report.observed, (now_ms, now_ms), 0.0);
            self.acknowledged_ms = Some(now_ms);
            return self.keep_waiting();
        }
        if end == WriteEnd::Failed {
            add(&mut self.report.failed, write);
        }
        // After a timeout, the wait goes on if the next write follows soon.
        let is_refused = self
            .waits
            .since_ms()
            .is_some_and(|ms| now_ms - ms < REFUSAL_MS);
        if is_to_cluster && self.pending == 0 && (is_refused || end == WriteEnd::Abandoned) {
            self.end_wait();
        } else {
            self.report_wait();
        }
    }

    /// Whether a later [`Self::take`] may have something to report, even if no further write begins.
    pub fn is_active(&self) -> bool {
        self.pending > 0 || self.report != WriteReport::default()
    }

    pub fn is_full(&self) -> bool {
        self.report.acknowledged.len() + self.report.failed.len() >= GROUPS_MAX
    }

    /// Returns what hasn't been reported yet, if anything.
    pub fn take(&mut self) -> Option<WriteReport> {
        self.report_wait();
        Some(std::mem::take(&mut self.report)).filter(|report| *report != WriteReport::default())
    }

    /// Forgets everything except for the number of pending writes, because a simulation has gone to another moment.
    pub fn jump(&mut self, now_ms: f64) {
        *self = Self {
            pending: self.pending,
            now_ms,
            ..Self::default()
        };
    }

    fn keep_waiting(&mut self) {
        if self.pending > 0 {
            self.waits.on_sent(self.now_ms);
            self.waited_ms = self.now_ms;
        }
    }

    fn end_wait(&mut self) {
        self.report_wait();
        self.waits.stop();
    }

    /// The present wait, if it is too short to be reported.
    ///
    /// It only counts as observed if an acknowledgement ends it. Otherwise a tab that wakes for an instant between two stalls would
    /// seem to have seen the end of an outage.
    fn short_wait(&self) -> Option<Span> {
        let since_ms = self.waits.since_ms()?;
        (self.waited_ms - since_ms < WAIT_MIN_MS).then_some((since_ms, self.waited_ms))
    }

    fn report_wait(&mut self) {
        let is_due = self.waited_ms > self.reported_ms && self.short_wait().is_none();
        let Some(since_ms) = self.waits.since_ms().filter(|_| is_due) else {
            return;
        };
        let wait = (since_ms, self.waited_ms);
        self.reported_ms = self.waited_ms;
        extend(&mut self.report.observed, wait, 0.0);
        self.report.waits.pop_if(|last| last.0 == wait.0);
        self.report.waits.push(wait);
    }
}

/// Adds a span, which joins the last one unless it begins more than `gap_ms` after that.
fn extend(spans: &mut Vec<Span>, (from_ms, to_ms): Span, gap_ms: f64) {
    match spans.last_mut() {
        Some(last) if from_ms <= last.1 || from_ms - last.1 < gap_ms => {
            *last = (last.0.min(from_ms), last.1.max(to_ms))
        }
        _ => spans.push((from_ms, to_ms)),
    }
}

fn add(groups: &mut Vec<Group>, write: Group) {
    let is_crowded = groups.len() >= SINGLE_WRITES_MAX;
    match groups.last_mut() {
        Some(last) if is_crowded && (write.from_ms - last.from_ms).abs() <= GROUP_MS => {
            last.add(&write)
        }
        _ => groups.push(write),
    }
}
