//! Makes this tab's writes wait while a new tab copies the disks. Otherwise the copy would show a later moment than the
//! visitor chose, and under load the disks would never stand still.

use std::cell::{Cell, RefCell};

use futures_channel::oneshot;
use wasm_bindgen_futures::spawn_local;

use super::Control;
use browser::clock::within;
use browser::lock::{self, Mode};
use model::protocol::names;

/// How long writes wait for a copy that doesn't appear, in milliseconds.
const HOLD_MS: u32 = 10_000;

#[derive(Default)]
pub(super) struct HeldWrites {
    /// The number of copies that the writes wait for.
    copies: Cell<u32>,
    /// Dropping these lets the writes continue, in the order in which they were made.
    waiting: RefCell<Vec<oneshot::Sender<()>>>,
}

impl HeldWrites {
    pub fn is_on(&self) -> bool {
        self.copies.get() > 0
    }

    pub async fn wait(&self) {
        if self.is_on() {
            let (sender, receiver) = oneshot::channel();
            self.waiting.borrow_mut().push(sender);
            _ = receiver.await;
        }
    }
}

impl Control {
    /// Holds back this tab's writes until a simulated copy has read the disks.
    pub fn hold_writes_for_copy(&self) {
        let (page, held) = (self.peers.page, &self.peers.held_writes);
        // A measurement or an experiment would count the wait as the cluster's downtime.
        if (page.layers().activities().iter()).any(|activity| activity.kind.is_exclusive()) {
            return;
        }
        held.copies.update(|copies| copies + 1);
        spawn_local(async move {
            let name = names::copying_lock(&page.name);
            if let Ok(Some(lock)) = lock::acquire(&name, Mode::Steal).await {
                within(lock.lost(), HOLD_MS).await;
            }
            held.copies.update(|copies| copies - 1);
            if !held.is_on() {
                held.waiting.take();
            }
        });
    }
}

/// Lets the real cluster's tab write again. If that fails, its writes continue after [`HOLD_MS`].
pub(crate) async fn release(cluster: &str) {
    _ = lock::acquire(&names::copying_lock(cluster), Mode::Steal).await;
}
