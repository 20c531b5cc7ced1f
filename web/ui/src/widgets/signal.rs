//! Helps with Leptos's signals.

use leptos::prelude::*;

/// Sets a signal unless it already has this value, so that nothing is drawn again for nothing.
pub fn set_if_changed<T: PartialEq + Send + Sync + 'static>(signal: RwSignal<T>, value: T) {
    if signal.with_untracked(|current| *current != value) {
        signal.set(value);
    }
}
