//! The experiments that the nodes' windows suggest, one at a time. docs/failures.md explains them.
//!
//! A window shows a suggestion while the cluster is healthy, and goes on to the next one when the visitor has tried it. Meanwhile,
//! the window shows the cluster's status, with the button that repairs the fault.

use super::outside::running_leaders;
use crate::replay::failover::Failover;
use crate::summary::{Badge, Claim, Summary};
use model::experiments::fault::Fault;
use model::label;
use model::settings::Settings;
use model::{Change, Status};

/// With fewer voters, the loss of any node is the loss of the majority. Only the first suggestion makes sense then.
const VOTERS_MIN: usize = 3;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Suggestion {
    #[default]
    CloseLeader,
    TwoLeaders,
    CutOffFollower,
    LoseMajority,
    Finished,
}

/// What a window knows about the cluster.
#[derive(Clone, Copy)]
pub struct Observed<'a> {
    pub status: &'a Status,
    pub summary: &'a Summary,
    pub settings: &'a Settings,
    pub failover: Option<&'a Failover>,
}

/// How a window presents a suggestion.
#[derive(Clone, Debug, PartialEq)]
pub struct Prompt {
    pub suggestion: Suggestion,
    pub text: String,
    /// The label of a button, and the temporary settings that it applies.
    pub button: Option<(&'static str, Change)>,
    pub can_skip: bool,
}

impl Suggestion {
    const IN_ORDER: [Self; 5] = [
        Self::CloseLeader,
        Self::TwoLeaders,
        Self::CutOffFollower,
        Self::LoseMajority,
        Self::Finished,
    ];

    /// The windows share the current suggestion by this name.
    pub fn name(self) -> String {
        format!("{self:?}")
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::IN_ORDER
            .into_iter()
            .find(|suggestion| suggestion.name() == name)
    }

    pub fn next(self) -> Self {
        *Self::IN_ORDER
            .get(self as usize + 1)
            .unwrap_or(&Self::Finished)
    }

    /// Whether the cluster shows what this suggestion was meant to show.
    pub fn is_done(self, cluster: Observed<'_>) -> bool {
        let is_cut_off = |claim: &Claim| matches!(claim, Claim::CutOff { .. });
        let has_cut_off_node = cluster.summary.claims.iter().any(is_cut_off);
        match self {
            // A leader that moves into a window is shut down, which is no failure.
            Self::CloseLeader => cluster
                .failover
                .and_then(Failover::fault)
                .is_some_and(|fault| fault != Fault::Stop),
            Self::TwoLeaders => {
                has_cut_off_node
                    && !cluster.settings.rules().check_quorum
                    && running_leaders(cluster.status).len() > 1
            }
            Self::CutOffFollower => has_cut_off_node,
            Self::LoseMajority => cluster.summary.badge == Badge::NoQuorum,
            Self::Finished => false,
        }
    }

    /// Whether the temporary settings of a button still apply. They outlast their suggestion until its fault is repaired, so that
    /// the visitor can look at the result.
    pub fn keeps_settings(self, cluster: Observed<'_>) -> bool {
        self == Self::TwoLeaders || cluster.summary.badge != Badge::Healthy
    }

    /// `None` while the cluster isn't healthy.
    pub fn prompt(self, cluster: Observed<'_>) -> Option<Prompt> {
        if cluster.summary.badge != Badge::Healthy {
            return None;
        }
        let voters = cluster.status.newest_quorum().voters().len();
        let suggestion = if voters < VOTERS_MIN {
            Self::CloseLeader
        } else {
            self
        };
        let (text, button) = match suggestion {
            Self::CloseLeader => (
                "Try this: close the leader's window, and see whether the writes go on.",
                None,
            ),
            Self::TwoLeaders if cluster.settings.rules().check_quorum => (
                "To see two leaders, switch off “check quorum” for now. It makes a cut-off leader step down.",
                Some(("Switch it off", Change::of(&[("check_quorum", "off")]))),
            ),
            Self::TwoLeaders => (
                concat!(
                    "Check quorum is off. To get two leaders, press “",
                    label!(cut_off),
                    "” in the leader's window."
                ),
                None,
            ),
            Self::CutOffFollower => (
                concat!(
                    "Next, press “",
                    label!(cut_off),
                    "” in a follower's window, and then “",
                    label!(write_here),
                    "”."
                ),
                None,
            ),
            Self::LoseMajority => (
                &*format!(
                    "Next, close {} of the {voters} windows. Can the rest still commit writes?",
                    voters.div_ceil(2)
                ),
                None,
            ),
            Self::Finished => (
                "That was the last suggestion. Each node's menu ⋯ has more faults.",
                None,
            ),
        };
        Some(Prompt {
            suggestion,
            text: text.to_owned(),
            button,
            can_skip: voters >= VOTERS_MIN && suggestion != Self::Finished,
        })
    }
}
