//! Reads log entries from the nodes.

use futures_util::future::join_all;

use super::Nodes;
use model::protocol::messages::{CommandResult, NodeCommand};
use model::recording::command::CommandAt;
use model::worker::inside::Memory;
use model::{ApiError, EntryAt, State, Step};

/// How long a node may take to return an entry, in milliseconds.
const ENTRY_TIMEOUT_MS: u32 = 1_000;

impl Nodes {
    /// What each running node has at an index of its log, ordered by id. This asks the nodes, so
    /// call it only when a user or a script wants to know.
    ///
    /// # Errors
    /// Only if no node answered and at least one failed.
    pub async fn entry(&self, index: u64) -> Result<Vec<EntryAt>, ApiError> {
        self.peers.connected().await?;
        let status = self.peers.state().status("", &[]);
        let reacting = status.nodes.iter().filter(|n| n.state == State::Running);
        let asked =
            reacting.map(|node| self.command(node.id, NodeCommand::Entry(index), ENTRY_TIMEOUT_MS));
        let mut found = Vec::new();
        let mut failed = None;
        for answer in join_all(asked).await {
            match answer {
                Ok(CommandResult::Entry(of_one)) => found.push(*of_one),
                Ok(_) => failed = Some(ApiError::wrong_answer()),
                Err(error) => failed = Some(error),
            }
        }
        match failed {
            Some(error) if found.is_empty() => Err(error),
            _ => Ok(found),
        }
    }

    /// The keys that a node's last applied entries write, newest first.
    ///
    /// # Errors
    /// The node doesn't run, or doesn't answer.
    pub async fn newest_keys(&self, id: u64) -> Result<Vec<String>, ApiError> {
        self.keys(id, NodeCommand::NewestKeys).await
    }

    /// Some keys of a node that no load or speed test has written. Fails like [`Self::newest_keys`].
    pub async fn other_keys(&self, id: u64) -> Result<Vec<String>, ApiError> {
        self.keys(id, NodeCommand::OtherKeys).await
    }

    async fn keys(&self, id: u64, command: NodeCommand) -> Result<Vec<String>, ApiError> {
        let answer = self.command(id, command, ENTRY_TIMEOUT_MS);
        match answer.await? {
            CommandResult::Keys(keys) => Ok(keys),
            _ => Err(ApiError::wrong_answer()),
        }
    }

    /// The commands that a node's log has from one index to another.
    ///
    /// # Errors
    /// The node doesn't run, or doesn't answer.
    pub async fn commands(
        &self,
        id: u64,
        first: u64,
        last: u64,
    ) -> Result<Vec<CommandAt>, ApiError> {
        match self
            .command(id, NodeCommand::Commands(first, last), ENTRY_TIMEOUT_MS)
            .await?
        {
            CommandResult::Commands(commands) => Ok(commands),
            _ => Err(ApiError::wrong_answer()),
        }
    }

    /// What a node has in memory, with its last entries up to an index.
    ///
    /// # Errors
    /// The node doesn't run, or doesn't answer.
    pub async fn memory(&self, id: u64, to_index: Option<u64>) -> Result<Memory, ApiError> {
        match self
            .command(id, NodeCommand::Memory(to_index), ENTRY_TIMEOUT_MS)
            .await?
        {
            CommandResult::Memory(memory) => Ok(*memory),
            _ => Err(ApiError::wrong_answer()),
        }
    }

    /// When the write at an index went through each step, on every node that still knows.
    ///
    /// # Errors
    /// Those of [`Nodes::entry`].
    pub async fn steps(&self, index: u64) -> Result<Vec<Step>, ApiError> {
        let found = self.entry(index).await?;
        let mut steps: Vec<Step> = found.into_iter().flat_map(|of_one| of_one.steps).collect();
        steps.sort_by(|a, b| a.at_ms.total_cmp(&b.at_ms));
        Ok(steps)
    }
}
