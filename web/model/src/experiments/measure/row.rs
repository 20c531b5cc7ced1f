//! The results. Scripts get these types and the browser stores them, so a new field needs a default.

use serde::{Deserialize, Serialize};

use super::conditions::Conditions;
use super::plan::Question;
use crate::experiments::fault::Failure;
use crate::experiments::ledger::writes::Writes;
use crate::experiments::load::latencies::Latencies;

/// A row ends after this many trials whose writes resumed only with the repair, unless a question compares it with others.
/// Any row ends after one trial whose writes didn't resume at all.
const UNRECOVERED_MAX: usize = 2;

/// Why a trial doesn't count.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Discarded {
    LateTimer,
    /// Another node failed, or somebody changed the fault or the conditions.
    Disturbed,
    NotInjected,
    /// A load or *Keep writing* ran beside it.
    Load,
}

/// Why a row has fewer trials than planned.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Ending {
    Stopped,
    SettingChanged,
    Unrecovered,
    LostWrite,
    Failed,
}

/// Where the time went of the wait that an election ended.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Election {
    pub until_campaign_ms: u64,
    pub election_ms: u64,
    pub rest_ms: u64,
    pub winner: u64,
    pub term: u64,
}

impl Election {
    pub fn wait_ms(self) -> u64 {
        self.until_campaign_ms + self.election_ms + self.rest_ms
    }
}

/// The result of one trial.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Outcome {
    /// When the fault began, and the node that had it.
    pub at_ms: f64,
    pub node: u64,
    /// `None` if writes didn't flow again while the fault lasted.
    pub wait_ms: Option<u64>,
    pub until_repaired: bool,
    /// Whether a page restarted the node by itself.
    pub revived: bool,
    pub discarded: Option<Discarded>,
    pub election: Option<Election>,
    pub acknowledged: u64,
    pub failed: u64,
    /// The longest wait from the repair until the cluster worked again. `None` if that wasn't seen.
    pub wait_after_repair_ms: Option<u64>,
    /// Whether writes didn't flow after the repair either.
    #[serde(default)]
    pub outlasted_repair: bool,
    /// How many terms began, during the fault and after it.
    pub elections: Option<u64>,
    pub p50_ms: Option<f64>,
    pub p99_ms: Option<f64>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Row {
    /// When its measurement began, and its place in that. Together they identify it.
    pub started_ms: u64,
    pub place: usize,
    pub cluster: String,
    /// How many tabs had nodes at first.
    pub tabs: usize,
    pub failure: Failure,
    pub by_hand: bool,
    pub question: Option<Question>,
    /// How many trials were asked for, or 0.
    #[serde(default)]
    pub planned: u64,
    pub ended: Option<Ending>,
    /// The message of the error that has ended it.
    pub error: Option<String>,
    pub conditions: Conditions,
    pub trials: Vec<Outcome>,
    /// These four are of the trials that count. A wait until the repair sorts last, and is `None`.
    pub median_wait_ms: Option<u64>,
    pub longest_wait_ms: Option<u64>,
    pub p50_ms: Option<f64>,
    pub p99_ms: Option<f64>,
    pub acknowledged: u64,
    pub failed: u64,
    /// How many acknowledged writes were read back, and the keys of those that were lost.
    pub checked: u64,
    pub missing: Vec<String>,
    #[serde(skip)]
    latencies: Latencies,
}

/// p50 and p99.
pub(super) fn quantiles(latencies: &Latencies) -> [Option<f64>; 2] {
    [0.5, 0.99].map(|share| {
        (latencies.total() > 0).then(|| (latencies.quantile(share) * 10.0).round() / 10.0)
    })
}

pub type RowId = (u64, usize);

impl Row {
    pub fn new((started_ms, place): RowId, failure: Failure, conditions: Conditions) -> Self {
        Self {
            started_ms,
            place,
            cluster: String::new(),
            tabs: 1,
            failure,
            by_hand: false,
            question: None,
            planned: 0,
            ended: None,
            error: None,
            conditions,
            trials: Vec::new(),
            median_wait_ms: None,
            longest_wait_ms: None,
            p50_ms: None,
            p99_ms: None,
            acknowledged: 0,
            failed: 0,
            checked: 0,
            missing: Vec::new(),
            latencies: Latencies::default(),
        }
    }

    pub fn id(&self) -> RowId {
        (self.started_ms, self.place)
    }

    pub fn counted(&self) -> impl Iterator<Item = &Outcome> {
        self.trials.iter().filter(|trial| trial.discarded.is_none())
    }

    /// How many trials it lacks. A question repeats those that don't count, once each.
    pub fn lacking(&self) -> u64 {
        let (all, counted) = (self.trials.len() as u64, self.counted().count() as u64);
        match self.question {
            Some(_) => self
                .planned
                .saturating_sub(counted)
                .min((2 * self.planned).saturating_sub(all)),
            None => self.planned.saturating_sub(all),
        }
    }

    pub fn needs_more(&self) -> bool {
        self.ended.is_none() && self.lacking() > 0
    }

    pub fn add(&mut self, trial: Outcome, latencies: &Latencies) {
        self.trials.push(trial);
        self.acknowledged += trial.acknowledged;
        self.failed += trial.failed;
        if trial.discarded.is_some() {
            return;
        }
        let mut waits = Vec::from_iter(self.counted().map(|trial| trial.wait_ms));
        waits.sort_unstable_by_key(|wait| wait.unwrap_or(u64::MAX));
        let middle = waits[(waits.len() - 1) / 2].zip(waits[waits.len() / 2]);
        self.median_wait_ms = middle.map(|(lower, upper)| (lower + upper).div_ceil(2));
        self.longest_wait_ms = waits[waits.len() - 1];
        self.latencies.merge(latencies);
        [self.p50_ms, self.p99_ms] = quantiles(&self.latencies);
        let unrecovered = self.counted().filter(|trial| trial.until_repaired).count();
        if self.needs_more()
            && (trial.outlasted_repair || self.question.is_none() && unrecovered >= UNRECOVERED_MAX)
        {
            self.ended = Some(Ending::Unrecovered);
        }
    }

    /// Takes the writes of a trial after they were read back.
    pub fn on_checked(&mut self, writes: &Writes) {
        self.checked += writes.checked - writes.failed.len() as u64;
        self.missing
            .extend(writes.missing.iter().map(|number| writes.key(*number)));
    }
}
