//! The record: the [`Point`]s of all nodes in one order, in which each comes after its causes.
//!
//! Reports may arrive late and in any order. Their [turns](model::recording::turn) say where they belong.

use std::collections::{BTreeMap, VecDeque};

use super::lanes::{Lanes, NODES_MAX};
use model::NodeStatus;
use model::recording::message::{CLIENT, Message, MessageKind};
use model::recording::point::{APART_MS, Ending, NodeState, Point, What};
use model::recording::turn::{Stamp, Turn};

/// Maximum number of points: enough for 100,000 messages. The oldest are dropped.
pub const POINTS_MAX: usize = 250_000;
/// The same while nodes die again and again. Each start may record many points, some with a whole status.
pub const POINTS_WHILE_DYING: usize = 20_000;
/// How many points are searched for the get that a round of heartbeats confirms.
const ROUND_POINTS: usize = 64;

#[derive(Debug, Default)]
pub struct Points {
    /// Their times ascend, so a time names one point.
    all: VecDeque<Point>,
    pub lanes: Lanes,
    /// The earliest moment at which a point was added or removed since [`Self::take_changed_ms`].
    changed_ms: Option<f64>,
    /// The time of the last point that was dropped to make room.
    dropped_ms: Option<f64>,
}

impl Points {
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Point> + ExactSizeIterator {
        self.all.iter()
    }

    /// The time of the last point, or 0.
    pub fn last_ms(&self) -> f64 {
        self.all.back().map_or(0.0, |last| last.at_ms)
    }

    /// From which moment on the points have changed since the last call. Dropping the oldest ones doesn't count.
    pub fn take_changed_ms(&mut self) -> Option<f64> {
        self.changed_ms.take()
    }

    fn note_change(&mut self, at_ms: f64) {
        self.changed_ms = Some(self.changed_ms.map_or(at_ms, |known| known.min(at_ms)));
    }

    /// Up to which moment points were dropped to make room, or minus infinity.
    pub fn dropped_ms(&self) -> f64 {
        self.dropped_ms.unwrap_or(f64::NEG_INFINITY)
    }

    /// How many points there are up to a moment.
    pub fn count_until(&self, at_ms: f64) -> usize {
        self.all.partition_point(|point| point.at_ms <= at_ms)
    }

    /// The points up to a moment, newest first.
    pub fn until(&self, at_ms: f64) -> impl Iterator<Item = &Point> {
        self.all.range(..self.count_until(at_ms)).rev()
    }

    /// The points after a moment.
    pub fn after(&self, at_ms: f64) -> impl Iterator<Item = &Point> {
        self.all.range(self.count_until(at_ms)..)
    }

    /// The moment at which a node has finished the turn that has this time as its stamp.
    pub fn end_of_turn(&self, node: u64, stamp_ms: f64) -> f64 {
        let own = self.after(stamp_ms).filter(|point| point.node == node);
        let last = own
            .take_while(|point| point.turn.stamp.ms() <= stamp_ms)
            .last();
        last.map_or(stamp_ms, |point| point.at_ms)
    }

    /// Adds what somebody has reported.
    pub fn add(&mut self, mut new: Vec<Point>) {
        // Other tabs may send anything.
        new.retain(|point| point.turn.stamp < Stamp::MAX);
        let mut from_ms = f64::INFINITY;
        for point in &new {
            if self.lanes.begins_anew(point) {
                self.all.retain(|old| old.node != point.node);
                self.lanes.forget(point.node);
            }
            let end_ms = self.lanes.end_ms(point.node, point.turn.epoch);
            from_ms = from_ms.min(end_ms).min(point.turn.stamp.ms());
            if point.is_tab_end() {
                from_ms = from_ms.min(self.lanes.tab_end_ms(point.node, point.turn.epoch));
            }
        }
        let mut queues = Queues::default();
        for point in self.rewind(from_ms).into_iter().chain(new) {
            queues.insert(point);
        }
        while let Some(mut point) = queues.pop() {
            point.at_ms = point.turn.stamp.ms();
            // A node can be started again before anybody has reported its end.
            if let Some(epoch) = self.lanes.running_epoch(point.node)
                && epoch < point.turn.epoch
            {
                self.push(Point::new(
                    point.at_ms,
                    point.node,
                    epoch,
                    What::Ended(Ending::Unknown),
                ));
            }
            let others = queues.pop_ends_with(&point, &self.lanes);
            self.push(point);
            others.into_iter().for_each(|end| self.push(end));
        }
        self.limit();
    }

    /// Drops the oldest points if there are too many.
    pub fn limit(&mut self) {
        self.keep_newest(POINTS_MAX);
    }

    pub fn keep_newest(&mut self, count: usize) {
        if self.all.len() > count {
            let last = self.all.drain(..self.all.len() - count).next_back();
            self.dropped_ms = last.map(|point| point.at_ms);
            self.lanes.forget_before(self.all[0].at_ms);
        }
    }

