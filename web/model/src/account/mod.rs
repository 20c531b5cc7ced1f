//! The one account of an experiment that all tabs share: what was done to the cluster, and what that cost.
//!
//! - [`action`]: what somebody can do to a cluster
//! - [`faults`]: what is wrong with it, and which actions cause or repair that
//! - [`list`]: what was done, in any tab
//! - [`write_log`]: what a tab reports about its writes, with [`write_group`]s for their latencies

pub mod action;
pub mod faults;
pub mod list;
pub mod write_group;
pub mod write_log;
