//! The result of a failover. It says only what the claims of its replay say.

use tabraft::node::facts::CampaignCause;

use super::{Claim, Loss, Scene};
use crate::text::figures::seconds;
use crate::text::node_names::nodes;
use model::experiments::fault::Fault;
use model::recording::point::Ending;

/// A shorter failover would be shown as "0.000 s". Only a simulation whose time stands still has one.
pub const SHORTEST_SHOWN_MS: f64 = 0.5;

#[derive(Clone, Debug, PartialEq)]
pub struct Failover {
    pub winner: u64,
    pub term: u64,
    pub won_ms: f64,
    /// When its first scene is.
    pub began_ms: f64,
    /// The old leader, how it was lost, and when.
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
            began_ms: scenes[0].at_ms,
            lost: None,
            cause: None,
            lacked_majority: false,
        };
        for (at_ms, claim) in claims() {
            match claim {
                Claim::LeaderLost { node, how } => {
                    failover.lost = Some((*node, how.clone(), at_ms))
                }
                Claim::Cause {
                    node,
                    term: of,
                    cause,
                } if (*node, *of) == (winner, term) => failover.cause = Some(*cause),
                Claim::MajorityReturns => {
                    failover.lacked_majority = failover
                        .duration_ms()
                        .is_some_and(|ms| won_ms - at_ms <= ms / 2.0)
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

    pub fn campaign_cause(&self) -> Option<CampaignCause> {
        self.cause
    }

    pub fn lacked_majority(&self) -> bool {
        self.lacked_majority
    }

    /// When the old leader was lost, if that is recorded.
    pub fn lost_ms(&self) -> Option<f64> {
        Some(self.lost.as_ref()?.2)
    }

    /// The time without a leader.
    pub fn duration_ms(&self) -> Option<f64> {
        Some(self.won_ms - self.lost_ms()?)
    }

    pub fn shown_time(&self) -> Option<String> {
        let ms = self.duration_ms()?;
        (ms >= SHORTEST_SHOWN_MS).then(|| seconds(ms))
    }

    /// What the winner did: "took over", or "led again".
    pub fn outcome(&self) -> &'static str {
        match self.lost {
            Some((old, ..)) if old == self.winner => "led again",
            _ => "took over",
        }
    }

    /// How the old leader was lost, as a sentence without its full stop.
    pub fn loss(&self) -> Option<String> {
        let (id, how, _) = self.lost.as_ref()?;
        Some(match how {
            Loss::Ended(Ending::Crashed) => format!("Node {id} crashed"),
            Loss::Ended(Ending::TabClosed) => format!("Node {id} crashed with its tab"),
            Loss::Ended(Ending::Stopped) => format!("Node {id} was shut down"),
            Loss::Ended(Ending::Unknown) => format!("Node {id} went down"),
            Loss::NoMajority => format!("Node {id} lost its majority"),
            Loss::Paused => format!("Node {id} was paused"),
            Loss::CutFrom(others) => format!("Node {id} was cut off from {}", nodes(others)),
        })
    }

    /// The loss and the result in two sentences, until the old leader is back as a follower.
    pub fn sentences(&self, is_back: impl Fn(u64) -> bool) -> Option<String> {
        let (old, how, _) = self.lost.as_ref()?;
        let is_current =
            *old != self.winner && *how != Loss::Ended(Ending::Stopped) && !is_back(*old);
        let after = self
            .shown_time()
            .map_or(String::new(), |time| format!(" after {time}"));
        let loss = self.loss().filter(|_| is_current)?;
        Some(format!("{loss}. Node {} took over{after}.", self.winner))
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

#[test]
fn a_time_needs_the_recorded_loss_of_a_leader_and_a_clock_that_runs() {
    let loss = Claim::LeaderLost {
        node: 1,
        how: Loss::Paused,
    };
    let sentences = |losses: &[Claim], won_ms| {
        let scenes = [
            Scene::new(1_000.0, losses.to_vec()),
            Scene::new(won_ms, vec![Claim::Wins { node: 3, term: 4 }]),
        ];
        Failover::new(&scenes).unwrap().sentences(|_| false)
    };
    let losses = [loss];
    assert_eq!(
        sentences(&losses, 1_640.0).unwrap(),
        "Node 1 was paused. Node 3 took over after 0.64 s."
    );
    assert_eq!(
        sentences(&losses, 1_000.01).unwrap(),
        "Node 1 was paused. Node 3 took over."
    );
    assert_eq!(sentences(&[], 1_640.0), None);
}
