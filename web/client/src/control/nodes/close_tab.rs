//! Ends the tab that hosts a node.

use gloo_timers::future::TimeoutFuture;

use super::Nodes;
use browser::clock::wall_ms;
use model::protocol::TabMessage;
use model::{ApiError, Code};

/// How long the tab may take to end, and how often to look, in milliseconds.
const CLOSE_TIMEOUT_MS: f64 = 5_000.0;
const CLOSE_POLL_MS: u32 = 20;

impl Nodes {
    /// Closes the tab in which a node runs, or ran last. All its nodes end without a warning.
    ///
    /// # Errors
    /// `NOT_RUNNING` if no tab is known; `TIMEOUT` if the tab stays open.
    pub async fn close_tab(&self, id: u64) -> Result<(), ApiError> {
        let peers = self.peers;
        peers
            .page
            .check_offered(peers.page.capabilities.disks, "Closing a tab")?;
        let own = &peers.connected().await?.tabs.tab;
        peers.state().check_listed(id)?;
        let tab = peers.state().tab_of(id).cloned();
        let tab = tab.ok_or_else(|| ApiError::not_running(id))?;
        if tab == *own {
            self.local.close_tab();
        }
        peers.send(TabMessage::Close { tab: tab.clone() });
        let deadline = wall_ms() + CLOSE_TIMEOUT_MS;
        let mut is_late = false;
        while !is_late {
            // This tab may be the slow one, so it looks once more after the deadline.
            is_late = wall_ms() >= deadline;
            peers.query_locks().await;
            if !peers.state().is_running(id) || peers.state().tab_of(id) != Some(&tab) {
                return Ok(());
            }
            TimeoutFuture::new(CLOSE_POLL_MS).await;
        }
        let sentence = format!("The tab of node {id} does not answer. Close it in the browser.");
        Err(ApiError::new(Code::Timeout, sentence))
    }
}
