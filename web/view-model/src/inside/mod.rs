//! A node's memory above its disk, on one [`Axis`] of indices.
//!
//! A [`Reading`] is what was read from both. [`recovery`] takes it back to a step of the node's start,
//! and [`recorded`] makes one for a moment of the past. A [`Picture`] has what is drawn of it:
//! [`memory`] with the [`source`] of each value, the [`snapshots`], the [`wal`], and the disk of a
//! [`dead_leader`].

pub mod dead_leader;
pub mod memory;
pub mod recorded;
pub mod recovery;
pub mod row;
pub mod snapshots;
pub mod source;
#[cfg(test)]
mod tests;
pub mod wal;

use self::memory::MemoryPicture;
use self::recovery::Step;
use self::row::{Axis, Row};
use self::snapshots::SnapshotBox;
use self::wal::Wal;
use model::Code;
use model::recording::command::brief_key;
use model::worker::inside::{DiskPage, ENTRIES_MAX, Memory, Pair, RecordRow};

/// The width of a letter in a cell, the room around its text, and the limits of its width.
const LETTER: f64 = 6.4;
const PADDING: f64 = 8.0;
const CELL: (f64, f64) = (56.0, 110.0);
const COLUMNS_MIN: u64 = 4;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reading {
    pub memory: Option<Memory>,
    pub disk: Option<DiskPage>,
    /// The record that the disk has refused, and why.
    pub failed_write: Option<(RecordRow, Code)>,
    pub dead_leader: Option<(u64, DiskPage)>,
    /// How many entries the node keeps for slow followers, if that is known.
    pub catchup_entries: Option<u64>,
}

/// What a person has chosen to see, and the room for it.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Viewport {
    pub step: Option<Step>,
    /// The last index in view. `None` follows the records in view.
    pub to_index: Option<u64>,
    /// Only records with a lower sequence number are in view.
    pub before: Option<u64>,
    /// The width of the axis, and how many records fit.
    pub width: f64,
    pub rows: usize,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Picture {
    pub axis: Axis,
    pub dead_leader: Option<(u64, Vec<Row>)>,
    pub memory: Option<MemoryPicture>,
    /// The arrows between memory and disk.
    pub arrows: Row,
    pub disk_epoch: Option<u64>,
    /// Newest first.
    pub snapshots: Vec<SnapshotBox>,
    pub wal: Wal,
}

impl Reading {
    /// The last index that a page of older records is about. `None` for the newest page.
    pub fn older_index(disk: &DiskPage) -> Option<u64> {
        let ends = disk
            .contents()
            .map(|record| record.last_index.max(record.hard_state.commit));
        ends.max().filter(|_| disk.newer > 0)
    }

    fn last_index(&self) -> u64 {
        let dead_leader = self.dead_leader.iter().map(|(_, disk)| disk);
        let failed = self
            .failed_write
            .iter()
            .filter_map(|(row, _)| row.content.as_ref());
        let records = self
            .disk
            .iter()
            .chain(dead_leader)
            .flat_map(DiskPage::contents)
            .chain(failed);
        let ends = records.map(|record| record.last_index.max(record.hard_state.commit));
        let snapshots = self
            .disk
            .iter()
            .flat_map(|disk| &disk.snapshots)
            .map(|row| row.index);
        ends.chain(snapshots)
            .chain(self.memory.iter().map(|memory| memory.last_index))
            .max()
            .unwrap_or(0)
    }

    /// The last few keys that were written. Their pairs come first, because a box has room only for some.
    fn newest_keys(&self) -> Vec<&str> {
        let stored = self
            .disk
            .iter()
            .flat_map(DiskPage::contents)
            .flat_map(|record| &record.entries);
        let entries = stored.chain(self.memory.iter().flat_map(|memory| &memory.entries));
        let mut keys = Vec::new();
        for key in entries.rev().filter_map(|entry| entry.key.as_deref()) {
            if keys.len() < model::recording::preview::PAIRS_MAX && !keys.contains(&key) {
                keys.push(key);
            }
        }
        keys
    }

    /// As many columns as fit with room for the longest write.
    fn columns(&self, width: f64) -> u64 {
        let stored = self
            .disk
            .iter()
            .flat_map(DiskPage::contents)
            .chain(self.failed_write.iter().flat_map(|(row, _)| &row.content))
            .flat_map(|record| &record.entries);
        let entries = stored.chain(self.memory.iter().flat_map(|memory| &memory.entries));
        let letters = entries
            .rev()
            .take(ENTRIES_MAX as usize / 2)
            .filter(|entry| entry.key.is_some())
            .map(|entry| entry.text.chars().count())
            .max();
        let cell = (letters.unwrap_or(0) as f64 * LETTER + PADDING).clamp(CELL.0, CELL.1);
        ((width / cell) as u64).clamp(COLUMNS_MIN, ENTRIES_MAX)
    }
}

impl Picture {
    pub fn new(present: &Reading, viewport: Viewport) -> Self {
        let earlier = viewport
            .step
            .and_then(|step| recovery::reading_at(present, step));
        let reading = earlier.as_ref().unwrap_or(present);
        let columns = present.columns(viewport.width);
        let (last, snapshot) = (
            reading.last_index(),
            reading.memory.as_ref().map_or(0, |memory| memory.snapshot),
        );
        // The steps of a recovery keep the present's axis, if that shows their snapshot.
        let end = present.last_index().min(snapshot + columns - 1).max(last);
        let older = reading.disk.as_ref().and_then(Reading::older_index);
        let axis = Axis::new(viewport.to_index.or(older).unwrap_or(end), columns, last);
        let step = viewport.step;
        let mut picture = Self {
            axis,
            dead_leader: dead_leader::rows(reading, axis),
            memory: reading
                .memory
                .as_ref()
                .map(|memory| MemoryPicture::new(memory, axis, step, present.catchup_entries)),
            arrows: memory::arrows(reading, axis, step),
            disk_epoch: reading
                .disk
                .as_ref()
                .map(|disk| disk.epoch)
                .filter(|epoch| *epoch > 0),
            snapshots: snapshots::boxes(reading, axis, step),
            wal: Wal::new(reading, axis, viewport),
        };
        let newest = present.newest_keys();
        let is_old = |pair: &Pair| !newest.contains(&brief_key(&pair.key).as_str());
        if let Some(memory) = &mut picture.memory {
            memory.pairs.sort_by_key(|(pair, _)| is_old(pair));
        }
        for content in picture
            .snapshots
            .iter_mut()
            .filter_map(|snapshot| snapshot.row.content.as_mut())
        {
            content.data.pairs.sort_by_key(is_old);
        }
        picture
    }
}
