//! What the bar for time shows of each node: when it led, and what happened to it.

use super::axis::Span;
use crate::history::History;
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
        Some(match (node.state, node.role) {
            (State::Paused, _) => Self::Paused,
            (State::Stopped, _) => Self::Stopped,
            (State::Failed, _) => Self::Failed,
            (State::Running, Role::Leader) => Self::Leads { term: node.term },
            (State::Running, Role::Candidate | Role::Precandidate) => {
                Self::Asks { term: node.term }
            }
            (State::Running, Role::Follower | Role::Learner | Role::Unknown) => Self::Runs,
        })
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
    ids.into_iter()
        .map(|id| {
            let phases = held.iter().map(|(sample, from, to)| {
                let phase = sample.node(id).and_then(Phase::from_node);
                (phase, *from, *to)
            });
            let bands = joined(phases, span);
            let own = history
                .marks
                .iter()
                // Pauses are drawn as bands.
                .filter(|m| m.node == id && span.holds(m.at_ms) && m.kind != MarkKind::Paused);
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
