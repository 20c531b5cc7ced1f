//! Takes a snapshot, and says what has become of the log: people expect a snapshot to shorten it.

use std::sync::Arc;

use super::Controls;
use crate::widgets::action::{FollowUp, Said};
use client::control::snapshots::TIMEOUT_MS;
use model::settings::Settings;
use model::{ApiError, Change, NodeStatus};
use view_model::text::figures::count;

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
        let index = cluster.control()?.snapshots.take(id, TIMEOUT_MS).await?;
        cluster.kind.refresh().await?;
        let first = status().first_index;
        let sentence = if index == before.snapshot_index {
            format!("Node {id} already has a snapshot at index {index}.")
        } else if first > before.first_index {
            format!("Snapshot at index {index}. Node {id}'s log now begins at {first}.")
        } else {
            let kept = count(
                cluster.page.settings().limits.catchup_entries,
                "entry",
                "entries",
            );
            format!("Snapshot at index {index}. Logs keep {kept} for slow followers.")
        };
        let next = (first <= index).then(|| FollowUp {
            label: "Keep none and compact now",
            run: Arc::new(move |action| action.run(self.compact())),
        });
        Ok(Said {
            next,
            ..sentence.into()
        })
    }

    /// Changes the setting, because a restart would otherwise bring the entries back from the disk.
    async fn compact(self) -> Result<String, ApiError> {
        let mut wanted = Settings::default();
        wanted.limits.catchup_entries = 0;
        self.configure(Change::to(&wanted).only(|name| name == "catchup_entries"))
            .await?;
        Ok("Logs now keep no entries that are in their snapshot.".to_owned())
    }
}
