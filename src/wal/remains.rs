//! Reads what is left on a disk that may be damaged, for a backup or for the nodes of a new cluster.
//!
//! That is the newest intact snapshot, and the unbroken log after it. A damaged record may have replaced any entry that
//! wasn't committed, so entries from both sides of it are never joined. Damage before the snapshot costs nothing.
//!
//! A node must not start from the result, because a damaged record may have held its vote. [`replay`] decides that.

use super::log::Log;
use super::replay::{Damage, Recovered, Tables, apply, decode, replay};
use super::snapshot::Snapshot;
use crate::wire::{ClusterId, LogEntry, NodeId};

/// What can be read from one disk.
#[derive(Clone, Debug)]
pub struct Remains {
    snapshot: Snapshot,
    /// The entries that follow the snapshot, without a gap.
    entries: Vec<LogEntry>,
    /// The newest index that the readable records show to be committed.
    commit: u64,
    /// Why no node can start from the disk. `None` if it is intact.
    pub damage: Option<Damage>,
    /// Whether the disk may have had later entries, which the damage hides.
    pub is_cut: bool,
}

impl Remains {
    /// # Errors
    /// The damage, if no snapshot is intact. [`Damage::Newer`] if any row comes from a newer build.
    pub fn read(cluster: ClusterId, node: NodeId, tables: &Tables) -> Result<Self, Damage> {
        let damage = match replay(cluster, node, tables) {
            Ok(recovered) => return Ok(Self::of_intact_disk(recovered)),
            Err(newer @ Damage::Newer { .. }) => return Err(newer),
            Err(damage) => damage,
        };
        let mut snapshots = tables.snapshots.iter().rev();
        let Some(snapshot) = snapshots.find_map(|(at, bytes)| decode(cluster, *at, bytes).ok())
        else {
            return Err(damage);
        };
        let mut remains = Self {
            commit: snapshot.index,
            snapshot,
            entries: Vec::new(),
            damage: Some(damage),
            is_cut: true,
        };
        let mut records = &tables.records[..];
        while !records.is_empty() {
            let log = unbroken(cluster, node, records);
            // A record that doesn't fit its predecessor begins the next run. One that can't begin a run is damaged.
            records = &records[log.extents.len().max(1)..];
            // A later run has a later version of the log.
            if log.follows(remains.snapshot.index, remains.snapshot.term) {
                let index = remains.snapshot.index;
                remains.entries = log.entries_from(index.saturating_add(1)).to_vec();
                let last = remains.entries.last().map_or(index, |entry| entry.index);
                remains.commit = log.hard_state.commit.clamp(index, last);
                remains.is_cut = !records.is_empty() || log.hard_state.commit > last;
            }
        }
        Ok(remains)
    }

    fn of_intact_disk(recovered: Recovered) -> Self {
        let (index, term) = recovered.snapshot;
        let mut entries = recovered.entries;
        entries.retain(|entry| entry.index > index);
        Self {
            snapshot: Snapshot {
                cluster: recovered.cluster,
                index,
                term,
                membership: recovered.membership,
                store: recovered.store,
            },
            entries,
            commit: recovered.hard_state.commit,
            damage: None,
            is_cut: false,
        }
    }

    /// Whether this is the disk of a joining node that has received no data yet.
    pub fn is_nothing(&self) -> bool {
        self.snapshot.is_nothing()
    }

    /// Notes that the node had applied this index, which may be beyond the commit index that it has stored. A node applies only
    /// what is on its disk. But a damaged disk can show entries that were replaced since, so there this changes nothing.
    pub fn note_applied(&mut self, index: u64) {
        if self.damage.is_none() {
            self.commit = self.commit.max(index);
        }
    }

    /// The state after the entries that are known to be committed. The membership is still that of the snapshot.
    pub fn committed(mut self) -> Snapshot {
        let commit = self.commit;
        self.entries.retain(|entry| entry.index <= commit);
        self.whole()
    }

    /// The state after all entries. A write can be acknowledged before this node learns of its commit.
    pub fn whole(self) -> Snapshot {
        let mut state = self.snapshot;
        for entry in self.entries {
            apply(&mut state.store, &entry);
            (state.index, state.term) = (entry.index, entry.term);
        }
        state
    }

    pub fn reach(&self) -> Reach {
        let terms = self.entries.iter().map(|entry| entry.term);
        Reach {
            snapshot_index: self.snapshot.index,
            terms: std::iter::once(self.snapshot.term).chain(terms).collect(),
            commit: self.commit,
        }
    }
}

/// The log in the first records, up to one that is damaged or doesn't follow its predecessor.
fn unbroken(cluster: ClusterId, node: NodeId, records: &[(u64, Vec<u8>)]) -> Log {
    let mut log = Log::default();
    for (count, (seq, bytes)) in records.iter().enumerate() {
        if log.add(cluster, node, *seq, bytes).is_err() {
            // The refused record may have changed the log.
            return unbroken(cluster, node, &records[..count]);
        }
    }
    log
}

/// How far a disk's [`Remains`] go. It has no data, so all disks can be compared without holding them in memory.
#[derive(Clone, Debug)]
pub struct Reach {
    snapshot_index: u64,
    /// The term at each index from the snapshot's on.
    terms: Vec<u64>,
    commit: u64,
}

impl Reach {
    /// The position of the disk that new nodes should continue with: the most up-to-date log, as in an election. A log
    /// that damage has cut short can lose that comparison to discarded entries. So only the disks count that have the
    /// newest entry known to be committed.
    pub fn best(disks: &[Self]) -> Option<usize> {
        let informed = disks.iter().max_by_key(|disk| disk.commit)?;
        let committed_term = informed.term_at(informed.commit);
        let candidates = disks
            .iter()
            .enumerate()
            .filter(|(_, disk)| disk.term_at(informed.commit) == committed_term);
        let best = candidates.max_by_key(|(_, disk)| (disk.terms.last(), disk.last_index()));
        best.map(|(position, _)| position)
    }

    fn term_at(&self, index: u64) -> Option<u64> {
        let offset = usize::try_from(index.checked_sub(self.snapshot_index)?).ok()?;
        self.terms.get(offset).copied()
    }

    fn last_index(&self) -> u64 {
        self.snapshot_index
            .saturating_add(self.terms.len() as u64 - 1)
    }
}
