//! Reads a node's state for a backup, from its newest snapshot or its whole disk.

use tabraft::frame::Kind;
use tabraft::wal::{self, Snapshot};

use super::Snapshots;
use browser::deadline::Deadline;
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

    /// A node's current state, whether it runs or not.
    pub(crate) async fn state_of_node(
        self,
        id: u64,
        deadline: Deadline,
    ) -> Result<Snapshot, ApiError> {
        self.peers.refresh().await?;
        self.peers.state().check_listed(id)?;
        let node = self.peers.state().node(id);
        match node.state {
            State::Running => self.state_of_running(id, deadline).await,
            State::Paused | State::Stopped | State::Failed => self.state_on_disk(id).await,
        }
    }

    /// The state that a node knows to be committed, read from its disk without its host. Later
    /// entries may have been discarded by the cluster.
    pub(crate) async fn state_on_disk(self, id: u64) -> Result<Snapshot, ApiError> {
        self.read_disk(id, |recovered| recovered.hard_state.commit)
            .await
    }

    /// The same after its whole log, whether that is committed or not.
    pub(crate) async fn state_after_log(self, id: u64) -> Result<Snapshot, ApiError> {
        self.read_disk(id, |_| u64::MAX).await
    }

    async fn read_disk(
        self,
        id: u64,
        last_index: fn(&wal::Recovered) -> u64,
    ) -> Result<Snapshot, ApiError> {
        let identity = self.peers.connected().await?.identity;
        let tables = disk::read_tables(&self.peers.page.name, id).await?;
        if tables.is_empty() {
            return Err(nothing(id));
        }
        let mut recovered = wal::replay(identity, id, &tables)
            .map_err(|damage| ApiError::unreadable_disk(id, &damage))?;
        recovered.hard_state.commit = last_index(&recovered);
        let state = recovered.committed();
        if state.is_nothing() {
            return Err(nothing(id));
        }
        Ok(state)
    }
}

/// Fails with `TOO_LARGE` if the file could not be read back. Only a cluster that is far beyond its limit has that much data.
pub(super) fn encode(state: &Snapshot) -> Result<Vec<u8>, ApiError> {
    let bytes = state.encode_backup();
    if bytes.len() > Kind::Backup.payload_max() {
        let sentence = "A backup of more than 1 GiB could not be restored. Delete some keys first.";
        return Err(ApiError::new(Code::TooLarge, sentence));
    }
    Ok(bytes)
}

fn nothing(id: u64) -> ApiError {
    ApiError::new(
        Code::NothingStored,
        format!("Node {id} has no state on its disk."),
    )
}
