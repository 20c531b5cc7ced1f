//! The log and the data in memory, and what moves between them and the disk.

use super::Reading;
use super::recovery::Step;
use super::row::{Axis, Cell, EARLIER_COLUMN, Row, TERM_COLUMN};
use super::source::{self, Source};
use crate::text::figures::{bytes, count, grouped};
use model::recording::point::Ending;
use model::worker::inside::{Memory, Pair};
use model::{Code, NodeStatus};

#[derive(Clone, Debug, PartialEq)]
pub struct MemoryPicture {
    pub epoch: u64,
    pub log: Row,
    /// Below the log.
    pub notes: Row,
    pub keys: u64,
    pub pairs: Vec<(Pair, Option<Source>)>,
    pub applied: u64,
    /// How near the next snapshot is: from 0 to 1, and in words.
    pub next_snapshot: Option<(f64, String)>,
}

impl MemoryPicture {
    pub(super) fn new(
        memory: &Memory,
        axis: Axis,
        step: Option<Step>,
        catchup_entries: Option<u64>,
    ) -> Self {
        let mut log = Row {
            name: "Log".to_owned(),
            class: "log",
            ..Row::default()
        };
        if step != Some(Step::Snapshot) {
            let gone = memory.first_index.saturating_sub(1);
            let words = if memory.installed_snapshot == Some(gone) {
                "replaced by the snapshot"
            } else {
                "compacted"
            };
            // Index 1 is the snapshot with which a cluster begins. It never was an entry.
            log.cells
                .extend(axis.label((1, gone), "gone", words).filter(|_| gone > 1));
            let class = |index| {
                if index <= memory.hard_state.commit {
                    "committed"
                } else {
                    "open"
                }
            };
            log.cells.extend(axis.entries(
                (memory.first_index, memory.last_index),
                &memory.entries,
                class,
            ));
            log.hard_state = Some(memory.hard_state);
        }
        Self {
            epoch: memory.epoch,
            log,
            notes: Row::of_labels(notes(memory, axis, step, catchup_entries)),
            keys: memory.data.keys,
            pairs: memory
                .data
                .pairs
                .iter()
                .map(|pair| (pair.clone(), source::of_pair(memory, pair)))
                .collect(),
            applied: memory.applied,
            next_snapshot: memory.snapshot_progress.map(next_snapshot),
        }
    }
}

fn notes(
    memory: &Memory,
    axis: Axis,
    step: Option<Step>,
    catchup_entries: Option<u64>,
) -> Vec<Cell> {
    if step == Some(Step::Wal) {
        return vec![Cell::new(
            (TERM_COLUMN, axis.column(memory.last_index)),
            "brace active",
            "▲ read from the WAL",
        )];
    }
    let kept = axis
        .label((memory.first_index, memory.snapshot), "brace", "")
        .map(|cell| {
            let text = match (cell.columns.1 - cell.columns.0, catchup_entries) {
                (0, _) => "kept".to_owned(),
                (2.., Some(most)) => format!("up to {} are kept for slow followers", grouped(most)),
                _ => "kept for slow followers".to_owned(),
            };
            Cell { text, ..cell }
        });
    let mut cells = Vec::from_iter(kept);
    let after_snapshot = memory.snapshot + 1;
    if step == Some(Step::Apply) {
        cells.extend(axis.label(
            (after_snapshot, memory.applied),
            "brace active",
            "▼ applied",
        ));
        cells.extend(axis.label(
            (memory.applied + 1, memory.last_index),
            "brace",
            "must wait",
        ));
    } else if step == Some(Step::CatchUp) {
        let entries = memory
            .entries
            .iter()
            .filter(|entry| entry.index >= after_snapshot);
        let sources =
            Vec::from_iter(entries.map(|entry| (entry.index, source::of_entry(memory, entry))));
        for run in sources.chunk_by(|a, b| a.1 == b.1) {
            let ((first, source), (last, _)) = (run[0], run[run.len() - 1]);
            let class = if source == Some(Source::Wal) {
                "brace"
            } else {
                "brace active"
            };
            cells.extend(
                source.and_then(|source| axis.label((first, last), class, source.short_words())),
            );
        }
    }
    cells
}

/// A snapshot is due when either figure exceeds its limit.
fn next_snapshot([entries, size]: [(u64, u64); 2]) -> (f64, String) {
    let part = |(done, limit): (u64, u64)| (done as f64 / (limit as f64 + 1.0)).min(1.0);
    let left = |(done, limit): (u64, u64)| limit.saturating_add(1).saturating_sub(done);
    if left(entries).min(left(size)) == 0 {
        (1.0, "a snapshot is due".to_owned())
    } else if part(size) > part(entries) {
        (
            part(size),
            format!("next snapshot in {}", bytes(left(size))),
        )
    } else {
        (
            part(entries),
            format!(
                "next snapshot in {}",
                count(left(entries), "entry", "entries")
            ),
        )
    }
}

pub(super) fn arrows(reading: &Reading, axis: Axis, step: Option<Step>) -> Row {
    let Some(memory) = &reading.memory else {
        return Row::of_labels([]);
    };
    let at_data = |class, text| Cell::new((TERM_COLUMN, EARLIER_COLUMN), class, text);
    let writing = super::wal::writing(reading).and_then(|row| row.content.as_ref());
    let loaded = memory
        .start
        .as_ref()
        .map_or(1, |start| start.recovery.snapshot);
    let is_current = memory.applied == memory.snapshot && memory.snapshot_progress.is_some();
    let arrow = match (step, writing) {
        (Some(Step::Snapshot), _)
            if memory
                .start
                .as_ref()
                .is_some_and(|start| start.recovery.damaged_snapshot.is_some()) =>
        {
            Some(at_data("arrow up", "loaded from the fallback"))
        }
        (Some(Step::Snapshot), _) => Some(at_data("arrow up", "loaded from the snapshot")),
        (_, Some(record)) => axis.label(
            (record.first_index, record.last_index),
            "arrow down centred",
            "",
        ),
        _ if is_current && memory.installed_snapshot == Some(memory.snapshot) => {
            Some(at_data("arrow up", "replaced the data"))
        }
        _ if is_current && memory.snapshot > loaded => {
            Some(at_data("arrow down", "copied to a snapshot"))
        }
        _ => None,
    };
    Row::of_labels(arrow)
}

/// Why a node that doesn't run has nothing in memory.
pub fn why_empty(node: &NodeStatus, ending: Ending) -> &'static str {
    match (node.problem_code, ending) {
        (Some(Code::Damaged), _) => "The node refuses to start from a damaged disk.",
        (Some(Code::UnreadableCluster), _) => {
            "The node can't start, because a newer version of tabraft has written its disk."
        }
        (Some(Code::Forgotten), _) => {
            "The node refuses to start from a disk that has lost its vote."
        }
        (Some(Code::StorageFull), _) => "The node stopped, because it couldn't store a record.",
        (Some(Code::LostEpoch), _) => {
            "The worker stopped, because a newer worker has opened its database."
        }
        (Some(Code::LockLost), _) => "The worker stopped, because another one took its lock.",
        (_, Ending::Crashed) => "The node has crashed.",
        (_, Ending::Stopped) => "The node was stopped.",
        _ => "The node doesn't run.",
    }
}
