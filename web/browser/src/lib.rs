//! Wrappers around browser APIs that pages and workers both use.
//!
//! - [`ascii`]: long strings as bytes
//! - [`beat`]: timers that fire together
//! - [`channel`]: `BroadcastChannel`; [`lock`]: Web Locks, which allow at most one live host per node
//! - [`clock`]: the time; [`deadline`]: time limits; [`random`]: random numbers
//! - [`deflate`]: making bytes smaller
//! - [`engine`]: which browser this is, where browsers differ and a feature can't be tested for
//! - [`error`]: the message of what JavaScript has thrown
//! - [`frame`]: whether the page is shown inside another page
//! - [`next_turn`]: a later turn of the event loop
//! - [`persistence`]: asking the browser not to delete the site's data
//! - [`running_time`]: the clock of time limits, which stops while the tab is suspended
//! - [`web_storage`]: the storage for small texts

pub mod ascii;
pub mod beat;
pub mod channel;
pub mod clock;
pub mod deadline;
pub mod deflate;
pub mod engine;
pub mod error;
pub mod frame;
pub mod lock;
pub mod next_turn;
pub mod persistence;
pub mod random;
pub mod running_time;
pub mod web_storage;

#[cfg(test)]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
