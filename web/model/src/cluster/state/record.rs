//! The record of a cluster. The crate `storage` stores it, and says why its changes are safe.

use std::collections::BTreeMap;

use tabraft::wire::{ClusterId, NodeId};

use crate::settings::Durability;

/// What an origin knows about a cluster's ids and databases. Raft's membership is stored in the
/// nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterRecord {
    pub identity: ClusterId,
    /// Nodes that have their first batch and weren't removed, sorted.
    pub members: Vec<NodeId>,
    /// Ids that were assigned, but whose disks don't have their first batch yet.
    pub joining: Vec<NodeId>,
    /// Nodes that were removed by a committed change and not wiped yet.
    pub removed: Vec<NodeId>,
    /// Members that were stopped on purpose.
    pub stopped: Vec<NodeId>,
    /// Members whose addition no tab has seen committed yet.
    pub unconfirmed: Vec<NodeId>,
    /// The log index of the last removal of each id that was ever removed.
    pub removals: BTreeMap<NodeId, u64>,
    /// Larger than every id that was ever used.
    pub next_id: NodeId,
    /// Whether the cluster comes from a backup. While it is incomplete, only a tab with the file
    /// can continue.
    pub restoring: bool,
    /// Whether every founder has its first batch.
    pub complete: bool,
    pub archive: Option<ArchiveRecord>,
    /// It is chosen when the cluster is created, and applies to all of its nodes.
    pub durability: Durability,
    /// The ids that restores have replaced, oldest first, each with the newest id in its place. So a
    /// tab whose `host` parameter names an old node can run the new one. If the old id is no longer
    /// listed, that tab runs the nodes that no other tab runs.
    pub successors: Vec<(NodeId, NodeId)>,
}

/// How many replaced ids a record remembers.
const SUCCESSORS_MAX: usize = 256;

/// What only a cluster with an archive needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ArchiveRecord {
    /// A restore has replaced all nodes with lower ids. These are never used again.
    pub first_id: NodeId,
    /// The first new id of a restore that has begun. No node may run meanwhile.
    pub restoring_id: Option<NodeId>,
}

impl ArchiveRecord {
    pub fn new(first_id: NodeId) -> Self {
        Self {
            first_id,
            restoring_id: None,
        }
    }
}

impl ClusterRecord {
    /// The record of a new cluster, before any first batch is written.
    pub fn new(identity: ClusterId, nodes: u64, restoring: bool) -> Self {
        Self {
            identity,
            members: (1..=nodes).collect(),
            next_id: nodes + 1,
            restoring,
            ..Self::default()
        }
    }

    /// Whether a restore from the archive has replaced this node.
    pub fn is_replaced(&self, id: NodeId) -> bool {
        self.archive.is_some_and(|archive| id < archive.first_id)
    }

    /// Changes whenever new nodes replace all old ones.
    pub fn generation(&self) -> (ClusterId, NodeId) {
        (
            self.identity,
            self.archive.map_or(1, |archive| archive.first_id),
        )
    }

    /// See [`ArchiveRecord::restoring_id`].
    pub fn restoring_id(&self) -> Option<NodeId> {
        self.archive?.restoring_id
    }

    /// The node itself or, for an address from before a restore, the one in its place.
    pub fn current_id(&self, id: NodeId) -> Option<NodeId> {
        let successor = self.successors.iter().find(|(old, _)| *old == id);
        Some(successor.map_or(id, |(_, new)| *new)).filter(|id| !self.is_replaced(*id))
    }

    /// The successors after a restore has replaced these nodes, in their order.
    pub fn successors_after(&self, old: &[NodeId], new: &[NodeId]) -> Vec<(NodeId, NodeId)> {
        let step = BTreeMap::from_iter(old.iter().copied().zip(new.iter().copied()));
        let earlier = self
            .successors
            .iter()
            .filter_map(|(first, last)| Some((*first, *step.get(last)?)));
        let mut all = Vec::from_iter(earlier.chain(step.clone()));
        all.split_off(all.len().saturating_sub(SUCCESSORS_MAX))
    }

    /// The members that should run by default.
    pub fn to_run(&self) -> Vec<NodeId> {
        let rest = |id: &NodeId| self.stopped.contains(id) || self.unconfirmed.contains(id);
        let members = self.members.iter().copied();
        members.filter(|id| !rest(id)).collect()
    }

    /// Takes an id off all lists, before it is put on another one.
    pub fn take_off(&mut self, id: NodeId) {
        let lists = [
            &mut self.members,
            &mut self.joining,
            &mut self.removed,
            &mut self.stopped,
            &mut self.unconfirmed,
        ];
        for list in lists {
            list.retain(|listed| *listed != id);
        }
        self.next_id = self.next_id.max(id + 1);
    }

    /// Inserts an id into a sorted list.
    pub fn put_on(list: &mut Vec<NodeId>, id: NodeId) {
        if let Err(at) = list.binary_search(&id) {
            list.insert(at, id);
        }
    }
}

#[test]
fn each_old_id_leads_to_its_own_successor() {
    let mut record = ClusterRecord::default();
    for (old, new) in [([1, 3, 4], [5, 6, 7]), ([5, 6, 7], [8, 9, 10])] {
        record.successors = record.successors_after(&old, &new);
        record.archive = Some(ArchiveRecord::new(new[0]));
        assert_eq!([1, 3, 4].map(|id| record.current_id(id)), new.map(Some));
        assert_eq!(record.current_id(2), None);
    }
}
