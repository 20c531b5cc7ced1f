//! What `window.tabraft` takes and returns, and what views are told.
//!
//! - [`status`]: the cluster and its nodes; [`faults`]: faults of links and disks
//! - [`calls`]: reads and writes; [`error`] and [`code`]: why they and other calls fail
//! - [`speed`]: speed tests; [`files`]: restored backups; [`reset`]: deleting everything
//! - [`update`]: what views are told when something changes; [`notice`]: a message above the views

pub mod calls;
pub mod code;
pub mod error;
pub mod faults;
pub mod files;
pub mod notice;
pub mod reset;
pub mod speed;
pub mod status;
pub mod update;
