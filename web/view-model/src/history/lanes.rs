//! The fold over the record: what is known of each node, and of the links, after each point.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use model::recording::message::CLIENT;
use model::recording::point::{Ending, NodeState, Point, What};
use model::recording::turn::Turn;
use model::{FaultyLink, NodeStatus};

/// The most nodes that get a lane. Files and other tabs may name any number of them.
pub const NODES_MAX: usize = 1_024;
/// With more lanes than this, those of nodes that ended before the record begins are dropped.
const ENDED_KEPT: usize = 64;

/// What the points up to a moment say about a node.
#[derive(Clone, Debug, Default)]
pub struct Known {
    /// The time and the position of the last of these points.
    pub at_ms: f64,
    pub position: Turn,
    /// The last state and the last checkpoint of this epoch, each with its turn.
    pub state: Option<(Turn, NodeState)>,
    pub checkpoint: Option<(Turn, Arc<NodeStatus>)>,
    /// Whether what it does now isn't recorded.
    pub is_gap: bool,
    /// Why it doesn't run.
    pub ending: Option<Ending>,
    pub is_wiped: bool,
}

#[derive(Debug, Default)]
pub struct Lanes {
    nodes: BTreeMap<u64, VecDeque<Known>>,
    links: VecDeque<(f64, Arc<[FaultyLink]>)>,
}

impl Lanes {
    pub(super) fn apply(&mut self, point: &Point) {
        match &point.what {
            What::Links(links) => self.links.push_back((point.at_ms, links[..].into())),
            What::Gap if point.node == CLIENT => {
                for lane in self.nodes.values_mut() {
                    let Some(mut known) = lane.back().filter(|known| !known.is_gap).cloned() else {
                        continue;
                    };
                    known.position.stamp = known.position.stamp.max(point.turn.stamp);
                    (known.at_ms, known.is_gap) = (point.at_ms, true);
                    lane.push_back(known);
                }
            }
            What::Ended(_) | What::Wiped | What::Gap => self.apply_to_node(point),
            _ if point.state.is_some() => self.apply_to_node(point),
            _ => {}
        }
    }

    fn apply_to_node(&mut self, point: &Point) {
        if self.nodes.len() >= NODES_MAX && !self.nodes.contains_key(&point.node) {
            return;
        }
        let lane = self.nodes.entry(point.node).or_default();
        let is_wiped = point.what == What::Wiped;
        let before = lane
            .back()
            .filter(|known| known.position.epoch == point.turn.epoch);
        let before = before.cloned().unwrap_or_default();
        let checkpoint = point.checkpoint.clone().map(|status| (point.turn, status));
        lane.push_back(Known {
            at_ms: point.at_ms,
            position: point.position(),
            state: point
                .state
                .map(|state| (point.turn, state))
                .or(before.state),
            checkpoint: checkpoint.or(before.checkpoint),
            is_gap: point.what == What::Gap,
            ending: match point.what {
                What::Ended(ending) => Some(ending),
                _ => is_wiped.then(|| before.ending.unwrap_or(Ending::Unknown)),
            },
            is_wiped,
        });
    }

    /// The nodes that have points.
    pub fn ids(&self) -> impl Iterator<Item = u64> {
        self.nodes.keys().copied()
    }

    /// What is known of a node at a moment.
    pub fn at(&self, node: u64, at_ms: f64) -> Option<&Known> {
        let lane = self.nodes.get(&node)?;
        lane.get(
            lane.partition_point(|known| known.at_ms <= at_ms)
                .checked_sub(1)?,
        )
    }

    /// What becomes known of a node after a moment.
    pub fn after(&self, node: u64, at_ms: f64) -> impl Iterator<Item = &Known> {
        let lane = self.nodes.get(&node).into_iter();
        lane.flat_map(move |lane| lane.range(lane.partition_point(|known| known.at_ms <= at_ms)..))
    }

    /// Points that say what is known at a moment. A record that lacks its beginning starts with them.
    pub fn restate(&self, at_ms: f64) -> Vec<Point> {
        let mut points = Vec::new();
        for (id, known) in self.ids().filter_map(|id| Some((id, self.at(id, at_ms)?))) {
            let point = |at_ms, what| Point::new(at_ms, id, known.position.epoch, what);
            points.extend(known.state.map(|(turn, state)| Point {
                state: Some(state),
                checkpoint: known.checkpoint.clone().map(|(_, status)| status),
                ..point(
                    turn.stamp.ms(),
                    if known.is_gap {
                        What::Gap
                    } else {
                        What::Changed
                    },
                )
            }));
            points.extend(
                known
                    .ending
                    .map(|ending| point(known.at_ms, What::Ended(ending))),
            );
            points.extend(known.is_wiped.then(|| point(known.at_ms, What::Wiped)));
        }
        let links = self.links.iter().rfind(|(since_ms, _)| *since_ms <= at_ms);
        points.extend(links.map(|(since_ms, links)| {
            Point::new(*since_ms, CLIENT, 0, What::Links(links.to_vec()))
        }));
        points
    }

