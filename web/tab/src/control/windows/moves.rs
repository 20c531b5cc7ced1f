//! Takes nodes into windows and back. A node only stops once its next host waits for it.

use std::pin::pin;

use futures_util::future::{Either, select};
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::Windows;
use crate::error::warn_if_failed;
use crate::page::{address, popup, window};
use browser::web_storage;
use model::api::notice::Cause;
use model::protocol::messages::TabMessage;
use model::protocol::names::{self, TabId};
use model::protocol::storage_keys::local;
use model::recording::event::Occurrence;
use model::tab::{Command, Placement};
use model::{Actor, ApiError, Code};

/// How long a node may take to move, in milliseconds.
const MOVE_MS: u32 = 30_000;
/// How often to look whether a window that loads was closed, in milliseconds. The browser has no event for that.
const CLOSED_POLL_MS: u32 = 500;
/// How long a move ignores obstacles, in milliseconds. A disk that was just repaired has caught up by then.
const OBSTACLE_AFTER_MS: u32 = 2_000;
/// How long a tab that is to close waits for its last node to leave, in milliseconds.
const LEAVE_MS: u32 = 600_000;

impl Windows {
    /// *Open a window for each node*: opens the first window, and switches *Keep writing* on.
    pub async fn begin(&'static self, id: u64) -> Result<(), ApiError> {
        let page = self.peers.page;
        // The windows begin with their first suggestion again.
        _ = web_storage::local().map(|storage| storage.remove_item(&local::suggestion(&page.name)));
        self.show(id).await?;
        self.keep_writing(true).await.map(drop)
    }

    /// Switches *Keep writing* on or off, and returns whether that was a change.
    async fn keep_writing(&self, is_on: bool) -> Result<bool, ApiError> {
        let control = self.control.get().ok_or_else(ApiError::closed)?;
        if control.counter.is_on() == is_on {
            return Ok(false);
        }
        control
            .act(Actor::Visitor, control.counter.switching(is_on))
            .await?;
        Ok(true)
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
            None if self.nodes.leaving.borrow().contains(&id) => {}
            None => {
                self.nodes
                    .while_leaving(id, self.open_window(id, &name))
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
            self.nodes.set_pinned(&[]);
        }
        self.note_departure();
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
        let has_loaded = || self.open.borrow().values().any(|node| *node == id);
        for _ in 0..MOVE_MS / CLOSED_POLL_MS {
            if self
                .nodes
                .await_move(id, before.as_ref(), CLOSED_POLL_MS)
                .await?
                || opened.closed().unwrap_or(true)
            {
                return Ok(());
            }
            if has_loaded() {
                self.peers
                    .state()
                    .obstacle_to_move(id)
                    .map_or(Ok(()), Err)?;
            }
        }
        if has_loaded() {
            return Err(self.peers.state().explain_late_move(id));
        }
        let sentence = format!("The window of node {id} has not loaded. Reload that window.");
        Err(ApiError::new(Code::Timeout, sentence))
    }

    /// Waits until a move has taken too long. Returns earlier, with the reason, if the node can't leave its tab until the
    /// visitor acts.
    async fn await_obstacle(&self, id: u64) -> Option<ApiError> {
        TimeoutFuture::new(OBSTACLE_AFTER_MS).await;
        self.peers.query_locks().await;
        let obstacle = || self.peers.state().obstacle_to_move(id);
        let updates = &self.peers.page.updates;
        updates
            .wait_until(MOVE_MS - OBSTACLE_AFTER_MS, || obstacle().is_some())
            .await;
        obstacle()
    }

