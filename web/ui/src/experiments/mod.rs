//! What stresses the cluster and reports figures.
//!
//! - [`measure`] repeats a fault under writes, and [`load`] generates writes and tests their speed.
//! - [`results`] is the list *What happened*.
//! - [`endurance`] is the board of the endurance run.

pub mod endurance;
pub mod load;
pub mod measure;
pub mod repeat;
pub mod results;
