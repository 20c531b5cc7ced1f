//! Takes a call to the host of a node, in this tab or in another one.

use std::cell::Cell;

use futures_util::future::{join, join_all};
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::Nodes;
use crate::control::Control;
use crate::control::deaths::Death;
use crate::control::local::reply_within;
use crate::tabs::CALL_TIMEOUT_MS;
use crate::workers::Phase;
use browser::clock::within;
use model::api::notice::Cause;
use model::archive::ARCHIVE;
use model::protocol::messages::{Action, CommandResult, NodeCommand, Reply};
use model::protocol::simulated::ToSimulation;
use model::worker::host::HANDOVER;
use model::{ApiError, Code};

/// How long to wait for the reply to a call after its node has ended, in milliseconds.
const LAST_REPLY_MS: u32 = 500;
/// How often to query the locks for the end of a node, in milliseconds.
const END_POLL_MS: u32 = 100;

impl Control {
    /// Carries out another tab's call for a node that runs here.
    pub(in crate::control) async fn perform(&'static self, id: u64, action: Action) -> Reply {
        match action {
            Action::ReadDisk(query) => self.disks.read_here(id, query).await,
            Action::ReadArchive(query) => self.disks.read_here(ARCHIVE, query).await,
            Action::ArchiveStatus { must_verify } => {
                self.archive.reply_with_status(must_verify).await
            }
            _ => self.local.perform(id, action).await,
        }
    }
}

impl Nodes {
    /// Lets the tab of the node that writes to a database read it. If this tab's process were stopped in the middle of a read,
    /// its transaction would block that node.
    ///
    /// `None` if this tab must read it itself: the writer doesn't run in another tab, or that tab has failed to read it in time.
    pub(in crate::control) async fn read_in_tab_of(
        &self,
        writer: Option<u64>,
        read: Action,
    ) -> Option<CommandResult> {
        let node = self.peers.state().node(writer?);
        let is_here = self
            .local
            .workers
            .phase(node.id)
            .is_some_and(|phase| phase != Phase::Waiting);
        if !self.peers.page.capabilities.disks
            || is_here
            || !node.is_hosted()
            || node.problem_code == Some(Code::TabAsleep)
        {
            return None;
        }
        self.call_other_tab(node.id, read, CALL_TIMEOUT_MS)
            .await
            .ok()
    }

    pub(crate) async fn command(&self, id: u64, command: NodeCommand, timeout_ms: u32) -> Reply {
        let reply = within(
            self.call_within(id, Action::Do(command), timeout_ms),
            timeout_ms,
        );
        reply.await.unwrap_or_else(|| Err(ApiError::late(id)))
    }

    pub(crate) async fn call(&self, id: u64, action: Action) -> Reply {
        self.call_within(id, action, self.timeout_ms(action)).await
    }

    /// How long a call may take. A leader hands over before it shuts down.
    pub(super) fn timeout_ms(&self, action: Action) -> u32 {
        let handover_ms = self.peers.time_limit_ms(HANDOVER) as u32;
        match action {
            Action::Stop | Action::HandOver => CALL_TIMEOUT_MS.max(2 * handover_ms),
            _ => CALL_TIMEOUT_MS,
        }
    }

    async fn call_within(&self, id: u64, action: Action, timeout_ms: u32) -> Reply {
        let (peers, local) = (self.peers, self.local);
        peers.connected().await?;
        peers.state().check_listed(id)?;
        if !local.is_host(id).await {
            peers.query_locks().await;
            if peers.state().is_running(id) {
                let result = self.call_other_tab(id, action, timeout_ms).await?;
                peers.query_locks().await;
                return Ok(result);
            }
            if !local.workers.has(id) {
                return Err(ApiError::not_running(id));
            }
        }
        reply_within(id, local.perform(id, action), timeout_ms).await
    }

    /// Fails with `NOT_RUNNING` soon after the node has ended.
    async fn call_other_tab(&self, id: u64, action: Action, timeout_ms: u32) -> Reply {
        let tabs = &self.peers.connected().await?.tabs;
        let (death, has_ended) = (self.local.deaths.subscribe(id), Cell::new(false));
        let ended = async {
            self.await_end(id, death).await;
            // The call may have been meant to end it. Then the reply is on its way.
            TimeoutFuture::new(LAST_REPLY_MS).await;
            has_ended.set(true);
        };
        let reply = tabs.call_within(id, action, timeout_ms, ended).await;
        match action {
            Action::Stop | Action::Crash if has_ended.get() => Ok(CommandResult::Nothing),
            _ => reply,
        }
    }

    pub(super) async fn await_end(&self, id: u64, mut death: Option<Death>) {
        while self.peers.state().is_running(id) {
            if let Some(death) = &mut death {
                // It may already run again in another tab.
                if within(death, END_POLL_MS).await.is_some() {
                    return;
                }
            } else {
                TimeoutFuture::new(END_POLL_MS).await;
            }
            self.peers.query_locks().await;
        }
    }

    /// Waits until every running node knows the current links and settings. They must have been
    /// sent to the other tabs before.
    pub(in crate::control) async fn update_all(&self) -> Result<(), ApiError> {
        let peers = self.peers;
        if peers.page.capabilities.time {
            let (settings, faults) = (peers.page.settings(), peers.links_for_nodes());
            return peers.time.send(&ToSimulation::Inform(
                settings.live(),
                faults,
                settings.conditions(),
            ));
        }
        let elsewhere = async {
            peers.query_locks().await;
            let is_elsewhere = |id: &u64| {
                self.local
                    .workers
                    .phase(*id)
                    .is_none_or(|phase| phase == Phase::Waiting)
            };
            let updates = join_all(
                peers
                    .state()
                    .running()
                    .filter(is_elsewhere)
                    .map(|id| self.update_elsewhere(id)),
            );
            updates.await.into_iter().collect()
        };
        let (here, elsewhere) = join(self.update_here(), elsewhere).await;
        here.and(elsewhere)
    }

    async fn update_elsewhere(&self, id: u64) -> Result<(), ApiError> {
        loop {
            match self.call_other_tab(id, Action::Sync, CALL_TIMEOUT_MS).await {
                Err(error) if error.code == Code::NotRunning => {}
                reply => return reply.map(drop),
            }
            // Another tab may have revived it before that tab received the change.
            self.peers.query_locks().await;
            if !self.peers.state().is_running(id) || self.local.workers.has(id) {
                return Ok(());
            }
        }
    }

    async fn update_here(&self) -> Result<(), ApiError> {
        let updates = self
            .local
            .workers
            .list()
            .into_iter()
            .map(|worker| self.local.update(worker.node));
        join_all(updates).await.into_iter().collect()
    }

    /// Passes links and settings that another tab has changed on to this tab's nodes.
    pub(in crate::control) fn update_here_soon(&'static self) {
        spawn_local(async {
            if let Err(error) = self.update_here().await {
                let sentence = "A node did not receive the changed links and settings.";
                self.peers.page.notices.add(
                    Cause::Error(error.code),
                    &format!("{sentence} {}", error.message),
                );
            }
        });
    }
}
