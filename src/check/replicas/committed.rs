//! Checks committed data. Every node must always have the same entry, state and membership at
//! the same index.

use super::{FIRST, Replicas};
use crate::kv::Store;
use crate::node::{Event, Node};
use crate::wire::{EntryKind, LogEntry, Membership, NodeId};

impl Replicas {
    /// State machine safety: the entry committed at an index is the same on all nodes and never
    /// changes.
    pub(super) fn compare_committed(&mut self, id: NodeId, node: &Node, since: u64) {
        let log = node.log();
        let from = (since + 1).max(log.first());
        let skipped = usize::try_from(from - log.first()).unwrap_or(usize::MAX);
        for entry in log.iter().skip(skipped) {
            let index = entry.index;
            if index > node.commit() {
                break;
            }
            let Some(place) = self.place(index) else {
                continue;
            };
            match self.committed.get(place) {
                Some(known)
                    if known.term == entry.term
                        && known.data == entry.data
                        && known.context == entry.context => {}
                Some(known) => {
                    let (known, term) = (known.term, entry.term);
                    self.violated(format!(
                        "node {id} committed an entry of term {term} at index {index}, but others \
                         committed a different one, of term {known}"
                    ));
                }
                None if place == self.committed.len() => {
                    self.commit(LogEntry::from(entry.clone()));
                    self.committed_in(node.term());
                }
                None => self.violated(format!(
                    "node {id} committed index {index}, but not all entries before it are committed"
                )),
            }
        }
    }

    fn commit(&mut self, entry: LogEntry) {
        if entry.kind == EntryKind::Normal && !entry.data.is_empty() {
            self.store.apply(entry.index, entry.term, &entry.data);
        }
        self.model.commit(&entry);
        self.digests.push(self.store.digest());
        self.committed.push(entry);
    }

    /// State machines must be equal at equal indices, whether a node got there through its log,
    /// a snapshot or recovery from its disk.
    pub(super) fn compare_digest(&mut self, id: NodeId, node: &Node, applied: u64) {
        let Some(place) = self.place(applied) else {
            return;
        };
        if self.digests.get(place) != Some(&node.store().digest()) {
            self.violated(format!(
                "node {id} has different data at index {applied} than the log produces"
            ));
        }
    }

    /// Memberships must also be equal at equal indices. While a leader's snapshot is being written
    /// to disk, raft-rs already has the new membership, so nothing is compared then.
    pub(super) fn compare_membership(&mut self, id: NodeId, node: &Node, applied: u64) {
        if applied < self.copied {
            return;
        }
        let known = self.memberships.range(..=applied).next_back();
        let known = known.map(|(_, membership)| membership);
        if node.log().first() <= applied + 1 && known != Some(&node.membership()) {
            self.violated(format!(
                "node {id} has a different membership at index {applied} than others: {}",
                crate::words::membership(&node.membership())
            ));
        }
    }

    /// Sets the membership with which the cluster begins.
    pub fn founded(&mut self, membership: &Membership) {
        self.memberships.insert(FIRST - 1, membership.clone());
    }

    /// Sets the state with which a copied cluster begins: everything up to `index`.
    pub fn copied(&mut self, index: u64, store: Store, membership: Membership) {
        self.copied = index;
        self.store = store;
        self.memberships.insert(index, membership);
    }

    /// Checks an event that a node emitted.
    pub fn told(&mut self, id: NodeId, event: &Event) {
        match event {
            Event::MembershipChanged { index, membership } => {
                let in_force = self.in_force.entry(id).or_default();
                *in_force = (*in_force).max(*index);
                let known = self.memberships.entry(*index);
                if known.or_insert_with(|| membership.clone()) != membership {
                    self.violated(format!(
                        "node {id} applied a different membership at index {index} than others"
                    ));
                }
            }
            Event::Removed { index } if *index > self.copied => {
                let before = self.memberships.range(..=*index).next_back();
                if before.is_none_or(|(_, membership)| membership.has(id)) {
                    self.violated(format!(
                        "node {id} reported its removal at index {index}, but it is a member"
                    ));
                }
            }
            _ => {}
        }
    }

    /// The digest of the state machine after the entry at `index`.
    pub fn digest_at(&self, index: u64) -> Option<u64> {
        self.digests.get(self.place(index)?).copied()
    }

    /// The membership in force at `index`.
    pub fn membership_at(&self, index: u64) -> Option<&Membership> {
        let (_, membership) = self.memberships.range(..=index).next_back()?;
        Some(membership)
    }

    /// The newest membership that any node has used.
    pub fn membership(&self) -> Membership {
        let newest = self.memberships.last_key_value();
        newest.map_or_else(Membership::default, |(_, newest)| newest.clone())
    }
}
