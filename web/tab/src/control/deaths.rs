//! Notices at once when the host of a node dies, in any tab: every page queues for a shared lock
//! that the host holds. The node then no longer counts as running, so requests go to another one.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use futures_channel::oneshot;
use wasm_bindgen_futures::spawn_local;

use super::peers::Peers;
use crate::workers::{Phase, Workers};
use browser::lock::{self, Mode};
use model::Code;
use model::Update;
use model::api::notice::Cause;
use model::cluster::revival;
use model::protocol::names;

/// Resolves when a host has died. Its result is an error, because the sender is simply dropped.
pub type Death = oneshot::Receiver<()>;

/// The nodes whose death this tab waits for, each with the callers that want to know.
#[derive(Default)]
pub struct Deaths(RefCell<BTreeMap<u64, Vec<oneshot::Sender<()>>>>);

impl Deaths {
    /// Waits for the death of every running node.
    pub fn watch(&'static self, peers: &'static Peers, workers: &'static Workers) {
        for id in peers.state().running() {
            if let Entry::Vacant(new) = self.0.borrow_mut().entry(id) {
                new.insert(Vec::new());
                spawn_local(self.await_death(peers, workers, id));
            }
        }
    }

    async fn await_death(&self, peers: &Peers, workers: &Workers, id: u64) {
        if let Err(error) = lock::acquire(
            &names::alive_lock_for_pages(&peers.page.name, id),
            Mode::Shared,
        )
        .await
        {
            return peers
                .page
                .notices
                .add(Cause::Error(Code::LockError), &error.to_string());
        }
        self.0.borrow_mut().remove(&id);
        // It may already run again in this tab.
        if workers.phase(id) != Some(Phase::Running) {
            peers.state.borrow_mut().on_ended(id, None);
        }
        peers.page.updates.publish(Update::Died);
        // Revival decides whether this tab restarts the node.
        peers.notify_revival(revival::Input::Died);
        peers.on_state_changed();
    }

    /// Whether this tab waits for the death of any node.
    pub fn is_watching(&self) -> bool {
        !self.0.borrow().is_empty()
    }

    /// Resolves when the current host of a node dies. `None` if this tab doesn't know of one.
    pub fn subscribe(&self, id: u64) -> Option<Death> {
        let mut watched = self.0.borrow_mut();
        let callers = watched.get_mut(&id)?;
        let (sender, receiver) = oneshot::channel();
        // Drop callers that have given up, because the death may never come.
        callers.retain(|caller| !caller.is_canceled());
        callers.push(sender);
        Some(receiver)
    }
}
