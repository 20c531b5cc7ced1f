//! The logic of a node's worker.
//!
//! - [`host`]: its decisions, as a state machine
//! - [`report`]: a node's report in the words of the console API
//! - [`inside`]: what a node has in memory and on disk
//! - [`entry`]: an entry of its log in words; [`steps`]: when the entry went through each step of a write; [`effect`]: whether
//!   it changed anything

pub mod effect;
pub mod entry;
pub mod host;
pub mod inside;
pub mod report;
pub mod steps;
