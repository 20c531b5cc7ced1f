//! Generates load and measures it. [`model::experiments::load`] chooses the operations and counts the results.
//!
//! `generator.rs` runs a load at a rate or for a time, and `bench.rs` a number of operations.
//! `disturbances.rs` notes what else happened during such a speed test.

mod bench;
mod disturbances;
mod generator;
mod operation;

pub(crate) use self::bench::{TIMEOUT_MS, measure};
pub(crate) use self::disturbances::with_disturbances;
pub use self::generator::LoadGenerator;
pub(crate) use self::operation::perform;
