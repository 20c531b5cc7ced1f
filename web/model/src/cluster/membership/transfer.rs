//! Refuses a transfer of leadership that can't succeed. During each attempt, the leader accepts no writes for up to an
//! election timeout (Raft thesis, 3.10).

use crate::api::faults::DiskFaultKind;
use crate::cluster::state::ClusterState;
use crate::{ApiError, Code, NodeStatus};

/// Fails with `TRANSFER_FAILED` if a known fault keeps this node from taking over from a leader that works.
pub(super) fn check(cluster: &ClusterState, leader: &NodeStatus, to: u64) -> Result<(), ApiError> {
    let links = cluster.links.faults();
    let is_cut = |from, to| {
        links
            .iter()
            .any(|link| (link.from, link.to) == (from, to) && link.fault.is_cut())
    };
    let reaches_majority = |id| {
        let is_reached = |other: &u64| {
            cluster.check_responds(*other).is_ok() && !is_cut(id, *other) && !is_cut(*other, id)
        };
        cluster
            .quorum()
            .is_majority(&Vec::from_iter(cluster.running().filter(is_reached)))
    };
    // There are no writes to stop, and the next leader may be able to hand over.
    if !reaches_majority(leader.id) {
        return Ok(());
    }
    // A leader needs no response from a node that is known to have its whole log.
    let reason = if is_cut(leader.id, to)
        || (is_cut(to, leader.id) && !has_log(leader, to, leader.last_index))
    {
        "it is cut off from the leader. Heal the links first."
    } else if !reaches_majority(to) {
        "it reaches no majority of the voters. Heal the links first."
    } else if matches!(
        cluster.node(to).disk_fault.kind(),
        Some(DiskFaultKind::Hung | DiskFaultKind::Full)
    ) {
        "its disk can't store a vote. Repair the disk first."
    } else {
        return Ok(());
    };
    Err(ApiError::new(
        Code::TransferFailed,
        format!("Node {to} can't become leader, because {reason}"),
    ))
}

/// Whether a node is known to have the leader's log up to an index, or all of it.
pub(super) fn has_log(leader: &NodeStatus, id: u64, index: u64) -> bool {
    let progress = leader.progress.iter().find(|progress| progress.id == id);
    progress.map_or(0, |progress| progress.matched) >= index.min(leader.last_index)
}
