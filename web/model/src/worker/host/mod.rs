//! What the host of a node keeps and works out besides the node itself.
//!
//! - [`backlog`]: the inputs of a paused node; [`budget`]: the limit of such a queue
//! - [`recorder`]: its messages and changes, for the diagram
//! - [`snapshot_interval`]: how long to wait between snapshots of many keys

pub mod backlog;
pub mod budget;
pub mod recorder;
pub mod snapshot_interval;
