//! Which rows to measure: the one that a person has set up, or those that answer a question.

use std::fmt;
use std::ops::RangeInclusive;

use super::fault::{Failure, Fault, Who};
use crate::settings::{Behaviour, Settings};
use crate::{Change, DiskFault};

pub const TRIALS: RangeInclusive<u64> = 1..=200;
pub const DEFAULT_TRIALS: u64 = 10;
const QUESTION_TRIALS: u64 = 5;

/// A row that is yet to be measured.
#[derive(Clone, Debug, PartialEq)]
pub struct Planned {
    pub failure: Failure,
    pub trials: u64,
    /// How it differs from the settings and the links in force.
    pub change: Change,
    pub loss_pct: Option<f64>,
}

impl Planned {
    pub fn new(failure: Failure, trials: u64) -> Self {
        Self {
            failure,
            trials,
            change: Change::default(),
            loss_pct: None,
        }
    }

    /// It shows the machine's own noise.
    pub fn nothing_fails() -> Self {
        Self::new(Failure::of_leader(Fault::None), QUESTION_TRIALS)
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Question {
    /// What this fault of the leader costs in tabs, and on ordinary servers.
    Servers(Fault),
    Worst,
    Timeout,
    SlowDisk,
    Loss,
}

impl Question {
    pub const ALL: [Self; 5] = [
        Self::Servers(Fault::Crash),
        Self::Worst,
        Self::Timeout,
        Self::SlowDisk,
        Self::Loss,
    ];

    pub fn rows(self, settings: &Settings) -> Vec<Planned> {
        let leader = |fault| Planned::new(Failure::of_leader(fault), QUESTION_TRIALS);
        let behaving = |behaviour, fault| Planned {
            change: settings.change_only_behaviour(behaviour),
            ..leader(fault)
        };
        let (both, mut rows) = (
            [Behaviour::Tabs, Behaviour::Servers],
            vec![Planned::nothing_fails()],
        );
        match self {
            Self::Servers(fault) => rows.extend(both.map(|behaviour| behaving(behaviour, fault))),
            Self::Worst => rows.extend(
                [
                    Fault::Crash,
                    Fault::Pause,
                    Fault::Cut,
                    Fault::Deaf,
                    Fault::HungDisk,
                ]
                .map(leader),
            ),
            Self::Timeout => {
                let tick = |ms: u64| Change::of(&[("tick_ms", &ms.to_string())]);
                let can_double = settings.changed(&tick(2 * settings.tick_ms)).is_ok();
                let short_ms = if can_double {
                    settings.tick_ms
                } else {
                    settings.tick_ms / 2
                };
                for row in both.map(|behaviour| behaving(behaviour, Fault::Crash)) {
                    rows.extend([short_ms, 2 * short_ms].map(|ms| Planned {
                        change: row.change.clone().then(tick(ms)),
                        ..row.clone()
                    }));
                }
            }
            Self::SlowDisk => rows.extend([Who::Follower, Who::Leader].map(|who| {
                Planned::new(
                    Failure {
                        who,
                        ..Failure::of_leader(Fault::SlowDisk)
                    },
                    QUESTION_TRIALS,
                )
            })),
            Self::Loss => {
                rows = [0.0, 5.0, 20.0]
                    .map(|percent| Planned {
                        loss_pct: Some(percent),
                        ..Planned::nothing_fails()
                    })
                    .into()
            }
        }
        rows
    }
}

/// The form of *Measure*. In a link, it reads `leader,slow-disk,10,200,0,20`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SetUp {
    /// `None` if a person causes the failures.
    pub who: Option<Who>,
    pub fault: Fault,
    pub trials: u64,
    pub delay_ms: u64,
    pub link_delay_ms: f64,
    pub loss_pct: f64,
}

impl Default for SetUp {
    fn default() -> Self {
        Self {
            who: Some(Who::Leader),
            fault: Fault::Crash,
            trials: DEFAULT_TRIALS,
            delay_ms: Failure::DEFAULT_DELAY_MS,
            link_delay_ms: 0.0,
            loss_pct: 0.0,
        }
    }
}

impl SetUp {
    pub const BY_HAND: &str = "hand";

    pub fn parse(text: &str) -> Option<Self> {
        let [who, fault, trials, delay, link_delay, loss] =
            Vec::from_iter(text.split(',')).try_into().ok()?;
        let up_to = |text, most| {
            tabraft::decimal::parse(text).filter(|number| (0.0..=most).contains(number))
        };
        Some(Self {
            who: match who {
                Self::BY_HAND => None,
                name => Some(Who::ALL.into_iter().find(|who| who.name() == name)?),
            },
            fault: Fault::ALL.into_iter().find(|known| known.name() == fault)?,
            trials: trials
                .parse()
                .ok()
                .filter(|trials| TRIALS.contains(trials))?,
            delay_ms: delay
                .parse()
                .ok()
                .filter(|ms| (1..=DiskFault::HANG_MS as u64).contains(ms))?,
            link_delay_ms: up_to(link_delay, 60_000.0)?,
            loss_pct: up_to(loss, 100.0_f64.next_down())?,
        })
    }
}

impl fmt::Display for SetUp {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let Self {
            who,
            fault,
            trials,
            delay_ms,
            link_delay_ms,
            loss_pct,
        } = *self;
        write!(
            f,
            "{},{},{trials},{delay_ms},{link_delay_ms},{loss_pct}",
            who.map_or(Self::BY_HAND, Who::name),
            fault.name()
        )
    }
}
