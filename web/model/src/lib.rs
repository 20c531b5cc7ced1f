//! The types and the logic of the page and its workers. Nothing here needs a browser, so
//! `cargo test` tests it.
//!
//! `window.tabraft` returns these types, and all views draw from them. Their fields have the names
//! of the console API (camelCase in JavaScript). Times are Unix milliseconds.
//!
//! # What pages decide
//!
//! The first two are state machines, like the core's [node](tabraft::node) and
//! [client](tabraft::client). The crate `client` connects them to the browser.
//!
//! - [`membership`]: adds, promotes, removes and replaces members
//! - [`revival`]: starts nodes that have died or failed
//! - [`archive`]: keeps the committed log outside the nodes, and makes new nodes from it
//! - [`ledger`]: what a cluster has acknowledged, kept outside of it
//! - [`measure`]: repeats a fault under writes, and says what it costs
//! - [`load`]: the operations of a load generator, and its results
//! - [`difference`]: what a copy to or from etcd must write
//! - [`host`]: what a worker keeps beside its node
//!
//! # What pages know
//!
//! - [`cluster`]: which nodes run, who leads, and why a call can't succeed
//! - [`status`]: the cluster and its nodes; [`entry`]: one entry of their logs
//! - [`inside`]: what a node has in memory and on disk
//! - [`event`]: what has happened; [`telemetry`]: what a node does from moment to moment
//! - [`calls`]: reads and writes; [`error`] and [`code`]: why they and other calls fail
//! - [`faults`]: faults of links and disks; [`speed`]: speed tests; [`files`]: restored backups
//! - [`point`] and [`message`]: the record of what has happened; [`turn`]: what puts it in order
//! - [`reset`]: deleting everything
//! - [`settings`]: URL parameters; [`change`]: the settings that can change while the cluster runs
//! - [`activity`]: measurements, experiments and loads, and which of them may run together
//! - [`update`]: what views are told when something changes
//!
//! # How pages and workers talk
//!
//! - [`names`]: the channels and locks by which tabs find each other; [`storage_keys`]: the keys of web storage
//! - [`protocol`]: the messages between pages and workers, and between tabs
//! - [`simulated`]: the messages between a page and its simulated cluster
//! - [`merged`]: combines changes that several tabs make at the same time
//! - [`report`]: a node's report in the words of the console API

pub mod activity;
pub mod archive;
pub mod calls;
pub mod change;
pub mod cluster;
pub mod code;
pub mod command;
pub mod course;
pub mod difference;
pub mod entry;
pub mod error;
pub mod event;
pub mod faults;
pub mod files;
pub mod host;
pub mod inside;
pub mod ledger;
pub mod load;
pub mod logs;
pub mod measure;
pub mod membership;
pub mod merged;
pub mod message;
pub mod names;
pub mod notice;
mod packed_points;
pub mod point;
pub mod preview;
pub mod protocol;
pub mod puzzle;
pub mod refusal;
pub mod report;
pub mod reset;
pub mod revival;
pub mod set_up;
pub mod settings;
pub mod simulated;
pub mod speed;
pub mod status;
pub mod storage_keys;
pub mod story;
pub mod telemetry;
pub mod turn;
pub mod update;
pub mod windows;

pub use self::calls::{CallOptions, Consistency, Written};
pub use self::change::Change;
pub use self::code::Code;
pub use self::entry::{EntryAt, Step};
pub use self::error::ApiError;
pub use self::event::{Event, Recovery};
pub use self::faults::{DiskFault, DiskFaultKind, FaultyLink, LinkFault, Place, Stored};
pub use self::files::{Continued, Restored};
pub use self::status::{NodeStatus, Progress, Role, State, Status, Traffic};
pub use self::update::{Update, Work};
