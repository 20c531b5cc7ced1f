//! A list that drops its first items without moving the others each time, and is still a slice.

use std::ops::{Deref, DerefMut};

#[derive(Clone, Debug)]
pub struct Tail<T> {
    items: Vec<T>,
    /// How many of them have been dropped.
    dropped: usize,
}

impl<T> Tail<T> {
    pub fn push(&mut self, item: T) {
        self.items.push(item);
    }

    pub fn truncate(&mut self, len: usize) {
        self.items.truncate(self.dropped + len);
    }

    pub fn drop_first(&mut self, count: usize) {
        self.dropped += count.min(self.len());
        if self.dropped > self.len() {
            self.items.drain(..std::mem::take(&mut self.dropped));
        }
    }
}

impl<T> Default for Tail<T> {
    fn default() -> Self {
        Self {
            items: Vec::new(),
            dropped: 0,
        }
    }
}

impl<T> Deref for Tail<T> {
    type Target = [T];

    fn deref(&self) -> &[T] {
        &self.items[self.dropped..]
    }
}

impl<T> DerefMut for Tail<T> {
    fn deref_mut(&mut self) -> &mut [T] {
        &mut self.items[self.dropped..]
    }
}

impl<T: PartialEq> PartialEq for Tail<T> {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl<T: Eq> Eq for Tail<T> {}
