//! The types and the logic of the page and its workers. Nothing here needs a browser, so
//! `cargo test` tests it.
//!
//! `window.tabraft` returns these types, and all views draw from them. Their fields have the names
//! of the console API (camelCase in JavaScript). Times are Unix milliseconds.
//!
//! - [`api`]: statuses, results and errors
//! - [`account`]: what was done to a cluster, and what that cost
//! - [`cluster`]: which nodes run, and the state machines for membership and automatic restarts
//! - [`settings`]: URL parameters, the settings that can change, and the activities that change them for a while
//! - [`protocol`]: the channels, locks and messages of tabs and workers
//! - [`tab`]: the decisions of a tab about where the nodes run
//! - [`worker`]: the decisions of a node's worker, and what it reports
//! - [`outcome`]: finds out what became of a write that got no answer
//! - [`archive`]: keeps the committed log outside the nodes, and makes new nodes from it
//! - [`recording`]: what the nodes report about the past
//! - [`experiments`]: measurements, loads and the ledger of acknowledged writes
//! - [`lessons`]: the course, stories, puzzles and exercises
//! - [`label!`]: the labels of controls that other texts name
//!
//! `tests/core/imports.rs` checks that the modules in these folders don't import each other in a circle.

pub mod account;
pub mod api;
pub mod archive;
pub mod cluster;
pub mod experiments;
mod labels;
pub mod lessons;
pub mod outcome;
pub mod protocol;
pub mod recording;
pub mod settings;
pub mod tab;
pub mod worker;

pub use self::account::action::{Actor, ClusterAction};
pub use self::account::faults::Faults;
pub use self::api::calls::{CallOptions, Consistency, Written};
pub use self::api::code::Code;
pub use self::api::error::ApiError;
pub use self::api::faults::{
    DiskFault, DiskFaultKind, FaultyLink, Flapping, LinkFault, Place, Stored,
};
pub use self::api::files::{Continued, DiskData, Rest, Restored};
pub use self::api::status::{NodeStatus, Progress, Role, State, Status, Traffic};
pub use self::api::update::{Update, Work};
pub use self::recording::entry::{EntryAt, Step};
pub use self::recording::event::{Event, Recovery};
pub use self::settings::change::Change;
