//! What a measurement must put back, even if its tab ends. It is stored before the change is made.

use serde::{Deserialize, Serialize};

use crate::FaultyLink;
use crate::experiments::fault::Fault;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Undo {
    /// The current trial's node, and its fault.
    pub fault: Option<(u64, Fault)>,
    /// The directions that this fault cuts, as they were before.
    pub links: Vec<FaultyLink>,
    /// Whether *Keep writing* was on.
    pub counter: bool,
    /// Of the keys to delete.
    pub prefixes: Vec<String>,
}
