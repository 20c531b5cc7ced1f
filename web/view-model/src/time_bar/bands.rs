//! What the bar for time shows of each node: when it led, and what happened to it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::axis::Span;
use crate::history::History;
use crate::history::lanes::Known;
use crate::history::marks::{Mark, MarkKind};
use crate::text::time::FormatTime;
use model::{NodeStatus, Role, State};

/// Bands narrower than this, in percent of the width, are merged into a neighbour.
const NARROW: f64 = 0.2;
/// Marks of a row that are closer than this, in percent of the width, are drawn as one.
const NEAR: f64 = 1.2;

/// The state of a node. Kept runs store it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Phase {
    Leads {
        term: u64,
    },
    /// It is a candidate.
    Asks {
        term: u64,
    },
    /// It asks whether it could win, without raising its term.
    PreVotes,
    Runs,
    Learns,
    Paused,
    Stopped,
    Failed,
}

impl Phase {
    fn from_node(node: &NodeStatus) -> Option<Self> {
        let idle = matches!(node.state, State::Stopped | State::Failed);
        let unheard_of = node.epoch == 0 && node.term == 0 && node.state == State::Stopped;
        if (!node.member && idle) || unheard_of {
            return None;
        }
        Some(Self::new(node.state, node.role, node.term))
    }

    /// `None` if the points say nothing about that.
    fn from_points(known: &Known) -> Option<Self> {
        match known.ending {
            Some(_) => Some(Self::Stopped),
            None => known
                .state
                .map(|(_, node)| Self::new(node.state, node.role, node.term)),
        }
    }

    fn new(state: State, role: Role, term: u64) -> Self {
        match (state, role) {
            (State::Paused, _) => Self::Paused,
            (State::Stopped, _) => Self::Stopped,
            (State::Failed, _) => Self::Failed,
            (State::Running, Role::Leader) => Self::Leads { term },
            (State::Running, Role::Candidate) => Self::Asks { term },
            (State::Running, Role::Precandidate) => Self::PreVotes,
            (State::Running, Role::Learner) => Self::Learns,
            (State::Running, Role::Follower | Role::Unknown) => Self::Runs,
        }
    }
}

/// A time during which something stayed the same, in Unix milliseconds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Stretch<T> {
    pub what: T,
    pub from_ms: f64,
    pub to_ms: f64,
}

impl<T: PartialEq> Stretch<T> {
    /// Joins equal neighbours that touch, and leaves out stretches without a length.
    pub fn joined(stretches: impl Iterator<Item = Self>) -> Vec<Self> {
        let mut joined = Vec::<Self>::new();
        for next in stretches.filter(|next| next.from_ms < next.to_ms) {
            match joined.last_mut() {
                Some(last) if last.to_ms == next.from_ms && last.what == next.what => {
                    last.to_ms = next.to_ms
                }
                _ => joined.push(next),
            }
        }
        joined
    }
}

/// A part of a row, in percent of the width.
#[derive(Clone, Debug, PartialEq)]
pub struct Band<T> {
    pub what: T,
    pub left: f64,
    pub width: f64,
}

/// A mark at its position, or several that are too close to tell apart.
#[derive(Clone, Debug, PartialEq)]
pub struct Placed {
    pub left: f64,
    /// The most serious mark, and its time in milliseconds since the Unix epoch.
    pub kind: MarkKind,
    pub at_ms: f64,
    pub words: String,
}

/// The row of one node. Id 0 stands for events of the cluster as a whole.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Row {
    pub id: u64,
    pub bands: Vec<Band<Phase>>,

    pub marks: Vec<Placed>,
}

/// A row for the cluster and one for each node known in the span, by id.
pub fn rows(history: &History, span: Span, time: FormatTime) -> Vec<Row> {
    let marks = history.all_marks(span.from_ms, span.to_ms);
    let row = |id| {
        // Pauses are drawn as bands.
        let own = marks
            .iter()
            .filter(|mark| mark.node == id && mark.kind != MarkKind::Paused);
        Row {
            id,
            bands: visible(&phases(history, id, span), span),
            marks: placed(own, span, time),
        }
    };
    [0].into_iter()
        .chain(node_ids(history, span))
        .map(row)
        .collect()
}

/// The nodes that are known in a span, ascending.
pub fn node_ids(history: &History, span: Span) -> BTreeSet<u64> {
    let samples = history.between(span.from_ms, span.to_ms);
    let ids = samples.flat_map(|(sample, ..)| sample.nodes.iter().map(|node| node.id));
    ids.filter(|id| *id != 0).collect()
}

/// The states that a node went through. Recorded events give the exact times, and the samples fill the gaps.
pub fn phases(history: &History, id: u64, span: Span) -> Vec<Stretch<Phase>> {
    let lanes = &history.points.lanes;
    let mut phases = Vec::new();
    let mut add = |phase: Option<Phase>, from_ms, to_ms| {
        phases.extend(phase.map(|what| Stretch {
            what,
            from_ms,
            to_ms,
        }));
    };
    for (sample, mut from_ms, to_ms) in history.between(span.from_ms, span.to_ms) {
        let sampled = sample.node(id).and_then(Phase::from_node);
        let known = lanes
            .at(id, from_ms)
            .filter(|known| !known.is_gap && !history.infers_points);
        let sampled_turn = sample.node(id).map(|node| node.as_of.turn);
        // A newer sample counts only where the record of that epoch ends, because it may show the end of an earlier epoch.
        let next_epoch = lanes
            .after(id, from_ms)
            .next()
            .map(|next| next.position.epoch);
        let known = known.filter(|known| {
            Some(known.position) >= sampled_turn || Some(known.position.epoch) == next_epoch
        });
        let mut phase = known.and_then(Phase::from_points).or(sampled);
        for next in lanes
            .after(id, from_ms)
            .take_while(|next| next.at_ms < to_ms)
        {
            let next_phase = Phase::from_points(next).or(sampled);
            if next_phase != phase {
                add(phase, from_ms, next.at_ms);
                (phase, from_ms) = (next_phase, next.at_ms);
            }
        }
        add(phase, from_ms, to_ms);
    }
    Stretch::joined(phases.into_iter())
}

/// A band that is too narrow to see becomes part of the one before it.
fn visible<T: Copy + PartialEq>(phases: &[Stretch<T>], span: Span) -> Vec<Band<T>> {
    let mut bands = Vec::<Band<T>>::new();
    for phase in phases {
        let (left, right) = (span.at(phase.from_ms), span.at(phase.to_ms));
        match bands.last_mut() {
            Some(last)
                if left - (last.left + last.width) < 1e-6
                    && (last.what == phase.what || right - left < NARROW) =>
            {
                last.width = right - last.left;
            }
            _ => bands.push(Band {
                what: phase.what,
                left,
                width: right - left,
            }),
        }
    }
    bands
}

fn placed<'a>(marks: impl Iterator<Item = &'a Mark>, span: Span, time: FormatTime) -> Vec<Placed> {
    let mut places = Vec::<Placed>::new();
    for mark in marks {
        let left = span.at(mark.at_ms);
        let told = format!("{}: {}", time(mark.at_ms), mark.text.trim());
        match places.last_mut() {
            Some(near) if left - near.left < NEAR => {
                if mark.kind > near.kind {
                    (near.left, near.kind, near.at_ms) = (left, mark.kind, mark.at_ms);
                }
                near.words = format!("{} {told}", near.words);
            }
            _ => places.push(Placed {
                left,
                kind: mark.kind,
                at_ms: mark.at_ms,
                words: told,
            }),
        }
    }
    places
}

#[cfg(test)]
mod tests;
