//! The load generator: runs a chosen mix of operations at a chosen rate until it is stopped.
//!
//! The number of operations in flight is limited. If the cluster can't keep up, the load waits for it. So
//! nothing piles up, and the achieved rate shows it. A failed operation keeps its slot for a moment, so that
//! a cluster that refuses everything isn't flooded.
//!
//! - [`pacer`]: when the next one is due
//! - [`operation`]: runs an operation on the cluster, also for `bench`
//! - [`figures`]: the results

pub mod figures;
pub mod operation;
pub mod pacer;
pub mod plan;
