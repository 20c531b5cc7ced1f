//! When the nodes of a trial campaigned, and who won.

use super::WRITE_EVERY_MS;
use super::writer::Acknowledgement;
use crate::experiments::fault::Who;
use crate::experiments::measure::row::Election;
use crate::{Role, State, Status};

struct Victory {
    at_ms: f64,
    winner: u64,
    term: u64,
}

pub struct Roles {
    first_leader: u64,
    campaigns_ms: Vec<f64>,
    victories: Vec<Victory>,
}

impl Roles {
    pub fn new(status: &Status) -> Self {
        Self {
            first_leader: status.leader,
            campaigns_ms: Vec::new(),
            victories: Vec::new(),
        }
    }

    pub fn on_status(&mut self, at_ms: f64, old: &Status, new: &Status) {
        for node in new.nodes.iter().filter(|node| node.state == State::Running) {
            match node.role {
                role if old
                    .node(node.id)
                    .is_some_and(|old| (old.role, old.term) == (role, node.term)) => {}
                Role::Precandidate | Role::Candidate => self.campaigns_ms.push(at_ms),
                Role::Leader if self.victories.iter().all(|won| won.term != node.term) => {
                    self.victories.push(Victory {
                        at_ms,
                        winner: node.id,
                        term: node.term,
                    })
                }
                _ => {}
            }
        }
    }

    fn last_before(&self, at_ms: f64) -> Option<&Victory> {
        self.victories.iter().rfind(|won| won.at_ms < at_ms)
    }

    pub fn role_at(&self, node: u64, at_ms: f64) -> Who {
        if self
            .last_before(at_ms)
            .map_or(self.first_leader, |won| won.winner)
            == node
        {
            Who::Leader
        } else {
            Who::Follower
        }
    }

    pub fn victories_since(&self, from_ms: f64) -> u64 {
        self.victories
            .iter()
            .filter(|won| won.at_ms >= from_ms)
            .count() as u64
    }

    /// When the last election began, if it has replaced this leader.
    pub fn challenged_ms(&self, leader: u64) -> Option<f64> {
        let last = self.victories.last().filter(|last| {
            last.winner != leader && self.role_at(leader, last.at_ms) == Who::Leader
        })?;
        let own = self.last_before(last.at_ms);
        let campaigns = self
            .campaigns_ms
            .iter()
            .copied()
            .filter(|at_ms| own.is_none_or(|own| *at_ms > own.at_ms));
        Some(campaigns.fold(last.at_ms, f64::min))
    }

    /// Divides a wait, if an election ended it. The news of a leader can come just after its first acknowledgement.
    pub fn election(
        &self,
        fault_ms: f64,
        &Acknowledgement {
            at_ms: end_ms,
            wait_ms,
            ..
        }: &Acknowledgement,
    ) -> Option<Election> {
        let start_ms = end_ms - wait_ms as f64;
        let won = self
            .last_before(end_ms + WRITE_EVERY_MS)
            .filter(|won| won.at_ms >= start_ms)?;
        let since_ms = self
            .last_before(start_ms)
            .map_or(fault_ms, |earlier| earlier.at_ms.max(fault_ms));
        let campaign_ms = *self
            .campaigns_ms
            .iter()
            .find(|at_ms| (since_ms.min(start_ms)..=won.at_ms).contains(*at_ms))?;
        let [campaign, victory] =
            [campaign_ms, won.at_ms].map(|at_ms| ((at_ms - start_ms).round() as u64).min(wait_ms));
        Some(Election {
            until_campaign_ms: campaign,
            election_ms: victory - campaign,
            rest_ms: wait_ms - victory,
            winner: won.winner,
            term: won.term,
        })
    }
}
