//! Makes calls to the hosts of nodes, in this tab or in another one.

use futures_util::future::join_all;

use super::Nodes;
use model::protocol::messages::{CommandResult, NodeCall, NodeCommand, Reply};
use model::protocol::simulated::ToSimulation;
use model::tab::{Command, Placement};
use model::{ApiError, Code};

impl Nodes {
    pub(crate) async fn call(&self, id: u64, call: NodeCall) -> Reply {
        self.call_within(id, call, None).await
    }

    pub(crate) async fn command(&self, id: u64, command: NodeCommand, timeout_ms: u32) -> Reply {
        self.call_within(id, NodeCall::Do(command), Some(timeout_ms))
            .await
    }

    async fn call_within(&self, node: u64, call: NodeCall, timeout_ms: Option<u32>) -> Reply {
        let command = Command::Call {
            node,
            call,
            timeout_ms,
        };
        self.peers.ask(command).await
    }

    /// Lets the tab of the node that writes to a database read it. If this tab's process were stopped in the middle of a read,
    /// its transaction would block that node.
    ///
    /// `None` if this tab must read it itself: the writer doesn't run in another tab, or that tab has failed to read it in time.
    pub(in crate::control) async fn read_in_tab_of(
        &self,
        writer: Option<u64>,
        read: NodeCall,
    ) -> Option<CommandResult> {
        let node = self.peers.state().node(writer?);
        if !self.peers.page.capabilities.disks
            || matches!(
                self.peers.placement(node.id),
                Placement::Starting | Placement::Here
            )
            || !node.is_hosted()
            || node.problem_code == Some(Code::TabAsleep)
        {
            return None;
        }
        self.call(node.id, read).await.ok()
    }

    /// Waits until every running node knows the current links and settings. They must have been
    /// sent to the other tabs before.
    pub(in crate::control) async fn update_all(&self) -> Result<(), ApiError> {
        let peers = self.peers;
        if peers.page.capabilities.time {
            let setup = peers.setup();
            return peers.time.send(&ToSimulation::Inform(
                setup.settings.live(),
                setup.faults(),
                setup.settings.conditions(),
            ));
        }
        peers.query_locks().await;
        let running = Vec::from_iter(peers.state().running());
        let updates = join_all(running.into_iter().map(|id| self.update(id)));
        updates.await.into_iter().collect()
    }

    async fn update(&self, id: u64) -> Result<(), ApiError> {
        // A worker of this tab gets the change as soon as it runs.
        while !matches!(
            self.peers.placement(id),
            Placement::Down | Placement::Starting
        ) {
            match self.call(id, NodeCall::Sync).await {
                // A node that no tab lists yet has only just started.
                Err(error) if error.code == Code::NoSuchNode => break,
                // Another tab may have revived it before that tab received the change.
                Err(error)
                    if error.code == Code::NotRunning && self.peers.state().is_running(id) => {}
                Err(_) if !self.peers.state().is_running(id) => break,
                reply => return reply.map(drop),
            }
        }
        Ok(())
    }
}
