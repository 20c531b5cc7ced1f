//! What a tab knows about the nodes, and the rules by which it changes them. [`crate::tab`] builds on these.
//!
//! - [`state`]: which nodes run, who leads, and why a call can't succeed
//! - [`membership`]: adds, promotes, removes and replaces members
//! - [`revival`]: restarts nodes that have crashed or failed
//! - [`time_limit`]: how long to wait for messages between nodes
//! - [`windows`]: the nodes' windows, and their places on the screen

pub mod membership;
pub mod revival;
pub mod state;
pub mod time_limit;
pub mod windows;
