//! Takes a snapshot, and says what has become of the log: people expect a snapshot to shorten it.

use std::sync::Arc;

use super::Controls;
use crate::widgets::action::{FollowUp, Said};
use model::{ApiError, Change, ClusterAction, NodeStatus};
use view_model::nodes::menu::compaction;
use view_model::results::Input;

impl Controls {
    pub(super) async fn take_snapshot(self, id: u64) -> Result<Said, ApiError> {
        let cluster = self.client.cluster();
        let status = || {
            cluster
                .kind
                .status()
                .node(id)
                .cloned()
                .unwrap_or_else(|| NodeStatus::unknown(id))
        };
        let before = status();
        let index = self
            .client
            .act(ClusterAction::Snapshot(id))
            .await?
            .number()?;
        cluster.kind.refresh().await?;
        let first = status().first_index;
        // The index is only in the row, which has a time. A sentence with it could end up beside a later snapshot.
        let mut sentence = if index == before.snapshot_index {
            format!("Node {id}'s snapshot was already up to date.")
        } else {
            self.results.send(Input::SnapshotTaken { node: id, index });
            format!("Node {id} took a snapshot.")
        };
        if first > before.first_index {
            sentence += " Its log became shorter.";
        }
        let kept = self.kept_entries();
        let mut next = None;
        if first <= index && kept > 0 {
            sentence = format!("{sentence} {}", compaction::why_entries_stay(kept));
            next = Some(FollowUp {
                label: compaction::COMPACT,
                run: Arc::new(move |action| action.run(self.compact())),
            });
        }
        Ok(Said {
            next,
            ..sentence.into()
        })
    }

    pub(super) async fn snapshot_and_compact(self, id: u64) -> Result<Said, ApiError> {
        let index = self
            .client
            .act(ClusterAction::Snapshot(id))
            .await?
            .number()?;
        self.results.send(Input::SnapshotTaken { node: id, index });
        self.compact().await
    }

    /// Makes all logs drop the entries that their snapshots cover, and offers to undo that. It changes the setting, because a
    /// restart would otherwise bring the entries back from the disk.
    async fn compact(self) -> Result<Said, ApiError> {
        let before = self.kept_entries();
        let sentence = self.keep_entries(0).await?;
        let undo = FollowUp {
            label: "Undo this change",
            run: Arc::new(move |action| action.run(self.keep_entries(before))),
        };
        Ok(Said {
            next: Some(undo),
            ..sentence.into()
        })
    }

    /// Makes all logs keep this many of the entries that their snapshots cover.
    pub(super) async fn keep_entries(self, kept: u64) -> Result<String, ApiError> {
        let before = self.kept_entries();
        self.configure(Change::of(&[(compaction::SETTING, &kept.to_string())]))
            .await?;
        Ok(compaction::setting_changed(before, kept))
    }

    fn kept_entries(self) -> u64 {
        self.client.cluster().page.settings().limits.catchup_entries
    }
}
