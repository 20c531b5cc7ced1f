//! Checks Raft's guarantees (Raft paper, figure 3) after every input to a node. Also checks the
//! disk's guarantees with every message, write and restart.
//!
//! - this file: what is known about all nodes together, and values that must never decrease
//! - `elections`: one leader per term, leader completeness, one vote per term
//! - `committed`: state machine safety, which means equal entries, states and memberships at
//!   equal indices
//! - `disks`: log matching, ownership, complete recovery after a restart, and deletion of old
//!   data

mod committed;
mod disks;
mod elections;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::Model;
use crate::kv::Store;
use crate::node::Node;
use crate::wire::{LogEntry, Membership, NodeId};
use disks::Written;
pub use disks::{CheckedDisk, Completed, Durable};

/// What is known about all nodes together.
#[derive(Default)]
pub struct Replicas {
    leaders: BTreeMap<u64, NodeId>,
    votes: BTreeMap<(NodeId, u64), NodeId>,
    /// The index up to which nothing is checked, because the nodes already had it when they were copied
    /// from elsewhere. Otherwise 0.
    copied: u64,
    /// The committed entries after that, or from index 2 on. A cluster begins with a snapshot at index 1.
    committed: Vec<LogEntry>,
    /// For each committed entry, a term in which it was already committed.
    committed_by: Vec<u64>,
    /// The digest of the state machine after each committed entry.
    digests: Vec<u64>,
    store: Store,
    pub model: Model,
    /// Every membership, by the index from which it is in force.
    memberships: BTreeMap<u64, Membership>,
    /// Every entry that was written to a disk, by index and term. The values are a hash of the
    /// entry and the term of the one before it.
    entries: HashMap<(u64, u64), (u64, Option<u64>)>,
    written: BTreeMap<NodeId, Written>,
    seen: BTreeMap<NodeId, Seen>,
    /// The index of the newest membership change that each node has applied.
    in_force: BTreeMap<NodeId, u64>,
    /// Members that have lost their disk.
    forgetful: BTreeSet<NodeId>,
    violations: Vec<String>,
}

/// The last observed state of a node. It is reset when the node restarts.
#[derive(Default)]
struct Seen {
    term: u64,
    commit: u64,
    applied: u64,
}

const FIRST: u64 = 2;

impl Replicas {
    pub fn is_sound(&self) -> bool {
        self.violations.is_empty()
    }

    pub fn violations(&self) -> &[String] {
        &self.violations
    }

    pub fn violated(&mut self, what: String) {
        self.violations.push(what);
    }

    pub fn committed(&self) -> &[LogEntry] {
        &self.committed
    }

    /// Index of the newest entry that any node knows to be committed.
    pub fn newest(&self) -> u64 {
        self.committed.len() as u64 + self.first() - 1
    }

    /// The index of the first entry that is checked.
    fn first(&self) -> u64 {
        FIRST.max(self.copied + 1)
    }

    /// The position of an index in the list of committed entries.
    fn place(&self, index: u64) -> Option<usize> {
        usize::try_from(index.checked_sub(self.first())?).ok()
    }

    /// Checks a node after an input.
    pub fn observe(&mut self, id: NodeId, node: &Node, disk: &impl CheckedDisk) {
        let now = Seen {
            term: node.term(),
            commit: node.commit(),
            applied: node.applied(),
        };
        let before = self.seen.remove(&id).unwrap_or_default();
        if now.term < before.term || now.commit < before.commit || now.applied < before.applied {
            self.violated(format!(
                "node {id}'s term, commit index or applied index decreased"
            ));
        }
        if now.applied > now.commit {
            self.violated(format!(
                "node {id} applied index {}, which is not committed",
                now.applied
            ));
        }
        let durable = disk.durable().last_index;
        if now.applied > durable {
            let applied = now.applied;
            self.violated(format!(
                "node {id} applied index {applied}, but its disk has entries only up to {durable}"
            ));
        }
        self.leads(id, node);
        if now.commit > before.commit {
            self.compare_committed(id, node, before.commit);
        }
        if now.applied > before.applied {
            self.compare_digest(id, node, now.applied);
            self.compare_membership(id, node, now.applied);
        }
        self.seen.insert(id, now);
    }

    /// Checks a node after an input, when another host has already taken it over. It may be the
    /// first to learn that an entry is committed.
    pub fn observe_zombie(&mut self, id: NodeId, node: &Node) {
        self.leads(id, node);
        if node.commit() > self.newest() {
            self.compare_committed(id, node, self.newest());
        }
    }

    /// Forgets a node whose disk was emptied. From now on, its votes are those of a new node.
    pub fn wiped(&mut self, id: NodeId) {
        self.votes.retain(|(voter, _), _| *voter != id);
        self.written.remove(&id);
        self.in_force.remove(&id);
        self.forgetful.remove(&id);
    }

    /// The state machine after all committed entries.
    pub fn store(&self) -> &Store {
        &self.store
    }
}
