//! What the host of a node keeps and works out besides the node itself.
//!
//! - [`backlog`]: the inputs of a paused node; [`budget`]: the limit of such a queue
//! - [`steps`]: when each entry went through the steps of a write; [`entry`]: an entry in words
//! - [`effect`]: which writes of the log have an effect
//! - [`recorder`]: its messages and changes, for the diagram
//! - [`snapshot_interval`]: how long to wait between snapshots of many keys

pub mod backlog;
pub mod budget;
pub mod effect;
pub mod entry;
pub mod recorder;
pub mod snapshot_interval;
pub mod steps;
