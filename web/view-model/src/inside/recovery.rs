//! A node's last start, step by step, from what it found on its disk then.

use super::Reading;
use super::row::entries_words;
use crate::text::figures::{count, grouped};
use model::worker::inside::{Entry, Memory, SnapshotRow, Start};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    Snapshot,
    Wal,
    Apply,
    /// The present.
    CatchUp,
}

impl Step {
    pub const ALL: [Self; 4] = [Self::Snapshot, Self::Wal, Self::Apply, Self::CatchUp];

    pub fn title(self) -> &'static str {
        match self {
            Self::Snapshot => "Load the snapshot",
            Self::Wal => "Read the WAL",
            Self::Apply => "Apply entries",
            Self::CatchUp => "Catch up",
        }
    }

    /// What this node did in this step.
    pub fn words(self, memory: &Memory) -> Option<String> {
        let recovery = memory.start.as_ref()?.recovery;
        let (snapshot, commit, last) = (
            recovery.snapshot,
            recovery.hard_state.commit,
            recovery.last_index,
        );
        Some(match self {
            Self::Snapshot => match recovery.damaged_snapshot {
                Some(_) => format!(
                    "The newest snapshot is damaged. The older one gives it the data up to index {}.",
                    grouped(snapshot)
                ),
                None => format!(
                    "The snapshot gives it the data up to index {}.",
                    grouped(snapshot)
                ),
            },
            Self::Wal if last == snapshot => format!(
                "It reads {}, and gets its term and its vote. No entry follows the snapshot.",
                count(recovery.records, "record", "records")
            ),
            Self::Wal => format!(
                "It reads {}, and gets its term, its vote and its log up to entry {}.",
                count(recovery.records, "record", "records"),
                grouped(last)
            ),
            Self::Apply => {
                let applied = if commit == snapshot {
                    "It has nothing to apply.".to_owned()
                } else {
                    format!(
                        "Unlike in the paper, this WAL has a commit index: {}. So it applies {}.",
                        grouped(commit),
                        entries_words(snapshot + 1, commit)
                    )
                };
                if last == commit {
                    applied
                } else {
                    format!(
                        "{applied} It doesn't know yet whether it may apply {}.",
                        entries_words(commit + 1, last)
                    )
                }
            }
            Self::CatchUp => match memory.installed_snapshot {
                Some(index) => format!(
                    "The leader has sent a snapshot up to index {}. That replaced its log and its data.",
                    grouped(index)
                ),
                None if memory.applied == commit => {
                    "This is the node now. It has learned of no further committed entry.".to_owned()
                }
                None => format!(
                    "This is the node now. It has learned a higher commit index, and applied {}.",
                    entries_words(commit + 1, memory.applied)
                ),
            },
        })
    }
}

/// The entry that the node recovered at an index. A record replaces the log from its first entry on.
pub(super) fn entry_at(start: &Start, index: u64) -> Option<&Entry> {
    let record = start
        .disk
        .contents()
        .rfind(|record| (1..=index).contains(&record.first_index))?;
    record.entries.iter().find(|entry| entry.index == index)
}

/// Memory and disk after a step. `None` if that is the present.
pub(super) fn reading_at(present: &Reading, step: Step) -> Option<Reading> {
    let now = present.memory.as_ref()?;
    let start = now.start.as_ref().filter(|_| step != Step::CatchUp)?;
    let recovery = start.recovery;
    let mut memory = Memory {
        epoch: now.epoch,
        snapshot: recovery.snapshot,
        first_index: recovery.snapshot + 1,
        last_index: recovery.snapshot,
        applied: recovery.snapshot,
        data: start.disk.snapshots.first()?.content.as_ref()?.data.clone(),
        start: Some(start.clone()),
        ..Memory::default()
    };
    if step != Step::Snapshot {
        (memory.hard_state, memory.first_index, memory.last_index) =
            (recovery.hard_state, start.first_index, recovery.last_index);
        memory.entries = (start.first_index..=recovery.last_index)
            .rev()
            .map_while(|index| entry_at(start, index).cloned())
            .collect();
        memory.entries.reverse();
    }
    if step == Step::Apply {
        (memory.applied, memory.data) = (recovery.hard_state.commit, start.data.clone());
    }
    let mut disk = start.disk.clone();
    disk.epoch = now.epoch;
    // A start doesn't read the fallback. If that is there now, it was there then.
    let fallback = present
        .disk
        .iter()
        .flat_map(|disk| &disk.snapshots)
        .filter(|row| row.index < recovery.snapshot);
    disk.snapshots.splice(..0, fallback.cloned());
    disk.snapshots
        .extend(recovery.damaged_snapshot.map(|index| SnapshotRow {
            damage: Some("it can't be read".to_owned()),
            ..SnapshotRow::unread(index)
        }));
    Some(Reading {
        memory: Some(memory),
        disk: Some(disk),
        ..Reading::default()
    })
}
