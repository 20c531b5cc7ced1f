//! The form of *Measure*, which is also a URL parameter.

use std::fmt;
use std::ops::RangeInclusive;

use crate::DiskFault;
use crate::experiments::fault::{Failure, Fault, Who};

pub const TRIALS: RangeInclusive<u64> = 1..=200;
pub const DEFAULT_TRIALS: u64 = 10;

/// What fails, and how often. In a link, it reads `leader,slow-disk,10,200,0,20`.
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
