//! The types and the logic of the page and its workers. Nothing here needs a browser, so
//! `cargo test` tests it.
//!
//! `window.tabraft` returns these types, and all views draw from them. Their fields have the names
//! of the console API (camelCase in JavaScript). Times are Unix milliseconds.
//!
//! # What pages know
//!
//! - [`status`]: the cluster and its nodes; [`entry`]: one entry of their logs
//! - [`event`]: what has happened; [`activity`]: what a node does from moment to moment
//! - [`calls`]: reads and writes; [`error`] and [`code`]: why they and other calls fail
//! - [`faults`]: faults of links and disks; [`speed`]: speed tests; [`files`]: restored backups
//! - [`load`]: generated load; [`reset`]: deleting everything
//! - [`settings`]: URL parameters; [`change`]: the settings that can change while the cluster runs
//! - [`update`]: what views are told when something changes
//!
//! # How pages and workers talk
//!
//! - [`names`]: the channels and locks by which tabs find each other
//! - [`protocol`]: the messages between pages and workers, and between tabs
//! - [`simulated`]: the messages between a page and its simulated cluster
//! - [`merged`]: combines changes that several tabs make at the same time
//! - [`report`]: a node's report in the words of the console API

pub mod activity;
pub mod calls;
pub mod change;
pub mod code;
pub mod entry;
pub mod error;
pub mod event;
pub mod faults;
pub mod files;
pub mod load;
pub mod merged;
pub mod names;
pub mod protocol;
pub mod report;
pub mod reset;
pub mod settings;
pub mod simulated;
pub mod speed;
pub mod status;
pub mod update;

pub use self::calls::{Call, Consistency, Written};
pub use self::change::Change;
pub use self::code::Code;
pub use self::entry::{EntryAt, Step};
pub use self::error::ApiError;
pub use self::event::{Event, Recovery};
pub use self::faults::{DiskFault, FaultyLink, LinkFault, Place, Stored};
pub use self::files::{Continued, Restored};
pub use self::status::{NodeStatus, Progress, Role, State, Status, Traffic, is_lost_disk};
pub use self::update::{Update, Work};
