//! Handles messages from other tabs and their workers, from this tab's workers, and from the browser.

use std::collections::BTreeSet;

use futures_channel::oneshot;
use wasm_bindgen_futures::spawn_local;

use super::Nodes;
use crate::cluster::kinds::tabs::hosting;
use crate::deadline::Deadline;
use crate::requests::engine::RequestTarget;
use crate::workers::hosting::Heard;
use browser::clock::{cluster_ms, within};
use browser::lock::{self, LockState};
use model::event::Occurrence;
use model::names;
use model::protocol::{Action, CommandResult, Word};
use model::{ApiError, Code, Event, NodeStatus, Update};
use storage::registry;

/// Answer another tab's call before its timeout ends, by this fraction of it: a tenth.
const ANSWER_EARLY: u32 = 10;
/// How long a node that is being started may delay another tab's call, in milliseconds.
const STARTING_MS: f64 = 1_000.0;
/// How often to check whether it has started, in milliseconds.
const STARTING_LOOK_MS: u32 = 10;

impl Nodes {
    pub(crate) fn on_word(&self, from: String, word: Word) {
        match word {
            Word::Hello => {
                if let Some(joined) = self.0.joined.get() {
                    if self.0.view.borrow().links.newest() > 0 {
                        joined.tabs.say(self.links_word());
                    }
                    if self.has_configured() {
                        joined.tabs.say(self.configured_word());
                    }
                }
            }
            Word::Status(status, activity) => {
                let id = status.id;
                self.on_status(Some(from), *status);
                let leads = self.0.view.borrow().request_target() == RequestTarget::Leader(id);
                if let (true, Some(bytes), Some(joined)) =
                    (leads, activity.data_bytes, self.0.joined.get())
                {
                    joined.requests.note_data_bytes(bytes);
                }
                self.tell(Update::Activity(id, activity));
            }
            Word::Event {
                node,
                term,
                at_ms,
                what,
            } => self.add_event(Event::of(node, term, at_ms, &what)),
            Word::Ended { node, problem } => {
                self.0.view.borrow_mut().end(node, problem);
                self.watch_peers();
                self.tell(Update::Status);
            }
            Word::Links(links) => self.on_links(links),
            Word::Configured(changes) => self.on_configured(changes),
            Word::Purpose { node, stopped } => {
                self.0.view.borrow_mut().mark_stopped(node, stopped);
                self.watch_peers();
                self.tell(Update::Status);
            }
            Word::Record => {
                let me = self.clone();
                spawn_local(async move { me.read_record().await });
            }
            Word::Wiped { node } => {
                self.0.view.borrow_mut().forget_status(node);
                self.tell(Update::Status);
            }
            Word::Call {
                id,
                node,
                action,
                timeout_ms,
            } => {
                if self.0.hosting.has(node) {
                    let me = self.clone();
                    spawn_local(async move {
                        if let Some(result) = me.on_call(node, action, timeout_ms).await
                            && let Some(joined) = me.0.joined.get()
                        {
                            let result = result.map_err(|error| error.parts());
                            let to = from;
                            joined.tabs.say(Word::Result { to, id, result });
                        }
                    });
                }
            }
            Word::Result { to, id, result } => {
                if let Some(joined) = self.0.joined.get() {
                    joined.tabs.on_result(&to, id, result);
                }
            }
        }
    }

    /// Carries out another tab's call about a node. `None` if this tab doesn't host it.
    async fn on_call(
        &self,
        node: u64,
        action: Action,
        timeout_ms: u32,
    ) -> Option<Result<CommandResult, ApiError>> {
        if !self.is_host(node).await {
            return None;
        }
        // Answer in time. Otherwise the other tab would think that this one doesn't react.
        let timeout_ms = timeout_ms - timeout_ms / ANSWER_EARLY;
        let (sender, receiver) = oneshot::channel();
        let me = self.clone();
        // An action that was started is finished even if the other tab no longer waits for it.
        spawn_local(async move {
            drop(sender.send(me.act_here(node, action).await));
        });
        let done = within(receiver, timeout_ms).await.and_then(Result::ok);
        Some(done.unwrap_or_else(|| Err(ApiError::late(node))))
    }

    /// Whether this tab hosts a node, and isn't just waiting for it. If the node is being started,
    /// another tab may turn out to host it.
    pub(crate) async fn is_host(&self, node: u64) -> bool {
        let hosting = &self.0.hosting;
        let deadline = Deadline::after(STARTING_MS);
        while hosting.has(node) && !hosting.runs(node) && !hosting.waits(node) {
            if !deadline.pause(STARTING_LOOK_MS).await {
                break;
            }
        }
        hosting.has(node) && !hosting.waits(node)
    }