    /// Adds a point after all others.
    pub fn push(&mut self, mut point: Point) {
        point.at_ms = point.at_ms.max(self.last_ms() + APART_MS);
        point.is_routine = match &point.what {
            What::Links(links) => {
                **links
                    == *self
                        .lanes
                        .links_at(f64::INFINITY)
                        .cloned()
                        .unwrap_or_default()
            }
            _ => point
                .message()
                .is_some_and(|message| self.is_routine(point.node, message)),
        };
        // No moment lies between the ends of a tab's nodes.
        let together = self
            .all
            .iter()
            .rev()
            .take(NODES_MAX)
            .take_while(|other| other.ends_with(&point));
        match together.last() {
            Some(first) => self.lanes.apply(&Point {
                at_ms: first.at_ms,
                ..point.clone()
            }),
            None => self.lanes.apply(&point),
        }
        self.note_change(point.at_ms);
        self.all.push_back(point);
        super::folding::fold(&mut self.all);
    }

    /// Whether the next point, at this node, belongs to a round of heartbeats for which no get waits.
    fn is_routine(&self, node: u64, message: &Message) -> bool {
        if message.kind != MessageKind::Read {
            return false;
        }
        let begins_round = |node, message: &Message| {
            (message.kind, message.agrees, message.from) == (MessageKind::Read, None, node)
        };
        let earlier = self.all.iter().rev().take(ROUND_POINTS);
        let mut earlier = earlier.filter_map(|point| Some((point, point.message()?)));
        if begins_round(node, message) {
            let is_answer = |message: &Message| message.to == CLIENT && message.entries == (0, 0);
            let last = earlier.find(|(_, message)| message.is_get() || is_answer(message));
            last.is_none_or(|(_, message)| !message.is_get())
        } else {
            let first = earlier.find(|(point, message)| begins_round(point.node, message));
            first.is_none_or(|(point, _)| point.is_routine)
        }
    }

    /// Takes out everything from a moment on.
    pub fn rewind(&mut self, to_ms: f64) -> VecDeque<Point> {
        self.lanes.rewind(to_ms);
        self.note_change(to_ms);
        // A simulation records that time again.
        self.dropped_ms = self.dropped_ms.filter(|_| self.count_until(to_ms) > 0);
        self.all
            .split_off(self.all.partition_point(|point| point.at_ms < to_ms))
    }

    /// Adds the difference between two statuses of a node that has no points of its own. Its logs
    /// differ from index `first` on.
    pub fn infer(&mut self, at_ms: f64, was: &NodeStatus, is: &NodeStatus, first: u64) {
        let (mut before, after) = (NodeState::from(was), NodeState::from(is));
        let mut push = |what, state| {
            self.push(Point {
                state,
                ..Point::new(at_ms, is.id, 0, what)
            })
        };
        match (was.is_hosted(), is.is_hosted()) {
            (true, true) => {}
            (false, true) => {
                before.state = after.state;
                push(What::Started, Some(before));
            }
            (true, false) => return push(What::Ended(Ending::Unknown), None),
            (false, false) => return,
        }
        for (what, state) in before.changes(after, first) {
            push(what, Some(state));
        }
    }
}

/// The points that wait for their place in the record, for each node in its own order.
#[derive(Default)]
struct Queues(BTreeMap<u64, VecDeque<Point>>);

impl Queues {
    fn insert(&mut self, point: Point) {
        if self.0.len() >= NODES_MAX && !self.0.contains_key(&point.node) {
            return;
        }
        let queue = self.0.entry(point.node).or_default();
        let place = queue.partition_point(|other| other.position() <= point.position());
        // Several have noticed the same end.
        if let Some(known) = queue.range_mut(..place).next_back()
            && known.position() == point.position()
            && point.position() >= Turn::end_of(point.turn.epoch)
        {
            known.turn = known.turn.min(point.turn);
            known.state = known.state.or(point.state);
            if let (What::Ended(known), What::Ended(new)) = (&mut known.what, point.what) {
                *known = new.max(*known);
            }
        } else {
            queue.insert(place, point);
        }
    }

    /// Of the points whose causes have their place, takes the one with the earliest stamp.
    fn pop(&mut self) -> Option<Point> {
        let candidates = self.0.values().filter_map(|queue| {
            let first = queue.front()?;
            // However late an end was noticed, it was before the next start.
            let stamps = queue
                .iter()
                .take(if first.position() == first.turn { 1 } else { 3 });
            let stamp = stamps.map(|point| point.turn.stamp).min()?;
            Some((self.waits(first), stamp, first.node))
        });
        let (_, stamp, node) = candidates.min()?;
        let mut point = self.0.get_mut(&node)?.pop_front()?;
        point.turn.stamp = stamp;
        Some(point)
    }

    /// If a node has ended with its tab, takes the ends of the other nodes there, however much later they were noticed.
    /// A worker may outlive its page for a moment. If it has recorded anything then, its end stays after that.
    fn pop_ends_with(&mut self, first: &Point, lanes: &Lanes) -> Vec<Point> {
        let tab_of = |end: &Point| {
            end.is_tab_end()
                .then(|| lanes.tab_of(end.node, end.turn.epoch))?
        };
        let Some(tab) = tab_of(first) else {
            return Vec::new();
        };
        let pop = |queue: &mut VecDeque<Point>| {
            let mut end = queue.pop_front_if(|next| tab_of(next) == Some(tab))?;
            (end.at_ms, end.turn.stamp) = (first.at_ms, first.turn.stamp);
            Some(end)
        };
        self.0.values_mut().filter_map(pop).collect()
    }

    fn waits(&self, point: &Point) -> bool {
        point.causes.iter().any(|cause| {
            let next = self.0.get(&cause.node).and_then(VecDeque::front);
            next.is_some_and(|next| next.position() <= cause.turn)
        })
    }
}