    /// *Back to one page*. A small window leaves that to an ordinary page if there is one, so that only that page remains.
    pub async fn bring_back(&'static self) -> Result<(), ApiError> {
        let page = self.page_to_return_to();
        self.close_loading();
        self.peers.send(TabMessage::BringBack { tab: page.clone() });
        let Some(page) = page else {
            return self.take_all().await;
        };
        // The other page closes this window once it has this window's node.
        let Some(id) = self.own() else {
            return Ok(());
        };
        let is_ordinary = self
            .peers
            .page
            .updates
            .wait_until(2 * MOVE_MS, || self.own().is_none());
        match select(pin!(is_ordinary), pin!(self.await_obstacle(id))).await {
            Either::Left(_) => return Ok(()),
            Either::Right((obstacle, _)) => obstacle.map_or(Ok(()), Err)?,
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

    /// Takes the nodes into this page, closes all windows, and switches *Keep writing* off.
    ///
    /// A node that can't move doesn't hold up the others. It gets a notice, which disappears when the node arrives.
    async fn take_all(&'static self) -> Result<(), ApiError> {
        let notices = &self.peers.page.notices;
        // This is decided first, because closing a window that still loads can crash a node that it has just got.
        let members = {
            let state = self.peers.state();
            let voters = state.status("", &[]).newest_quorum().voters().len();
            state.members_to_bring_back(self.peers.page.settings().revives(voters))
        };
        let switched = self.keep_writing(false).await;
        if switched == Ok(true) {
            self.peers.report(0, Occurrence::CounterStopped);
        }
        self.become_ordinary();
        for id in members {
            notices.remove_cause(Cause::Start(id));
            match self.move_here(id).await {
                Ok(()) => {}
                // The status offers to replace it.
                Err(error) if error.code.is_lost_disk() => {}
                Err(error) if error.code == Code::Timeout => {
                    notices.add(Cause::Start(id), &error.message)
                }
                Err(error) => self.nodes.show_start_error(id, &error),
            }
        }
        self.peers.send(TabMessage::CloseWindows);
        switched.map(drop)
    }

    /// Hosts a node in this page, wherever it runs now.
    ///
    /// # Errors
    /// `TIMEOUT` if the node hasn't arrived yet, although it still may; otherwise why it can't start here.
    pub async fn move_here(&'static self, id: u64) -> Result<(), ApiError> {
        let runs_here = || self.peers.placement(id) == Placement::Here;
        if runs_here() {
            return Ok(());
        }
        self.release(id);
        let moving = pin!(self.nodes.take_over(id));
        match select(moving, pin!(self.await_obstacle(id))).await {
            Either::Left((result, _)) => result,
            Either::Right((_, moving)) if runs_here() => moving.await,
            Either::Right(_) => Err(self.peers.state().explain_late_move(id)),
        }
    }

    fn release(&self, node: u64) {
        if let Some(tab) = self.peers.state().open_tab_of(node).cloned() {
            self.peers.send(TabMessage::Release { tab, node });
        }
    }

    /// A tab that was opened for this node closes once it is empty. Windows wait for [`TabMessage::CloseWindows`].
    pub(in crate::control) fn on_release(&'static self, tab: &TabId, id: u64) {
        if !self.is_this_tab(tab) {
            return;
        }
        let mut pinned = self.nodes.pinned();
        if !pinned.contains(&id) {
            return self.note_departure();
        }
        if self.own().is_some() {
            return self.peers.tab.tell(Command::Unpin(id));
        }
        pinned.retain(|other| *other != id);
        self.nodes.set_pinned(&pinned);
        spawn_local(async {
            let is_empty = || self.status().here.is_empty();
            if self.peers.page.updates.wait_until(LEAVE_MS, is_empty).await {
                window::try_close();
            }
        });
    }

    /// Closes a node's window once its nodes have left, because closing it earlier would crash them. If the browser refuses
    /// to close it, the window becomes an ordinary page.
    pub(in crate::control) fn on_close_windows(&'static self) {
        if self.own().is_none() {
            return;
        }
        spawn_local(async {
            let is_down = |id: &u64| !self.peers.state().is_running(*id);
            let is_empty = || self.status().here.iter().all(is_down);
            if self.peers.page.updates.wait_until(LEAVE_MS, is_empty).await
                && self.own().is_some()
                && !window::try_close()
            {
                self.become_ordinary();
            }
        });
    }
}