    pub(crate) fn on_status(&self, tab: Option<String>, status: NodeStatus) {
        let mut view = self.0.view.borrow_mut();
        let tab = tab.or_else(|| view.tab_of(status.id).cloned());
        view.hear(tab.unwrap_or_default(), status);
        drop(view);
        self.see_who_joined();
        self.watch_peers();
        self.tell(Update::Status);
    }

    pub(crate) fn on_worker(&self, heard: Heard) {
        let mut view = self.0.view.borrow_mut();
        let (ended, problem) = match heard {
            Heard::Started(id) => {
                view.set_waiting(id, None);
                view.recover(id);
                (None, None)
            }
            Heard::Waiting(id) => {
                view.set_waiting(id, Some(hosting::waiting_sentence(id)));
                (None, None)
            }
            Heard::Ended(id) => (Some(id), None),
            Heard::Failed(id, error) if error.code == Code::Removed => {
                // It ended as intended.
                self.on_removed(id);
                (Some(id), None)
            }
            Heard::Failed(id, error) => (Some(id), Some(error.parts())),
            Heard::Overslept(id, ms) => {
                drop(view);
                return self.reopen(id, ms);
            }
            Heard::Took(id) => {
                drop(view);
                return self.on_took(id);
            }
        };
        if let Some(id) = ended {
            view.set_waiting(id, None);
            view.end(id, problem.clone());
        }
        drop(view);
        if let (Some(node), Some(joined)) = (ended, self.0.joined.get()) {
            let problem = problem.clone();
            joined.tabs.say(Word::Ended { node, problem });
        }
        if let (Some(id), Some((_, problem))) = (ended, problem) {
            self.report(id, Occurrence::Failed { problem });
        }
        self.remember_hosted();
        self.watch_peers();
        self.tell(Update::Status);
    }

    /// Records something that this page did or noticed, and tells all tabs. `node` is 0 for the page itself.
    pub(crate) fn report(&self, node: u64, what: Occurrence) {
        let at_ms = cluster_ms();
        self.add_event(Event::of(node, 0, at_ms, &what));
        if let Some(joined) = self.0.joined.get() {
            joined.tabs.say(Word::Event {
                node,
                term: 0,
                at_ms,
                what,
            });
        }
    }

    /// Reads the cluster's record again.
    pub(crate) async fn read_record(&self) {
        match registry::find(self.name()).await {
            Ok(Some(record)) => {
                self.0.view.borrow_mut().set_record(record);
                self.watch_peers();
                self.tell(Update::Status);
            }
            // It was deleted while this page is open. The nodes will notice.
            Ok(None) => {}
            Err(error) => self.notice(error.to_string()),
        }
    }

    /// Reads the record after this tab has changed it, and makes the other tabs do the same.
    pub(crate) async fn tell_record(&self) {
        if let Some(joined) = self.0.joined.get() {
            joined.tabs.say(Word::Record);
        }
        self.read_record().await;
    }

    /// Follows the nodes closely while somebody can see this page.
    pub(crate) fn follow_nodes(&self) {
        let document = web_sys::window().and_then(|window| window.document());
        let is_visible = document.is_some_and(|document| !document.hidden());
        let followed = match is_visible {
            true => self.0.view.borrow().running().collect(),
            false => BTreeSet::new(),
        };
        if let Some(joined) = self.0.joined.get()
            && let Err(error) = joined.tabs.follow(&followed)
        {
            let what = "tabraft: could not ask for the nodes' statuses:";
            web_sys::console::warn_2(&what.into(), &error);
        }
    }

    /// Asks the browser which nodes are hosted. Nothing else knows about tabs that died.
    pub(crate) async fn look_at_locks(&self) {
        if self.look_at_simulation() {
            return;
        }
        let cluster = self.name();
        match lock::query().await {
            Ok(locks) => {
                let held = locks.iter().filter(|(_, state)| *state == LockState::Held);
                let running = held.filter_map(|(name, _)| names::node_of_lock(cluster, name));
                let pending = locks
                    .iter()
                    .filter(|(_, state)| *state == LockState::Pending);
                let awaited = pending.filter_map(|(name, _)| names::node_of_lock(cluster, name));
                self.0.view.borrow_mut().set_awaited(awaited.collect());
                if self.0.view.borrow_mut().set_running(running.collect()) {
                    self.tell(Update::Status);
                }
                self.revive_the_dead();
            }
            Err(error) => self.notice(error.to_string()),
        }
    }
}
