//! Reads a node's state for a backup, from its newest snapshot or its whole disk.

use tabraft::frame::Kind;
use tabraft::wal::{Backup, Remains, Snapshot};

use super::Snapshots;
use browser::deadline::Deadline;
use model::archive::ARCHIVE;
use model::cluster::membership::Goal;
use model::protocol::messages::{CommandResult, NodeCommand};
use model::{ApiError, Code, State};
use storage::disk;

/// How many snapshots to try. One may be deleted before it is read, because newer ones were taken.
const TRIES: u32 = 3;
/// How long to wait for another leader before each attempt, in milliseconds.
const LOOK_MS: u32 = 50;

impl Snapshots {
    /// The state that a running node has applied. It takes a snapshot, which is read from its disk.
    pub(crate) async fn state_of_running(
        self,
        id: u64,
        deadline: Deadline,
    ) -> Result<Snapshot, ApiError> {
        for _ in 0..TRIES {
            let index = self.take_by(id, deadline).await?;
            let bytes = disk::read_snapshot(&self.peers.page.name, id, index).await?;
            if let Some(bytes) = bytes {
                return Snapshot::decode(&bytes).map_err(|cause| {
                    let sentence =
                        format!("Node {id}'s snapshot at index {index} can't be read: {cause}.");
                    ApiError::new(Code::Damaged, sentence)
                });
            }
        }
        Err(nothing(id))
    }

    /// The leader's state, with all writes that were acknowledged before this call.
    pub(crate) async fn state_of_leader(self, deadline: Deadline) -> Result<Snapshot, ApiError> {
        loop {
            let leader = self
                .members
                .change_within(Goal::ConfirmLeader, deadline.left(f64::MAX).round())
                .await?;
            match self.state_of_running(leader, deadline).await {
                // It ended in the meantime. Another node will lead.
                Err(error) if error.code == Code::NotRunning && deadline.pause(LOOK_MS).await => {}
                outcome => return outcome,
            }
        }
    }

    pub(crate) async fn take_by(self, id: u64, deadline: Deadline) -> Result<u64, ApiError> {
        self.peers.state().check_responds(id)?;
        let timeout_ms = deadline.left(f64::MAX);
        match self
            .nodes
            .command(id, NodeCommand::Snapshot, timeout_ms as u32)
            .await?
        {
            CommandResult::Index(index) => Ok(index),
            _ => Err(ApiError::wrong_answer()),
        }
    }

    /// The committed state of a node, whether it runs or not, or of the [`ARCHIVE`].
    pub(super) async fn state_of_node(
        self,
        id: u64,
        deadline: Deadline,
    ) -> Result<NodeState, ApiError> {
        if id != ARCHIVE {
            self.peers.state().check_listed(id)?;
        }
        if self.peers.state().node(id).state == State::Running {
            match self.state_of_running(id, deadline).await {
                // An older snapshot and the log may still be readable.
                Err(error) if error.code == Code::Damaged => {}
                state => return Ok(NodeState::whole(state?)),
            }
        }
        // A node that crashes soon after a write hasn't stored that the write is committed.
        let applied = self.peers.state().node(id).applied;
        let mut remains = self.remains(id).await?;
        remains.note_applied(applied);
        Ok(NodeState {
            is_cut: remains.is_cut,
            state: remains.committed(),
        })
    }

    /// What can be read from a node's disk, or from the [`ARCHIVE`], without its worker.
    ///
    /// # Errors
    /// `NOTHING_STORED`; `DAMAGED` if no snapshot is intact; `UNREADABLE_CLUSTER`; storage errors.
    pub(crate) async fn remains(self, id: u64) -> Result<Remains, ApiError> {
        let identity = self.peers.connected().await?.identity;
        let tables = disk::read_what_is_left(&self.peers.page.name, id).await?;
        if tables.is_empty() {
            return Err(nothing(id));
        }
        let remains = Remains::read(identity, id, &tables)
            .map_err(|damage| ApiError::unreadable_disk(id, &damage))?;
        match &remains.damage {
            _ if !remains.is_nothing() => Ok(remains),
            Some(damage) => Err(ApiError::unreadable_disk(id, damage)),
            None => Err(nothing(id)),
        }
    }
}

/// The state that a backup gets.
pub(super) struct NodeState {
    pub state: Snapshot,
    /// Whether damage on the node's disk may hide later writes.
    pub is_cut: bool,
}

impl NodeState {
    pub fn whole(state: Snapshot) -> Self {
        Self {
            state,
            is_cut: false,
        }
    }
}

/// Fails with `TOO_LARGE` if the file could not be read back. Only a cluster that is far beyond its limit has that much data.
pub(super) fn encode(backup: Backup) -> Result<Vec<u8>, ApiError> {
    let bytes = backup.encode();
    if bytes.len() > Kind::Backup.payload_max() {
        let sentence = "A backup of more than 1 GiB could not be restored. Delete some keys first.";
        return Err(ApiError::new(Code::TooLarge, sentence));
    }
    Ok(bytes)
}

fn nothing(id: u64) -> ApiError {
    let sentence = match id {
        ARCHIVE => "The archive has no data.".to_owned(),
        id => format!("Node {id} has no state on its disk."),
    };
    ApiError::new(Code::NothingStored, sentence)
}
