//! Puts the end of each epoch into the record, because a node that crashes can't report its own.
//!
//! A host takes its locks before it reports anything. So if this page has heard of an epoch, and
//! then finds one of these locks free, that epoch has ended. This says nothing about later epochs.

use wasm_bindgen_futures::spawn_local;

use super::peers::Peers;
use browser::clock::wall_ms;
use browser::lock::{self, Mode};
use model::Update;
use model::protocol::messages::TabMessage;
use model::protocol::names;
use model::recording::point::{Ending, Point, What};

/// The last epoch of a node that this page has heard of.
#[derive(Clone, Copy)]
pub(super) struct Epoch {
    number: u64,
    has_ended: bool,
}

impl Peers {
    /// Waits for the end of an epoch, if it is new. A simulation reports its ends itself.
    pub fn watch_epoch(&'static self, id: u64, number: u64) {
        let mut epochs = self.epochs.borrow_mut();
        if self.page.capabilities.time || epochs.get(&id).is_some_and(|last| last.number >= number)
        {
            return;
        }
        epochs.insert(
            id,
            Epoch {
                number,
                has_ended: false,
            },
        );
        // In a room, `query_locks` finds the end.
        if self.page.capabilities.disks {
            spawn_local(async move {
                let name = names::alive_lock_for_pages(&self.page.name, id);
                if lock::acquire(&name, Mode::Shared).await.is_ok() {
                    self.record_end(id, number, Ending::Unknown);
                }
            });
        }
    }

    /// The nodes that aren't known to have ended, each with its epoch.
    pub(super) fn running_epochs(&self) -> Vec<(u64, u64)> {
        let with_epoch = |id: &u64| Some((*id, self.running_epoch(*id)?));
        self.epochs.borrow().keys().filter_map(with_epoch).collect()
    }

    pub(super) fn running_epoch(&self, id: u64) -> Option<u64> {
        let last = *self.epochs.borrow().get(&id)?;
        (!last.has_ended).then_some(last.number)
    }

    pub(super) fn record_end(&self, id: u64, epoch: u64, ending: Ending) -> Point {
        if let Some(last) = self.epochs.borrow_mut().get_mut(&id) {
            last.has_ended |= last.number == epoch;
        }
        let point = Point::new(wall_ms(), id, epoch, What::Ended(ending));
        self.page.updates.publish(Update::Died);
        self.page
            .updates
            .publish(Update::Points(vec![point.clone()]));
        point
    }

    /// Tells all tabs how this one has ended a node. `epoch` is the one that ran before.
    pub(super) fn announce_end(&self, id: u64, epoch: Option<u64>, ending: Ending) {
        if let Some(epoch) = epoch {
            self.send(TabMessage::Points(vec![self.record_end(id, epoch, ending)]));
        }
    }

    /// Forgets what a node has reported, because its disk was emptied at this time.
    pub fn forget_node(&self, id: u64, at_ms: f64) {
        self.state.borrow_mut().forget_node(id);
        let last = self.epochs.borrow_mut().remove(&id);
        let point = Point::new(at_ms, id, last.map_or(0, |last| last.number), What::Wiped);
        self.page.updates.publish(Update::Points(vec![point]));
    }
}
