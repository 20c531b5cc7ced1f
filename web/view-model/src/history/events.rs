//! The list of events, newest first.

use std::collections::VecDeque;
use std::sync::Arc;

use model::Event;

/// How many events the list keeps. Older ones are dropped.
pub const EVENTS_MAX: usize = 500;

/// Adds `new` (oldest first) to the front of `list` (newest first).
pub fn add(list: &mut VecDeque<Arc<Event>>, new: Vec<Event>) {
    let skip = new.len().saturating_sub(EVENTS_MAX);
    for event in new.into_iter().skip(skip) {
        list.push_front(Arc::new(event));
    }
    list.truncate(EVENTS_MAX);
}
