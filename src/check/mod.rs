//! The properties that every run must satisfy. Most are checked while a run is in progress.
//!
//! - [`replicas`]: Raft's guarantees, across all nodes
//! - [`history`]: the store's guarantees to its clients
//! - [`model`]: a simple, unbounded version of the store, for comparison
//! - [`linear`]: whether a history is linearizable, judged only by what clients saw
//! - [`journal`]: checks a client's recent operations in small steps
//! - [`edn`]: exports a history for other checkers
//! - [`text`]: decodes the files of histories and traces
//!
//! `web/trace-check` checks the traces of other Raft implementations.

pub mod edn;
pub mod history;
pub mod journal;
pub mod linear;
pub mod model;
pub mod replicas;
mod shared_keys;
pub mod text;

pub use history::History;
pub use model::Model;
pub use replicas::Replicas;
