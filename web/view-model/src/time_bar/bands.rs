//! What the bar for time shows of each node: when it led, and what happened to it.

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
/// The state of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    Leads {
        term: u64,
    },
    /// It is a candidate, or asks whether it could win.
    Asks {
        term: u64,
    },
    Runs,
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
            (State::Running, Role::Candidate | Role::Precandidate) => Self::Asks { term },
            (State::Running, Role::Follower | Role::Learner | Role::Unknown) => Self::Runs,
        }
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
    let held: Vec<_> = history.between(span.from_ms, span.to_ms).collect();
    let mut ids: Vec<u64> = held
        .iter()
        .flat_map(|(sample, ..)| sample.nodes.iter().map(|n| n.id))
        .collect();
    ids.push(0);
    ids.sort_unstable();
    ids.dedup();
    let (lanes, marks) = (
        &history.points.lanes,
        history.all_marks(span.from_ms, span.to_ms),
    );
    ids.into_iter()
        .map(|id| {
            let mut phases = Vec::new();
            for &(sample, mut from_ms, to_ms) in &held {
                let sampled = sample.node(id).and_then(Phase::from_node);
                let known = lanes
                    .at(id, from_ms)
                    .filter(|known| !known.is_gap && !history.infers_points);
                let sampled_turn = sample.node(id).map(|node| node.as_of.turn);
                let known = known.filter(|known| Some(known.position) >= sampled_turn);
                let mut phase = known.and_then(Phase::from_points).or(sampled);
                for next in lanes
                    .after(id, from_ms)
                    .take_while(|next| next.at_ms < to_ms)
                {
                    let next_phase = Phase::from_points(next).or(sampled);
                    if next_phase != phase {
                        phases.push((phase, from_ms, next.at_ms));
                        (phase, from_ms) = (next_phase, next.at_ms);
                    }
                }
                phases.push((phase, from_ms, to_ms));
            }
            let bands = joined(phases.into_iter(), span);
            let own = marks
                .iter()
                // Pauses are drawn as bands.
                .filter(|m| m.node == id && m.kind != MarkKind::Paused);
            let marks = placed(own, span, time);

            Row { id, bands, marks }
        })
        .collect()
}

/// Merges equal neighbours into one band. A band that is too narrow to see becomes part of the one
/// before it.
fn joined<T: Copy + PartialEq>(
    parts: impl Iterator<Item = (Option<T>, f64, f64)>,
    span: Span,
) -> Vec<Band<T>> {
    let bands = parts.filter_map(|(what, from_ms, to_ms)| {
        let (left, right) = (span.at(from_ms), span.at(to_ms));
        let what = what.filter(|_| right > left)?;
        let width = right - left;
        Some(Band { what, left, width })
    });
    let same = merged(bands, |a, b| a.what == b.what);
    merged(same.into_iter(), |a, b| {
        a.what == b.what || b.width < NARROW
    })
}

/// Merges each band into the one before it if they touch and `one` returns true.
fn merged<T>(
    bands: impl Iterator<Item = Band<T>>,
    one: impl Fn(&Band<T>, &Band<T>) -> bool,
) -> Vec<Band<T>> {
    let mut merged = Vec::<Band<T>>::new();
    for band in bands {
        match merged.last_mut() {
            Some(last) if band.left - (last.left + last.width) < 1e-6 && one(last, &band) => {
                last.width = band.left + band.width - last.left;
            }
            _ => merged.push(band),
        }
    }
    merged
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
