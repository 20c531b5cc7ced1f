//! What stresses the cluster and reports figures.
//!
//! - [`measure`] repeats a fault under writes, and [`load`] generates writes and tests their speed.
//! - [`endurance`] is the board of the endurance run.

pub mod endurance;
pub mod load;
pub mod measure;
