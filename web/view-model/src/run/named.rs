//! The parts of a recording that are stored as JSON. Their fields have names and defaults, so that a later build can add one
//! without keeping a copy of the old types.

use serde::{Deserialize, Deserializer, Serialize};
use serde_json::value::RawValue;
use tabraft::frame::FrameError;

use crate::history::writes::Observations;
use model::account::list::ActionList;

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Named {
    #[serde(deserialize_with = "unless_invalid")]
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

/// Another tab may have reported an action with a number that JSON can't hold. That must not cost the whole recording.
fn unless_invalid<'de, D: Deserializer<'de>>(from: D) -> Result<ActionList, D::Error> {
    let json = <&RawValue>::deserialize(from)?;
    Ok(serde_json::from_str(json.get()).unwrap_or_default())
}

#[test]
fn invalid_actions_and_unknown_fields_cost_nothing_else() {
    let json = r#"{"actions": {"dropped_ms": null}, "later": 1, "has_writes_of_all_tabs": true}"#;
    assert!(Named::decode(json).is_ok_and(|named| named.has_writes_of_all_tabs));
}
