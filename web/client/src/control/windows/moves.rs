//! Takes nodes into windows and back. A node only stops once its next host waits for it.

use wasm_bindgen_futures::spawn_local;

use super::Windows;
use crate::error::warn_if_failed;
use crate::page::{address, popup, window};
use browser::clock::within;
use model::names::{self, TabId};
use model::protocol::TabMessage;
use model::{ApiError, Code};

/// How long a node may take to move, in milliseconds.
const MOVE_MS: u32 = 30_000;
const CLOSED_POLL_MS: u32 = 500;

impl Windows {
    /// *Side by side*: opens the first window, and switches *Keep writing* on.
    pub async fn begin(&'static self, id: u64) -> Result<(), ApiError> {
        self.show(id).await?;
        if self.counter.is_on() {
            return Ok(());
        }
        self.counter.switch(true).await
    }

    /// Raises a node's window, or opens it.
    ///
    /// # Errors
    /// `POPUP_BLOCKED`; `HOSTED_ELSEWHERE` if the window can't be raised from here; `TIMEOUT`.
    pub async fn show(&'static self, id: u64) -> Result<(), ApiError> {
        let name = names::window(&self.peers.page.name, id);
        let open = self
            .open
            .borrow()
            .iter()
            .find(|(_, node)| **node == id)
            .map(|(tab, _)| tab.clone());
        match open {
            Some(tab) if self.is_this_tab(&tab) => self.show_node(id),
            Some(tab) if !popup::raise(&name).await? => {
                let sentence = format!(
                    "This page can't raise the window of node {id}. Look for the title that begins with “{} ·”.",
                    names::tab_name(&tab)
                );
                return Err(ApiError::new(Code::HostedElsewhere, sentence));
            }
            Some(_) => {}
            // Opening it again would reload it.
            None if self.nodes.starting_elsewhere.borrow().contains(&id) => {}
            None => {
                self.nodes
                    .while_starting(id, self.open_window(id, &name))
                    .await?
            }
        }
        Ok(())
    }

    async fn open_window(&'static self, id: u64, name: &str) -> Result<(), ApiError> {
        let before = self.nodes.prepare_move(id).await?;
        let url = address::for_window(&self.peers.page.name, id)?;
        let opener = self.own().filter(|_| popup::is_ours());
        let place = popup::screen().place_to_open(id, &self.peers.state().members(), opener);
        let Some(opened) = popup::open(&url, name, place).await? else {
            return Err(ApiError::window_blocked());
        };
        // Otherwise this tab would close when its own node gets a window.
        if self.own().is_none() {
            self.local.set_pinned(&[]);
        }
        self.release(id);
        self.loading.borrow_mut().insert(id, opened.clone());
        let moved = self.await_window(id, before, &opened).await;
        self.loading.borrow_mut().remove(&id);
        moved
    }

    async fn await_window(
        &self,
        id: u64,
        before: Option<TabId>,
        opened: &web_sys::Window,
    ) -> Result<(), ApiError> {
        // A window that is closed while it loads sends no message.
        for _ in 0..MOVE_MS / CLOSED_POLL_MS {
            if self
                .nodes
                .await_move(id, before.as_ref(), CLOSED_POLL_MS)
                .await?
                || opened.closed().unwrap_or(true)
            {
                return Ok(());
            }
        }
        Err(not_moved(id))
    }

    /// *Bring the nodes back*. A small window leaves that to an ordinary page if there is one, so that only that page remains.
    pub async fn bring_back(&'static self) -> Result<(), ApiError> {
        let page = self.pages.borrow().first().cloned();
        self.close_loading();
        self.peers.send(TabMessage::BringBack { tab: page.clone() });
        let Some(page) = page else {
            return self.take_all().await;
        };
        let updates = &self.peers.page.updates;
        if updates.wait_until(MOVE_MS, || self.own().is_none()).await {
            return Ok(());
        }
        let sentence = format!(
            "Tab {} has not taken the nodes yet. Show that tab, or close it and press again.",
            names::tab_name(&page)
        );
        Err(ApiError::new(Code::Timeout, sentence))
    }

    pub(in crate::control) fn on_bring_back(&'static self, tab: Option<TabId>) {
        self.close_loading();
        if tab.is_some_and(|tab| self.is_this_tab(&tab)) {
            spawn_local(async {
                if let Err(error) = self.take_all().await {
                    self.peers.page.notices.add_error(&error);
                }
            });
        }
    }

    /// They hear no message yet, and would take their nodes away again.
    fn close_loading(&self) {
        for window in self.loading.take().into_values() {
            warn_if_failed("close a window", window.close());
        }
    }

    /// Takes all nodes into this page, closes their windows, and switches *Keep writing* off.
    async fn take_all(&'static self) -> Result<(), ApiError> {
        self.counter.switch(false).await?;
        self.become_ordinary();
        // Nodes that are down come first, so that a majority runs. The leader is last, so that it hands over only once.
        let (mut members, leader) = (self.peers.state().members(), self.peers.state().leader());
        members.sort_by_key(|id| (self.peers.state().is_running(*id), Some(*id) == leader));
        for id in members {
            match self.move_here(id).await {
                // The status offers to replace it.
                Err(error) if error.code.is_lost_disk() => {}
                moved => moved?,
            }
        }
        self.peers.send(TabMessage::CloseWindows);
        Ok(())
    }

    /// Hosts a node in this page, wherever it runs now.
    pub async fn move_here(&'static self, id: u64) -> Result<(), ApiError> {
        if self.local.workers.running().contains(&id) {
            return Ok(());
        }
        // It may be waiting for a tab that has refused.
        self.local.workers.terminate(id);
        self.release(id);
        let moved = within(self.nodes.take_over(id, self.own() == Some(id)), MOVE_MS);
        moved.await.unwrap_or_else(|| Err(not_moved(id)))
    }

    fn release(&self, node: u64) {
        if let Some(tab) = self.peers.state().open_tab_of(node).cloned() {
            self.peers.send(TabMessage::Release { tab, node });
        }
    }

    /// A tab that was opened for this node closes once it is empty. Windows wait for [`TabMessage::CloseWindows`].
    pub(in crate::control) fn on_release(&'static self, tab: &TabId, id: u64) {
        let mut pinned = self.local.pinned();
        if !self.is_this_tab(tab) || !pinned.contains(&id) {
            return;
        }
        if self.own().is_some() {
            return self.local.workers.set_pinned(id, false);
        }
        pinned.retain(|other| *other != id);
        self.local.set_pinned(&pinned);
        spawn_local(async {
            if self
                .peers
                .page
                .updates
                .wait_until(MOVE_MS, || self.status().here.is_empty())
                .await
            {
                window::try_close();
            }
        });
    }
}

fn not_moved(id: u64) -> ApiError {
    ApiError::new(
        Code::Timeout,
        format!("Node {id} has not moved yet. Show the tab that runs it, or close that tab."),
    )
}
