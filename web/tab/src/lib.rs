//! The page's side of the cluster. Every tab is a client, whether it hosts nodes or not.
//!
//! This crate connects state machines to the browser's channels, workers, locks and timers. The
//! decisions are made in [`tabraft::client`], [`model::tab`] and [`model::cluster::membership`].
//!
//! To write a page of your own, start with [`BasicCluster::open`].
//!
//! [`Cluster`] has a small handle for each topic. A handle owns its state, and knows only the
//! handles that it needs. All live as long as the page, so they are `&'static`. Each module uses
//! only those below it:
//!
//! - [`console`]: `window.tabraft`; [`experiments`]: the library of experiments
//! - [`cluster`]: opens the cluster that the URL names; `basic_cluster`: joins a cluster
//! - [`reset`] deletes everything; [`runs`] saves and opens runs; [`moving`] copies to and from
//!   etcd; [`measure`] repeats a fault under writes; [`repeat`] runs the experiment of a link
//! - [`kinds`]: what differs between tabs, rooms, simulated clusters and etcd
//! - [`load`]: generated load and benchmarks
//! - [`activities`]: begins and ends measurements, experiments, loads and speed tests
//! - `suspensions`: notices when the browser was suspended
//! - [`control`]: nodes, members, links, disks, snapshots and settings
//! - [`time`]: the time of a simulated cluster
//! - [`data`]: reads and writes, and the linearizability checker
//! - `requests`, `tabs` and `workers`: messages to nodes, to other tabs and to this tab's workers
//! - `keeping`: asks the browser for persistent storage
//! - [`state`]: what views show besides the status: notices, events, progress and settings
//! - [`page`]: the page's address, its files and the data that it keeps

pub mod activities;
mod basic_cluster;
pub mod cluster;
pub mod console;
pub mod control;
pub mod data;
pub mod error;
pub mod experiments;
mod keeping;
pub mod kinds;
pub mod load;
pub mod measure;
pub mod moving;
pub mod page;
pub mod repeat;
mod requests;
pub mod reset;
pub mod runs;
pub mod state;
mod suspensions;
mod tabs;
pub mod time;
mod workers;

pub use self::basic_cluster::BasicCluster;
pub use self::cluster::Cluster;

/// Keeps a handle for as long as the page lives.
fn leak<T>(handle: T) -> &'static T {
    Box::leak(Box::new(handle))
}

#[cfg(test)]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
