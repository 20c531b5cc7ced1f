//! The result of a failover in three lines. It says only what the claims of its replay say.

use tabraft::node::facts::CampaignCause;

use super::{Claim, Loss, Scene};
use crate::text::figures::seconds;
use crate::text::node_names::nodes;
use model::experiments::fault::Fault;
use model::recording::point::Ending;

/// A shorter failover would be shown as "0.000 s". Only a simulation whose time stands still has one.
const SHORTEST_SHOWN_MS: f64 = 0.5;

#[derive(Clone, Debug, PartialEq)]
pub struct Failover {
    pub winner: u64,
    pub term: u64,
    pub won_ms: f64,
    /// The old leader, how it was lost, and how many milliseconds before the victory.
    lost: Option<(u64, Loss, f64)>,
    cause: Option<CampaignCause>,
    /// Whether a majority only returned in the second half of that time.
    lacked_majority: bool,
}

impl Failover {
    pub fn new(scenes: &[Scene]) -> Option<Self> {
        let claims = || {
            scenes
                .iter()
                .flat_map(|scene| scene.claims.iter().map(|claim| (scene.at_ms, claim)))
        };
        let (won_ms, winner, term) = claims().find_map(|(at_ms, claim)| match *claim {
            Claim::Wins { node, term } => Some((at_ms, node, term)),
            _ => None,
        })?;
        let mut failover = Self {
            winner,
            term,
            won_ms,
            lost: None,
            cause: None,
            lacked_majority: false,
        };
        for (at_ms, claim) in claims() {
            match claim {
                Claim::LeaderLost { node, how } => {
                    failover.lost = Some((*node, how.clone(), won_ms - at_ms))
                }
                Claim::Cause {
                    node,
                    term: of,
                    cause,
                } if (*node, *of) == (winner, term) => failover.cause = Some(*cause),
                Claim::MajorityReturns => {
                    failover.lacked_majority = failover
                        .lost
                        .as_ref()
                        .is_some_and(|(.., ms)| won_ms - at_ms <= ms / 2.0)
                }
                _ => {}
            }
        }
        Some(failover)
    }

    /// The old leader, if it passed the lead to the winner.
    pub fn transferred_by(&self) -> Option<u64> {
        match self.cause? {
            CampaignCause::Transfer(old) => Some(old),
            _ => None,
        }
    }

    pub fn cause(&self) -> Option<String> {
        Some(match (&self.lost, self.cause) {
            (Some((id, how, _)), _) => match how {
                Loss::Ended(Ending::Crashed) => format!("Node {id} crashed."),
                Loss::Ended(Ending::TabClosed) => format!("Node {id} crashed with its tab."),
                Loss::Ended(Ending::Stopped) => format!("Node {id} was stopped."),
                Loss::Ended(Ending::Unknown) => format!("Node {id} went down."),
                Loss::NoMajority => format!("Node {id} lost its majority."),
                Loss::Paused => format!("Node {id} was paused."),
                Loss::CutFrom(others) => format!("Node {id} was cut off from {}.", nodes(others)),
            },
            (_, Some(CampaignCause::Transfer(id))) => {
                format!("Node {id} passed the lead to node {}.", self.winner)
            }
            (_, Some(CampaignCause::Succession(id))) => format!("Node {id} went down."),
            (_, Some(CampaignCause::Timeout)) => {
                format!("Node {} heard from no leader.", self.winner)
            }
            _ => return None,
        })
    }

    /// The time without a leader, if that is recorded, and the words that follow it.
    pub fn headline(&self) -> (Option<String>, String) {
        let Self { winner, term, .. } = self;
        let Some((old, _, ms)) = &self.lost else {
            return (None, format!("Node {winner} won term {term}."));
        };
        let outcome = if old == winner {
            "led again"
        } else {
            "took over"
        };
        match shown_duration(*ms) {
            Some(time) => (Some(time), format!("until node {winner} {outcome}")),
            None => (None, format!("Node {winner} {outcome}.")),
        }
    }

