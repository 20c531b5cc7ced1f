//! Reads disks, makes them slow, full or faulty, and damages them.

use super::archive::Archive;
use super::nodes::Nodes;
use super::peers::Peers;
use crate::workers::reader::Reader;
use browser::clock::{cluster_ms, within};
use model::archive::ARCHIVE;
use model::protocol::messages::{CommandResult, DiskRequest, NodeCall, NodeCommand, Reply};
use model::recording::event::Occurrence;
use model::tab::CALL_TIMEOUT_MS;
use model::worker::inside::{DiskPage, DiskQuery, RecordRow};
use model::{ApiError, Code, DiskFault, Place, Stored};
use storage::disk;

/// How long a read may take, with the wait for earlier ones, in milliseconds.
const READ_TIMEOUT_MS: u32 = 30_000;
/// How long to wait for a status that shows a new fault. A failing write can use the fault up before any status has it.
const STATUS_TIMEOUT_MS: u32 = 1_000;

#[derive(Clone, Copy)]
pub struct Disks {
    pub(super) peers: &'static Peers,
    pub(super) nodes: &'static Nodes,
    pub(super) archive: &'static Archive,
    pub(crate) reader: &'static Reader,
}

impl Disks {
    /// Reads a page of a node's disk, whether it runs or not. This changes nothing.
    pub async fn read(self, id: u64, mut query: DiskQuery) -> Result<DiskPage, ApiError> {
        let peers = self.peers;
        peers.connected().await?;
        self.check_exists(id).await?;
        // No host waits while such a disk is read as a whole.
        query.finds_damage |= query.skip_pairs.is_some()
            && peers.state().node(id).problem_code == Some(Code::Damaged);
        let result = if peers.page.capabilities.time {
            self.nodes.call(id, NodeCall::ReadDisk(query)).await?
        } else if peers.backend.has_disk(id) {
            let (writer, read) = match id {
                ARCHIVE => (self.archive.writer(), NodeCall::ReadArchive(query)),
                _ => (Some(id), NodeCall::ReadDisk(query)),
            };
            match self.nodes.read_in_tab_of(writer, read).await {
                Some(result) => result,
                None => self.read_here(id, query).await?,
            }
        } else {
            return Err(ApiError::new(
                Code::Unsupported,
                format!("Node {id}'s disk is on another device."),
            ));
        };
        match result {
            CommandResult::Disk(page) => Ok(*page),
            _ => Err(ApiError::wrong_answer()),
        }
    }

    /// Reads a whole disk, and says whether its node could start from it.
    pub async fn replay(self, id: u64) -> Result<DiskPage, ApiError> {
        self.read(
            id,
            DiskQuery {
                finds_damage: true,
                skip_pairs: Some(0),
                ..DiskQuery::default()
            },
        )
        .await
    }

    pub(super) async fn read_here(self, id: u64, query: DiskQuery) -> Reply {
        let request = DiskRequest {
            cluster: self.peers.page.name.clone(),
            identity: format!("{:016x}", self.peers.connected().await?.identity),
            node: id,
            query,
        };
        let late = || ApiError::new(Code::Timeout, format!("Node {id}'s disk did not answer."));
        within(self.reader.read(request), READ_TIMEOUT_MS)
            .await
            .ok_or_else(late)?
    }

    /// Reading and damaging also work for the [`ARCHIVE`].
    async fn check_exists(self, id: u64) -> Result<(), ApiError> {
        if id == ARCHIVE {
            self.archive.record().await.map(drop)
        } else {
            self.peers.state().check_listed(id)
        }
    }

    /// The record that a node's disk has refused, if the node is down for that reason.
    pub fn failed_write(self, id: u64) -> Option<RecordRow> {
        self.peers.state().failure(id)?.record.as_deref().cloned()
    }

    /// Sets the faults of a running node's disk. `DiskFault::default()` makes it work again.
    pub(super) async fn set_fault(self, id: u64, fault: DiskFault) -> Result<(), ApiError> {
        let command = NodeCommand::Disk(fault);
        let at_ms = match self.nodes.command(id, command, CALL_TIMEOUT_MS).await? {
            CommandResult::DoneAt(at_ms) => at_ms,
            _ => cluster_ms(),
        };
        self.peers.report_at(id, Occurrence::Disk(fault), at_ms);
        // The node's status travels on another channel than its answer, and the caller's next call may depend on it.
        let is_known = || {
            let node = self.peers.state().node(id);
            !node.is_hosted() || node.disk_fault.kind() == fault.kind()
        };
        if !self.peers.page.capabilities.time {
            let updates = &self.peers.page.updates;
            updates.wait_until(STATUS_TIMEOUT_MS, is_known).await;
        }
        Ok(())
    }

    /// Whether a node's disk is in this browser, so that it can be damaged.
    pub fn is_local(self, id: u64) -> bool {
        self.peers.backend.has_disk(id)
    }

    /// Flips one bit in a node's stored data. Fails with `NOTHING_STORED` if there is none.
    pub(super) async fn corrupt(self, id: u64, what: Stored, at: Place) -> Result<(), ApiError> {
        let peers = self.peers;
        peers
            .page
            .check_offered(peers.backend.has_disk(id), "Damaging a disk")?;
        peers.connected().await?;
        self.check_exists(id).await?;
        let at = disk::corrupt(&peers.page.name, id, what, at).await?;
        if id == ARCHIVE {
            return self.archive.report_change().await;
        }
        peers.report(id, Occurrence::Corrupted { what, at });
        Ok(())
    }
}
