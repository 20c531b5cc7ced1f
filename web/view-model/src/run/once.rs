//! Saves a value only once, however many parts of a [run](super) share it.

use std::collections::HashMap;
use std::sync::Arc;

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
