//! The records of a WAL, one row each, and below them a write that isn't stored.

use super::row::{Axis, Cell, Row, TERM_COLUMN, entries_words};
use super::{Reading, Viewport};
use crate::text::figures::{bytes, grouped};
use model::Code;
use model::worker::inside::{DiskPage, RecordRow};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Wal {
    /// Oldest first.
    pub rows: Vec<Row>,
    /// How many records are out of view.
    pub older: u64,
    pub newer: u64,
    /// Whether some of the older ones were read.
    pub has_read_older: bool,
}

impl Wal {
    pub(super) fn new(reading: &Reading, axis: Axis, viewport: Viewport) -> Self {
        let Some(disk) = &reading.disk else {
            return Self::default();
        };
        let end = disk
            .records
            .partition_point(|row| viewport.before.is_none_or(|before| row.seq < before));
        let newer = disk.newer + (disk.records.len() - end) as u64;
        let unstored = if newer == 0 {
            unstored(reading, disk, axis)
        } else {
            Vec::new()
        };
        let first = end.saturating_sub(viewport.rows.saturating_sub(unstored.len()).max(1));
        let mut rows = Vec::from_iter((first..end).map(|position| stored(disk, position, axis)));
        if viewport.before.is_none() {
            add_damage(&mut rows, disk, axis);
        }
        rows.extend(unstored);
        Self {
            rows,
            older: disk.older + first as u64,
            newer,
            has_read_older: first > 0,
        }
    }
}

/// The record that is being written. Memory and disk aren't read at once, so the disk may have it already.
pub(super) fn writing(reading: &Reading) -> Option<&RecordRow> {
    let last = reading.disk.as_ref().and_then(|disk| disk.records.last());
    reading
        .memory
        .as_ref()?
        .writing
        .as_ref()
        .filter(|row| last.is_none_or(|last| last.seq < row.seq))
}

pub(super) fn stored(disk: &DiskPage, position: usize, axis: Axis) -> Row {
    let later = disk.records[position + 1..]
        .iter()
        .filter_map(|row| row.content.as_ref());
    let replaced_from = later
        .map(|record| record.first_index)
        .filter(|index| *index > 0)
        .min();
    let previous = disk.records[..position]
        .last()
        .and_then(|row| row.content.as_ref());
    let class = |index| {
        if replaced_from.is_some_and(|from| from <= index) {
            "replaced"
        } else {
            "stored"
        }
    };
    Row {
        previous: previous.map(|record| record.hard_state),
        ..record(&disk.records[position], axis, class)
    }
}

fn record(record: &RecordRow, axis: Axis, class: impl Fn(u64) -> &'static str) -> Row {
    let Some(content) = &record.content else {
        return damaged(
            Some(record.seq),
            record.damage.as_deref().unwrap_or_default(),
            axis,
        );
    };
    let mut title = Vec::from_iter((record.bytes > 0).then(|| bytes(record.bytes)));
    let mut cells = Vec::new();
    if let Some(index) = content.snapshot {
        title.push("written in one transaction with the snapshot".to_owned());
        // The text needs room, and the record's entries come after the snapshot.
        let room = if content.last_index == 0 && index <= axis.from {
            (axis.from, axis.to)
        } else {
            (1, index)
        };
        cells.extend(axis.label(
            room,
            if room.1 == index {
                "snapshot-mark end"
            } else {
                "snapshot-mark"
            },
            format!("snapshot {}", grouped(index)),
        ));
    }
    if content.last_index > 0 {
        title.push(entries_words(content.first_index, content.last_index));
        cells.extend(axis.entries(
            (content.first_index, content.last_index),
            &content.entries,
            class,
        ));
    }
    let mut name = grouped(record.seq);
    if content.from_seq < record.seq {
        title.push("it has replaced several small records".to_owned());
        name = format!("{}–{name}", grouped(content.from_seq));
    }
    Row {
        name,
        title: title.join(", "),
        class: "record",
        seq: Some(record.seq),
        hard_state: Some(content.hard_state),
        previous: None,
        cells,
    }
}

fn damaged(seq: Option<u64>, text: &str, axis: Axis) -> Row {
    Row {
        name: seq.map(grouped).unwrap_or_default(),
        title: text.to_owned(),
        class: "record damaged",
        seq,
        cells: vec![Cell::new(
            (TERM_COLUMN, axis.column(axis.to)),
            "problem",
            text,
        )],
        ..Row::default()
    }
}

/// Adds what only a replay finds: a record that is missing or doesn't continue the log, or the lack of a snapshot.
fn add_damage(rows: &mut Vec<Row>, disk: &DiskPage, axis: Axis) {
    let Some(damage) = &disk.damage else { return };
    let row = damaged(damage.seq, &damage.text, axis);
    match rows.binary_search_by_key(&damage.seq, |row| row.seq) {
        Ok(position) if rows[position].hard_state.is_none() => {}
        Ok(position) => rows[position] = row,
        Err(position) => rows.insert(position, row),
    }
}

fn unstored(reading: &Reading, disk: &DiskPage, axis: Axis) -> Vec<Row> {
    let row = |unstored: &RecordRow, name: &str, class| Row {
        name: name.to_owned(),
        class,
        seq: None,
        previous: disk.contents().next_back().map(|record| record.hard_state),
        ..record(unstored, axis, |_| "unstored")
    };
    let Some((failed, code)) = &reading.failed_write else {
        return Vec::from_iter(
            writing(reading).map(|record| row(record, "writing…", "record writing")),
        );
    };
    let (class, why) = match code {
        Code::StorageFull => ("wall full", "The disk was full".to_owned()),
        Code::LostEpoch => (
            "wall fenced",
            format!("Only epoch {} may write", disk.epoch),
        ),
        _ => ("wall", "The browser aborted the transaction".to_owned()),
    };
    let wall = Cell::new((TERM_COLUMN, axis.column(axis.to)), class, why);
    vec![
        Row::of_labels([wall]),
        row(failed, "refused", "record refused"),
    ]
}
