//! A value that only simulations may change: a [planted bug](crate::planted), or an earlier [edition](crate::edition).
//!
//! In a program that never sets a switch, the optimizer treats it as a constant, and removes the code that it would switch on.

use std::cell::Cell;
use std::hint::black_box;

/// A program contains this text if it can set a switch. `web/release/modules.rs` looks for it in each wasm module of a release.
const MARK: &str = "This program can switch on planted bugs.";

pub struct Switch<T>(Cell<T>);

impl<T: Copy> Switch<T> {
    pub const fn new(value: T) -> Self {
        Self(Cell::new(value))
    }

    #[inline]
    pub fn get(&self) -> T {
        self.0.get()
    }

    pub fn set(&self, value: T) {
        black_box(MARK);
        self.0.set(value);
    }
}
