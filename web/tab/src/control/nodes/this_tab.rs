//! The nodes that this tab hosts.

use super::Nodes;
use crate::page::{address, popup, window};
use model::api::notice::Cause;
use model::settings::Hosting;
use model::tab::{Command, Event};
use model::{ApiError, Code};

impl Nodes {
    /// Hosts a node on the page's own initiative, unless another tab does.
    pub(crate) async fn host(&self, id: u64) -> Result<(), ApiError> {
        self.peers.tab.ask(Command::Host(id)).await.map(drop)
    }

    /// The same, but a failure becomes a notice.
    pub(crate) async fn try_to_host(&self, id: u64) {
        if let Err(error) = self.host(id).await {
            self.show_start_error(id, &error);
        }
    }

    /// Hosts a node here as soon as its lock is free, and asks its current host to hand it over.
    pub(crate) async fn take_over(&self, id: u64) -> Result<(), ApiError> {
        self.peers.tab.ask(Command::TakeOver(id)).await.map(drop)
    }

    /// The node's card already shows that another tab has it, or that it is still starting.
    pub(crate) fn show_start_error(&self, id: u64, error: &ApiError) {
        if !matches!(error.code, Code::AlreadyRunning | Code::Timeout) {
            let notices = &self.peers.page.notices;
            notices.add(Cause::Start(id), &error.of_start(id));
        }
    }

    /// The nodes that this tab's address names.
    pub(in crate::control) fn pinned(&self) -> Vec<u64> {
        match self.peers.page.settings().host {
            Hosting::Nodes(ids) => ids,
            Hosting::Auto | Hosting::None => Vec::new(),
        }
    }

    /// Changes them. The tab hands all other nodes over on request.
    pub(in crate::control) fn set_pinned(&self, ids: &[u64]) {
        if ids == self.pinned() {
            return;
        }
        address::set_host(ids);
        self.peers.page.settings.borrow_mut().overrule(|settings| {
            settings.host = if ids.is_empty() {
                Hosting::Auto
            } else {
                Hosting::Nodes(ids.to_vec())
            };
        });
        self.peers.configure();
    }

    /// From now on, this tab hands a node over on request. A node's window needs that node in its URL, so it keeps its URL.
    pub(in crate::control) fn unpin(&self, id: u64) {
        if popup::is_ours() || address::current().get("view") == Some("node") {
            return self.peers.tab.tell(Command::Unpin(id));
        }
        let mut pinned = self.pinned();
        pinned.retain(|other| *other != id);
        self.set_pinned(&pinned);
    }

    /// Ends this tab with all its nodes.
    pub(in crate::control) fn close_this_tab(&self) {
        window::close();
        // In Chromium, no message from `pagehide` arrives if the page has closed itself.
        if window::is_closed() {
            self.peers.tab.send(Event::Leaving);
        }
    }
}
