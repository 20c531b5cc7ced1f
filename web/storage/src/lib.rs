//! A cluster's data in IndexedDB.
//!
//! - [`idb`]: opening databases; [`error`]: why that or a write fails
//! - [`disk`]: a node's database, with one transaction per batch
//! - [`registry`]: the record of a cluster and its ids
//! - [`ledger`]: what *Keep writing* and the endurance run have saved
//! - [`quota`]: tells a full disk from a browser that has miscounted
//! - [`rotation`]: leaves behind a log file of the browser that a kill may have torn

pub mod disk;
pub mod error;
pub mod idb;
pub mod ledger;
pub mod quota;
pub mod registry;
pub mod rotation;

#[cfg(test)]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
