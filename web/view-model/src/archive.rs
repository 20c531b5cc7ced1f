//! What the map shows of the archive.

use model::archive::{ArchiveState, ArchiveStatus, RestoreStep};
use model::recording::preview::Preview;
use model::worker::inside::{DiskPage, Entry, SnapshotContent};

use crate::logs::command::entry_text;
use crate::map::strip::Strip;

/// The room around the text of an entry.
const CELL_LETTERS: usize = 3;

pub const STEPS: [(RestoreStep, &str); 4] = [
    (RestoreStep::ShutOut, "Shut out the old nodes"),
    (RestoreStep::Snapshot, "Load the snapshot"),
    (RestoreStep::Wal, "Apply the WAL"),
    (RestoreStep::Start, "Elect a leader"),
];

/// The words beside its name.
pub fn remark(status: &ArchiveStatus) -> String {
    match status.state {
        ArchiveState::Complete if status.leader == 0 => "belongs to no node".to_owned(),
        ArchiveState::Complete => format!(
            "belongs to no node · last leader: node {}, term {}",
            status.leader, status.term
        ),
        ArchiveState::Broken => "is broken".to_owned(),
        state => format!("is {}", state.word()),
    }
}

/// As on a node's card.
pub fn data_line(data: &Preview, letters: usize) -> String {
    match Strip::new(data, letters) {
        Strip { text, .. } if text.is_empty() => "no keys".to_owned(),
        Strip { text, more } if more.is_empty() => text,
        Strip { text, .. } => text + ", …",
    }
}

pub fn snapshot_line(content: &SnapshotContent, letters: usize) -> String {
    let pairs = content
        .data
        .pairs
        .iter()
        .map(|pair| (pair.key.clone(), pair.value.clone()))
        .collect();
    data_line(
        &Preview {
            keys: content.data.keys,
            pairs,
            ..Preview::default()
        },
        letters,
    )
}

/// What to call a record or a snapshot that can't be read.
pub fn unreadable(is_newer: bool) -> &'static str {
    if is_newer {
        "too new to read"
    } else {
        "damaged"
    }
}

/// The last entries of the WAL that fit into so many letters, oldest first, and whether it has more. An error stands for a
/// record that can't be read.
pub fn last_entries(page: &DiskPage, letters: usize) -> (Vec<Result<&Entry, &'static str>>, bool) {
    let mut cells = Vec::new();
    for row in &page.records {
        match &row.content {
            Some(content) => cells.extend(content.entries.iter().map(Ok)),
            None => cells.push(Err(unreadable(row.is_newer))),
        }
    }
    let mut used = 0;
    let fitting = cells.iter().rev().take_while(|cell| {
        used +=
            CELL_LETTERS + cell.map_or_else(str::len, |entry| entry_text(entry).chars().count());
        used <= letters
    });
    let hidden = cells.len().saturating_sub(fitting.count().max(1));
    // The first record has no entries.
    (cells.split_off(hidden), hidden > 0 || page.older > 1)
}