    /// The faulty links at a moment, if they have changed before it.
    pub(super) fn links_at(&self, at_ms: f64) -> Option<&Arc<[FaultyLink]>> {
        let later = self
            .links
            .partition_point(|(since_ms, _)| *since_ms <= at_ms);
        self.links
            .get(later.checked_sub(1)?)
            .map(|(_, links)| links)
    }

    /// When the faulty links changed between two moments.
    pub fn link_changes_ms(&self, from_ms: f64, to_ms: f64) -> impl Iterator<Item = f64> {
        let first = self.links.partition_point(|(at_ms, _)| *at_ms <= from_ms);
        let later = self.links.range(first..).map(|(at_ms, _)| *at_ms);
        later.take_while(move |at_ms| *at_ms < to_ms)
    }

    /// The last epoch of a node, unless it is known to have ended.
    pub fn running_epoch(&self, node: u64) -> Option<u64> {
        let last = self.nodes.get(&node)?.back()?;
        last.ending.is_none().then_some(last.position.epoch)
    }

    /// The name of the tab in which a node runs, if this is its last epoch.
    pub(super) fn tab_of(&self, node: u64, epoch: u64) -> Option<&str> {
        let (turn, status) = self.nodes.get(&node)?.back()?.checkpoint.as_ref()?;
        (turn.epoch == epoch && !status.tab.is_empty()).then_some(&status.tab)
    }

    /// The first moment at which any node is known to have ended with the tab of this node's epoch, or infinity.
    pub(super) fn tab_end_ms(&self, node: u64, epoch: u64) -> f64 {
        let tab = self.tab_of(node, epoch);
        let ends_ms = self.nodes.iter().filter_map(|(id, lane)| {
            let last = lane.back()?;
            let is_there = tab.is_some() && self.tab_of(*id, last.position.epoch) == tab;
            (is_there && last.ending == Some(Ending::TabClosed)).then_some(last.at_ms)
        });
        ends_ms.fold(f64::INFINITY, f64::min)
    }

    /// The first moment at which an epoch is known to be over, or infinity.
    pub(super) fn end_ms(&self, node: u64, epoch: u64) -> f64 {
        let over = self.nodes.get(&node).and_then(|lane| {
            lane.get(lane.partition_point(|known| known.position < Turn::end_of(epoch)))
        });
        over.map_or(f64::INFINITY, |known| known.at_ms)
    }

    /// Whether a wiped node counts its epochs from the beginning, because its database was deleted.
    pub(super) fn begins_anew(&self, point: &Point) -> bool {
        let is_reused = |last: &Known| last.is_wiped && point.turn.epoch <= last.position.epoch;
        point.what == What::Started
            && point.state.is_some_and(|state| state.last == 0)
            && self.at(point.node, f64::INFINITY).is_some_and(is_reused)
    }

    pub(super) fn forget(&mut self, node: u64) {
        self.nodes.remove(&node);
    }

    /// Forgets everything from a moment on.
    pub(super) fn rewind(&mut self, to_ms: f64) {
        for lane in self.nodes.values_mut() {
            while lane.pop_back_if(|known| known.at_ms >= to_ms).is_some() {}
        }
        while self
            .links
            .pop_back_if(|(at_ms, _)| *at_ms >= to_ms)
            .is_some()
        {}
    }

    /// Keeps only what is still true at a moment, and what follows.
    pub(super) fn forget_before(&mut self, at_ms: f64) {
        for lane in self.nodes.values_mut() {
            while lane.get(1).is_some_and(|next| next.at_ms <= at_ms) {
                lane.pop_front();
            }
        }
        // Each restore from the archive brings new ids.
        let mut excess = self.nodes.len().saturating_sub(ENDED_KEPT);
        self.nodes.retain(|_, lane| {
            let is_dropped = excess > 0
                && lane
                    .back()
                    .is_some_and(|last| last.ending.is_some() && last.at_ms < at_ms);
            excess -= usize::from(is_dropped);
            !is_dropped
        });
        while self
            .links
            .get(1)
            .is_some_and(|(next_ms, _)| *next_ms <= at_ms)
        {
            self.links.pop_front();
        }
    }
}
