//! The page's side of the cluster. Every tab is a client, whether it hosts nodes or not.
//!
//! - [`cluster`]: the [`Cluster`] handle with all its calls, and the kinds of cluster
//! - [`requests`]: sends reads and writes to the leader
//! - [`store`]: what every cluster offers its clients, and the linearizability checker
//! - [`tabs`]: the messages between tabs, and what this tab knows of the cluster
//! - [`workers`]: the workers of this tab
//! - [`moving`]: copies pairs between tabs and etcd
//! - [`bench`] measures speed, [`load`] generates load
//! - [`console`] implements `window.tabraft`
//! - [`page`]: the page's address, its files and the data that it keeps

pub mod bench;
pub mod cluster;
pub mod console;
pub mod load;
pub mod moving;
pub mod page;
pub mod requests;
pub mod store;
pub mod tabs;
pub mod workers;

pub use browser::deadline;

#[cfg(test)]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
