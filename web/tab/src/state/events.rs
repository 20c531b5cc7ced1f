//! What has happened in the cluster, as far as this page knows.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;

use super::updates::Updates;
use model::{Event, Update};

/// How many events are kept. Older ones are dropped.
const EVENTS_MAX: usize = 5_000;

pub struct Events {
    updates: &'static Updates,
    kept: RefCell<VecDeque<Event>>,
    last_seq: Cell<u64>,
}

impl Events {
    pub(super) fn new(updates: &'static Updates) -> Self {
        Self {
            updates,
            kept: RefCell::default(),
            last_seq: Cell::new(0),
        }
    }

    /// The events after this number.
    pub fn since(&self, seq: u64) -> Vec<Event> {
        self.kept
            .borrow()
            .iter()
            .filter(|event| event.seq > seq)
            .cloned()
            .collect()
    }

    pub(crate) fn add(&self, mut event: Event) {
        self.last_seq.update(|seq| seq + 1);
        event.seq = self.last_seq.get();
        let mut kept = self.kept.borrow_mut();
        if kept.len() == EVENTS_MAX {
            kept.pop_front();
        }
        kept.push_back(event.clone());
        self.updates.publish(Update::Event(event));
    }

    pub(crate) fn forget_after(&self, unix_ms: f64) {
        self.kept
            .borrow_mut()
            .retain(|event| event.at_ms <= unix_ms);
    }
}
