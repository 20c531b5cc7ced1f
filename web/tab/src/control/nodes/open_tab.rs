//! Moves a node to a new tab.

use std::pin::pin;

use futures_util::future::{Either, select};

use super::Nodes;
use crate::page::{address, window};
use model::protocol::messages::TabMessage;
use model::protocol::names::TabId;
use model::tab::{Command, Finding, Placement};
use model::{ApiError, Code, Update};

/// How long a newly opened tab may take to take over its node, in milliseconds.
const OPEN_TAB_TIMEOUT_MS: u32 = 10_000;

impl Nodes {
    /// Moves a node to a new tab with its own process. If an open tab is already waiting for the
    /// node, no new one is opened.
    ///
    /// # Errors
    /// `REMOVED`, `NOT_MEMBER`; `FAILED` if it doesn't run there; `TIMEOUT` if the tab is still
    /// waiting for it; `POPUP_BLOCKED` if there is no such tab.
    pub(in crate::control) async fn open_tab(&'static self, id: u64) -> Result<(), ApiError> {
        let before = self.prepare_move(id).await?;
        let url = address::for_host(&self.peers.page.name, id)?;
        // A tab that was waiting for the node may just have been closed.
        if self.peers.state().awaited.contains(&id) {
            self.peers.query_locks().await;
        }
        // Safari opens a tab only before anything else has been waited for.
        if !self.peers.state().awaited.contains(&id) {
            // With `noopener`, it gets its own process, and the browser doesn't tell whether it has opened.
            window::open(&url, "_blank", "noopener").await?;
        }
        self.while_leaving(id, self.await_new_tab(id, before, &url))
            .await
    }

    /// Lists a node as starting while a new tab or window takes it.
    pub(in crate::control) async fn while_leaving<T>(
        &self,
        id: u64,
        moved: impl Future<Output = T>,
    ) -> T {
        self.leaving.borrow_mut().insert(id);
        self.peers.page.updates.publish(Update::Status);
        let result = moved.await;
        self.leaving.borrow_mut().remove(&id);
        self.peers.page.updates.publish(Update::Status);
        result
    }

    /// Checks that a new tab can take a node. Returns the node's last tab.
    pub(in crate::control) async fn prepare_move(
        &'static self,
        id: u64,
    ) -> Result<Option<TabId>, ApiError> {
        let (peers, page) = (self.peers, self.peers.page);
        page.check_offered(page.capabilities.disks, "Moving a node to a new tab")?;
        peers.connected().await?;
        peers.state().check_listed(id)?;
        self.check_joined(id)?;
        // Whatever made it fail here may not affect the new tab.
        peers.ask(Command::Learn(Finding::Retry(id))).await?;
        Ok(peers.state().tab_of(id).cloned())
    }

    /// Returns whether the node has left the tab `before` in time.
    pub(in crate::control) async fn await_move(
        &self,
        id: u64,
        before: Option<&TabId>,
        timeout_ms: u32,
    ) -> Result<bool, ApiError> {
        let failure = || self.peers.state().failure(id).cloned();
        let is_over = || self.is_elsewhere(id, before) || failure().is_some();
        self.peers
            .page
            .updates
            .wait_until(timeout_ms, is_over)
            .await;
        match (self.is_elsewhere(id, before), failure()) {
            (false, Some(problem)) => Err(ApiError::new(Code::Failed, problem.message)),
            (has_moved, _) => Ok(has_moved),
        }
    }

    async fn await_new_tab(
        &self,
        id: u64,
        before: Option<TabId>,
        url: &str,
    ) -> Result<(), ApiError> {
        let moving = pin!(self.await_move(id, before.as_ref(), OPEN_TAB_TIMEOUT_MS));
        let releasing = pin!(self.release_when_awaited(id, before.as_ref()));
        let has_moved = match select(moving, releasing).await {
            Either::Left((has_moved, _)) => has_moved?,
            Either::Right(((), moving)) => moving.await?,
        };
        if has_moved {
            return Ok(());
        }
        self.peers.query_locks().await;
        if self.peers.state().awaited.contains(&id) {
            return Err(self.peers.state().explain_late_move(id));
        }
        Err(ApiError::new(
            Code::PopupBlocked,
            format!(
                "No new tab took over node {id} within {} seconds. Allow pop-ups for this page, \
                 or open {url} yourself.",
                OPEN_TAB_TIMEOUT_MS / 1_000
            ),
        ))
    }

    /// A tab that was opened for a node would keep it. That tab is told to let go only once the new tab waits for the node,
    /// because the browser may have blocked the new tab.
    async fn release_when_awaited(&self, node: u64, old_tab: Option<&TabId>) {
        let peers = self.peers;
        let is_awaited = || peers.state().awaited.contains(&node);
        let waiting = peers
            .page
            .updates
            .wait_until(OPEN_TAB_TIMEOUT_MS, is_awaited);
        if waiting.await
            && let Some(tab) = old_tab.cloned()
        {
            if peers.placement(node) == Placement::Here {
                self.unpin(node);
            }
            peers.send(TabMessage::Release { tab, node });
        }
    }

    /// # Errors
    /// `REMOVED`, `NOT_MEMBER`.
    fn check_joined(&self, id: u64) -> Result<(), ApiError> {
        let view = self.peers.state();
        match view.record.removed.contains(&id) {
            true => Err(ApiError::removed(id)),
            false if view.members().contains(&id) => Ok(()),
            false => Err(ApiError::not_member(id)),
        }
    }

    /// Whether a node now runs in a different tab than before.
    fn is_elsewhere(&self, id: u64, before: Option<&TabId>) -> bool {
        let view = self.peers.state();
        view.is_running(id) && view.tab_of(id) != before
    }
}
