//! Finds out whose election timeout has cost a running leader its role, and which row that election belongs to.
//!
//! Each node records which message raised its term. Those messages lead back from the old leader to the candidate that began the term.

use tabraft::node::facts::CampaignCause;

use super::Results;
use super::links::Way;
use super::row::{Cause, Effect, Forced, Row};
use crate::history::History;
use crate::replay::failover::Failover;
use model::recording::point::{NodeState, Point, What};
use model::{FaultyLink, LinkFault, Role, State};

/// A row takes this many elections and other consequences that repeat. Later ones begin another row.
const EFFECTS_MAX: usize = 500;
/// Elections without a known fault share a row if they are at most this many milliseconds apart.
const REPEATED_WITHIN_MS: f64 = 30_000.0;

/// The time in which one node was the leader.
pub(super) struct Reign {
    pub leader: u64,
    pub term: u64,
    /// When it left its role, and what it became. `None` if it still had that role at the next victory, or had gone down.
    pub step_down: Option<(f64, NodeState)>,
}

/// The last leader before a victory.
pub(super) fn last_reign(history: &History, won_ms: f64) -> Option<Reign> {
    let mut earlier = history.points.until(won_ms.next_down());
    let last = earlier.find(|point| point.became(Role::Leader).is_some());
    let (leader, since_ms) = match last {
        Some(victory) => (victory.node, victory.at_ms),
        None => history.samples.iter().rev().find_map(|sample| {
            (sample.leader != 0 && sample.at_ms < won_ms).then_some((sample.leader, 0.0))
        })?,
    };
    let later = history.points.lanes.after(leader, since_ms.next_down());
    let mut states = later
        .take_while(|known| known.at_ms < won_ms && known.ending.is_none())
        .filter_map(|known| Some((known.at_ms, known.state?.1)));
    let (_, led) = states.find(|(_, state)| state.role == Role::Leader)?;
    Some(Reign {
        leader,
        term: led.term,
        step_down: states.find(|(_, state)| state.role != Role::Leader),
    })
}

/// `None` unless the recording shows that an election timeout has ended the term of a leader that was running.
pub(super) fn forced(history: &History, failover: &Failover) -> Option<Forced> {
    let Reign {
        leader,
        term,
        step_down,
    } = last_reign(history, failover.won_ms)?;
    let (campaign, deposal) = match step_down {
        Some((at_ms, new)) if new.term > term => {
            let step = history.points.until(at_ms).next()?;
            (origin(history, step)?, Some((at_ms, step.raised_term()?)))
        }
        _ => {
            let known = history.points.lanes.at(leader, failover.won_ms)?;
            let runs = known.ending.is_none() && known.state?.1.state == State::Running;
            let campaign = beginning(history, failover.winner, failover.term, failover.won_ms);
            (
                campaign.filter(|_| runs && failover.winner != leader)?,
                None,
            )
        }
    };
    let before = history
        .points
        .lanes
        .at(campaign.node, campaign.at_ms.next_down())?
        .state;
    (campaign.campaign_cause()? == CampaignCause::Timeout).then_some(Forced {
        leader,
        by: campaign.node,
        campaign_ms: campaign.at_ms,
        has_pre_vote: before.is_some_and(|(_, state)| state.role == Role::Precandidate),
        deposal,
    })
}

/// The campaign that began the term which a node takes at this point.
fn origin<'a>(history: &'a History, mut point: &'a Point) -> Option<&'a Point> {
    // Each step leads to an earlier point, so this ends.
    while let Some(raised) = point.raised_term() {
        point = beginning(history, raised.from, raised.term, point.at_ms.next_down())?;
    }
    point.became(Role::Candidate).map(|_| point)
}

/// The point at which a node took a term, at or before a moment.
fn beginning(history: &History, node: u64, term: u64, until_ms: f64) -> Option<&Point> {
    let own = history
        .points
        .until(until_ms)
        .filter(|point| point.node == node);
    let since = own.take_while(|point| point.state.is_none_or(|state| state.term >= term));
    let takes_term = |point: &&Point| {
        point.what == What::Became && point.state.is_some_and(|state| state.term == term)
    };
    since.filter(takes_term).last()
}

impl Results {
    /// The row for a forced election: that of the repair which let the later term through, that of the faulty link between the old
    /// leader and the candidate, or that of the elections just before it.
    pub(super) fn row_of_forced(&self, forced: &Forced, history: &History) -> Option<usize> {
        let &Forced {
            leader,
            by,
            campaign_ms,
            deposal,
            ..
        } = forced;
        // The elections under a flapping link stay together, even if the last of them comes just after the repair.
        let ends_flapping = |row: &Row| matches!(&row.cause, Cause::Links(change) if change.steadied_node.is_some());
        let repair = deposal.and_then(|(at_ms, _)| {
            let deposed = (at_ms, Effect::Deposed { leader, by });
            self.newest(|row| row.effects.contains(&deposed) && !ends_flapping(row))
        });
        let link = || self.row_of_lossy_link(history, campaign_ms, |way, _| way == (leader, by));
        let repeated = || {
            let last = self.newest(|row| !matches!(row.cause, Cause::Write(_)))?;
            is_repeated_in(&self.rows[last], campaign_ms).then_some(last)
        };
        repair.or_else(link).or_else(repeated)
    }

    /// The row of links to a node that flap or lose some messages at a moment. Such a fault has the same consequences again and again.
    pub(super) fn row_of_unreliable_link(
        &self,
        history: &History,
        node: u64,
        at_ms: f64,
    ) -> Option<usize> {
        self.row_of_lossy_link(history, at_ms, |(_, to), fault| {
            to == node && !fault.is_cut()
        })
    }

    /// The newest row that has changed a wanted link, if that link drops messages at a moment and the row isn't full.
    fn row_of_lossy_link(
        &self,
        history: &History,
        at_ms: f64,
        is_wanted: impl Fn(Way, LinkFault) -> bool,
    ) -> Option<usize> {
        let (faults, _) = FaultyLink::split(&history.faults_at(at_ms));
        let fits = |way: Way| {
            let fault = FaultyLink::in_force(&faults, way.0, way.1);
            is_wanted(way, fault) && drops_messages(&fault)
        };
        let row = self.newest(|row| {
            row.at_ms <= at_ms
                && matches!(&row.cause, Cause::Links(change) if change.ways().any(fits))
        });
        row.filter(|row| self.rows[*row].effects.len() < EFFECTS_MAX)
    }
}

/// Whether a majority reaches a node over links that drop no messages.
pub(super) fn has_steady_majority(history: &History, node: u64, at_ms: f64) -> bool {
    let (faults, _) = FaultyLink::split(&history.faults_at(at_ms));
    let status = history.status_at(at_ms, "").unwrap_or_default();
    let steady =
        status.ids(|other| !drops_messages(&FaultyLink::in_force(&faults, other.id, node)));
    status.quorum_of(node).is_majority(&steady)
}

fn drops_messages(fault: &LinkFault) -> bool {
    fault.loss_pct > 0.0 || fault.flaps()
}

/// Whether a row has only forced elections without a known fault, and the last of them was shortly before a moment.
fn is_repeated_in(row: &Row, at_ms: f64) -> bool {
    let is_recent = |(won_ms, _)| at_ms - won_ms <= REPEATED_WITHIN_MS;
    row.cause == Cause::Unknown
        && row.effects.len() < EFFECTS_MAX
        && row.elections().all(|(_, election)| {
            election.forced.is_some()
                && election
                    .failover
                    .as_ref()
                    .and_then(Failover::lost_ms)
                    .is_none()
        })
        && row.elections().next_back().is_some_and(is_recent)
}
