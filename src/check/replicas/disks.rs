//! Checks the disks: their logs must match, only the owner may write, and a restart must recover
//! everything durable.

use std::fmt;

use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::Replicas;
use crate::node::Node;
use crate::wal::{Record, Snapshot, Tables};
use crate::wire::{LogEntry, NodeId};

/// Maximum number of snapshots on a disk: the newest and the one before it.
const SNAPSHOTS_MAX: usize = 2;

/// What the checks have to know about a node's disk.
pub trait CheckedDisk {
    /// The life that owns the disk. A life lasts from a node's start to its end.
    fn owner(&self) -> u64;
    fn durable(&self) -> Durable;
    fn tables(&self) -> &Tables;
}

/// What is durable, for checking what the node promises in messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Durable {
    pub term: u64,
    pub vote: u64,
    pub commit: u64,
    pub last_index: u64,
}

impl fmt::Display for Durable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            term,
            vote,
            commit,
            last_index,
        } = self;
        match vote {
            0 => write!(f, "term {term}, no vote")?,
            vote => write!(f, "term {term}, a vote for node {vote}")?,
        }
        write!(f, ", commit index {commit} and last index {last_index}")
    }
}

/// A completed transaction.
pub struct Completed {
    /// The life that wrote it.
    pub life: u64,
    pub record: Record,
}

/// The newest write to a node's disk.
#[derive(Clone, Copy, Default)]
pub(super) struct Written {
    seq: u64,
    /// The life that wrote it.
    life: u64,
    /// Index and term of the last entry on the disk.
    last: (u64, u64),
}

impl Replicas {
    /// Checks a completed write.
    pub fn wrote(&mut self, id: NodeId, completed: &Completed, disk: &impl CheckedDisk) {
        let Completed { life, record, .. } = completed;
        let before = self.written.get(&id).copied().unwrap_or_default();
        let follows = before.seq == 0 || record.seq == before.seq + 1;
        if !follows || *life < before.life || *life != disk.owner() {
            let (seq, owner) = (record.seq, disk.owner());
            self.violated(format!(
                "node {id} wrote record #{seq} in life {life} after record #{} in life {}, and \
                 life {owner} owns the disk",
                before.seq, before.life
            ));
        }
        let last = self.match_logs(id, record, before.last);
        let written = Written {
            seq: record.seq,
            life: *life,
            last,
        };
        self.written.insert(id, written);
        if record.snapshot.is_some() {
            self.is_bounded(id, disk);
        }
    }

    /// Log matching: entries with the same index and term are equal, and so are the entries before
    /// them.
    fn match_logs(&mut self, id: NodeId, record: &Record, last: (u64, u64)) -> (u64, u64) {
        let mut before = match record.snapshot {
            Some(at) if at > last => at,
            _ => last,
        };
        for entry in &record.entries {
            // A record doesn't say what precedes its first entry, unless that entry follows the end
            // of the log.
            let term_before = (before.0 + 1 == entry.index).then_some(before.1);
            let found = (fingerprint(entry), term_before);
            let place = (entry.index, entry.term);
            let known = self.entries.entry(place).or_insert(found);
            let agree = known.0 == found.0
                && (known.1.is_none() || found.1.is_none() || known.1 == found.1);
            known.1 = known.1.or(found.1);
            if !agree {
                self.violated(format!(
                    "node {id} wrote entry {} of term {}, but another disk has \
                     different contents there, or a different entry before it",
                    entry.index, entry.term
                ));
            }
            before = place;
        }
        before
    }

    /// When a new snapshot is written, everything that the older snapshot covers must be deleted.
    fn is_bounded(&mut self, id: NodeId, disk: &impl CheckedDisk) {
        let tables = disk.tables();
        // Recovery skips a damaged snapshot. It remains until the next one is written.
        let is_whole = |(_, bytes): &&(u64, Vec<u8>)| Snapshot::decode(bytes).is_ok();
        let many = tables.snapshots.len();
        if many > SNAPSHOTS_MAX && tables.snapshots.iter().filter(is_whole).count() > SNAPSHOTS_MAX
        {
            self.violated(format!("node {id} has {many} snapshots on its disk"));
        }
        let older = tables.snapshots.first().map_or(0, |(index, _)| *index);
        let needless = |bytes: &[u8]| {
            let last = Record::decode(bytes).ok()?.entries.last()?.index;
            (last <= older).then_some(last)
        };
        let first = tables.records.first();
        if let Some(last) = first.and_then(|(_, bytes)| needless(bytes)) {
            self.violated(format!(
                "node {id} still has a record with entries up to {last}, which its older snapshot \
                 at {older} covers"
            ));
        }
    }

    /// Marks a member as having lost its disk and everything it had promised.
    pub fn forgot(&mut self, id: NodeId) {
        self.forgetful.insert(id);
    }

    /// Checks a node that recovered from its disk. It must have everything that was durable. The
    /// rest may be lost.
    pub fn restarted(&mut self, id: NodeId, node: &Node, durable: Durable) {
        self.seen.remove(&id);
        let report = node.report();
        let term_and_vote = (report.term, report.vote);
        let in_force = self.in_force.get(&id).copied().unwrap_or(0);
        if report.commit < in_force {
            let commit = report.commit;
            self.violated(format!(
                "node {id} restarted with commit index {commit}, but had already used the \
                 membership of index {in_force}"
            ));
        }
        // A sole voter becomes leader of the next term at once.
        let goes_on = report.term > durable.term || term_and_vote == (durable.term, durable.vote);
        if !goes_on || report.commit < durable.commit || report.last_index < durable.last_index {
            self.violated(format!(
                "node {id} restarted in term {} with a vote for {}, commit index {} and last index \
                 {}, but its disk had {durable}",
                report.term, report.vote, report.commit, report.last_index
            ));
        }
    }
}

fn fingerprint(entry: &LogEntry) -> u64 {
    xxh3_64_with_seed(
        &entry.data,
        xxh3_64_with_seed(&entry.context, entry.kind as u64),
    )
}
