//! The core of tabraft, a Raft cluster made of browser tabs. It contains one node, its client,
//! their storage and message formats, and the tools that test them.
//!
//! The core has no browser, clock, I/O, async code or randomness of its own. A *host* provides
//! them: a Web Worker in the browser, a test, or your program.
//!
//! # Use it
//!
//! With a clone beside your project, add this to `Cargo.toml`. The patch lets the `raft` crate build
//! without protoc.
//!
//! ```toml
//! [dependencies]
//! tabraft = { path = "../tabraft" }
//!
//! [patch.crates-io]
//! protobuf-build = { path = "../tabraft/web/protobuf-build" }
//! ```
//!
//! A [`Node`](node::Node) and a [`Client`](client::Client) work alike: pass an input to `handle`, then
//! carry out what `poll` returns. Your host gives them:
//!
//! - **A disk** for each node. Write [`wal::bootstrap`]'s batch once, and then each
//!   [`WriteBatch`](wal::WriteBatch) that the node asks for. At each start, load the disk into
//!   [`wal::Tables`] and pass that to [`wal::replay()`].
//! - **A network** for [`Envelope`](wire::Envelope)s. It may lose, duplicate and reorder them. Every
//!   node must reach every client, because the leader itself answers a forwarded write.
//! - **A clock.** Tick about every 50 ms. An election begins after 10 to 19 ticks without a leader.
//!
//! [`node`] and [`client`] list all duties. This complete host is `tests/examples/three_replicas.rs`:
//!
//! ```
#![cfg_attr(any(doc, doctest), doc = include_str!("../tests/examples/three_replicas.rs"))]
//! ```
//!
//! # The node
//!
//! Each module uses only those that are listed above it. All may use [`planted`] and [`edition`].
//!
//! - [`frame`]: the length, version and checksum around all stored and sent bytes
//! - [`kv`]: the replicated key-value store, and the sessions that apply each write exactly once
//! - [`wire`]: the messages between nodes and clients
//! - [`wal`]: the data on a node's disk, and how a node recovers from it
//! - [`node`]: one node built on raft-rs. Inputs go in, outputs come out. Its page lists what a
//!   host must do
//! - [`client`]: finds the leader, sends it reads and writes, and retries them
//!
//! # Internal modules
//!
//! These modules are public only because tabraft's other crates use them. Any build may change them
//! without an upgrade step in `CHANGELOG.md`.
//!
//! - [`check`]: the properties that every run must satisfy. The page also uses its linearizability
//!   checker
//! - [`sim`]: a simulated cluster with faults, in one thread, reproducible from a seed
//! - [`planted`]: deliberate bugs that the checks must catch
//! - [`edition`]: the behaviour of earlier builds, to repeat their simulated runs
//!
//! # Where to go on
//!
//! `ARCHITECTURE.md` follows a write through these modules and explains the design.
//! `tests/transcripts` shows the messages and disk writes of typical situations.

#![allow(
    clippy::needless_update,
    clippy::useless_conversion,
    reason = "the types of raft-rs's messages depend on its codec"
)]

pub mod check;
pub mod client;
#[doc(hidden)]
pub mod decimal;
pub mod edition;
pub mod frame;
pub mod kv;
pub mod node;
pub mod planted;
pub mod sim;
mod switch;
#[doc(hidden)]
pub mod text;
pub mod wal;
pub mod wire;
mod words;
