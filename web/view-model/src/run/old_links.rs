//! Reads the links of the versions up to 8, which can't flap, and the points of versions 7 and 8, which contain such links.

use std::sync::Arc;

use serde::Deserialize;
use tabraft::node::Refused;

use model::api::faults::links_without_flapping;
use model::recording::command::CommandAt;
use model::recording::message::Message;
use model::recording::point::{Detail, Ending, NodeEvent, NodeState, Point, What};
use model::recording::preview::Preview;
use model::recording::turn::{Cause, Turn};
use model::{FaultyLink, NodeStatus};

#[derive(Deserialize)]
pub struct LinksV8(#[serde(deserialize_with = "links_without_flapping")] pub Vec<FaultyLink>);

#[derive(Deserialize)]
pub struct PointV8 {
    node: u64,
    turn: Turn,
    causes: Vec<Cause>,
    #[serde(with = "WhatV8")]
    what: What,
    state: Option<NodeState>,
    checkpoint: Option<Arc<NodeStatus>>,
    detail: Option<Box<Detail>>,
    preview: Option<Arc<Preview>>,
}

#[derive(Deserialize)]
#[serde(remote = "What")]
enum WhatV8 {
    Sent(Message),
    Received(Message),
    Lost(Message),
    Started,
    Ended(Ending),
    Paused,
    Became,
    Appended {
        first: u64,
        replaces: bool,
        commands: Vec<CommandAt>,
    },
    Stored,
    Committed {
        first: u64,
    },
    Gap,
    GapEnd,
    Note(String),
    Changed,
    Wiped,
    Links(#[serde(deserialize_with = "links_without_flapping")] Vec<FaultyLink>),
    Refused(Refused),
    Event(NodeEvent),
}

impl From<PointV8> for Point {
    fn from(old: PointV8) -> Self {
        Self {
            turn: old.turn,
            causes: old.causes,
            state: old.state,
            checkpoint: old.checkpoint,
            detail: old.detail,
            preview: old.preview,
            ..Self::new(0.0, old.node, 0, old.what)
        }
    }
}
