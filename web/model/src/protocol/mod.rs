//! How tabs and workers find each other, and what they say.
//!
//! - [`names`]: channels, locks and databases; [`storage_keys`]: the keys of web storage
//! - [`messages`]: between a tab and its workers, and between tabs
//! - [`simulated`]: between a tab and its simulated cluster

pub mod messages;
pub mod names;
pub mod simulated;
pub mod storage_keys;
