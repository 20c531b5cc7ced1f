//! Which rows to measure: the one that a person has set up, or those that answer a question.

use serde::{Deserialize, Serialize};

use super::trial::{GIVE_UP_TIMEOUTS, HOLD_TIMEOUTS, lasting_timeouts};
use crate::Change;
use crate::experiments::fault::{Failure, Fault, Who};
use crate::settings::{Behaviour, Settings};

/// The fewest with which a rank test can tell rows apart: in three pairs, and in the ten pairs of five rows.
const QUESTION_TRIALS: u64 = 5;
const WORST_TRIALS: u64 = 6;
/// About how long a trial needs to warm up, repair and read back: a time, and so many delays of a link.
const OVERHEAD_MS: f64 = 800.0;
const OVERHEAD_DELAYS: f64 = 16.0;

/// The rows of one measurement. Without any, a person causes the failures.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    pub rows: Vec<Planned>,
    pub question: Option<Question>,
}

impl Plan {
    pub fn estimate_ms(&self, settings: &Settings) -> f64 {
        self.rows
            .iter()
            .map(|row| row.trials as f64 * row.trial_ms(settings))
            .sum()
    }
}

/// A row that is yet to be measured.
#[derive(Clone, Debug, PartialEq)]
pub struct Planned {
    pub failure: Failure,
    pub trials: u64,
    /// How it differs from the visitor's settings.
    pub change: Change,
}

impl Planned {
    pub fn new(mut failure: Failure, trials: u64) -> Self {
        // The page only breaks links of the leader.
        if failure.fault == Fault::Link {
            failure.who = Who::Leader;
        }
        Self {
            failure,
            trials,
            change: Change::default(),
        }
    }

    /// It shows the machine's own noise.
    pub fn nothing_fails() -> Self {
        Self::new(Failure::of_leader(Fault::None), QUESTION_TRIALS)
    }

    fn with(mut self, change: &Change) -> Self {
        self.change = self.change.then(change.clone());
        self
    }

    /// About how long one trial takes.
    pub fn trial_ms(&self, settings: &Settings) -> f64 {
        let settings = settings
            .changed(&self.change)
            .unwrap_or_else(|_| settings.clone());
        let timeouts = match (self.failure.who, self.failure.fault) {
            (Who::Leader, Fault::Deaf) if !settings.rules().check_quorum => GIVE_UP_TIMEOUTS,
            (Who::Leader, Fault::HungDisk) if !settings.disk_handover || settings.is_paper => {
                GIVE_UP_TIMEOUTS + HOLD_TIMEOUTS
            }
            // The next trial waits until the node has forgotten its disk's fault.
            (_, Fault::HungDisk) => 2.0 * HOLD_TIMEOUTS,
            (_, fault) => lasting_timeouts(fault)[0],
        };
        OVERHEAD_MS
            + OVERHEAD_DELAYS * settings.all_links.delay_ms
            + (timeouts + 0.5) * settings.timeout_ms() as f64
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Question {
    /// What a fault of the leader costs in tabs, and on ordinary servers.
    Servers,
    Worst,
    Timeout,
    SlowDisk,
    Loss,
    /// What pre-vote and check quorum prevent.
    Rules,
    /// What a follower with a flapping network costs, with pre-vote and without it.
    Flapping,
}

impl Question {
    pub const ALL: [Self; 7] = [
        Self::Servers,
        Self::Worst,
        Self::Timeout,
        Self::SlowDisk,
        Self::Loss,
        Self::Rules,
        Self::Flapping,
    ];

    /// `fault` is that of [`Self::Servers`]. Answers find stored rows by their places, so the order must stay.
    pub fn plan(self, settings: &Settings, fault: Fault) -> Plan {
        let row = |who, fault| {
            Planned::new(
                Failure::new(who, fault, Failure::DEFAULT_DELAY_MS),
                QUESTION_TRIALS,
            )
        };
        let leader = |fault| row(Who::Leader, fault);
        let [tabs, servers] = [Behaviour::Tabs, Behaviour::Servers]
            .map(|behaviour| settings.change_only_behaviour(behaviour));
        let noise = Planned::nothing_fails();
        let rows = match self {
            Self::Servers => vec![
                noise,
                leader(fault).with(&tabs),
                leader(fault).with(&servers),
            ],
            Self::Worst => [
                Fault::None,
                Fault::Crash,
                Fault::Pause,
                Fault::Cut,
                Fault::Deaf,
                Fault::HungDisk,
            ]
            .map(|fault| Planned {
                trials: WORST_TRIALS,
                ..leader(fault).with(&servers)
            })
            .into(),
            Self::Timeout => {
                let tick = |ms: u64| Change::of(&[("tick_ms", &ms.to_string())]);
                let can_double = settings.changed(&tick(2 * settings.tick_ms)).is_ok();
                let short_ms = settings.tick_ms / if can_double { 1 } else { 2 };
                let both = |behaviour| {
                    [short_ms, 2 * short_ms]
                        .map(|ms| leader(Fault::Crash).with(behaviour).with(&tick(ms)))
                };
                [&[noise][..], &both(&tabs), &both(&servers)].concat()
            }
            Self::SlowDisk => vec![
                noise,
                row(Who::Follower, Fault::SlowDisk),
                leader(Fault::SlowDisk),
            ],
            Self::Loss => ["0", "5", "20"]
                .map(|percent| {
                    noise
                        .clone()
                        .with(&Change::of(&[("link_loss_pct", percent)]))
                })
                .into(),
            Self::Rules => {
                let neither = servers
                    .clone()
                    .then(Change::of(&[("pre_vote", "off"), ("check_quorum", "off")]));
                [
                    leader(Fault::Link),
                    row(Who::Follower, Fault::Cut),
                    leader(Fault::Deaf),
                ]
                .map(|row| [row.clone().with(&servers), row.with(&neither)])
                .concat()
            }
            Self::Flapping => {
                let with_pre_vote = row(Who::Follower, Fault::Flap).with(&servers);
                let without = with_pre_vote
                    .clone()
                    .with(&Change::of(&[("pre_vote", "off")]));
                vec![with_pre_vote, without]
            }
        };
        Plan {
            rows,
            question: Some(self),
        }
    }
}
