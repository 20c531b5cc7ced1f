//! The rules that follow from the settings.

use serde::{Deserialize, Serialize};
use tabraft::node::{ELECTION_TICKS, Rules};

use super::{Engine, Revive, Settings};
use crate::Flapping;
use crate::settings::change::{Change, Conditions};

/// The settings that make up the nodes' [`Rules`].
pub const RULE_NAMES: [&str; 3] = ["rules", "pre_vote", "check_quorum"];
/// Real nodes with the paper's rules time out after 2 to 4 seconds, so that people can act in between.
const PAPER_TICK_MS: u64 = 200;
/// The time down of [`Settings::flapping`], and its time up, in shortest election timeouts.
pub(crate) const FLAP_TIMEOUTS: u32 = 4;

/// A round trip between two nodes takes at least the shortest election timeout.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct SlowLinks {
    round_trip_ms: f64,
    timeout_ms: u64,
}

impl SlowLinks {
    pub fn sentence(self) -> String {
        let Self {
            round_trip_ms,
            timeout_ms,
        } = self;
        format!(
            "A round trip takes {round_trip_ms} ms, so no election can finish within the shortest timeout, {timeout_ms} ms."
        )
    }
}

impl Settings {
    /// The shortest election timeout.
    pub fn timeout_ms(&self) -> u64 {
        self.tick_ms * ELECTION_TICKS as u64
    }

    /// A flapping whose time down outlasts every election timeout, so that the nodes notice it. By default, it is [`Flapping::USUAL`].
    pub fn flapping(&self) -> Flapping {
        let phase_ms = FLAP_TIMEOUTS * self.timeout_ms() as u32;
        Flapping::new(phase_ms, phase_ms)
    }

    pub fn slow_links(&self, voters: usize) -> Option<SlowLinks> {
        let (round_trip_ms, timeout_ms) = (2.0 * self.all_links.delay_ms, self.timeout_ms());
        (voters > 1 && round_trip_ms >= timeout_ms as f64).then_some(SlowLinks {
            round_trip_ms,
            timeout_ms,
        })
    }

    pub fn rules(&self) -> Rules {
        let mut rules = if self.is_paper {
            Rules::PAPER
        } else {
            Rules::PRODUCTION
        };
        rules.pre_vote = self.pre_vote.unwrap_or(rules.pre_vote);
        rules.check_quorum = self.check_quorum.unwrap_or(rules.check_quorum);
        rules
    }

    /// In the paper, nobody restarts a node.
    pub fn revival(&self) -> Revive {
        if self.is_paper {
            Revive::Manual
        } else {
            self.revive
        }
    }

    /// Whether pages restart crashed nodes in a cluster with this many voters.
    pub fn revives(&self, voters: usize) -> bool {
        match self.revival() {
            Revive::Manual => false,
            Revive::All => true,
            Revive::Auto => voters == 2,
        }
    }

    pub fn conditions(&self) -> Conditions {
        Conditions {
            rules: self.rules(),
            tick_ms: self.tick_ms as u32,
            disk_handover: self.disk_handover,
        }
    }

    pub fn with_conditions(
        self,
        Conditions {
            rules,
            tick_ms,
            disk_handover,
        }: Conditions,
    ) -> Self {
        let unusual = |is_on: bool| (is_on == rules.is_paper).then_some(is_on);
        Self {
            is_paper: rules.is_paper,
            pre_vote: unusual(rules.pre_vote),
            check_quorum: unusual(rules.check_quorum),
            tick_ms: tick_ms.into(),
            disk_handover,
            ..self
        }
    }

    /// The tick that goes with these rules. A simulation slows all of its time instead.
    pub fn usual_tick_ms(&self) -> u64 {
        if self.is_paper && self.engine != Engine::Simulated {
            PAPER_TICK_MS
        } else {
            Self::default().tick_ms
        }
    }

    /// The change to one set of rules. A tick that somebody has chosen stays.
    pub fn change_to(&self, rules: Rules) -> Change {
        let mut next = self.clone().with_conditions(Conditions {
            rules,
            ..self.conditions()
        });
        if self.tick_ms == self.usual_tick_ms() && self.engine != Engine::Room {
            next.tick_ms = next.usual_tick_ms();
        }
        Change::to(&next).only(|name| RULE_NAMES.contains(&name) || name == "tick_ms")
    }
}
