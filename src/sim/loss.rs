//! Damaged and deleted disks, and which of them the cluster can afford to lose.
//!
//! A node that has forgotten its promises must not make new ones. So if its disk is lost, it
//! stays down until it is removed and replaced. There are three cases:
//!
//! - Records are damaged or missing. Recovery refuses the disk.
//! - The disk is empty, although the node was a member. In the browser, the cluster's registry
//!   reveals this.
//! - With relaxed durability, a power cut undid the newest writes. Nothing on the disk shows this,
//!   so relaxed durability gives no guarantees after a power cut. In the simulation, the operator
//!   knows which disks are affected. The simulator checks that each is in a state that it had
//!   before.
//!
//! Raft can continue only while a majority keeps its disks. So a disk is lost only if all other
//! nodes are healthy and they are a majority ([`World::may_lose`]).

use super::World;
use super::fault::Fault;
use super::host::{Host, State};
use crate::node::Node;
use crate::wal::{self, Tables};
use crate::wire::Quorum;
use crate::wire::{EntryKind, LogEntry, NodeId};

/// Why a node stays down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    Damaged,
    Evicted,
    /// The newest writes were undone.
    Forgot,
    /// Nothing is lost, but the node was removed from the cluster.
    Removed,
}

/// Damage to a disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Damaged {
    /// Flips one bit. The numbers select the record or snapshot, and the bit.
    Record(u64, u64),
    Snapshot(u64, u64),
    /// Deletes a record, but never the newest one.
    Missing(u64),
}

impl World {
    /// Damages a node's disk. Its host doesn't notice until it reads the disk again.
    pub fn damage(&mut self, id: NodeId, damaged: Damaged) {
        let Some(host) = self.hosts.get(&id) else {
            return;
        };
        let mut tables = host.disk.tables.clone();
        let done = match damaged {
            Damaged::Record(which, bit) => flip(&mut tables.records, which, bit),
            Damaged::Snapshot(which, bit) => flip(&mut tables.snapshots, which, bit),
            Damaged::Missing(which) => {
                // Never delete the newest record. That would undo a write.
                let others = tables.records.len().saturating_sub(1) as u64;
                if others > 0 {
                    tables.records.remove((which % others) as usize);
                }
                others > 0
            }
        };
        let is_readable = wal::replay(self.settings.cluster, id, &tables).is_ok();
        if !done || (!is_readable && !self.may_lose(id)) {
            return;
        }
        if let Some(host) = self.hosts.get_mut(&id) {
            host.disk.tables = tables;
            self.spoiled.insert(id);
            self.story.tell(|| format!("{id} disk: {damaged:?}"));
        }
    }

    /// Deletes a node's database, as a browser may do. The host finds it closed and ends.
    pub fn evict(&mut self, id: NodeId) {
        if !self.may_lose(id) {
            return;
        }
        self.crash(id, false);
        if let Some(host) = self.hosts.get_mut(&id) {
            host.disk.evict();
            self.faults.count(Fault::Eviction);
            self.lost.insert(id, Loss::Evicted);
            self.story.tell(|| format!("{id}'s database was deleted"));
        }
    }

    /// Cuts the power. All nodes end at once, and no deaths are announced. `fates` says which of
    /// the current writes reach the disks.
    pub fn cut_power(&mut self, fates: u64) {
        let ids: Vec<NodeId> = self.hosts.keys().copied().collect();
        // Choose the disk that loses writes while all nodes are still up.
        let loser = ids.iter().copied().find(|id| {
            let host = &self.hosts[id];
            fates.rotate_right(*id as u32) & 1 == 1
                && host.disk.unsynced() > 0
                && self.may_lose(*id)
        });
        self.faults.count(Fault::PowerCut);
        for id in ids {
            self.end(id, fates.rotate_left(id as u32) & 1 == 1);
        }
        if let Some(id) = loser {
            self.lose_suffix(id, fates);
        }
    }

    fn lose_suffix(&mut self, id: NodeId, fates: u64) {
        let cluster = self.settings.cluster;
        let Some(host) = self.hosts.get_mut(&id) else {
            return;
        };
        let unsynced = host.disk.unsynced() as u64;
        let kept = fates % unsynced.max(1);
        host.disk.lose_unsynced(kept as usize);
        self.faults.count(Fault::LostSuffix);
        self.lost.insert(id, Loss::Forgot);
        self.story
            .tell(|| format!("{id} lost its newest {} writes", unsynced - kept));
        let found = wal::replay(cluster, id, &host.disk.tables);
        let durable = host.disk.durable;
        let is_sound = found.as_ref().is_ok_and(|found| {
            let last = found.entries.last().map_or(found.base.0, |e| e.index);
            found.hard_state.term == durable.term
                && found.hard_state.vote == durable.vote
                && last == durable.last_index
        });
        if !is_sound && !self.spoiled.contains(&id) {
            let why = match found {
                Ok(_) => format!("its disk should have {durable}"),
                Err(damage) => damage.to_string(),
            };
            self.replicas
                .violated(format!("node {id} lost more than its newest writes: {why}"));
        }
    }

    /// Whether the cluster can continue without this node's disk. All other nodes must be
    /// running and healthy, agree on the membership, have no unapplied membership change in their
    /// logs, and include a majority of the voters.
    pub fn may_lose(&self, id: NodeId) -> bool {
        let membership = self.replicas.membership();
        let is_quiet = membership.voters_outgoing.is_empty()
            && self.agenda.now() >= self.calm_at
            && self.zombies.is_empty();
        let mut well = 0;
        for other in membership.members() {
            if other == id || self.lost.contains_key(&other) {
                continue;
            }
            let Some(host) = self.hosts.get(&other) else {
                return false;
            };
            let State::Up(node) = &host.state else {
                return false;
            };
            if node.membership() != membership || has_change(node) || !self.is_readable(host) {
                return false;
            }
            well += usize::from(membership.voters.contains(&other));
        }
        self.losses && is_quiet && well >= Quorum::majority_of(membership.voters.len())
    }

    fn is_readable(&self, host: &Host) -> bool {
        let tables: &Tables = &host.disk.tables;
        !self.spoiled.contains(&host.id)
            || wal::replay(self.settings.cluster, host.id, tables).is_ok()
    }
}

/// Whether the log contains a conf change that is not applied yet.
pub(super) fn has_change(node: &Node) -> bool {
    let log = node.log().iter().filter(|e| e.index > node.applied());
    log.map(|entry| LogEntry::from(entry.clone()).kind)
        .any(|kind| kind != EntryKind::Normal)
}

fn flip(rows: &mut [(u64, Vec<u8>)], which: u64, bit: u64) -> bool {
    let many = rows.len() as u64;
    let Some((_, bytes)) = which
        .checked_rem(many)
        .and_then(|i| rows.get_mut(i as usize))
    else {
        return false;
    };
    let bit = bit % (8 * bytes.len() as u64);
    bytes[(bit / 8) as usize] ^= 1 << (bit % 8);
    true
}
