//! Starts, stops and pauses nodes, whichever tab hosts them.
//!
//! `calls.rs` takes a call to the node's host, `entries.rs` reads logs, `open_tab.rs` moves a
//! node to a tab of its own, and `close_tab.rs` ends that. `take_over.rs` moves a node to this tab.

mod calls;
mod close_tab;
mod entries;
mod open_tab;
mod take_over;

use std::cell::RefCell;
use std::collections::BTreeSet;

use futures_util::future::join_all;

use super::local::LocalNodes;
use super::peers::Peers;
use browser::clock::within;
use browser::running_time::running_ms;
use gloo_timers::future::TimeoutFuture;
use model::protocol::messages::{Action, TabMessage};
use model::protocol::simulated::ToSimulation;
use model::{ApiError, Code, DiskFaultKind, State, Update};
use storage::registry;

/// How long to wait for a node that is being stopped, and how often to check, in
/// milliseconds. A tab that was opened for a stopped node runs it all the same.
const STOPPING_MS: f64 = 1_000.0;
const STOPPING_POLL_MS: u32 = 10;

/// How long another tab may take to restart its node, in milliseconds.
const RESTART_MS: u32 = 4_000;

/// Its calls fail with `NO_SUCH_NODE`, `NOT_RUNNING`, `TIMEOUT`, or the node's own error.
pub struct Nodes {
    pub(super) peers: &'static Peers,
    pub(super) local: &'static LocalNodes,
    pub(super) starting_elsewhere: RefCell<BTreeSet<u64>>,
}

impl Nodes {
    /// Starts a node in this tab. If it was stopped on purpose, this undoes that.
    pub async fn start(&self, id: u64) -> Result<(), ApiError> {
        let peers = self.peers;
        peers.connected().await?;
        peers.state().check_listed(id)?;
        if peers.state().record.removed.contains(&id) {
            return Err(ApiError::removed(id));
        }
        peers.query_locks().await;
        // A node is recorded as stopped before it ends.
        let is_stopping =
            || peers.state().is_running(id) && peers.state().record.stopped.contains(&id);
        let deadline = running_ms() + STOPPING_MS;
        while is_stopping() && running_ms() < deadline {
            TimeoutFuture::new(STOPPING_POLL_MS).await;
            peers.query_locks().await;
        }
        if peers.state().is_running(id) || self.local.workers.has(id) {
            return self.start_running(id).await;
        }
        peers.state.borrow_mut().forget_failure(id);
        if let Some(started) = peers.backend.delegate(peers, "start", id) {
            return started.await;
        }
        self.local.start(id, false).await?;
        // Only after it runs here. Otherwise another tab would revive it as soon as it learns this.
        self.set_stopped(id, false).await
    }

    /// Starts a node in the tab where it ran last. If that tab is closed or doesn't do it, starts it here.
    pub async fn restart(&self, id: u64) -> Result<(), ApiError> {
        let peers = self.peers;
        let own = &peers.connected().await?.tabs.tab;
        let home = peers
            .state()
            .open_tab_of(id)
            .filter(|tab| *tab != own)
            .cloned();
        if let Some(tab) =
            home.filter(|_| peers.page.capabilities.disks && !peers.state().is_running(id))
            && self.while_starting(id, self.start_in(tab, id)).await?
        {
            return Ok(());
        }
        self.start(id).await
    }

    /// Lists a node as starting while another tab starts it.
    pub(super) async fn while_starting<T>(&self, id: u64, start: impl Future<Output = T>) -> T {
        self.starting_elsewhere.borrow_mut().insert(id);
        self.peers.page.updates.publish(Update::Status);
        let result = start.await;
        self.starting_elsewhere.borrow_mut().remove(&id);
        self.peers.page.updates.publish(Update::Status);
        result
    }

    /// Asks another tab to start a node, and returns whether it did.
    async fn start_in(&self, tab: String, id: u64) -> Result<bool, ApiError> {
        let peers = self.peers;
        let epoch = peers.state().node(id).epoch;
        peers.state.borrow_mut().forget_failure(id);
        peers.send(TabMessage::Restart { tab, node: id });
        let failure = || peers.state().failure(id).cloned();
        let is_over = || peers.state().node(id).epoch > epoch || failure().is_some();
        peers.page.updates.wait_until(RESTART_MS, is_over).await;
        failure().map_or_else(|| Ok(peers.state().is_running(id)), Err)
    }

