//! Watches the cluster's archive, and breaks or wipes it. `restore.rs` makes new nodes from it.

mod restore;

use std::cell::{Cell, RefCell};

use browser::clock::ticking_ms;
use model::archive::{
    ArchiveState, ArchiveStatus, Owner, Restore, RestoreStatus, RestoreStep, remains,
};
use model::cluster::state::ArchiveRecord;
use model::protocol::messages::{CommandResult, NodeCall, Reply};
use model::recording::event::Occurrence;
use model::{ApiError, Code, Update};
use storage::disk::DiskError;
use storage::disk::archive::ArchiveDisk;

use super::nodes::Nodes;
use super::peers::Peers;

/// How often to read the head while the archive seems to be up to date, in milliseconds.
const IDLE_MS: f64 = 1_000.0;

pub struct Archive {
    peers: &'static Peers,
    nodes: &'static Nodes,
    disk: ArchiveDisk,
    status: RefCell<Option<ArchiveStatus>>,
    next_read_ms: Cell<f64>,
    /// The last reading of all rows in this tab.
    verified: RefCell<Option<Verified>>,
    /// Whether the rows must be verified, because this page is new or somebody has changed them.
    is_suspect: Cell<bool>,
    /// The last step of a restore in any tab.
    progress: RefCell<Option<RestoreStatus>>,
    /// A restore that this tab takes step by step.
    paused: RefCell<Option<Restore>>,
}

struct Verified {
    found: Owner,
    has_remains: bool,
}

impl Archive {
    pub(super) fn new(peers: &'static Peers, nodes: &'static Nodes) -> Self {
        Self {
            peers,
            nodes,
            disk: ArchiveDisk::new(&peers.page.name),
            status: RefCell::default(),
            next_read_ms: Cell::default(),
            verified: RefCell::default(),
            is_suspect: Cell::new(true),
            progress: RefCell::default(),
            paused: RefCell::default(),
        }
    }

    /// The last known status. `None` if the cluster has no archive.
    pub fn status(&self) -> Option<ArchiveStatus> {
        let mut status = self.status.borrow().clone()?;
        let (state, progress) = (self.peers.state(), self.progress.borrow());
        let is_electing = |last: &RestoreStatus| {
            last.nodes == state.record.members
                && state.survivors().is_none()
                && last
                    .nodes
                    .iter()
                    .all(|id| state.node(*id).last_index <= last.index)
        };
        status.restore = match state.record.restoring_id() {
            Some(first) => progress
                .clone()
                .filter(|last| last.nodes.first() == Some(&first))
                .or_else(|| {
                    Some(RestoreStatus {
                        step: RestoreStep::ShutOut,
                        nodes: (first..state.record.next_id).collect(),
                        index: 0,
                        data: Default::default(),
                    })
                }),
            None => progress.clone().filter(is_electing),
        };
        Some(status)
    }

    /// Reads and checks all rows. Fails with `UNREADABLE_CLUSTER` if a newer build has written them.
    pub async fn verified_status(&self) -> Result<Option<ArchiveStatus>, ApiError> {
        self.read_status(true).await
    }

    /// The leader, or else another running node. `None` if no replies can wait for the archive.
    pub(super) fn writer(&self) -> Option<u64> {
        self.peers
            .state()
            .target()
            .id()
            .filter(|_| !self.is_needed())
    }

    async fn read_status(&self, must_verify: bool) -> Result<Option<ArchiveStatus>, ApiError> {
        self.peers.connected().await?;
        if self.peers.state().record.archive.is_none() {
            return Ok(None);
        }
        // The head alone doesn't show that rows are newer.
        let must_verify = self.is_suspect.take() || must_verify || self.is_newer();
        let read = NodeCall::ArchiveStatus { must_verify };
        let status = match self.nodes.read_in_tab_of(self.writer(), read).await {
            Some(CommandResult::Archive {
                status,
                has_remains,
                is_ahead,
            }) => {
                self.verified.take();
                ArchiveStatus {
                    has_remains,
                    is_ahead,
                    ..*status
                }
            }
            _ => self
                .read_here(must_verify)
                .await
                .inspect_err(|_| self.is_suspect.set(true))?,
        };
        self.status.replace(Some(status));
        self.peers.page.updates.publish(Update::Archive);
        if self.is_newer() {
            return Err(ApiError::newer_data("the archive"));
        }
        Ok(self.status())
    }

    fn is_newer(&self) -> bool {
        let status = self.status.borrow();
        status
            .as_ref()
            .is_some_and(|status| status.state == ArchiveState::Newer)
    }

    pub(super) async fn reply_with_status(&self, must_verify: bool) -> Reply {
        self.record().await?;
        let status = self.read_here(must_verify).await?;
        Ok(CommandResult::Archive {
            has_remains: status.has_remains,
            is_ahead: status.is_ahead,
            status: Box::new(status),
        })
    }

    async fn read_here(&self, must_verify: bool) -> Result<ArchiveStatus, ApiError> {
        match self.read_database(must_verify).await {
            Err(error) if error.code == Code::UnreadableCluster => Ok(ArchiveStatus {
                state: ArchiveState::Newer,
                ..ArchiveStatus::default()
            }),
            status => status,
        }
    }

