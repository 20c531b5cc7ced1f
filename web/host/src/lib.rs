//! The worker, which hosts one node.
//!
//! - [`worker`]: exchanges messages with the page
//! - [`hosting`]: takes a node's locks, opens its database and recovers its state
//! - [`replica`]: runs the node with its database, inbox and timer
//! - `archive`: holds its replies back until the archive has their entries
//! - `ticks`: gives it its ticks, several at once while it is idle
//! - [`commands`]: carries out what the page asks of a running node
//! - [`spare`]: stands by to become the next host of a node that dies
//! - [`succession`]: waits for the leader's death and takes over
//! - [`stopping`]: stops a node gracefully
//! - [`sleep`]: reacts when the worker was frozen
//! - `inbox`: receives envelopes, even while the node is being opened
//! - [`net`]: sends envelopes, with link faults
//! - `links`: the channels between nodes
//! - [`publisher`]: publishes status and events to all tabs; [`to_page`]: sends messages to the page
//! - [`read_disk`]: reads a disk for display, instead of hosting a node
//! - [`failure`]: why a node can't run

mod archive;
mod commands;
mod failure;
mod hosting;
mod inbox;
mod links;
mod net;
mod publisher;
mod read_disk;
mod replica;
mod sleep;
mod spare;
mod stopping;
mod succession;
mod ticks;
mod to_page;
pub mod worker;

#[cfg(test)]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
