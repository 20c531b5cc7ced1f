//! What stresses the cluster and reports figures.
//!
//! - [`measure`] repeats a fault under writes, and [`load`] generates writes and tests their speed.
//! - [`endurance`] is the board of the endurance run.
//! - [`last_result`] sums up the last failover or installed snapshot in the side column.

pub mod endurance;
pub mod last_result;
pub mod load;
pub mod measure;
