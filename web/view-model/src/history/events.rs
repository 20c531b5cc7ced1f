//! The list of events, newest first.

use std::collections::VecDeque;
use std::sync::Arc;

use model::Event;

/// How many events the list keeps. Older ones are dropped.
pub const EVENTS_MAX: usize = 500;

/// Adds `new` to `list` (newest first). The events of nodes are dated by their turns' stamps.
pub fn add(list: &mut VecDeque<Arc<Event>>, new: Vec<Event>) {
    let skip = new.len().saturating_sub(EVENTS_MAX);
    for event in new.into_iter().skip(skip) {
        let place = list.partition_point(|other| other.at_ms > event.at_ms);
        list.insert(place, Arc::new(event));
    }
    list.truncate(EVENTS_MAX);
}
