//! What the record knows of a node at a moment of the past: its log, a few pairs, and the index of its
//! snapshot. The contents of its disk aren't recorded.

use tabraft::wal::HardState;

use super::Reading;
use crate::nodes::log_range::is_log_unknown;
use model::NodeStatus;
use model::recording::command::Command;
use model::recording::preview::Preview;
use model::worker::inside::{Data, DiskPage, ENTRIES_MAX, Entry, Memory, Pair, SnapshotRow};

pub fn reading(
    node: &NodeStatus,
    preview: Option<&Preview>,
    to_index: Option<u64>,
    command: impl Fn(u64) -> Option<Command>,
) -> Reading {
    if is_log_unknown(node) || node.has_lost_its_disk() {
        return Reading::default();
    }
    let last = node.last_index.min(to_index.unwrap_or(u64::MAX));
    let entry = |index| {
        Some(Entry::from((
            index,
            node.term_at(index)?,
            command(index).unwrap_or(Command::Text(String::new())),
        )))
    };
    let pairs = preview.iter().flat_map(|preview| preview.pairs.clone());
    let mut pairs = Vec::from_iter(pairs.map(|(key, value)| Pair {
        key,
        value,
        bytes: 0,
    }));
    pairs.sort_by(|a, b| a.key.cmp(&b.key));
    let memory = node.is_hosted().then(|| Memory {
        epoch: node.epoch,
        hard_state: HardState {
            term: node.term,
            vote: node.vote,
            commit: node.commit,
        },
        first_index: node.first_index,
        last_index: node.last_index,
        entries: (last.saturating_sub(ENTRIES_MAX)..=last)
            .filter_map(entry)
            .collect(),
        applied: node.applied,
        data: Data {
            keys: preview.map_or(node.keys, |preview| preview.keys),
            pairs,
        },
        snapshot: node.snapshot_index,
        ..Memory::default()
    });
    let disk = DiskPage {
        snapshots: vec![SnapshotRow::unread(node.snapshot_index)],
        ..DiskPage::default()
    };
    Reading {
        memory,
        disk: Some(disk),
        ..Reading::default()
    }
}
