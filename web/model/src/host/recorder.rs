//! Records the [`Point`]s of one node.
//!
//! Under load, that would cost more than the work itself. So a recorder has a budget. When that is
//! used up, it records a gap, and then nothing until the node is calm or its role changes.

use tabraft::node::Node;
use tabraft::wire::{Address, Body};

use super::entry;
use crate::State;
use crate::message::Message;
use crate::point::{APART_MS, NodeState, Point, What};
use crate::report::role_of;

/// How many points may be recorded at once, and how many per second in the long run.
const BURST: f64 = 300.0;
const PER_SECOND: f64 = 100.0;
/// What a heartbeat counts for. The leader of nine nodes has 320 of their points per second.
const HEARTBEAT_COST: f64 = 0.25;
/// New entries count one each, up to this. A busy node has few but large batches.
const APPEND_COST_MAX: f64 = 32.0;
/// A node is calm when its log hasn't changed for this long, in milliseconds.
const CALM_MS: f64 = 300.0;

/// The most new entries whose commands are recorded.
const COMMANDS_MAX: u64 = 8;

#[derive(Default)]
pub struct Recorder {
    pub with_heartbeats: bool,
    /// Whether there is no budget, as in a simulation.
    pub is_complete: bool,
    node: u64,
    state: Option<NodeState>,
    points: Vec<Point>,
    /// The time of the last point, and the part of [`BURST`] that was used then.
    last_ms: f64,
    used: f64,
    /// During a gap, when the node last changed.
    busy_ms: Option<f64>,
}

impl Recorder {
    /// Records how a node has changed since the last call. `has_stored` says that a write to its
    /// disk has just ended.
    pub fn look(&mut self, at_ms: f64, node: &Node, state: State, has_stored: bool) {
        let (marks, log) = (node.marks(), node.log());
        let next = NodeState {
            state,
            role: role_of(node.role()),
            term: node.term(),
            vote: node.vote(),
            last: log.last(),
            last_term: log.term_at(log.last()).unwrap_or(0),
            stored: marks.persisted,
            commit: marks.committed,
        };
        self.node = node.id();
        let Some(mut before) = self.state else {
            return self.add(at_ms, What::Started, next);
        };
        if let Some(busy_ms) = self.busy_ms {
            let is_same_role =
                (before.role, before.term, before.state) == (next.role, next.term, state);
            let is_calm = before == next && at_ms - busy_ms >= CALM_MS;
            if is_same_role && !is_calm {
                self.busy_ms = Some(if before == next { busy_ms } else { at_ms });
                self.state = Some(next);
                return;
            }
            (self.busy_ms, self.used) = (None, 0.0);
            self.add(at_ms, What::GapEnd, before);
        }
        if has_stored {
            before.stored = next.stored;
            self.add(at_ms, What::Stored, before);
        }
        // raft-rs takes `persisted` back to the entry before those that it replaces.
        let is_replaced = next.last < before.last
            || log
                .term_at(before.last)
                .is_some_and(|term| term != before.last_term);
        let kept = if is_replaced {
            next.stored.min(before.last.saturating_sub(1))
        } else {
            before.last
        };
        for (mut what, state) in before.changes(next, kept + 1) {
            if let What::Appended {
                first, commands, ..
            } = &mut what
                && node.is_leader()
                && next.last < *first + COMMANDS_MAX
            {
                *commands = entry::commands(node, *first, next.last);
            }
            self.add(at_ms, what, state);
        }
        self.state = Some(next);
    }

    /// Records the messages of an envelope. `fate` is [`What::Sent`], [`What::Received`] or
    /// [`What::Lost`].
    pub fn add_messages(
        &mut self,
        at_ms: f64,
        fate: fn(Message) -> What,
        from: Address,
        to: Address,
        body: &Body,
    ) {
        let Some(state) = self.state.filter(|_| self.busy_ms.is_none()) else {
            return;
        };
        for message in Message::list(from, to, body, self.with_heartbeats) {
            self.add(at_ms, fate(message), state);
        }
    }

    /// Forgets a node that has ended. Returns whether it ran until now.
    pub fn end(&mut self) -> bool {
        self.state.take().is_some()
    }

    /// The points since the last call.
    pub fn take(&mut self) -> Vec<Point> {
        std::mem::take(&mut self.points)
    }

    fn add(&mut self, at_ms: f64, what: What, state: NodeState) {
        self.state = Some(state);
        if self.busy_ms.is_some() {
            return;
        }
        let at_ms = at_ms.max(self.last_ms + APART_MS);
        let mut point = Point {
            at_ms,
            node: self.node,
            what,
            state: Some(state),
        };
        let regained = (at_ms - self.last_ms) / 1_000.0 * PER_SECOND;
        let cost = match point.what {
            What::Appended { first, .. } => {
                ((state.last + 1).saturating_sub(first) as f64).clamp(1.0, APPEND_COST_MAX)
            }
            _ if point.is_heartbeat() => HEARTBEAT_COST,
            _ => 1.0,
        };
        (self.last_ms, self.used) = (at_ms, (self.used - regained).max(0.0) + cost);
        if self.used > BURST && !self.is_complete {
            (point.what, self.busy_ms) = (What::Gap, Some(at_ms));
        }
        self.points.push(point);
    }
}

#[cfg(test)]
mod tests {
    use tabraft::sim::World;
    use tabraft::sim::campaign::Scenario;

    use super::*;

    #[test]
    fn a_busy_node_records_a_gap_and_goes_on_when_it_is_calm() {
        let mut world = World::new(Scenario::of(0).settings);
        world.add_host(1, &[1]);
        let node = world.hosts[&1].node().expect("it runs");
        let mut recorder = Recorder::default();
        recorder.look(1_000.0, node, State::Running, false);
        for _ in 0..10_000 {
            recorder.add_messages(
                1_000.0,
                What::Sent,
                Address::Node(1),
                Address::Node(2),
                &Body::Hello,
            );
        }
        let points = recorder.take();
        assert_eq!(
            (points.len(), points.last().map(|it| &it.what)),
            (BURST as usize + 1, Some(&What::Gap))
        );
        let mut after = |ms| {
            recorder.look(1_000.0 + ms, node, State::Running, false);
            recorder
                .take()
                .into_iter()
                .map(|it| it.what)
                .collect::<Vec<_>>()
        };
        assert_eq!(
            [after(100.0), after(CALM_MS + 1.0)],
            [vec![], vec![What::GapEnd]]
        );
    }
}
