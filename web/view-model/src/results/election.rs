//! Links elections, and leaders that step down, to the rows of their causes. Without a recorded link, they get a row of their own.

use std::collections::VecDeque;

use tabraft::node::facts::CampaignCause;
use tabraft::node::{Reason, Refused};

use super::Results;
use super::culprit::{forced, has_steady_majority, last_reign};
use super::disks::{fault_at, is_disk_handover};
use super::recorded::{before, is_member};
use super::reported::Report;
use super::row::{Cause, Down, Effect, Election, Row};
use crate::history::{History, Sample};
use crate::paper::differences::Difference;
use crate::replay::failover::Failover;
use crate::replay::outage::reaches_majority;
use crate::replay::{Claim, election};
use model::recording::point::{Ending, NodeState, Point};
use model::{DiskFault, Role, Status};

impl Results {
    pub(super) fn read_role(
        &mut self,
        point: &Point,
        history: &History,
        reports: &VecDeque<Report>,
    ) {
        let earlier = history.points.lanes.at(point.node, point.at_ms.next_down());
        let (Some(new), Some((_, old))) = (point.state, earlier.and_then(|known| known.state))
        else {
            return;
        };
        match (old.role, new.role) {
            (_, Role::Leader) => self.read_victory(point, new.term, history, reports),
            (Role::Leader, _) => self.read_step_down(point, (old, new), history, reports),
            (_, Role::Precandidate) => self.read_pre_vote(point, history),
            _ => {}
        }
    }

    fn read_victory(
        &mut self,
        point: &Point,
        term: u64,
        history: &History,
        reports: &VecDeque<Report>,
    ) {
        let (winner, won_ms) = (point.node, point.at_ms);
        if !replaces_a_leader(history, won_ms, term) {
            return;
        }
        let scenes = election::scenes_until(history, won_ms);
        // Statuses alone show neither why nor when a leader was lost.
        let failover = Failover::new(&scenes).filter(|_| !history.infers_points);
        let forced = failover
            .as_ref()
            .and_then(|failover| forced(history, failover));
        let row = failover
            .as_ref()
            .and_then(|failover| self.row_of_loss(failover, history))
            .filter(|row| self.rows[*row].election().is_none())
            .or_else(|| self.row_of_forced(&forced?, history))
            .unwrap_or_else(|| self.add(won_ms, Cause::Unknown, reports));
        if let Some(CampaignCause::Succession(old)) =
            failover.as_ref().and_then(Failover::campaign_cause)
            && let Some(crash) = self
                .row_of_end(old, won_ms, history)
                .filter(|crash| *crash != row)
        {
            self.add_effect(crash, won_ms, Effect::StartedFailover { winner });
        }
        let old = failover.as_ref().and_then(Failover::transferred_by);
        let old = old.and_then(|old| history.at(won_ms)?.node(old));
        let began_ms = failover
            .as_ref()
            .map_or(won_ms, |failover| failover.began_ms);
        let is_steady = !reports
            .iter()
            .any(|report| report.changes_timing() && (began_ms..=won_ms).contains(&report.at_ms));
        let election = Election {
            settings: self.settings_at(won_ms, reports).filter(|_| is_steady),
            winner,
            term,
            failover,
            forced,
            deposed: deposed_before(history, won_ms, term),
            is_disk_handover: old.is_some_and(|old| is_disk_handover(history, old.id, point, term)),
            has_hung_disk: old.is_some_and(|old| {
                fault_at(old, history, reports, won_ms).delay_ms >= DiskFault::HANG_MS
            }),
        };
        self.add_effect(row, won_ms, Effect::Elected(election));
        let mut claims = scenes.iter().flat_map(|scene| &scene.claims);
        if claims.any(|claim| matches!(claim, Claim::Salvages { node, .. } if *node == winner)) {
            self.add_effect(row, won_ms, Effect::Differs(Difference::Salvage, winner));
        }
    }

    /// The row of the fault that has cost the old leader its role, or of the shutdown for which it has passed on the lead.
    fn row_of_loss(&self, failover: &Failover, history: &History) -> Option<usize> {
        if let Some(old) = failover.transferred_by() {
            let row = self.row_of_end(old, failover.began_ms, history)?;
            let is_shutdown = matches!(
                self.rows[row].cause,
                Cause::Down {
                    how: Down::Moved | Down::Ended(Ending::Stopped),
                    ..
                }
            );
            return (is_shutdown && self.rows[row].at_ms <= failover.won_ms).then_some(row);
        }
        let lost_ms = failover.lost_ms()?;
        let fault = history.points.until(lost_ms).next()?;
        if fault.is_end() {
            return self.row_of_end(fault.node, lost_ms, history);
        }
        self.newest(|row| {
            row.at_ms == lost_ms && matches!(row.cause, Cause::Links(_) | Cause::Paused { .. })
        })
    }

