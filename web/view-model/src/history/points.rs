//! The [`Point`]s of all nodes in one order, in which no message arrives before it was sent.

use std::collections::{BTreeMap, VecDeque};

use model::point::{APART_MS, NodeState, Point, What};
use model::{NodeStatus, State};

/// Maximum number of points: enough for 100,000 messages. The oldest are dropped.
pub const POINTS_MAX: usize = 250_000;
/// By how much the clocks of two nodes may differ, in milliseconds.
const SKEW_MS: f64 = 100.0;
/// The page may notice a node's end this many milliseconds after it was started again.
const LATE_MS: f64 = 250.0;
/// How many points are searched for the other end of a message.
const NEAR: usize = 256;
/// How many points are searched for the state of a node.
pub const FAR: usize = 4_096;

/// In order of time. No two have the same time.
#[derive(Debug, Default)]
pub struct Points(pub(crate) VecDeque<Point>);

impl Points {
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Point> + ExactSizeIterator {
        self.0.iter()
    }

    /// How many points there are up to a moment.
    pub fn count_until(&self, at_ms: f64) -> usize {
        self.0.partition_point(|point| point.at_ms <= at_ms)
    }

    /// The points up to a moment, newest first.
    pub fn until(&self, at_ms: f64) -> impl Iterator<Item = &Point> {
        self.0.range(..self.count_until(at_ms)).rev()
    }

    /// Adds what a node has reported. Nodes report at different times and have different clocks,
    /// unless they are simulated: then `is_exact` is true.
    pub fn add(&mut self, mut new: Vec<Point>, is_exact: bool) {
        // Other tabs may send anything.
        new.retain(|point| point.at_ms.is_finite() && point.at_ms >= 0.0);
        let Some(first_ms) = new.iter().map(|point| point.at_ms).reduce(f64::min) else {
            return;
        };
        let kept = self.count_until(first_ms - SKEW_MS.max(LATE_MS));
        let mut tail: Vec<Point> = self.0.drain(kept..).collect();
        for point in new {
            let place = tail.partition_point(|other| other.at_ms <= point.at_ms);
            tail.insert(place, point);
        }
        if !is_exact {
            self.put_causes_first(&mut tail);
        }
        tail.into_iter().for_each(|point| self.push(point));
        self.limit();
    }

    /// Drops the oldest points if there are too many.
    pub fn limit(&mut self) {
        self.0.drain(..self.0.len().saturating_sub(POINTS_MAX));
    }

    /// Adds a point after all others.
    pub fn push(&mut self, mut point: Point) {
        let earliest = self.0.back().map_or(0.0, |last| last.at_ms + APART_MS);
        point.at_ms = point.at_ms.max(earliest);
        self.0.push_back(point);
    }

    fn put_causes_first(&self, tail: &mut [Point]) {
        // What real nodes report never needs more.
        let mut moves = tail.len();
        let mut at = 0;
        while at < tail.len() {
            match self.late_cause(tail, at).filter(|_| moves > 0) {
                Some((cause, with_earlier)) => {
                    let (node, at_ms) = (tail[cause].node, tail[at].at_ms);
                    let mut place = at;
                    for from in at + 1..=cause {
                        if from == cause || with_earlier && tail[from].node == node {
                            tail[place..=from].rotate_right(1);
                            tail[place].at_ms = at_ms;
                            place += 1;
                        }
                    }
                    moves -= 1;
                }
                None => at += 1,
            }
        }
    }

