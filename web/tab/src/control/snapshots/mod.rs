//! Takes snapshots, and saves backups.
//!
//! `backup.rs` reads the state that is saved, and `restore.rs` makes a new cluster from such a
//! file.

mod backup;
mod restore;

use self::backup::NodeState;
pub use self::restore::Defaults;
use super::members::Members;
use super::nodes::Nodes;
use super::peers::Peers;
use crate::page::download::Download;
use browser::deadline::Deadline;
use model::ApiError;
use model::experiments::measure::temporary_keys;
use tabraft::wal;

/// The default timeout of a snapshot, in milliseconds.
pub const TIMEOUT_MS: f64 = 15_000.0;
const MAKING: &str = "Making the file";

#[derive(Clone, Copy)]
pub struct Snapshots {
    pub(super) peers: &'static Peers,
    pub(super) nodes: &'static Nodes,
    pub(super) members: &'static Members,
}

/// A cluster's keys and values as a file.
pub struct Backup {
    pub file: Download,
    pub index: u64,
    pub keys: u64,
    /// Whether damage on the disk that it comes from may hide later writes.
    pub is_cut: bool,
}

impl Snapshots {
    /// Makes a running node take a snapshot. Returns its index once it is durable.
    pub(in crate::control) async fn take(self, id: u64, timeout_ms: f64) -> Result<u64, ApiError> {
        let deadline = Deadline::after(timeout_ms);
        self.peers.refresh().await?;
        self.take_by(id, deadline).await
    }

    /// The state as a file. By default it is the leader's, confirmed by a quorum, so it has every
    /// acknowledged write. With `node` it is that node's state, whether it runs or not, as far as
    /// its disk can be read. It lacks the [`temporary_keys`] of a measurement.
    ///
    /// Fails with `NO_QUORUM`, `NOTHING_STORED`, `DAMAGED` or `TIMEOUT`.
    pub async fn export(self, node: Option<u64>, timeout_ms: f64) -> Result<Backup, ApiError> {
        let (page, deadline) = (self.peers.page, Deadline::after(timeout_ms));
        page.check_offered(page.capabilities.disks, "Saving a backup")?;
        let _work = page.progress.begin("Reading the data");
        self.peers.refresh().await?;
        let NodeState { mut state, is_cut } = match node {
            Some(id) => self.state_of_node(id, deadline).await?,
            None => {
                self.peers.state().check_quorum("to confirm the state")?;
                NodeState::whole(self.state_of_leader(deadline).await?)
            }
        };
        temporary_keys::remove(&mut state.store);
        let index = state.index;
        let keys = state.store.len() as u64;
        let has_archive = self.peers.state().record.archive.is_some();
        // Reading the data, encoding it and copying it count as a third of the work each.
        let progress = &page.progress;
        progress.show_before_blocking(MAKING, Some(1.0 / 3.0)).await;
        let bytes = backup::encode(wal::Backup { has_archive, state })?;
        let name = format!("tabraft-{}-{index}.tbrf", page.name);
        let tell = async |done: f64| progress.show(MAKING, Some((2.0 + done) / 3.0)).await;
        let file = Download::in_slices(name, &bytes, tell).await?;
        Ok(Backup {
            file,
            index,
            keys,
            is_cut,
        })
    }
}
