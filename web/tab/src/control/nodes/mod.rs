//! Starts, stops and pauses nodes, whichever tab hosts them.
//!
//! The [tab's loop](super::tab_loop) carries out these commands. `calls.rs` makes other calls to a node's host, `entries.rs`
//! reads logs, `open_tab.rs` moves a node to a tab of its own, and `close_tab.rs` ends that. `this_tab.rs` hosts nodes here.

mod calls;
mod close_tab;
mod entries;
mod open_tab;
mod this_tab;

use std::cell::RefCell;
use std::collections::BTreeSet;

use futures_util::future::join_all;

use super::peers::Peers;
use model::protocol::messages::NodeCall;
use model::protocol::simulated::ToSimulation;
use model::tab::{Command, Finding, Placement};
use model::{ApiError, Code, DiskFaultKind, State};

/// Its calls fail with `NO_SUCH_NODE`, `NOT_RUNNING`, `TIMEOUT`, or the node's own error.
pub struct Nodes {
    pub(super) peers: &'static Peers,
    /// The nodes for which this tab has opened a tab or a window, and that haven't arrived there yet.
    pub(super) leaving: RefCell<BTreeSet<u64>>,
}

impl Nodes {
    /// Starts a node in this tab. If it was stopped on purpose, this undoes that.
    pub(in crate::control) async fn start(&self, id: u64) -> Result<(), ApiError> {
        let peers = self.peers;
        peers.connected().await?;
        peers.state().check_startable(id)?;
        if let Some(started) = peers.backend.delegate(peers, "start", id) {
            peers.learn(Finding::Retry(id));
            return started.await;
        }
        peers.ask(Command::Start(id)).await.map(drop)
    }

    /// Starts a node in the tab where it ran last. If that tab is closed or doesn't do it, starts it here.
    pub(in crate::control) async fn restart(&self, id: u64) -> Result<(), ApiError> {
        let peers = self.peers;
        peers.connected().await?;
        let last_tab = peers.state().open_tab_of(id).cloned();
        match last_tab.filter(|_| peers.page.capabilities.disks) {
            Some(tab) => peers.ask(Command::StartIn(id, tab)).await.map(drop),
            None => self.start(id).await,
        }
    }

    /// Moves this tab's nodes to a tab that runs others, one at a time. Returns whether none is left here.
    pub async fn hand_over(&self) -> Result<bool, ApiError> {
        let peers = self.peers;
        let members = peers.state().record.members.clone();
        let (here, others): (Vec<u64>, Vec<u64>) = members
            .iter()
            .filter(|id| peers.state().is_running(**id))
            .partition(|id| peers.placement(**id) != Placement::Elsewhere);
        let Some(tab) = others
            .iter()
            .find_map(|id| peers.state().open_tab_of(*id).cloned())
        else {
            return Ok(here.is_empty());
        };
        // Stopping such a node would wait for its disk, without a word to the visitor.
        let waits_for_disk = |id: &u64| {
            let node = peers.state().node(*id);
            node.problem_code == Some(Code::StorageStuck)
                || node.disk_fault.kind() == Some(DiskFaultKind::Hung)
        };
        if here.iter().any(waits_for_disk) {
            return Ok(false);
        }
        for id in here {
            self.stop(id).await?;
            if peers.ask(Command::StartIn(id, tab.clone())).await.is_err() {
                self.start(id).await?;
            }
            if peers.placement(id) != Placement::Elsewhere {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Restarts those of these nodes that can come back.
    pub(in crate::control) async fn restart_each(&self, ids: &[u64]) -> Result<(), ApiError> {
        let results = join_all(ids.iter().map(|id| self.restart(*id))).await;
        results.into_iter().try_for_each(|result| match result {
            // Another press or another tab has started it in the meantime.
            Err(error) if error.code == Code::AlreadyRunning => Ok(()),
            // Only a start finds this out. The node's status now says so.
            Err(error) if error.code.is_lost_disk() => Ok(()),
            result => result,
        })
    }

    /// Stops a node cleanly: a leader hands over first. It doesn't start again by itself.
    pub(in crate::control) async fn stop(&self, id: u64) -> Result<(), ApiError> {
        self.peers.ask(Command::Stop(id)).await.map(drop)
    }

    /// The same, but it also succeeds for a node that has failed and would be restarted.
    pub(in crate::control) async fn shut_down(&self, id: u64) -> Result<(), ApiError> {
        let has_failed = self.peers.state().startable(&[State::Failed]).contains(&id);
        match self.stop(id).await {
            Err(error) if has_failed && error.code == Code::NotRunning => Ok(()),
            stopped => stopped,
        }
    }

    /// Records that no tab may restart a node, or that tabs may do so again.
    pub(crate) async fn set_stopped(&self, id: u64, is_stopped: bool) -> Result<(), ApiError> {
        let command = Command::MarkStopped(id, is_stopped);
        self.peers.ask(command).await.map(drop)
    }

    /// Makes each node report the next heartbeat that it receives. Simulated nodes don't.
    pub fn sample_heartbeats(&self) {
        if let Some(connection) = self.peers.connection() {
            connection.tabs.sample_heartbeats();
        }
    }

    /// Makes the nodes record their heartbeats, too, while this page is visible.
    pub fn record_heartbeats(&self, wanted: bool) {
        self.peers.wants_heartbeats.set(wanted);
        // Only a simulated cluster takes this.
        _ = self
            .peers
            .time
            .moment()
            .map(|_| self.peers.time.send(&ToSimulation::Heartbeats(wanted)));
    }

    /// Terminates a node's worker without flushing anything.
    pub(in crate::control) async fn crash(&self, id: u64) -> Result<(), ApiError> {
        self.call(id, NodeCall::Crash).await.map(drop)
    }

    /// Makes a node stop responding, for a while or until it is resumed.
    pub(in crate::control) async fn pause(&self, id: u64, ms: Option<f64>) -> Result<(), ApiError> {
        self.call(id, NodeCall::Pause { ms }).await.map(drop)
    }

    pub(in crate::control) async fn resume(&self, id: u64) -> Result<(), ApiError> {
        self.call(id, NodeCall::Resume).await.map(drop)
    }
}
