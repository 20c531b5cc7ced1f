//! Moves a node to a new tab.

use futures_channel::oneshot;
use gloo_timers::callback::Timeout;
use gloo_timers::future::TimeoutFuture;

use super::Nodes;
use crate::control::settings::LiveSettings;
use crate::error::browser_error;
use crate::page::address;
use browser::clock::wall_ms;
use model::names::TabId;
use model::{ApiError, Code};

/// How long a newly opened tab may take to take over its node, in milliseconds.
const OPEN_TAB_TIMEOUT_MS: f64 = 10_000.0;

impl Nodes {
    /// Moves a node to a new tab with its own process. If an open tab is already waiting for the
    /// node, no new one is opened.
    ///
    /// # Errors
    /// `REMOVED`, `NOT_MEMBER`; `FAILED` if it doesn't run there; `TIMEOUT` if the tab is still
    /// waiting for it; `POPUP_BLOCKED` if there is no such tab.
    pub async fn open_tab(&'static self, id: u64) -> Result<(), ApiError> {
        let page = self.peers.page;
        page.check_offered(page.capabilities.disks, "Moving a node to a new tab")?;
        self.peers.connected().await?;
        self.peers.state().check_listed(id)?;
        self.check_joined(id)?;
        let url = address::for_host(&page.name, id)?;
        LiveSettings {
            peers: self.peers,
            nodes: self,
        }
        .adopt_address();
        let before = self.peers.state().tab_of(id).cloned();
        // Whatever made it fail here may not affect the new tab.
        self.peers.state.borrow_mut().forget_failure(id);
        // Safari opens a tab only before anything else has been waited for.
        if !self.peers.state().awaited.contains(&id) {
            open_window(&url).await?;
        }
        self.while_starting(id, self.await_new_tab(id, before, &url))
            .await
    }

    async fn await_new_tab(
        &self,
        id: u64,
        before: Option<TabId>,
        url: &str,
    ) -> Result<(), ApiError> {
        let deadline = wall_ms() + OPEN_TAB_TIMEOUT_MS;
        while wall_ms() < deadline {
            if self.is_elsewhere(id, before.as_ref()) {
                return Ok(());
            }
            if let Some(problem) = self.peers.state().failure(id) {
                return Err(ApiError::new(Code::Failed, problem.message.clone()));
            }
            TimeoutFuture::new(20).await;
        }
        self.peers.query_locks().await;
        if self.peers.state().awaited.contains(&id) {
            return Err(ApiError::new(
                Code::Timeout,
                format!(
                    "The new tab is open. It starts node {id} once that has stopped in its old tab."
                ),
            ));
        }
        Err(ApiError::new(
            Code::PopupBlocked,
            format!(
                "No new tab took over node {id} within {} seconds. Allow pop-ups for this page, \
                 or open {url} yourself.",
                OPEN_TAB_TIMEOUT_MS as u32 / 1_000
            ),
        ))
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

/// Opens a tab that doesn't share a process with this one. With `noopener`, the browser returns
/// nothing, whether it opened a tab or not.
///
/// Firefox runs its event loop while a window opens. So the window is opened from its own timer,
/// when nothing that could be re-entered is on the stack.
async fn open_window(url: &str) -> Result<(), ApiError> {
    let (sender, receiver) = oneshot::channel();
    let url = url.to_owned();
    Timeout::new(0, move || {
        let opened = web_sys::window().map_or(Ok(None), |window| {
            window.open_with_url_and_target_and_features(&url, "_blank", "noopener")
        });
        // The caller may have given up.
        drop(sender.send(opened.map(|_| ())));
    })
    .forget();
    let opened = receiver.await.unwrap_or(Ok(()));
    opened.map_err(browser_error("The tab could not be opened"))
}