    /// Moves this tab's nodes to a tab that runs others, one at a time. Returns whether none is left here.
    pub async fn hand_over(&self) -> Result<bool, ApiError> {
        let members = self.peers.state().record.members.clone();
        let (here, others): (Vec<u64>, Vec<u64>) = members
            .iter()
            .filter(|id| self.peers.state().is_running(**id))
            .partition(|id| self.local.workers.has(**id));
        let Some(tab) = others
            .iter()
            .find_map(|id| self.peers.state().open_tab_of(*id).cloned())
        else {
            return Ok(here.is_empty());
        };
        // Stopping such a node would wait for its disk, without a word to the visitor.
        let waits_for_disk = |id: &u64| {
            let node = self.peers.state().node(*id);
            node.problem_code == Some(Code::StorageStuck)
                || node.disk_fault.kind() == Some(DiskFaultKind::Hung)
        };
        if here.iter().any(waits_for_disk) {
            return Ok(false);
        }
        for id in here {
            self.stop(id).await?;
            if !matches!(self.start_in(tab.clone(), id).await, Ok(true)) {
                return self.start(id).await.map(|()| false);
            }
        }
        Ok(true)
    }

    /// A failed node may already run again by itself, or be about to. A user who presses *Restart*
    /// can't know that, so for them it has started.
    async fn start_running(&self, id: u64) -> Result<(), ApiError> {
        let responds = self.peers.state().check_responds(id);
        if let Err(error) = responds
            && error.code == Code::Paused
        {
            return Err(ApiError::new(Code::AlreadyRunning, error.message));
        }
        if self.peers.state().failure(id).is_some() && self.local.workers.has(id) {
            self.local.workers.started(id).await?;
        }
        let has_recovered = self.peers.state.borrow_mut().take_recovered(id);
        has_recovered
            .then_some(())
            .ok_or_else(|| ApiError::already_running(id))
    }

    /// Starts all nodes that don't run and can come back. If one fails, the others still start.
    pub async fn start_all(&self) -> Result<(), ApiError> {
        let down = self
            .peers
            .state()
            .startable(&[State::Failed, State::Stopped]);
        self.restart_each(&down).await
    }

    /// Restarts those of these nodes that can come back.
    pub async fn restart_each(&self, ids: &[u64]) -> Result<(), ApiError> {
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
    pub async fn stop(&self, id: u64) -> Result<(), ApiError> {
        self.peers.connected().await?;
        self.peers.state().check_listed(id)?;
        self.peers.query_locks().await;
        let was_running = self.peers.state().is_running(id);
        // Before it ends, so that no tab mistakes this for a crash.
        self.set_stopped(id, true).await?;
        let stopped = self.call(id, Action::Stop).await;
        // A tab that has just revived the node also stops it when it reads the record, and may be first.
        if was_running
            && matches!(&stopped, Err(error) if error.code == Code::NotRunning)
            && within(self.await_end(id, None), STOPPING_MS as u32)
                .await
                .is_some()
        {
            return Ok(());
        }
        match stopped {
            // The node still has the request, and must not be revived once it has carried it out.
            Err(mut error) if error.code == Code::Timeout => {
                error.message += " If the node shuts down later, it stays stopped.";
                Err(error)
            }
            Err(error) if self.peers.state().is_running(id) => {
                self.set_stopped(id, false).await?;
                Err(error)
            }
            stopped => stopped.map(drop),
        }
    }

    /// The same, but it also succeeds for a node that has failed and would be restarted.
    pub async fn stop_for_good(&self, id: u64) -> Result<(), ApiError> {
        let has_failed = self.peers.state().startable(&[State::Failed]).contains(&id);
        match self.stop(id).await {
            Err(error) if has_failed && error.code == Code::NotRunning => Ok(()),
            stopped => stopped,
        }
    }

    pub(crate) async fn set_stopped(&self, node: u64, stopped: bool) -> Result<(), ApiError> {
        let peers = self.peers;
        let is_new = peers.state().record.stopped.contains(&node) != stopped;
        if is_new {
            registry::mark_stopped(&peers.page.name, node, stopped).await?;
        }
        peers.state.borrow_mut().set_stopped(node, stopped);
        peers.send(TabMessage::Stopped { node, stopped });
        if is_new {
            peers.record_changed().await;
        }
        peers.retarget_and_publish();
        Ok(())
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
    pub async fn crash(&self, id: u64) -> Result<(), ApiError> {
        self.call(id, Action::Crash).await.map(drop)
    }

    /// Makes a node stop responding, for a while or until it is resumed.
    pub async fn pause(&self, id: u64, ms: Option<f64>) -> Result<(), ApiError> {
        self.call(id, Action::Pause { ms }).await.map(drop)
    }

    pub async fn resume(&self, id: u64) -> Result<(), ApiError> {
        self.call(id, Action::Resume).await.map(drop)
    }
}
