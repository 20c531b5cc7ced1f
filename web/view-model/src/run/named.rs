//! The parts of a recording that are stored as JSON. Their fields have names and defaults, so that a later build can add one
//! without keeping a copy of the old types.

use serde::{Deserialize, Serialize};
use tabraft::frame::FrameError;

use crate::history::writes::Observations;
use model::account::list::ActionList;

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Named {
    pub actions: ActionList,
    pub observations: Observations,
    pub has_writes_of_all_tabs: bool,
}

impl Named {
    pub fn encode(&self) -> String {
        serde_json::to_string(self).expect("all keys are strings")
    }

    pub fn decode(json: &str) -> Result<Self, FrameError> {
        serde_json::from_str(json).map_err(|_| FrameError::Contents)
    }
}
