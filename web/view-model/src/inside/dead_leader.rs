//! The end of a dead leader's WAL, beside a node that has salvaged entries from it or lacks some.

use super::Reading;
use super::row::{Axis, Row};
use model::Status;
use model::worker::inside::{Entry, Memory};

/// The most records that are drawn.
const ROWS_MAX: usize = 2;

/// The node that is down and may have been the last leader. Its disk tells whether it was.
pub fn candidate(status: &Status) -> Option<u64> {
    let down = status
        .nodes
        .iter()
        .filter(|node| node.member && !node.is_hosted() && node.vote == node.id);
    down.max_by_key(|node| node.term).map(|node| node.id)
}

pub(super) fn rows(reading: &Reading, axis: Axis) -> Option<(u64, Vec<Row>)> {
    let (memory, (id, disk)) = reading.memory.as_ref().zip(reading.dead_leader.as_ref())?;
    let led = disk
        .contents()
        .rfind(|record| record.has_led)?
        .hard_state
        .term;
    let own = || {
        disk.contents()
            .flat_map(|record| &record.entries)
            .filter(|entry| entry.term == led)
    };
    let (range, class, words) = match memory
        .salvage
        .filter(|salvage| (salvage.leader, salvage.term) == (*id, led))
    {
        Some(salvage) => (
            salvage.entries,
            "brace active salvaged",
            "▼ copied from this disk",
        ),
        None => {
            let first = own().find(|entry| lacks(memory, entry))?.index;
            let range = (first, own().next_back()?.index);
            if first <= memory.hard_state.commit {
                (range, "brace bad lost", "lost")
            } else {
                (range, "brace lacking", "not in the log below")
            }
        }
    };
    let label = axis.label(range, class, words)?;
    let has_some = |position: &usize| {
        disk.records[*position]
            .content
            .as_ref()
            .is_some_and(|record| record.last_index >= range.0)
    };
    let positions = Vec::from_iter((0..disk.records.len()).filter(has_some));
    let rows = positions[positions.len().saturating_sub(ROWS_MAX)..]
        .iter()
        .map(|position| super::wal::stored(disk, *position, axis));
    Some((*id, rows.chain([Row::of_labels([label])]).collect()))
}

fn lacks(memory: &Memory, entry: &Entry) -> bool {
    entry.index > memory.last_index
        || memory
            .entries
            .iter()
            .any(|own| own.index == entry.index && own.term != entry.term)
}
