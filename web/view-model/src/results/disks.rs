//! Finds out whether hanging disks keep a majority from committing, or have made a leader hand over.

use std::collections::VecDeque;

use super::reported::Report;
use crate::history::History;
use crate::replay::outage::{has_majority, leader_at, reaching_majority_without};
use model::recording::point::{Detail, Point, What};
use model::{DiskFault, DiskFaultKind, NodeStatus, Role, State};

/// The nodes whose disks hang at a moment, if there is a majority only together with them.
pub(super) fn blocking_disks(
    history: &History,
    reports: &VecDeque<Report>,
    at_ms: f64,
) -> Option<Vec<u64>> {
    let status = history.status_at(at_ms, "")?;
    let quorum = status.newest_quorum();
    let hung = status.ids(|node| {
        node.state == State::Running
            && quorum.contains(node.id)
            && fault_at(node, history, reports, at_ms).kind() == Some(DiskFaultKind::Hung)
    });
    if hung.is_empty() || !has_majority(history, at_ms) {
        return None;
    }
    let able = reaching_majority_without(history, &hung, at_ms);
    let can_commit = leader_at(history, at_ms).map_or(!able.is_empty(), |id| able.contains(&id));
    (!can_commit).then_some(hung)
}

/// Whether the `old` leader has recorded that it asked the `winner` of `term` to take over because its disk hung.
pub(super) fn is_disk_handover(history: &History, old: u64, winner: &Point, term: u64) -> bool {
    let earlier = history.points.until(winner.at_ms.next_down());
    earlier
        .take_while(|point| point.became(Role::Leader).is_none())
        .filter(|point| {
            point.node == old && matches!(point.detail.as_deref(), Some(Detail::DiskHandover))
        })
        .filter(|point| matches!(point.what, What::Sent(_)))
        .filter_map(Point::message)
        .any(|request| (request.to, request.term + 1) == (winner.node, term))
}

/// A busy tab samples the statuses late, so a reported fault counts if it is newer than the node's sampled status.
pub(super) fn fault_at(
    node: &NodeStatus,
    history: &History,
    reports: &VecDeque<Report>,
    at_ms: f64,
) -> DiskFault {
    let sampled = history.at(at_ms).and_then(|sample| sample.node(node.id));
    let sampled_ms = sampled.map_or(0.0, |sampled| sampled.as_of.turn.stamp.ms());
    // A restart ends the fault.
    let epoch_at = |at_ms| Some(history.points.lanes.at(node.id, at_ms)?.position.epoch);
    let newer = reports
        .iter()
        .rev()
        .filter(|report| sampled_ms < report.at_ms && report.at_ms <= at_ms);
    newer
        .filter(|report| epoch_at(report.at_ms) == epoch_at(at_ms))
        .find_map(|report| report.disk_fault_of(node.id))
        .unwrap_or(node.disk_fault)
}