    /// The place of a later point that must come before this one, and whether all earlier points of
    /// its node must, too.
    fn late_cause(&self, tail: &[Point], at: usize) -> Option<(usize, bool)> {
        let point = &tail[at];
        let mut before = tail[..at]
            .iter()
            .rev()
            .chain(self.0.iter().rev())
            .take(NEAR);
        let later = |within_ms: f64, is_cause: &dyn Fn(&Point) -> bool| {
            let mut near = tail[at + 1..]
                .iter()
                .take(NEAR)
                .take_while(|it| it.at_ms < point.at_ms + within_ms);
            near.position(is_cause).map(|found| at + 1 + found)
        };
        match &point.what {
            // They are all alike, so the wrong one could be found.
            What::Received(message) if !message.is_heartbeat() => {
                let is_cause = |it: &Point| matches!(&it.what, What::Sent(sent) if sent == message);
                let cause = later(SKEW_MS, &is_cause)?;
                (!before.any(is_cause)).then_some((cause, true))
            }
            What::Started => {
                let is_end = |it: &Point| it.node == point.node && it.what == What::Ended;
                let cause = later(LATE_MS, &is_end)?;
                // If it has started again by then, or nothing of it is known before, this is a new end.
                let has_run = before.any(|it| it.node == point.node && it.what != What::Started);
                let is_last = !tail[cause..]
                    .iter()
                    .any(|it| it.node == point.node && it.what == What::Started);
                let goes_on = tail[cause..]
                    .iter()
                    .any(|it| it.node == point.node && it.state.is_some());
                (has_run && is_last && goes_on).then_some((cause, false))
            }
            _ => None,
        }
    }

    /// Forgets everything from a moment on.
    pub fn rewind(&mut self, to_ms: f64) {
        self.0
            .truncate(self.0.partition_point(|point| point.at_ms < to_ms));
    }

    /// What the last points up to a moment say about these nodes, and when. Nodes that are in a gap
    /// are left out.
    pub fn states(&self, at_ms: f64, ids: &[u64]) -> BTreeMap<u64, (f64, NodeState)> {
        let (mut found, mut ended, mut open) = (BTreeMap::new(), Vec::new(), ids.to_vec());
        for point in self.until(at_ms).take(FAR) {
            let Some(place) = open.iter().position(|id| *id == point.node) else {
                continue;
            };
            match (&point.what, point.state) {
                (What::Gap, _) => _ = open.swap_remove(place),
                (What::Ended, _) => ended.push((point.node, point.at_ms)),
                (_, Some(state)) => {
                    let end = ended.iter().find(|(node, _)| *node == point.node);
                    let stopped = NodeState {
                        state: State::Stopped,
                        ..state
                    };
                    found.insert(
                        point.node,
                        end.map_or((point.at_ms, state), |(_, ms)| (*ms, stopped)),
                    );
                    open.swap_remove(place);
                }
                (_, None) => {}
            }
            if open.is_empty() {
                break;
            }
        }
        found
    }

    /// When a node ended, if that is its last point up to a moment.
    pub fn ended_ms(&self, node: u64, at_ms: f64) -> Option<f64> {
        let last = self.until(at_ms).take(FAR).find(|it| it.node == node)?;
        (last.what == What::Ended).then_some(last.at_ms)
    }

    /// Whether a node wasn't recording just before a moment.
    pub fn is_in_gap(&self, node: u64, at_ms: f64) -> bool {
        let place = self.0.partition_point(|point| point.at_ms < at_ms);
        let last = self.0.range(..place).rfind(|point| point.node == node);
        last.is_some_and(|point| point.what == What::Gap)
    }

    /// Adds the difference between two statuses of a node that has no points of its own. Its logs
    /// differ from index `first` on.
    pub fn infer(&mut self, at_ms: f64, was: &NodeStatus, is: &NodeStatus, first: u64) {
        let (node, before, after) = (is.id, state_of(was), state_of(is));
        let runs = |it: &NodeState| matches!(it.state, State::Running | State::Paused);
        let mut push = |(what, state)| {
            self.push(Point {
                at_ms,
                node,
                what,
                state: Some(state),
            })
        };
        match (runs(&before), runs(&after)) {
            (true, true) => before.changes(after, first).for_each(push),
            (false, true) => {
                let started = NodeState {
                    state: after.state,
                    ..before
                };
                push((What::Started, started));
                started.changes(after, first).for_each(push);
            }
            (true, false) => self.push(Point::ended(at_ms, node)),
            (false, false) => {}
        }
    }
}

pub fn state_of(node: &NodeStatus) -> NodeState {
    NodeState {
        state: node.state,
        role: node.role,
        term: node.term,
        vote: node.vote,
        last: node.last_index,
        last_term: node.term_at(node.last_index).unwrap_or(0),
        stored: 0,
        commit: node.commit,
    }
}
