//! Simulates a node's disk in IndexedDB. It has two tables, one transaction at a time, and an
//! owner. The last host to open the disk owns it, and writes by any other host are refused. This
//! stops a host that was replaced because it seemed dead, but still runs.
//!
//! - A transaction is written completely or not at all.
//! - With strict durability, a completed transaction survives everything.
//! - With relaxed durability, a power cut may undo the newest completed transactions, but never an
//!   older one without the newer ones. Opening the disk is always relaxed, because after a power
//!   cut there is no old host left to keep out.
//! - An aborted transaction writes nothing and may be tried again.
//! - Bytes may be damaged later, records may go missing, and everything may be deleted at once.

use std::collections::VecDeque;

use super::sabotage;
use crate::check::replicas::CheckedDisk;
pub use crate::check::replicas::{Completed, Durable};
use crate::planted::{self, Bug};
use crate::wal::{Record, Tables, WriteBatch};

/// When a transaction is reported as complete.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Durability {
    #[default]
    Strict,
    Relaxed,
}

/// Maximum number of completed transactions that a power cut may undo, with relaxed durability.
const UNSYNCED_MAX: usize = 8;

/// The disk of one node.
#[derive(Debug, Default)]
pub struct Disk {
    pub tables: Tables,
    pub durable: Durable,
    /// The life that owns the disk. Lives are numbered from 1.
    owner: u64,
    /// Number of writes started so far.
    pub begun: u64,
    writing: Option<(u64, WriteBatch)>,
    /// Whether writes wait until a test completes them.
    pub held: bool,
    /// Whether the disk hangs. A write completes when the disk works again.
    pub hangs: bool,
    /// By how many milliseconds every write is delayed.
    pub delay_ms: u64,
    /// How many of the next transactions will be aborted.
    pub aborts: u32,
    /// Whether the disk is full, so that every transaction is aborted.
    pub full: bool,
    unsynced: Option<Unsynced>,
}

/// What would remain after a power cut, and the transactions that it may undo.
#[derive(Debug)]
struct Unsynced {
    tables: Tables,
    durable: Durable,
    batches: VecDeque<WriteBatch>,
}

impl Disk {
    /// A disk that contains only its first batch.
    pub fn of(first: WriteBatch, durability: Durability) -> Self {
        let mut disk = Self::default();
        if let Ok(record) = Record::decode(&first.record) {
            write(&mut disk.tables, &mut disk.durable, &first, &record);
        }
        disk.with(durability)
    }

    /// A disk with the contents of another one.
    pub fn copy(tables: Tables, durable: Durable, durability: Durability) -> Self {
        let disk = Self {
            tables,
            durable,
            ..Self::default()
        };
        disk.with(durability)
    }

    fn with(mut self, durability: Durability) -> Self {
        if durability == Durability::Relaxed {
            self.unsynced = Some(Unsynced {
                tables: self.tables.clone(),
                durable: self.durable,
                batches: VecDeque::new(),
            });
        }
        self
    }

    /// Makes the next life the owner of the disk, and returns its number.
    pub fn open(&mut self) -> u64 {
        self.owner += u64::from(!planted::is(Bug::EpochNotRaised));
        self.owner
    }

    /// The life that owns the disk.
    pub fn owner(&self) -> u64 {
        self.owner
    }

    /// Deletes everything and writes a new first batch. The numbering of lives continues, so that
    /// no two lives have the same number.
    pub fn wipe(&mut self, first: WriteBatch) {
        let durability = match self.unsynced {
            Some(_) => Durability::Relaxed,
            None => Durability::Strict,
        };
        *self = Self {
            owner: self.owner,
            begun: self.begun,
            ..Self::of(first, durability)
        };
    }

    /// Deletes everything, as a browser does when it evicts a site's data.
    pub fn evict(&mut self) {
        self.writing = None;
        self.tables = Tables::default();
        self.durable = Durable::default();
        self.sync();
    }