    /// The result in one sentence, until the old leader is back as a follower.
    pub fn sentence(&self, is_back: impl Fn(u64) -> bool) -> Option<String> {
        let (old, how, ms) = self.lost.as_ref()?;
        let is_current =
            *old != self.winner && *how != Loss::Ended(Ending::Stopped) && !is_back(*old);
        let after = shown_duration(*ms).map_or(String::new(), |time| format!(" after {time}"));
        is_current.then(|| format!("Node {} took over{after}.", self.winner))
    }

    pub fn is_succession(&self) -> bool {
        !self.lacked_majority && matches!(self.cause, Some(CampaignCause::Succession(_)))
    }

    /// Why the winner's election began when it did.
    pub fn explanation(&self) -> Option<String> {
        if self.lacked_majority {
            return Some("No leader could be elected until a majority was back.".to_owned());
        }
        let winner = self.winner;
        Some(match self.cause? {
            CampaignCause::Succession(_) => format!(
                "Instant failover: node {winner} was told that the leader is gone. Ordinary servers wait for a timeout."
            ),
            CampaignCause::Host => format!(
                "tabraft told node {winner} to start an election. Ordinary servers wait for a timeout."
            ),
            CampaignCause::Timeout => {
                format!("Node {winner}'s election timeout ran out.")
            }
            CampaignCause::Transfer(old) => {
                format!("Node {old} asked node {winner} to start an election at once.")
            }
        })
    }

    /// The fault of the leader that repeats it.
    pub fn fault(&self) -> Option<Fault> {
        Some(match self.lost.as_ref()?.1 {
            Loss::Ended(Ending::Stopped) => Fault::Stop,
            Loss::Ended(_) => Fault::Crash,
            Loss::Paused => Fault::Pause,
            Loss::CutFrom(_) => Fault::Cut,
            Loss::NoMajority => return None,
        })
    }
}

fn shown_duration(ms: f64) -> Option<String> {
    (ms >= SHORTEST_SHOWN_MS).then(|| seconds(ms))
}

#[test]
fn a_failover_in_stopped_time_has_no_duration() {
    let loss = Claim::LeaderLost {
        node: 1,
        how: Loss::Ended(Ending::Crashed),
    };
    let scenes = [
        Scene::new(1_000.0, vec![loss]),
        Scene::new(1_000.01, vec![Claim::Wins { node: 3, term: 4 }]),
    ];
    let failover = Failover::new(&scenes).unwrap();
    assert_eq!(failover.headline(), (None, "Node 3 took over.".to_owned()));
    assert_eq!(failover.sentence(|_| false).unwrap(), "Node 3 took over.");
}

#[test]
fn a_transfer_names_both_nodes() {
    let cause = Claim::Cause {
        node: 2,
        term: 4,
        cause: CampaignCause::Transfer(1),
    };
    let scenes = [
        Scene::new(1_000.0, vec![cause]),
        Scene::new(1_005.0, vec![Claim::Wins { node: 2, term: 4 }]),
    ];
    let failover = Failover::new(&scenes).unwrap();
    assert_eq!(
        failover.cause().unwrap(),
        "Node 1 passed the lead to node 2."
    );
    assert_eq!(
        failover.explanation().unwrap(),
        "Node 1 asked node 2 to start an election at once."
    );
}

#[test]
fn a_time_needs_the_recorded_loss_of_a_leader() {
    let scenes = [
        Scene::new(
            1_000.0,
            vec![Claim::LeaderLost {
                node: 1,
                how: Loss::Paused,
            }],
        ),
        Scene::new(
            1_600.0,
            vec![Claim::Cause {
                node: 3,
                term: 4,
                cause: CampaignCause::Timeout,
            }],
        ),
        Scene::new(1_640.0, vec![Claim::Wins { node: 3, term: 4 }]),
    ];
    let words = |scenes| {
        Failover::new(scenes).map(|failover| {
            format!(
                "{} {}",
                failover.cause().unwrap(),
                failover
                    .sentence(|_| false)
                    .unwrap_or(failover.headline().1)
            )
        })
    };
    assert_eq!(
        words(&scenes).unwrap(),
        "Node 1 was paused. Node 3 took over after 0.64 s."
    );
    assert_eq!(
        words(&scenes[1..]).unwrap(),
        "Node 3 heard from no leader. Node 3 won term 4."
    );
    assert_eq!(words(&scenes[..2]), None);
}
