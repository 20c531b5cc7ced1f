//! The snapshots on a disk. Each is a box that reaches up to its index.

use super::Reading;
use super::recovery::Step;
use super::row::Axis;
use crate::text::figures::{bytes, grouped, short_id};
use model::worker::inside::SnapshotRow;

#[derive(Clone, Debug, PartialEq)]
pub struct SnapshotBox {
    pub row: SnapshotRow,
    pub last_column: u64,
    /// Whether a newer one exists.
    pub is_older: bool,
    /// Whether the step of the recovery loads it.
    pub is_loaded: bool,
    pub is_from_leader: bool,
}

pub(super) fn boxes(reading: &Reading, axis: Axis, step: Option<Step>) -> Vec<SnapshotBox> {
    let installed = reading
        .memory
        .as_ref()
        .and_then(|memory| memory.installed_snapshot);
    let newest_first = reading
        .disk
        .iter()
        .flat_map(|disk| disk.snapshots.iter().rev());
    let to_box = |(position, row): (usize, &SnapshotRow)| SnapshotBox {
        row: row.clone(),
        last_column: axis.column(row.index),
        is_older: position > 0,
        is_loaded: step == Some(Step::Snapshot)
            && reading
                .memory
                .as_ref()
                .is_some_and(|memory| memory.snapshot == row.index),
        is_from_leader: installed == Some(row.index),
    };
    newest_first.enumerate().map(to_box).collect()
}

impl SnapshotBox {
    /// What it contains besides its pairs.
    pub fn words(&self) -> String {
        let mut words = format!("up to index {}", grouped(self.row.index));
        if let Some(content) = &self.row.content {
            words += &format!(", term {}", grouped(content.term));
            for (name, ids) in [
                ("voters", &content.voters),
                ("old voters", &content.outgoing),
                ("learners", &content.learners),
            ] {
                if !ids.is_empty() {
                    words += &format!(
                        " · {name} {}",
                        Vec::from_iter(ids.iter().copied().map(short_id)).join(", ")
                    );
                }
            }
        }
        if self.row.bytes > 0 {
            words += &format!(" · {}", bytes(self.row.bytes));
        }
        words
    }
}
