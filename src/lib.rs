//! The core of tabraft, a Raft cluster made of browser tabs. It contains one node, its client,
//! their storage and message formats, and the tools that test them.
//!
//! The core has no browser, clock, I/O, async code or randomness of its own. A *host* provides
//! them: a Web Worker in the browser, or a test.
//!
//! A cluster of one node, whose disk and network are variables:
//!
//! ```
//! use tabraft::client::{self, Call, Client, Operation, Target};
//! use tabraft::kv::Op;
//! use tabraft::node::{Config, Input, Limits, Node, Output};
//! use tabraft::wal::{Tables, bootstrap, replay};
//! use tabraft::wire::Membership;
//!
//! let (cluster, id) = (7, 1);
//! let mut disk = Tables::default();
//! disk.write(&bootstrap(cluster, id, Membership::of_voters([id])));
//! let limits = Limits::default();
//! let config = Config { cluster, id, epoch: 1, seed: 1, shared_store: false, limits };
//! let mut node = Node::new(config, replay(cluster, id, &disk)?)?;
//!
//! let mut client = Client::new(cluster, 1, 1 << 20);
//! let operation = Operation::Write(Op::Put { key: "greeting".into(), value: "hello".into() });
//! let call = Call { id: 1, operation, node: None, deadline_ms: 5_000.0 };
//! client.handle(0.0, client::Input::Target(Target::Any(id)));
//! client.handle(0.0, client::Input::Call(call));
//!
//! let mut now_ms = 0.0;
//! let result = 'time: loop {
//!     now_ms += 50.0;
//!     node.handle(Input::Tick);
//!     client.handle(now_ms, client::Input::Tick);
//!     client.handle(now_ms, client::Input::Flush);
//!     while let Some(output) = client.poll() {
//!         match output {
//!             client::Output::Send { envelope, .. } => node.handle(Input::Receive(envelope)),
//!             client::Output::Done { result, .. } => break 'time result,
//!         }
//!     }
//!     while let Some(output) = node.poll() {
//!         match output {
//!             Output::Persist(batch) => {
//!                 disk.write(&batch);
//!                 node.handle(Input::Persisted(batch.seq));
//!             }
//!             Output::Send { body, .. } => {
//!                 client.handle(now_ms, client::Input::Receive(node.envelope(body)));
//!             }
//!             Output::Again => node.handle(Input::Again),
//!             Output::Event(_) | Output::Fetch { .. } => {}
//!         }
//!     }
//! };
//! assert!(result.is_ok());
//! assert_eq!(node.store().scan("", 9), [("greeting".into(), "hello".into())]);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! Each module uses only those above it in these lists, [`planted`] and [`edition`].
//!
//! # The node
//!
//! - [`frame`]: the length, version and checksum around all stored and sent bytes
//! - [`kv`]: the replicated key-value store, and the sessions that apply each write exactly once
//! - [`wire`]: the messages between nodes and clients
//! - [`wal`]: the data on a node's disk, and how a node recovers from it
//! - [`node`]: one node built on raft-rs. Inputs go in, outputs come out. Its page lists what a
//!   host must do
//! - [`client`]: sends reads and writes to the nodes and retries them. It is built the same way
//!
//! # The tests
//!
//! - [`check`]: the properties that every run must satisfy. The page also uses its linearizability
//!   checker
//! - [`sim`]: a simulated cluster with faults, in one thread, reproducible from a seed
//! - [`planted`]: deliberate bugs that the checks must catch. Planting one needs the feature
//!   `planted`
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
mod crc32;
pub mod edition;
pub mod frame;
pub mod kv;
pub mod node;
pub mod planted;
pub mod sim;
pub mod wal;
pub mod wire;
mod words;
