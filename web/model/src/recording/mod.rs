//! What the nodes report about the past, for the diagram, the logs and replays.
//!
//! - [`point`]: one recorded event; [`turn`]: what puts them in order; [`packed_points`]: how they travel between tabs
//! - [`message`]: a recorded message; [`refusal`]: why a node refused it
//! - [`entry`] and [`command`]: an entry of a log, and what it does; [`preview`]: a few keys of a node's data
//! - [`event`]: what has happened, as a sentence; [`telemetry`]: what a node does from moment to moment

pub mod command;
pub mod entry;
pub mod event;
pub mod message;
pub mod packed_points;
pub mod point;
pub mod preview;
pub mod refusal;
pub mod telemetry;
pub mod turn;
