//! Generates load and measures it. [`model::load`] chooses the operations and counts the results.
//!
//! `generator.rs` runs a load at a rate or for a time, and `bench.rs` a number of operations.

mod bench;
mod generator;
mod operation;

pub(crate) use self::bench::{TIMEOUT_MS, measure};
pub use self::generator::LoadGenerator;
pub(crate) use self::operation::perform;
