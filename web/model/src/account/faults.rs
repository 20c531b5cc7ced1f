//! What is wrong with a cluster, and which actions cause or repair that.

use serde::{Deserialize, Serialize};

use super::action::ClusterAction;
use crate::{DiskFault, FaultyLink, LinkFault, NodeStatus, State, Status};

/// The faults of the members. Each member is in at most one of the first four lists.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Faults {
    /// Those that are down, although nobody has shut them down.
    pub crashed: Vec<u64>,
    pub shut_down: Vec<u64>,
    /// Those that have lost their data. No action brings them back.
    pub lost: Vec<u64>,
    pub paused: Vec<u64>,
    /// The disks that are slow, full or failing.
    pub disks: Vec<(u64, DiskFault)>,
    pub links: Vec<FaultyLink>,
}

impl Faults {
    /// `stopped` are the nodes that must stay down according to the cluster record.
    pub fn new(status: &Status, links: &[FaultyLink], stopped: &[u64]) -> Self {
        let members = || status.nodes.iter().filter(|node| node.member);
        let is_member = |id| members().any(|node| node.id == id);
        let is_down =
            |node: &NodeStatus| node.member && !node.is_hosted() && !node.has_lost_its_disk();
        let has_disk_fault =
            |node: &&NodeStatus| node.is_hosted() && node.disk_fault.kind().is_some();
        let links = links
            .iter()
            .filter(|it| is_member(it.from) && is_member(it.to));
        Self {
            crashed: status.ids(|node| is_down(node) && !stopped.contains(&node.id)),
            shut_down: status.ids(|node| is_down(node) && stopped.contains(&node.id)),
            lost: status.ids(|node| node.member && node.has_lost_its_disk()),
            paused: status.ids(|node| node.member && node.state == State::Paused),
            disks: Vec::from_iter(
                members()
                    .filter(has_disk_fault)
                    .map(|it| (it.id, it.disk_fault)),
            ),
            links: links.copied().collect(),
        }
    }

    /// Leaves out the links that are only slow or lossy. For a measurement, those are conditions and not faults.
    pub fn without_slow_links(mut self) -> Self {
        self.links
            .retain(|link| link.fault.is_cut() || link.fault.flaps());
        self
    }

    /// The members that are down and can restart, ascending.
    pub fn down(&self) -> Vec<u64> {
        let mut ids = [&self.crashed[..], &self.shut_down].concat();
        ids.sort_unstable();
        ids
    }

    /// Whether a member is down, for any reason.
    pub fn is_down(&self, id: u64) -> bool {
        self.down().contains(&id) || self.lost.contains(&id)
    }

    pub fn disk(&self, id: u64) -> DiskFault {
        let found = self.disks.iter().find(|(node, _)| *node == id);
        found.map(|(_, fault)| *fault).unwrap_or_default()
    }

    /// Whether a node, its disk or one of its links has a fault.
    pub fn concerns(&self, id: u64) -> bool {
        self.is_down(id)
            || self.paused.contains(&id)
            || self.disk(id).kind().is_some()
            || self
                .links
                .iter()
                .any(|link| link.from == id || link.to == id)
    }

    /// Removes the faults of a node and of its disk, as a new worker does. Those of its links stay.
    pub fn forget(&mut self, id: u64) {
        for ids in [
            &mut self.crashed,
            &mut self.shut_down,
            &mut self.lost,
            &mut self.paused,
        ] {
            ids.retain(|other| *other != id);
        }
        self.disks.retain(|(node, _)| *node != id);
    }

    /// The actions that repair everything that can be repaired.
    pub fn repairs(&self) -> Vec<ClusterAction> {
        self.actions_to(&Self::default())
    }

    /// The actions after which the cluster has the `wanted` faults instead of these. Restarts come before the faults that need a
    /// running node, and crashes after them.
    pub fn actions_to(&self, wanted: &Self) -> Vec<ClusterAction> {
        let mut links = self.links.clone();
        links
            .iter_mut()
            .for_each(|link| link.fault = LinkFault::default());
        FaultyLink::overlay(&mut links, wanted.links.iter().copied());
        links.retain(|link| {
            FaultyLink::in_force(&self.links, link.from, link.to).without_phase()
                != link.fault.without_phase()
        });
        let mut actions =
            Vec::from_iter((!links.is_empty()).then_some(ClusterAction::Links(links)));
        let mut add = |ids: &[u64],
                       is_needed: &dyn Fn(u64) -> bool,
                       action: &dyn Fn(u64) -> ClusterAction| {
            actions.extend(ids.iter().copied().filter(|id| is_needed(*id)).map(action));
        };
        let (runs, will_run) = (|id| !self.is_down(id), |id| !wanted.is_down(id));
        let mut disks = Vec::from_iter(self.disks.iter().chain(&wanted.disks).map(|(id, _)| *id));
        disks.sort_unstable();
        disks.dedup();
        add(
            &self.paused,
            &|id| will_run(id) && !wanted.paused.contains(&id),
            &ClusterAction::Resume,
        );
        add(&self.down(), &will_run, &ClusterAction::Restart);
        add(
            &disks,
            &|id| will_run(id) && self.disk(id) != wanted.disk(id),
            &|id| ClusterAction::disk(id, wanted.disk(id)),
        );
        add(
            &wanted.paused,
            &|id| !self.paused.contains(&id),
            &ClusterAction::pause,
        );
        add(&wanted.shut_down, &runs, &ClusterAction::ShutDown);
        add(&wanted.crashed, &runs, &ClusterAction::Crash);
        add(
            &wanted.lost,
            &|id| !self.lost.contains(&id),
            &ClusterAction::Wipe,
        );
        actions
    }
}