    async fn read_database(&self, must_verify: bool) -> Result<ArchiveStatus, ApiError> {
        let identity = self.peers.connected().await?.identity;
        let mut found = self.disk.look().await?;
        // While there is a leader, it verifies the archive itself.
        let is_unverified = self.is_needed()
            && self
                .verified
                .borrow()
                .as_ref()
                .is_none_or(|last| last.found.head != found.head);
        if !found.is_broken && (is_unverified || must_verify) {
            let tables;
            (found, tables) = self.disk.verify().await?;
            let is_lost = found.is_damaged()
                || found
                    .head
                    .as_ref()
                    .is_none_or(|head| head.content.is_none());
            self.verified.replace(Some(Verified {
                found: found.clone(),
                has_remains: is_lost && remains(identity, tables).is_some(),
            }));
        }
        let mut status = ArchiveStatus::new(identity, found.head.as_ref());
        if self.has_shut_out(&found) {
            // Another tab can have begun a restore.
            self.peers.read_record().await;
            status.is_ahead = self.has_shut_out(&found);
        }
        if let Some(verified) = &*self.verified.borrow() {
            status.has_remains = verified.has_remains;
            // A full disk can't store the result.
            if !found.is_damaged() {
                found.damaged.clone_from(&verified.found.damaged);
            }
        }
        if found.is_broken {
            status.state = ArchiveState::Broken;
        } else if found.is_damaged() {
            status.state = ArchiveState::Damaged;
        }
        Ok(status)
    }

    /// Whether the archive refuses the present nodes, although no restore has begun.
    fn has_shut_out(&self, found: &Owner) -> bool {
        let record = &self.peers.state().record;
        let content = found.head.as_ref().and_then(|head| head.content.as_ref());
        content
            .zip(record.archive)
            .is_some_and(|(content, archive)| {
                content.cluster == record.identity
                    && content.first_id > archive.first_id
                    && archive.restoring_id.is_none()
            })
    }

    /// Fails unless a restore would bring every acknowledged write back.
    pub async fn check_complete(&self) -> Result<(), ApiError> {
        match self.verified_status().await?.unwrap_or_default().state {
            ArchiveState::Complete => Ok(()),
            ArchiveState::Broken => Err(DiskError::Broken.into()),
            state => Err(state.error()),
        }
    }

    /// Whether the present nodes can't go on.
    pub fn is_needed(&self) -> bool {
        let state = self.peers.state();
        let is_ahead = self
            .status
            .borrow()
            .as_ref()
            .is_some_and(|status| status.is_ahead);
        is_ahead || state.record.restoring_id().is_some() || state.survivors().is_some()
    }

    /// Keeps the status current for views. Call it several times a second.
    pub async fn poll(&self) {
        let applied = self
            .peers
            .state()
            .leader()
            .map(|id| self.peers.state().node(id).applied);
        let is_current = self
            .status
            .borrow()
            .as_ref()
            .is_some_and(|status| applied.is_none_or(|applied| applied == status.last_index));
        if !is_current || self.is_suspect.get() || ticking_ms() >= self.next_read_ms.get() {
            self.next_read_ms.set(ticking_ms() + IDLE_MS);
            // The nodes and a restore report what is wrong with the database.
            _ = self.read_status(false).await;
        }
    }

    /// Fails with `UNSUPPORTED` if the cluster has no archive.
    pub(super) async fn record(&self) -> Result<ArchiveRecord, ApiError> {
        self.peers.connected().await?;
        let sentence =
            "This cluster has no archive. A new cluster gets one with archive=on in its address.";
        self.peers
            .state()
            .record
            .archive
            .ok_or_else(|| ApiError::new(Code::Unsupported, sentence))
    }

    pub(in crate::control) async fn set_broken(&self, is_broken: bool) -> Result<(), ApiError> {
        self.record().await?;
        self.disk.set_broken(is_broken).await?;
        self.report_change().await
    }

    pub(in crate::control) async fn wipe(&self) -> Result<(), ApiError> {
        self.record().await?;
        self.disk.wipe().await?;
        self.report_change().await
    }

    pub(super) async fn report_change(&self) -> Result<(), ApiError> {
        let status = self.verified_status().await?.unwrap_or_default();
        self.peers.report(0, Occurrence::Archive(status.state));
        Ok(())
    }

    pub(super) fn on_changed(&self) {
        self.is_suspect.set(true);
    }

    pub(super) fn on_progress(&self, status: RestoreStatus) {
        self.progress.replace(Some(status));
        self.peers.page.updates.publish(Update::Archive);
    }

    /// Whether the cluster has an archive that has lost data. Fails with `NOT_LOST` if it has everything.
    pub(super) async fn has_lost_data(&self) -> Result<bool, ApiError> {
        match self.verified_status().await?.map(|status| status.state) {
            None => Ok(false),
            Some(ArchiveState::Complete) => Err(ApiError::new(
                Code::NotLost,
                "The archive has every saved write. Restore from it instead.",
            )),
            Some(ArchiveState::Broken) => Err(DiskError::Broken.into()),
            Some(_) => Ok(true),
        }
    }
}
