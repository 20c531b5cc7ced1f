//! Ends the tab that hosts a node.

use super::Nodes;
use model::protocol::messages::TabMessage;
use model::{ApiError, Code};

/// How long the tab may take to end, in milliseconds.
const CLOSE_TIMEOUT_MS: u32 = 5_000;

impl Nodes {
    /// Closes the tab in which a node runs, or ran last. All its nodes end without a warning.
    ///
    /// # Errors
    /// `NOT_RUNNING` if no tab is known; `TIMEOUT` if the tab stays open.
    pub(in crate::control) async fn close_tab(&self, id: u64) -> Result<(), ApiError> {
        let peers = self.peers;
        peers
            .page
            .check_offered(peers.page.capabilities.disks, "Closing a tab")?;
        let own = &peers.connected().await?.tabs.tab;
        peers.state().check_listed(id)?;
        let tab = peers.state().tab_of(id).cloned();
        let tab = tab.ok_or_else(|| ApiError::not_running(id))?;
        if tab == *own {
            self.close_this_tab();
        }
        peers.send(TabMessage::Close { tab: tab.clone() });
        let has_ended = || !peers.state().is_running(id) || peers.state().tab_of(id) != Some(&tab);
        if peers
            .page
            .updates
            .wait_until(CLOSE_TIMEOUT_MS, has_ended)
            .await
        {
            return Ok(());
        }
        // This tab may be the slow one.
        peers.query_locks().await;
        if has_ended() {
            return Ok(());
        }
        let sentence = format!("The tab of node {id} does not answer. Close it in the browser.");
        Err(ApiError::new(Code::Timeout, sentence))
    }
}
