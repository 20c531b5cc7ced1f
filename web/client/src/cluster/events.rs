//! What has happened in the cluster, as far as this page knows.

use std::collections::VecDeque;

use super::Cluster;
use model::{Event, Update};

/// How many events are kept. Older ones are dropped.
const EVENTS_MAX: usize = 5_000;

#[derive(Default)]
pub struct Events {
    kept: VecDeque<Event>,
    /// How many there have been.
    seen: u64,
}

impl Events {
    fn add(&mut self, mut event: Event) -> Event {
        self.seen += 1;
        event.seq = self.seen;
        self.kept.push_back(event.clone());
        if self.kept.len() > EVENTS_MAX {
            self.kept.pop_front();
        }
        event
    }
}

impl Cluster {
    /// The events after this number.
    pub fn events(&self, since: u64) -> Vec<Event> {
        let events = self.0.events.borrow();
        let after = |event: &&Event| event.seq > since;
        events.kept.iter().filter(after).cloned().collect()
    }

    /// `at_ms` is a Unix time in milliseconds.
    pub(super) fn forget_events_after(&self, at_ms: f64) {
        let kept = &mut self.0.events.borrow_mut().kept;
        kept.retain(|event| event.at_ms <= at_ms);
    }

    pub(super) fn add_event(&self, event: Event) {
        let event = self.0.events.borrow_mut().add(event);
        self.tell(Update::Event(event));
    }
}