    fn read_step_down(
        &mut self,
        point: &Point,
        (old, new): (NodeState, NodeState),
        history: &History,
        reports: &VecDeque<Report>,
    ) {
        let Point { at_ms, node, .. } = *point;
        let (term, is_by_itself) = (old.term, old.term == new.term);
        // A leader that loses its vote steps down as part of that change of members.
        let status = history.status_at(at_ms, "").unwrap_or_default();
        if history.infers_points || !status.newest_quorum().contains(node) {
            return;
        }
        let has = |row: &Row, wanted: Effect| row.effects().any(|effect| *effect == wanted);
        let repair = self.newest(|row| row.cause.concerns(node)).filter(|row| {
            let row = &self.rows[*row];
            if is_by_itself {
                // It has handled the resumption and given up in the same turn.
                matches!(row.cause, Cause::Resumed { .. })
                    && history.points.until(row.at_ms).next().map(|it| it.turn) == Some(point.turn)
            } else {
                has(row, Effect::StillLeads { node, term })
            }
        });
        let is_stranded = is_by_itself && !reaches_majority(history, node, at_ms.next_down());
        let fault = self
            .newest(|row| has(row, Effect::LostLeader { leader: node, term }))
            .filter(|row| is_stranded && !self.rows[*row].cause.is_pause_of(node));
        let unreliable = || {
            let row = self.row_of_unreliable_link(history, node, at_ms);
            row.filter(|_| is_by_itself && !has_steady_majority(history, node, at_ms))
        };
        let row = match repair.or(fault).or_else(unreliable) {
            Some(row) => row,
            None if is_by_itself => self.add(at_ms, Cause::Unknown, reports),
            None => return self.read_deposal(point, (old, new), history),
        };
        self.add_effect(row, at_ms, Effect::SteppedDown { node, is_by_itself });
        if is_by_itself {
            let settings = self.settings_at(at_ms, reports);
            let checks_quorum = settings.is_some_and(|it| it.rules().check_quorum);
            let difference = if is_stranded && checks_quorum && repair.is_none() {
                Difference::CheckQuorum
            } else {
                Difference::StepDown
            };
            self.add_effect(row, at_ms, Effect::Differs(difference, node));
        }
    }

    /// Links a leader's step-down to the return of a node with a later term. Any other later term is part of an election.
    fn read_deposal(
        &mut self,
        point: &Point,
        (old, new): (NodeState, NodeState),
        history: &History,
    ) {
        let (leader, at_ms) = (point.node, point.at_ms);
        let led_then = |row: &Row| {
            let then = history
                .points
                .lanes
                .at(leader, row.at_ms)
                .and_then(|it| it.state);
            then.is_none_or(|(_, state)| (state.role, state.term) == (Role::Leader, old.term))
        };
        let newest_first = self.rows.iter().enumerate().rev();
        let found = newest_first
            .filter(|(_, row)| led_then(row))
            .find_map(|(position, row)| {
                row.effects().find_map(|effect| match *effect {
                    Effect::Ahead { node, term } if old.term < term && term <= new.term => {
                        Some((position, node))
                    }
                    _ => None,
                })
            });
        if let Some((row, by)) = found
            && self.newest(|row| row.cause.concerns(by)) == Some(row)
        {
            self.add_effect(row, at_ms, Effect::Deposed { leader, by });
        }
    }

    /// Remarks on a pre-vote that keeps a node without a majority from raising its term.
    fn read_pre_vote(&mut self, point: &Point, history: &History) {
        let Point { at_ms, node, .. } = *point;
        let isolates = |row: &Row| match &row.cause {
            Cause::Links(change) if change.cuts_off(node) => true,
            _ => row.effects().any(|effect| *effect == Effect::NoMajority),
        };
        let is_repair = |row: &Row| row.effects().any(|effect| *effect == Effect::MajorityBack);
        let row = self.newest(|row| isolates(row) || is_repair(row) || row.cause.concerns(node));
        if let Some(row) = row.filter(|row| isolates(&self.rows[*row]))
            && !reaches_majority(history, node, at_ms)
        {
            self.add_remark(row, at_ms, Difference::PreVote, node);
        }
    }

    /// Remarks on a node that ignores a candidate which is cut off from the leader.
    pub(super) fn read_refusal(&mut self, point: &Point, refused: &Refused, history: &History) {
        let Reason::LeaderIsAlive(leader) = refused.reason else {
            return;
        };
        let way = (leader, refused.from);
        let row =
            self.newest(|row| matches!(&row.cause, Cause::Links(it) if it.cut.contains(&way)));
        if let Some(row) = row
            && history.is_cut(way, point.at_ms)
        {
            self.add_remark(row, point.at_ms, Difference::Lease, point.node);
        }
    }

    /// Each kind of remark is made once in a row, about the first node.
    fn add_remark(&mut self, row: usize, at_ms: f64, difference: Difference, node: u64) {
        let is_made =
            |effect: &Effect| matches!(effect, Effect::Differs(it, _) if *it == difference);
        if !self.rows[row].effects().any(is_made) {
            self.add_effect(row, at_ms, Effect::Differs(difference, node));
        }
    }
}

impl Cause {
    fn is_pause_of(&self, id: u64) -> bool {
        matches!(self, Self::Paused { node, .. } if *node == id)
    }
}

/// The last leader before a victory, if it had stepped down for a term between its own and the winner's.
fn deposed_before(history: &History, won_ms: f64, term: u64) -> Option<u64> {
    let reign = last_reign(history, won_ms)?;
    let (_, new) = reign.step_down?;
    (reign.term < new.term && new.term < term).then_some(reign.leader)
}

/// Whether the winner's cluster had a leader before. Its first election only forms it, also after a restore with new nodes.
fn replaces_a_leader(history: &History, won_ms: f64, term: u64) -> bool {
    let members = before(history, won_ms).ids(|node| node.member);
    let is_same_cluster = |status: Status| members.iter().any(|id| is_member(&status, *id));
    let mut earlier = history.points.until(won_ms.next_down());
    let recorded = earlier.find(|point| point.is_of_leader());
    // An idle leader records nothing.
    let has_leader = |sample: &&Sample| {
        sample
            .node(sample.leader)
            .is_some_and(|old| old.term < term)
    };
    let sampled = history.samples.iter().rfind(has_leader);
    recorded.is_some_and(|point| is_same_cluster(before(history, point.at_ms)))
        || sampled.is_some_and(|sample| is_same_cluster(sample.status("")))
}