    /// Starts a write for this life. Returns `false` if another life owns the disk.
    #[must_use]
    pub fn begin(&mut self, life: u64, mut batch: WriteBatch) -> bool {
        if life != self.owner && !planted::is(Bug::EpochNotChecked) {
            return false;
        }
        debug_assert!(self.writing.is_none(), "one write at a time");
        self.begun += 1;
        sabotage::write(&mut batch, &self.tables);
        self.writing = Some((life, batch));
        true
    }

    /// The sequence number of the batch that is being written.
    pub fn in_flight(&self) -> Option<u64> {
        self.writing.as_ref().map(|(_, batch)| batch.seq)
    }

    /// The record that is being written.
    pub fn record_in_flight(&self) -> Option<&[u8]> {
        Some(&self.writing.as_ref()?.1.record)
    }

    /// Whether a leader's snapshot is being written.
    pub fn installs(&self) -> bool {
        let batch = self.writing.as_ref().map(|(_, batch)| batch);
        batch.is_some_and(installs)
    }

    /// Completes the current transaction.
    pub fn complete(&mut self) -> Option<Completed> {
        let (life, batch) = self.writing.take()?;
        let Ok(record) = Record::decode(&batch.record) else {
            unreachable!("a replica's own record decodes");
        };
        write(&mut self.tables, &mut self.durable, &batch, &record);
        if let Some(unsynced) = &mut self.unsynced {
            unsynced.batches.push_back(batch);
            if unsynced.batches.len() > UNSYNCED_MAX {
                unsynced.sync_one();
            }
        }
        Some(Completed { life, record })
    }

    /// Handles the end of the host. The current transaction is completed if `write_survives`, and
    /// dropped otherwise.
    pub fn lose_host(&mut self, write_survives: bool) -> Option<Completed> {
        let writing = self.writing.as_mut().map(|(_, batch)| batch);
        let completed = match write_survives || writing.is_some_and(sabotage::splits_snapshot_off) {
            true => self.complete(),
            false => None,
        };
        self.writing = None;
        self.held = false;
        completed
    }

    /// Number of completed transactions that a power cut may undo.
    pub fn unsynced(&self) -> usize {
        self.unsynced.as_ref().map_or(0, |u| u.batches.len())
    }

    /// Undoes the newest completed transactions after a power cut, except for the first `kept` of
    /// those that are not synced.
    pub fn lose_unsynced(&mut self, kept: usize) {
        if let Some(unsynced) = &mut self.unsynced {
            for _ in 0..kept {
                unsynced.sync_one();
            }
            unsynced.batches.clear();
            self.tables = unsynced.tables.clone();
            self.durable = unsynced.durable;
        }
    }

    /// Makes everything in the tables safe from a power cut.
    fn sync(&mut self) {
        if let Some(unsynced) = &mut self.unsynced {
            unsynced.batches.clear();
            unsynced.tables = self.tables.clone();
            unsynced.durable = self.durable;
        }
    }
}

impl CheckedDisk for Disk {
    fn owner(&self) -> u64 {
        self.owner
    }

    fn durable(&self) -> Durable {
        self.durable
    }

    fn tables(&self) -> &Tables {
        &self.tables
    }
}

impl Unsynced {
    fn sync_one(&mut self) {
        if let Some(batch) = self.batches.pop_front()
            && let Ok(record) = Record::decode(&batch.record)
        {
            write(&mut self.tables, &mut self.durable, &batch, &record);
        }
    }
}

/// Whether a batch contains a leader's snapshot, which replaces everything before it.
pub fn installs(batch: &WriteBatch) -> bool {
    batch.snapshot.is_some() && batch.drop_records_below == Some(batch.seq)
}

fn write(tables: &mut Tables, durable: &mut Durable, batch: &WriteBatch, record: &Record) {
    tables.write(batch);
    durable.term = record.hard_state.term;
    durable.vote = record.hard_state.vote;
    durable.commit = record.hard_state.commit;
    if let Some((index, _)) = record.snapshot {
        durable.commit = durable.commit.max(index);
        // A leader's snapshot replaces the whole log.
        durable.last_index = match installs(batch) {
            true => index,
            false => durable.last_index.max(index),
        };
    }
    if let Some(entry) = record.entries.last() {
        durable.last_index = entry.index;
    }
}
