//! What the saved forms of a [run](super) and of its [readings](super::saved_readings) share: their
//! limits, and values that are saved only once.

use std::collections::HashMap;
use std::sync::Arc;

/// Maximum size of any text, in bytes.
pub const TEXT_MAX: usize = 4_096;
/// The last moment that a JavaScript `Date` can represent, in milliseconds since the Unix epoch.
const LAST_MS: f64 = 8.64e15;

/// Collects shared values once each, identified by their address in memory.
pub struct Once<T: ?Sized> {
    places: HashMap<*const T, u32>,
}

impl<T: ?Sized> Once<T> {
    pub fn new() -> Self {
        Self {
            places: HashMap::new(),
        }
    }

    pub fn place(&mut self, thing: &Arc<T>, put: impl FnOnce(&T)) -> u32 {
        let next = self.places.len() as u32;
        *self.places.entry(Arc::as_ptr(thing)).or_insert_with(|| {
            put(thing);
            next
        })
    }
}

/// Cuts a text to the maximum size.
pub fn clip(text: &mut String) {
    text.truncate(text.floor_char_boundary(TEXT_MAX));
}

pub fn is_moment(at_ms: f64) -> bool {
    (0.0..=LAST_MS).contains(&at_ms)
}

/// Whether these are valid spans of time, one after the other.
pub fn in_order(mut spans: impl Iterator<Item = (f64, f64)>) -> bool {
    let mut last = 0.0;
    spans.all(|(from, to)| {
        let follows = is_moment(from) && is_moment(to) && last <= from && from <= to;
        last = to;
        follows
    })
}

pub fn is_text(text: &str) -> bool {
    text.len() <= TEXT_MAX
}
