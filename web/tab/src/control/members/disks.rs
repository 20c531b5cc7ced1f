//! Creates the disk of a new node, and wipes that of an old one.

use super::Members;
use browser::clock::wall_ms;
use browser::lock::{self, Mode};
use model::cluster::time_limit::TimeLimit;
use model::protocol::messages::TabMessage;
use model::protocol::names;
use model::recording::event::Occurrence;
use model::tab::Finding;
use model::{ApiError, Code};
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
/// How often to crash a node that other tabs revive before they have heard that it must stay down.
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
    pub async fn wipe(&self, id: u64) -> Result<(), ApiError> {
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
    pub async fn crash_and_wipe(&self, id: u64) -> Result<(), ApiError> {
        let peers = self.peers;
        peers.connected().await?;
        peers
            .page
            .check_offered(peers.backend.has_disk(id), "Wiping a disk")?;
        peers.state().check_listed(id)?;
        self.nodes.set_stopped(id, true).await?;
        let mut crashes = 0;
        loop {
            if let Err(error) = self.nodes.crash(id).await
                && error.code != Code::NotRunning
            {
                self.nodes.set_stopped(id, false).await?;
                return Err(error);
            }
            crashes += 1;
            // A spare worker may still have had the order to take the node.
            let is_decided = || peers.state().is_running(id) || peers.tab.get().is_free(id);
            peers.query_locks().await;
            peers.page.updates.wait_until(CRASH_MS, is_decided).await;
            match self.erase(id).await {
                Err(error) if error.code == Code::AlreadyRunning && crashes < CRASHES_MAX => {}
                erased => return erased,
            }
        }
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
        let is_member = peers.state().members().contains(&id);
        let held = lock::acquire(&names::node_lock(cluster, id), Mode::IfAvailable).await;
        let Some(held) = held.map_err(RegistryError::from)? else {
            let sentence = format!("Node {id} is running. Stop it before you wipe its disk.");
            return Err(ApiError::new(Code::AlreadyRunning, sentence));
        };
        if let Err(error) = disk::wipe(cluster, id).await {
            return Err(storage::quota::explain(error.into()).await);
        }
        held.release();
        registry::forget(cluster, id).await?;
        let at_ms = wall_ms();
        peers.send(TabMessage::Wiped { node: id, at_ms });
        peers.learn(Finding::Wiped(id, at_ms));
        peers.record_changed().await;
        peers.report(id, Occurrence::Wiped { is_member });
        Ok(())
    }
}
