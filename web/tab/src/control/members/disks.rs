//! Creates the disk of a new node, and wipes that of an old one.

use std::cell::Cell;

use futures_channel::oneshot;
use futures_util::future::try_join;

use super::Members;
use browser::clock::wall_ms;
use browser::lock::{self, Mode};
use model::cluster::time_limit::TimeLimit;
use model::protocol::messages::TabMessage;
use model::protocol::names;
use model::recording::event::Occurrence;
use model::tab::Finding;
use model::{ApiError, Code, Update};
use storage::disk;
use storage::registry::{self, RegistryError};

/// How long an old node of the same id may keep its lock before a new one gets a disk, in milliseconds.
const OLD_NODE_MS: u32 = 1_000;
/// How long confirming a removal may take before the disk is wiped.
const CONFIRM: TimeLimit = TimeLimit {
    election_timeouts: 2,
    least_ms: 2_000.0,
};
/// How long a crashed node may keep its lock, in milliseconds.
const CRASH_MS: u32 = 10_000;
/// How often to crash a node before its wipe. Each tab that was already waiting for the node gets it first.
const CRASHES_MAX: usize = 5;

impl Members {
    /// Gives a node that is to join an empty disk, and starts it in this tab.
    pub(super) async fn create(&self, id: u64) -> Result<(), ApiError> {
        let (peers, cluster) = (self.peers, &self.peers.page.name);
        if peers.page.capabilities.time {
            registry::admit(cluster, id).await?;
            peers.read_record().await;
            return self.nodes.host(id).await;
        }
        let identity = peers.connected().await?.identity;
        peers.await_free(&[id], OLD_NODE_MS).await;
        registry::prepare_joiner(cluster, identity, id).await?;
        peers.record_changed().await;
        peers.learn(Finding::Wiped(id, wall_ms()));
        match self.nodes.host(id).await {
            Err(error) if error.code == Code::AlreadyRunning => Ok(()),
            started => started,
        }
    }

    /// Deletes all data of a node that doesn't run. A member has then forgotten its vote, and can't
    /// come back under its id. A removed node is no longer listed.
    pub(crate) async fn wipe(&self, id: u64) -> Result<(), ApiError> {
        let peers = self.peers;
        peers.connected().await?;
        peers.query_locks().await;
        // Without a record of its removal, it would stay listed.
        let is_unrecorded = {
            let state = peers.state();
            let is_gone = !state.is_running(id) && !state.members().contains(&id);
            is_gone && state.record.members.contains(&id) && state.check_quorum("").is_ok()
        };
        if is_unrecorded && peers.backend.has_disk(id) {
            self.record_removal(id, peers.time_limit_ms(CONFIRM)).await;
        }
        self.erase(id).await
    }

    /// Crashes a node if it runs, and wipes its disk before any tab can restart it.
    ///
    /// Spare workers learn late that the node must stay down. So this tab queues for the node's lock before the crash, and they
    /// can't overtake it.
    pub(in crate::control) async fn crash_and_wipe(&self, id: u64) -> Result<(), ApiError> {
        let peers = self.peers;
        peers.connected().await?;
        peers
            .page
            .check_offered(peers.backend.has_disk(id), "Wiping a disk")?;
        peers.state().check_listed(id)?;
        self.nodes.set_stopped(id, true).await?;
        let (say_queued, queued) = oneshot::channel();
        let has_lock = Cell::new(false);
        let wipe = async {
            let name = names::node_lock(&peers.page.name, id);
            let held = lock::wait_in_queue(&name, || _ = say_queued.send(())).await;
            let _held = held.map_err(RegistryError::from)?;
            has_lock.set(true);
            peers.page.updates.publish(Update::Status);
            self.empty_disk(id).await
        };
        let crash = async {
            match queued.await {
                Ok(()) => self.crash_until(id, &has_lock).await,
                // The lock was free.
                Err(_) => Ok(()),
            }
        };
        if let Err(error) = try_join(wipe, crash).await {
            if !has_lock.get() {
                self.nodes.set_stopped(id, false).await?;
            }
            return Err(error);
        }
        self.announce_wipe(id).await
    }

    /// Crashes a node's workers until this tab has the node's lock. It never fails after that.
    async fn crash_until(&self, id: u64, has_lock: &Cell<bool>) -> Result<(), ApiError> {
        let peers = self.peers;
        for _ in 0..CRASHES_MAX {
            if let Err(error) = self.nodes.crash(id).await
                && error.code != Code::NotRunning
                && !has_lock.get()
            {
                return Err(error);
            }
            let is_decided = || has_lock.get() || peers.state().is_running(id);
            peers.page.updates.wait_until(CRASH_MS, is_decided).await;
            if has_lock.get() {
                return Ok(());
            }
        }
        Err(still_running(id))
    }

    pub(super) async fn erase(&self, id: u64) -> Result<(), ApiError> {
        let (peers, cluster) = (self.peers, &self.peers.page.name);
        if let Some(wiped) = peers.backend.delegate(peers, "wipe", id) {
            return wiped.await;
        }
        peers
            .page
            .check_offered(peers.backend.has_disk(id), "Wiping a disk")?;
        peers.state().check_listed(id)?;
        let held = lock::acquire(&names::node_lock(cluster, id), Mode::IfAvailable).await;
        let Some(held) = held.map_err(RegistryError::from)? else {
            return Err(still_running(id));
        };
        self.empty_disk(id).await?;
        held.release();
        self.announce_wipe(id).await
    }

    /// The caller must hold the node's lock.
    async fn empty_disk(&self, id: u64) -> Result<(), ApiError> {
        match disk::wipe(&self.peers.page.name, id).await {
            Ok(()) => Ok(()),
            Err(error) => Err(storage::quota::explain(error.into()).await),
        }
    }

    async fn announce_wipe(&self, id: u64) -> Result<(), ApiError> {
        let peers = self.peers;
        let is_member = peers.state().members().contains(&id);
        registry::forget(&peers.page.name, id).await?;
        let at_ms = wall_ms();
        peers.send(TabMessage::Wiped { node: id, at_ms });
        peers.learn(Finding::Wiped(id, at_ms));
        peers.record_changed().await;
        peers.report(id, Occurrence::Wiped { is_member });
        Ok(())
    }
}

fn still_running(id: u64) -> ApiError {
    let sentence = format!("Node {id} is running. Stop it before you wipe its disk.");
    ApiError::new(Code::AlreadyRunning, sentence)
}
