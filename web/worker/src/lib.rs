//! The worker, which hosts one node. Its decisions are in [`model::worker::host`], and this crate connects them to the browser.
//!
//! - `from_page`: receives the page's messages
//! - `hosting`: takes a node's locks, opens its database and starts the loop
//! - `replica`: **the loop**; `events`: its queue
//! - `operations`: disk writes and other slow work; `leader_watch`: waits for the leader's crash
//! - `net`: the channels of clients and nodes; `links`: those between nodes
//! - `to_tabs`: publishes statuses and events; `to_page`: sends messages to the page that started this worker
//! - `spare`: stands by to become the next host of a node that crashes
//! - `read_disk`: reads a disk for display, instead of hosting a node
//! - `failure`: why a node can't run

mod events;
mod failure;
mod from_page;
mod hosting;
mod leader_watch;
mod links;
mod net;
mod operations;
mod read_disk;
mod replica;
mod spare;
mod to_page;
mod to_tabs;

pub use from_page::run;

#[cfg(test)]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
