//! Reads the points of version 6. Up to that version, some facts were saved only as words.

use std::sync::Arc;

use serde::{Deserialize, Deserializer};
use tabraft::node::Refused;

use super::old_versions::NodeV4;
use model::FaultyLink;
use model::api::faults::links_without_flapping;
use model::recording::command::CommandAt;
use model::recording::message::{Fields, Message, MessageKind, Operation};
use model::recording::point::{Ending, NodeEvent, NodeState, Point, What};
use model::recording::turn::{Cause, Stamp, Turn};

#[derive(Deserialize)]
pub struct PointV6 {
    node: u64,
    turn: Turn,
    causes: Vec<Cause>,
    #[serde(with = "WhatV6")]
    what: What,
    state: Option<NodeState>,
    checkpoint: Option<NodeV4>,
}

#[derive(Deserialize)]
#[serde(remote = "What")]
enum WhatV6 {
    Sent(#[serde(with = "MessageV6")] Message),
    Received(#[serde(with = "MessageV6")] Message),
    Lost(#[serde(with = "MessageV6")] Message),
    Started,
    Ended(Ending),
    Paused,
    Became,
    Appended {
        first: u64,
        replaces: bool,
        #[serde(with = "super::old_commands")]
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
}

#[derive(Deserialize)]
#[serde(remote = "Message")]
struct MessageV6 {
    from: u64,
    to: u64,
    kind: MessageKind,
    agrees: Option<bool>,
    term: u64,
    entries: (u64, u64),
    label: String,
    sent: Stamp,
    request: u64,
    #[serde(deserialize_with = "fields")]
    fields: Option<Fields>,
    #[serde(skip)]
    operation: Option<Operation>,
}

/// The fields end with a flag for campaigns that ignore leases. It doesn't say why they began.
fn fields<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Fields>, D::Error> {
    Ok(Option::<(Fields, bool)>::deserialize(from)?.map(|(fields, _)| fields))
}

impl From<PointV6> for Point {
    fn from(old: PointV6) -> Self {
        Self {
            turn: old.turn,
            causes: old.causes,
            state: old.state,
            checkpoint: old.checkpoint.map(|node| Arc::new(node.into())),
            ..Self::new(0.0, old.node, 0, with_facts(old.what))
        }
    }
}

/// Adds the facts that a label or a note has.
pub fn with_facts(mut what: What) -> What {
    match &mut what {
        What::Note(sentence) => return event(sentence).map_or(what, What::Event),
        What::Sent(message) | What::Received(message) | What::Lost(message)
            if message.is_request(MessageKind::Client) =>
        {
            message.operation = match message.label.split(' ').next() {
                Some("put" | "delete" | "swap") => Some(Operation::Write),
                Some("get") => Some(Operation::Get),
                Some("new") => Some(Operation::OpenSession),
                Some("change") => Some(Operation::ChangeMembers),
                _ => None,
            };
        }
        _ => {}
    }
    what
}

fn event(sentence: &str) -> Option<NodeEvent> {
    let (_, does) = sentence.strip_prefix("Node ")?.split_once(' ')?;
    if let Some(rest) = does.strip_prefix("has read entries from node ") {
        let leader = rest.split_once('\'')?.0.parse().ok()?;
        return Some(NodeEvent::Salvaged { leader });
    }
    let (does, index) = does.strip_suffix('.')?.split_once(" at index ")?;
    let index = index.parse().ok()?;
    match does {
        "takes a snapshot" => Some(NodeEvent::SnapshotTaken { index }),
        "installs the leader's snapshot" => Some(NodeEvent::SnapshotInstalled { index }),
        "applies the change of members" => Some(NodeEvent::MembersChanged { index }),
        "learns of its removal" => Some(NodeEvent::Removed { index }),
        _ => None,
    }
}

#[test]
fn old_notes_become_events() {
    let notes = [
        "Node 2 has read entries from node 13's disk (salvage).",
        "Node 2 takes a snapshot at index 40.",
        "Scenario: node 1 crashes.",
    ];
    assert_eq!(
        notes.map(event),
        [
            Some(NodeEvent::Salvaged { leader: 13 }),
            Some(NodeEvent::SnapshotTaken { index: 40 }),
            None
        ]
    );
}
