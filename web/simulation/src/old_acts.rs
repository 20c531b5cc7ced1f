//! Reads the acts of saved simulations up to version 5.

use serde::{Deserialize, Deserializer};
use tabraft::sim::agenda::EventId;
use tabraft::sim::meddling::Meddling;
use tabraft::wire::NodeId;

use super::recording::Act;
use model::FaultyLink;
use model::api::faults::links_without_flapping;
use model::protocol::messages::NodeCall;
use model::settings::change::{Conditions, Live};

#[derive(Deserialize)]
pub struct ActV5(#[serde(with = "Variants")] pub Act);

#[derive(Deserialize)]
#[serde(remote = "Act")]
enum Variants {
    Send {
        to: NodeId,
        envelope: Vec<u8>,
    },
    Call(NodeId, NodeCall),
    Inform(
        Live,
        #[serde(deserialize_with = "links_without_flapping")] Vec<FaultyLink>,
    ),
    Meddle(EventId, Meddling),
    ExpireTimer(NodeId),
    Conditions(#[serde(deserialize_with = "conditions")] Conditions),
}

/// Leaders of those builds always handed over on a disk that hung.
fn conditions<'de, D: Deserializer<'de>>(from: D) -> Result<Conditions, D::Error> {
    let (rules, tick_ms) = Deserialize::deserialize(from)?;
    Ok(Conditions {
        rules,
        tick_ms,
        disk_handover: true,
    })
}
