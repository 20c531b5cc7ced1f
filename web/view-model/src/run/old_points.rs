//! Makes a record from a run that an older build saved. Its points have only times, or there are
//! none, and its marks say why nodes have ended.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Deserialize;

use super::old_commands::CommandsV5;
use crate::history::History;
use crate::history::marks::MarkKind;
use model::recording::message::{Fields, Message, MessageKind, Operation};
use model::recording::point::{Ending, NodeState, Point, What};
use model::recording::turn::Stamp;
use model::{NodeStatus, Role, State};

#[derive(Deserialize)]
pub struct PointV5 {
    at_ms: f64,
    node: u64,
    what: WhatV5,
    state: Option<StateV5>,
}

#[derive(Deserialize)]
enum WhatV5 {
    Sent(#[serde(with = "MessageFields")] Message),
    Received(#[serde(with = "MessageFields")] Message),
    Lost(#[serde(with = "MessageFields")] Message),
    Started,
    Ended,
    Paused,
    Became,
    Appended(u64, bool, CommandsV5),
    Stored,
    Committed(u64),
    Gap,
    GapEnd,
    Note(String),
}

#[derive(Deserialize)]
#[serde(remote = "Message")]
struct MessageFields {
    from: u64,
    to: u64,
    kind: MessageKind,
    agrees: Option<bool>,
    term: u64,
    entries: (u64, u64),
    label: String,
    #[serde(skip)]
    sent: Stamp,
    #[serde(skip)]
    request: u64,
    #[serde(skip)]
    fields: Option<Fields>,
    #[serde(skip)]
    operation: Option<Operation>,
}

#[derive(Deserialize)]
struct StateV5(#[serde(with = "StateFields")] NodeState);

#[derive(Deserialize)]
#[serde(remote = "NodeState")]
struct StateFields {
    state: State,
    role: Role,
    term: u64,
    vote: u64,
    last: u64,
    last_term: u64,
    stored: u64,
    commit: u64,
    #[serde(skip)]
    leader: u64,
    #[serde(skip)]
    applied: u64,
    #[serde(skip)]
    keys: u64,
    #[serde(skip)]
    digest: u64,
}

impl From<PointV5> for Point {
    fn from(old: PointV5) -> Self {
        let what = match old.what {
            WhatV5::Sent(message) => What::Sent(message),
            WhatV5::Received(message) => What::Received(message),
            WhatV5::Lost(message) => What::Lost(message),
            WhatV5::Started => What::Started,
            WhatV5::Ended => What::Ended(Ending::Unknown),
            WhatV5::Paused => What::Paused,
            WhatV5::Became => What::Became,
            WhatV5::Appended(first, replaces, CommandsV5(commands)) => What::Appended {
                first,
                replaces,
                commands,
            },
            WhatV5::Stored => What::Stored,
            WhatV5::Committed(first) => What::Committed { first },
            WhatV5::Gap => What::Gap,
            WhatV5::GapEnd => What::GapEnd,
            WhatV5::Note(text) => What::Note(text),
        };
        let state = old.state.map(|StateV5(state)| NodeState {
            applied: state.commit,
            ..state
        });
        Self {
            state,
            ..Self::new(old.at_ms, old.node, 0, super::old_facts::with_facts(what))
        }
    }
}

/// Adds to the points what only the samples and the marks of an older run say.
pub fn upgrade(history: &mut History) {
    let mut points = Vec::from(history.points.rewind(0.0));
    set_endings(history, &mut points);
    let mut leaders = BTreeMap::new();
    for mut point in points {
        let before = history.points.lanes.at(point.node, f64::INFINITY);
        if point.is_end() && before.is_some_and(|known| known.ending.is_some()) {
            continue;
        }
        if let Some(state) = point.state.as_mut().filter(|_| !history.infers_points) {
            leaders.extend((state.role == Role::Leader).then_some((state.term, point.node)));
            state.leader = leaders.get(&state.term).copied().unwrap_or(0);
            let before = before.and_then(|known| known.state);
            if before.is_none_or(|(_, before)| before.last_term != state.last_term) {
                point.checkpoint =
                    checkpoint(history, point.node, state, point.at_ms).map(Arc::new);
            }
        }
        history.points.push(point);
    }
    if !history.infers_points {
        place_samples(history);
    }
}

/// Moves the reasons for ends from the marks to the nearest ends. The points have marks of their own.
fn set_endings(history: &mut History, points: &mut [Point]) {
    // Several may have reported one end. Only the first report is kept.
    let mut has_ended = BTreeMap::new();
    let mut ends: Vec<&mut Point> = points
        .iter_mut()
        .filter(|point| point.is_end() || point.state.is_some())
        .filter(|point| {
            has_ended.insert(point.node, point.is_end()) != Some(true) && point.is_end()
        })
        .collect();
    history.marks.0.retain(|mark| {
        let ending = match mark.kind {
            MarkKind::Crashed => Ending::Crashed,
            MarkKind::TabClosed => Ending::TabClosed,
            kind => {
                return !matches!(
                    kind,
                    MarkKind::Started | MarkKind::Paused | MarkKind::Stopped
                );
            }
        };
        let own = ends.iter_mut().filter(|end| end.node == mark.node);
        let nearest = own.min_by_key(|end| (end.at_ms - mark.at_ms).abs() as u64);
        match nearest.map(|end| &mut end.what) {
            Some(What::Ended(known)) if *known == Ending::Unknown => *known = ending,
            _ => return true,
        }
        ending == Ending::TabClosed
    });
}

/// A node's status with the terms of its log. Logs are the same up to an entry that they share.
fn checkpoint(history: &History, id: u64, state: &NodeState, at_ms: f64) -> Option<NodeStatus> {
    /// How many samples are searched.
    const SEARCHED: usize = 8;
    let later = history.between(at_ms, f64::INFINITY).take(SEARCHED);
    let nodes: Vec<_> = later.flat_map(|(sample, ..)| &sample.nodes).collect();
    let same = nodes
        .iter()
        .find(|node| node.term_at(state.last) == Some(state.last_term))?;
    let own = nodes.iter().find(|node| node.id == id && node.epoch > 0)?;
    // Without epochs, only the samples can say in which tab it runs.
    Some(NodeStatus {
        terms: same.terms.clone(),
        tab: String::new(),
        ..NodeStatus::clone(own)
    })
}

/// Gives a status the place of its sample if it agrees with the points, or if they have a gap.
fn place_samples(history: &mut History) {
    let progress = |state: NodeState| (state.role, state.term, state.last, state.commit);
    for sample in &mut history.samples {
        for node in &mut sample.nodes {
            let known = history.points.lanes.at(node.id, sample.at_ms);
            let state = known
                .filter(|known| !known.is_gap)
                .and_then(|known| known.state);
            if state.is_none_or(|(_, state)| progress(state) == progress(node.as_ref().into())) {
                Arc::make_mut(node).as_of.turn.stamp = Stamp::from_ms(sample.at_ms);
            }
        }
    }
}
