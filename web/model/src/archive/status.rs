//! What pages show of the archive, and `tabraft.archive()` returns.

use serde::{Deserialize, Serialize};

use super::Head;
use crate::recording::preview::Preview;
use crate::{ApiError, Code};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ArchiveState {
    /// It has every acknowledged write.
    Complete,
    #[default]
    Empty,
    /// A leader has begun to fill it.
    Incomplete,
    Damaged,
    /// It was told to fail every transaction. Its data is kept.
    Broken,
    /// A newer build has written it. It is intact, and this build must leave it alone.
    Newer,
}

impl ArchiveState {
    pub fn word(self) -> &'static str {
        match self {
            Self::Complete => "complete",
            Self::Empty => "empty",
            Self::Incomplete => "incomplete",
            Self::Damaged => "damaged",
            Self::Broken => "broken",
            Self::Newer => "in a newer format",
        }
    }

    /// For an archive that is empty, incomplete or damaged.
    pub fn error(self) -> ApiError {
        ApiError::new(
            Code::ArchiveLost,
            format!(
                "The archive is {}, so it can't bring every saved write back.",
                self.word()
            ),
        )
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ArchiveStatus {
    pub state: ArchiveState,
    pub snapshot_index: u64,
    pub last_index: u64,
    pub bytes: u64,
    pub leader: u64,
    pub term: u64,
    /// Whether an archive that isn't complete still has some state. Only known after a majority was lost.
    #[serde(skip)]
    pub has_remains: bool,
    /// Whether it has shut the nodes out, because they have lost entries that it has.
    #[serde(skip)]
    pub is_ahead: bool,
    /// A restore that has begun, until its nodes have a leader.
    #[serde(skip)]
    pub restore: Option<RestoreStatus>,
}

impl ArchiveStatus {
    pub fn new(cluster: u64, head: Option<&Head>) -> Self {
        match head.map(|head| &head.content) {
            None => Self::default(),
            Some(Some(content)) if content.cluster == cluster => Self {
                state: ArchiveState::Complete,
                snapshot_index: content.snapshot_index,
                last_index: content.last_index,
                bytes: content.bytes,
                leader: content.leader,
                term: content.term,
                ..Self::default()
            },
            Some(_) => Self {
                state: ArchiveState::Incomplete,
                ..Self::default()
            },
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RestoreStep {
    ShutOut,
    Snapshot,
    Wal,
    Start,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RestoreStatus {
    /// The last step that was taken.
    pub step: RestoreStep,
    /// The new nodes, and what their disks have so far.
    pub nodes: Vec<u64>,
    pub index: u64,
    pub data: Preview,
}
