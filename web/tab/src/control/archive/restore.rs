//! Takes the steps of a [`Restore`], and lets all tabs go on with the new nodes. No page reloads, so calls that wait are retried.

use browser::clock::within;
use browser::lock::{self, Mode};
use futures_util::future::join;
use model::api::notice::Cause;
use model::archive::{ArchiveState, Plan, Restore, RestoreStatus, RestoreStep};
use model::protocol::messages::TabMessage;
use model::protocol::names;
use model::recording::event::Occurrence;
use model::settings::Durability;
use model::tab::{Command, Finding};
use model::{ApiError, Code, NodeStatus, Update};
use storage::{quota, registry};
use wasm_bindgen_futures::spawn_local;

use crate::control::Control;

/// How long to wait for another tab's restore before overtaking it, in milliseconds. That tab may be frozen.
const OTHER_TAB_MS: u32 = 15_000;

impl Control {
    /// Replaces all nodes by new ones with the archive's state. It pauses after the step `until`, and the next call goes on.
    ///
    /// # Errors
    /// `NOT_LOST`, `ARCHIVE_LOST`, `ARCHIVE_FAILED`, `CONFLICT`, `UNREADABLE_CLUSTER`; storage errors.
    pub(in crate::control) async fn restore_from_archive(
        &'static self,
        until: RestoreStep,
    ) -> Result<RestoreStatus, ApiError> {
        let (peers, archive) = (self.peers, self.archive);
        self.recover_record().await?;
        let first_id = archive.record().await?.first_id;
        // The lock only saves work.
        let name = names::restoring_lock(&peers.page.name);
        let _held = within(lock::acquire(&name, Mode::Wait), OTHER_TAB_MS).await;
        peers.read_record().await;
        if peers.state().record.is_replaced(first_id)
            && let Some(done) = archive
                .progress
                .borrow()
                .clone()
                .filter(|last| last.nodes == peers.state().record.members)
        {
            return Ok(done);
        }
        match self.take_steps(first_id, until).await {
            Err(error) if error.code != Code::NotLost => {
                archive.on_changed();
                peers.record_changed().await;
                Err(quota::explain(error).await)
            }
            result => result,
        }
    }

    /// Makes the cluster's record again if the browser has lost it under this page.
    async fn recover_record(&self) -> Result<(), ApiError> {
        let page = self.peers.page;
        self.archive.record().await?;
        if registry::find(&page.name).await?.is_none() {
            self.archive.check_complete().await?;
            registry::open_or_create(&page.name, page.settings().nodes, true, Durability::Strict)
                .await?;
            self.peers.record_changed().await;
        }
        Ok(())
    }

    async fn take_steps(
        &'static self,
        first_id: u64,
        until: RestoreStep,
    ) -> Result<RestoreStatus, ApiError> {
        let (peers, archive) = (self.peers, self.archive);
        let paused = archive.paused.take().filter(|paused| {
            paused.status.nodes.first().copied() == peers.state().record.restoring_id()
        });
        let mut restore = match paused {
            Some(paused) => paused,
            None => self.begin_restore(first_id).await?,
        };
        while restore.status.step < until {
            restore = restore.advance(&archive.disk).await?;
            peers.send(TabMessage::Restore(restore.status.clone()));
            archive.on_progress(restore.status.clone());
        }
        let status = restore.status.clone();
        if status.step == RestoreStep::Start {
            drop(restore);
            self.start_new_nodes(&status).await?;
        } else {
            archive.paused.replace(Some(restore));
        }
        Ok(status)
    }

    async fn begin_restore(&'static self, first_id: u64) -> Result<Restore, ApiError> {
        let (peers, archive) = (self.peers, self.archive);
        let blocked = || {
            ApiError::new(
                Code::ArchiveFailed,
                "The archive doesn't answer. If a tab is frozen, show it or close it.",
            )
        };
        let read_status = async || {
            within(archive.read_status(false), OTHER_TAB_MS)
                .await
                .ok_or_else(blocked)?
        };
        read_status().await?;
        if !archive.is_needed() {
            peers.refresh().await?;
            self.read_disks().await?;
            self.check_majority_lost()?;
            // Now that the archive is needed, this also checks its rows.
            read_status().await?;
        }
        self.check_no_newer_disk().await?;
        // Nobody is shut out for an archive that is known to be damaged.
        if archive
            .status()
            .is_some_and(|status| status.state == ArchiveState::Damaged)
        {
            return Err(ArchiveState::Damaged.error());
        }
        let (cluster, is_retry) = (
            peers.connected().await?.identity,
            peers.state().record.restoring_id().is_some(),
        );
        let term = peers.state().highest_term;
        let restore = Restore::begin(
            &archive.disk,
            Plan {
                cluster,
                first_id,
                term,
            },
        )
        .await?;
        peers.record_changed().await;
        // The last try may have failed for lack of space.
        if is_retry {
            registry::delete_replaced(&peers.page.name).await?;
        }
        Ok(restore)
    }

    /// A restore deletes the old nodes' disks. One that a newer build has written isn't lost, so it must stay.
    async fn check_no_newer_disk(&self) -> Result<(), ApiError> {
        let may_be_newer =
            |node: &NodeStatus| node.member && !node.is_hosted() && !node.has_lost_its_disk();
        for id in self.status().ids(may_be_newer) {
            if let Err(error) = self.snapshots.remains(id).await
                && error.code == Code::UnreadableCluster
            {
                let failure = Finding::Failure(id, error.clone());
                self.peers.ask(Command::Learn(failure)).await?;
                return Err(error);
            }
        }
        Ok(())
    }

    async fn start_new_nodes(&'static self, status: &RestoreStatus) -> Result<(), ApiError> {
        let peers = self.peers;
        peers.record_changed().await;
        peers.report(
            0,
            Occurrence::Restored {
                nodes: status.nodes.clone(),
                index: status.index,
            },
        );
        // The faults of links name the old nodes.
        let has_faults = !peers.links.borrow().faults().is_empty();
        let heal = async {
            if has_faults {
                self.links.heal().await
            } else {
                Ok(())
            }
        };
        let (started, healed) = join(self.nodes.restart_each(&status.nodes), heal).await;
        peers.tab.tell(Command::Elect);
        self.delete_replaced();
        started.and(healed)
    }

    pub(crate) fn delete_replaced(&'static self) {
        spawn_local(async {
            if let Err(error) = registry::delete_replaced(&self.peers.page.name).await {
                let sentence = format!("The disks of replaced nodes were not deleted. {error}");
                self.peers.report(
                    0,
                    Occurrence::Problem(ApiError::new(Code::StorageError, sentence)),
                );
            }
        });
    }

    /// Follows a new cluster record. `renamed` has the old and the new ids if a restore has just finished.
    pub(in crate::control) fn on_record(&self, renamed: &[(u64, u64)]) {
        let (page, record) = (self.peers.page, self.peers.state().record.clone());
        for id in &record.removed {
            page.notices.remove_cause(Cause::Start(*id));
        }
        if record.archive.is_none() {
            return;
        }
        if let Some(status) = &mut *self.archive.status.borrow_mut() {
            status.is_ahead &= renamed.is_empty();
        }
        for (old, _) in renamed {
            page.notices.remove_cause(Cause::Start(*old));
        }
        let pinned = self.nodes.pinned();
        if pinned.iter().any(|id| record.is_replaced(*id)) {
            self.nodes.set_pinned(&Vec::from_iter(
                pinned.into_iter().filter_map(|id| record.current_id(id)),
            ));
            self.windows.announce();
        }
        page.updates.publish(Update::Archive);
    }
}
