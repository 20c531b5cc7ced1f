//! Records the [`Point`]s of one node.
//!
//! Under load, that would cost more than the work itself. So a recorder has a budget. When that is
//! used up, it records a gap, and then nothing until the node is calm, or its role or term changes.

use std::collections::VecDeque;
use std::sync::Arc;

use tabraft::node::facts::Response;
use tabraft::node::{Event, Node, Refused, Rules};
use tabraft::wire::{Address, Ask, Body, Envelope, RaftKind, RaftMessage, Request};

use crate::recording::message::{CLIENT, Message};
use crate::recording::point::{Detail, Ending, NodeEvent, NodeState, Point, What};
use crate::recording::preview::Preview;
use crate::recording::turn::{AsOf, Cause, Stamp, Turn};
use crate::worker::entry;
use crate::worker::report::{role_of, status_of};
use crate::{NodeStatus, Role, State};

/// How many points may be recorded at once, and how many per second in the long run.
const BURST: f64 = 300.0;
const PER_SECOND: f64 = 100.0;
/// What a heartbeat counts for. The leader of nine nodes has 320 of their points per second.
const HEARTBEAT_COST: f64 = 0.25;
/// New entries count one each, up to this. A busy node has few but large batches.
const APPEND_COST_MAX: f64 = 32.0;
/// A node is calm when its log hasn't changed for this long, in milliseconds.
const CALM_MS: f64 = 300.0;
/// How long points are held back after a gap, in milliseconds. Most elections are shorter.
const HOLD_MS: f64 = 150.0;

/// The most new entries whose commands are recorded.
const COMMANDS_MAX: u64 = 8;
/// More than a cluster has nodes. An envelope may name any sender.
const CAUSES_MAX: usize = 32;
/// How many scans are remembered.
const SCANS_MAX: usize = 32;
/// How many responses are remembered while they wait for the disk.
const UNSENT_MAX: usize = 256;

/// Records one epoch of a node. For each input, call [`Recorder::begin_turn`], record the message
/// that has arrived, let the node handle it, call [`Recorder::look`], and record its outputs.
#[derive(Default)]
pub struct Recorder {
    pub with_heartbeats: bool,
    /// Whether there is no budget, as in a simulation.
    pub is_complete: bool,
    node: u64,
    /// The name of the tab that hosts the node.
    tab: String,
    turn: Turn,
    /// What the next point comes after.
    causes: Vec<Cause>,
    state: Option<NodeState>,
    checkpoint: Option<Arc<NodeStatus>>,
    /// The digest of the last preview.
    previewed: Option<u64>,
    points: Vec<Point>,
    /// When the first of them was recorded.
    oldest_ms: f64,
    /// The time of this turn on the host's clock, and the part of [`BURST`] that is used.
    now_ms: f64,
    used: f64,
    /// During a gap, when the node last changed.
    busy_ms: Option<f64>,
    /// When the last gap ended.
    gap_end_ms: Option<f64>,
    rules: Rules,
    is_disk_handover: bool,
    /// The number of the node's last refusal that was seen.
    refusal: u64,
    /// The same for its responses, and those of them that haven't left yet.
    response: u64,
    unsent: VecDeque<Response>,
    /// The clients and the ids of the last scans.
    scans: VecDeque<(Address, u64)>,
}

impl Recorder {
    pub fn new(node: u64, epoch: u64, tab: &str) -> Self {
        let turn = Turn {
            epoch,
            ..Turn::default()
        };
        Self {
            node,
            turn,
            tab: tab.to_owned(),
            ..Self::default()
        }
    }

    /// `departure` is the turn that sent the input, if that is a message from another node.
    pub fn begin_turn(&mut self, now_ms: f64, departure: Option<Cause>) {
        let sent = departure.map_or(Stamp::default(), |departure| departure.turn.stamp);
        self.turn.stamp = self.turn.stamp.max(sent).next().max(Stamp::from_ms(now_ms));
        let regained = (now_ms - self.now_ms).max(0.0) / 1_000.0 * PER_SECOND;
        (self.now_ms, self.used) = (now_ms, (self.used - regained).max(0.0));
        if self.used > BURST && !self.is_complete {
            self.add(What::Gap, self.state);
            (self.busy_ms, self.used) = (Some(now_ms), 0.0);
        }
        departure
            .into_iter()
            .for_each(|departure| self.add_cause(departure));
    }

    fn add_cause(&mut self, new: Cause) {
        if let Some(known) = self.causes.iter_mut().find(|known| known.node == new.node) {
            known.turn = known.turn.max(new.turn);
        } else if self.causes.len() < CAUSES_MAX {
            self.causes.push(new);
        }
    }

    pub fn turn(&self) -> Turn {
        self.turn
    }

    /// The place of a status that is taken now.
    pub fn as_of(&self) -> AsOf {
        let unstored = self
            .state
            .map_or(0, |state| state.last.saturating_sub(state.stored));
        AsOf {
            turn: self.turn,
            unstored,
            ..AsOf::default()
        }
    }

    /// Records how a node has changed since the last call. `has_stored` says that a write to its
    /// disk has just ended.
    pub fn look(&mut self, node: &Node, state: State, has_stored: bool) {
        let (seen, is_first) = (self.refusal, self.state.is_none());
        self.rules = node.rules();
        self.is_disk_handover = node.is_disk_handover();
        self.add_changes(node, state, has_stored);
        self.add_preview(node);
        for response in node.responses_after(self.response) {
            self.response = response.number;
            self.unsent.extend((!is_first).then_some(response));
        }
        self.unsent
            .drain(..self.unsent.len().saturating_sub(UNSENT_MAX));
        for (number, refused) in node.refusals().filter(|(number, _)| *number > seen) {
            self.refusal = number;
            if !is_first {
                self.add_refusal(refused);
            }
        }
    }

    /// If more messages came in the same turn, the refusal belongs before them: they may have removed its reason.
    fn add_refusal(&mut self, refused: Refused) {
        let is_request = |point: &Point| {
            matches!(&point.what, What::Received(it)
            if point.turn == self.turn && (it.from, it.term, it.fields.map(|fields| fields.index)) == (refused.from, refused.term, Some(refused.index)))
        };
        let end = self.points.len();
        let next_arrival = self.points.iter().position(is_request).and_then(|request| {
            (request + 1..end).find(|at| matches!(self.points[*at].what, What::Received(_)))
        });
        self.add(What::Refused(refused), None);
        if let Some(at) = next_arrival {
            let added = self.points.len() - end;
            self.points[at..].rotate_right(added);
        }
    }

    fn add_changes(&mut self, node: &Node, state: State, has_stored: bool) {
        let next = state_of(node, state);
        let Some(mut before) = self.state.replace(next) else {
            self.add_detailed(
                What::Started,
                Some(next),
                Some(Detail::Recovered(node.recovery())),
            );
            return self.add_checkpoint(node, state, self.points.len() - 1);
        };
        if let Some(busy_ms) = self.busy_ms {
            let role = |of: NodeState| (of.role, of.term, of.state, of.last_term);
            if before != next {
                self.busy_ms = Some(self.now_ms);
            }
            if role(before) == role(next) && (before != next || self.now_ms - busy_ms < CALM_MS) {
                return;
            }
            self.end_gap(before);
        }
        let first_new = self.points.len();
        let is_replaced = is_replaced(&before, node);
        if has_stored {
            if !is_replaced {
                before.stored = next.stored.min(before.last);
            }
            self.add_detailed(
                What::Stored,
                Some(before),
                node.last_write().map(Detail::Wrote),
            );
        }
        // raft-rs takes `persisted` back to the entry before those that it replaces.
        let kept = if is_replaced {
            next.stored.min(before.last.saturating_sub(1))
        } else {
            before.last
        };
        let mut appended = None;
        for (mut what, state) in before.changes(next, kept + 1) {
            if let What::Appended {
                first, commands, ..
            } = &mut what
            {
                appended = Some(self.points.len());
                if node.is_leader() && next.last < *first + COMMANDS_MAX {
                    *commands = entry::commands(node, *first, next.last);
                }
            }
            let cause = cause_of_role(node, &before, &state).filter(|_| what == What::Became);
            self.add_detailed(what, Some(state), cause);
        }
        let needs_checkpoint = is_replaced
            || next.last_term != before.last_term
            || self.is_checkpoint_outdated(node, next.applied != before.applied);
        match self.points[first_new..].last_mut() {
            Some(last) => last.state = Some(next),
            None if before != next || needs_checkpoint => self.add(What::Changed, Some(next)),
            None => {}
        }
        if needs_checkpoint {
            self.add_checkpoint(node, state, appended.unwrap_or(self.points.len() - 1));
        }
    }

    /// Whether the points should be published later. An election under load ends a gap, and a message to all tabs at each of
    /// its steps would make the writes wait longer.
    pub fn holds_back(&self) -> bool {
        self.gap_end_ms
            .is_some_and(|end_ms| (end_ms..end_ms + HOLD_MS).contains(&self.now_ms))
    }

    fn end_gap(&mut self, state: NodeState) {
        self.gap_end_ms = Some(self.now_ms);
        (self.busy_ms, self.checkpoint) = (None, None);
        self.add(What::GapEnd, Some(state));
    }

    fn is_checkpoint_outdated(&self, node: &Node, has_applied: bool) -> bool {
        self.checkpoint.as_ref().is_none_or(|known| {
            let has_other_members = || {
                let members = node.membership();
                members.quorum() != known.quorum() || members.learners != known.learners
            };
            (known.first_index, known.snapshot_index) != (node.log().first(), node.snapshot().0)
                || known.terms.is_empty() && node.log().first() <= node.log().last()
                || has_applied && has_other_members()
        })
    }

    /// Adds the node's whole status to one of the new points.
    fn add_checkpoint(&mut self, node: &Node, state: State, point: usize) {
        let mut status = status_of(&node.report(), state, self.turn.epoch);
        status.tab.clone_from(&self.tab);
        self.checkpoint = Some(Arc::new(status));
        self.points[point].checkpoint.clone_from(&self.checkpoint);
    }

    /// Adds the node's data to the last point, if it has changed.
    fn add_preview(&mut self, node: &Node) {
        let digest = Some(node.store().digest());
        if self.busy_ms.is_none()
            && self.previewed != digest
            && let Some(last) = self.points.last_mut()
        {
            last.preview = Some(Preview::new(node.store()).into());
            self.previewed = digest;
        }
    }

    /// Records the messages of an envelope. `fate` is [`What::Sent`], [`What::Received`] or
    /// [`What::Lost`].
    pub fn add_messages(
        &mut self,
        fate: fn(Message) -> What,
        from: Address,
        to: Address,
        body: &Body,
        sent: Stamp,
    ) {
        let mut details = Vec::new();
        if let Body::Raft(messages) = body
            && from == Address::Node(self.node)
        {
            for message in messages {
                let detail = if message.kind == RaftKind::TimeoutNow {
                    self.is_disk_handover.then_some(Detail::DiskHandover)
                } else {
                    self.take_request_of(message)
                };
                if self.busy_ms.is_none() && (self.with_heartbeats || !message.is_heartbeat()) {
                    details.push(detail);
                }
            }
        }
        if self.busy_ms.is_some() {
            return;
        }
        match body {
            Body::Requests(requests) => self.add_scans(from, requests),
            Body::Forwarded { client, requests } => {
                self.add_scans(Address::Client(*client), requests)
            }
            // Scans aren't recorded, so their “try again” would answer nothing.
            Body::Replies { replies, .. }
                if replies.iter().all(|it| self.scans.contains(&(to, it.id))) =>
            {
                return;
            }
            _ => {}
        }
        let mut details = details.into_iter();
        for message in Message::list(from, to, body, sent, self.with_heartbeats) {
            self.add_detailed(
                fate(message.labelled_for(self.rules)),
                None,
                details.next().flatten(),
            );
        }
    }

    fn take_request_of(&mut self, message: &RaftMessage) -> Option<Detail> {
        let position = self
            .unsent
            .iter()
            .position(|response| response.matches(message))?;
        Some(Detail::Answers(self.unsent.remove(position)?.request))
    }

    fn add_scans(&mut self, client: Address, requests: &[Request]) {
        let scans = requests
            .iter()
            .filter(|it| matches!(it.ask, Ask::Scan { .. } | Ask::Page { .. }));
        self.scans.extend(scans.map(|it| (client, it.id)));
        self.scans
            .drain(..self.scans.len().saturating_sub(SCANS_MAX));
    }

    /// The last index that is recorded as stored.
    pub fn stored(&self) -> u64 {
        self.state.map_or(0, |state| state.stored)
    }

    /// Records that the write with which a node ends has stored the entries up to this index.
    pub fn add_last_write(&mut self, stored: u64) {
        if let Some(state) = self
            .state
            .filter(|state| (state.stored..=state.last).contains(&stored))
        {
            self.busy_ms = None;
            self.add(What::Stored, Some(NodeState { stored, ..state }));
        }
    }

    /// Records the end of a node whose disk has this term and vote. It may have had later ones in memory.
    pub fn add_own_end(&mut self, now_ms: f64, ending: Ending, (term, vote): (u64, u64)) {
        self.begin_turn(now_ms, None);
        self.busy_ms = None;
        let unstored = self
            .state
            .filter(|state| (state.term, state.vote) != (term, vote));
        self.add(
            What::Ended(ending),
            unstored.map(|state| NodeState {
                term,
                vote,
                ..state
            }),
        );
    }

    /// Records an event of the node, if it is about a snapshot, the members or salvaged entries.
    pub fn add_event(&mut self, event: &Event) {
        let event = match *event {
            Event::SnapshotTaken { index, .. } => NodeEvent::SnapshotTaken { index },
            Event::SnapshotInstalled { index } => NodeEvent::SnapshotInstalled { index },
            Event::MembershipChanged { index, .. } => NodeEvent::MembersChanged { index },
            Event::Removed { index } => NodeEvent::Removed { index },
            Event::Salvaged {
                leader,
                entries: 1..,
            } => NodeEvent::Salvaged { leader },
            Event::Changed { .. }
            | Event::Salvaged { .. }
            | Event::NotSalvaged { .. }
            | Event::SteppedDown { .. } => return,
        };
        self.add(What::Event(event), None);
    }

    /// Records that this node has noticed the end of another. What it does next comes after that.
    pub fn add_end(&mut self, now_ms: f64, node: &Node, other: u64, epoch: u64) {
        self.begin_turn(now_ms, None);
        let end = Point::new(
            self.turn.stamp.ms(),
            other,
            epoch,
            What::Ended(Ending::Unknown),
        );
        self.add_cause(Cause {
            node: other,
            turn: end.position(),
        });
        self.points.push(end);
        match (self.busy_ms, self.state) {
            (Some(_), Some(state)) => {
                self.end_gap(state);
                self.add_checkpoint(node, state.state, self.points.len() - 1);
                self.add_preview(node);
            }
            _ => self.add(What::Changed, None),
        }
    }

    /// How long the oldest point that wasn't taken had waited at the last turn, in milliseconds.
    pub fn waited_ms(&self) -> Option<f64> {
        (!self.points.is_empty()).then_some(self.now_ms - self.oldest_ms)
    }

    /// The points since the last call.
    pub fn take(&mut self) -> Vec<Point> {
        std::mem::take(&mut self.points)
    }

    fn add(&mut self, what: What, state: Option<NodeState>) {
        self.add_detailed(what, state, None);
    }

    fn add_detailed(&mut self, what: What, state: Option<NodeState>, detail: Option<Detail>) {
        if self.busy_ms.is_some() {
            return;
        }
        let point = Point {
            state,
            detail: detail.map(Box::new),
            causes: std::mem::take(&mut self.causes),
            ..Point::new(self.turn.stamp.ms(), self.node, self.turn.epoch, what)
        };
        self.used += match (&point.what, state) {
            (What::Appended { first, .. }, Some(state)) => {
                ((state.last + 1).saturating_sub(*first) as f64).clamp(1.0, APPEND_COST_MAX)
            }
            _ if point.is_heartbeat() => HEARTBEAT_COST,
            // A client without a leader gets up to 50 of these per second, which shouldn't cause a gap.
            (What::Sent(it), _) if it.to == CLIENT && it.agrees == Some(false) => HEARTBEAT_COST,
            _ => 1.0,
        };
        if self.points.is_empty() {
            self.oldest_ms = self.now_ms;
        }
        self.points.push(point);
    }
}

/// Whether an envelope is of the node's cluster. It drops others unread, so they are no arrivals.
pub fn is_for(node: &Node, envelope: &Envelope) -> bool {
    envelope.cluster == node.envelope(Body::Hello).cluster
}

fn state_of(node: &Node, state: State) -> NodeState {
    let (marks, log) = (node.marks(), node.log());
    NodeState {
        state,
        role: role_of(node.role()),
        term: node.term(),
        vote: node.vote(),
        last: log.last(),
        last_term: log.term_at(log.last()).unwrap_or(0),
        stored: marks.persisted,
        commit: marks.committed,
        leader: node.leader(),
        applied: marks.applied,
        keys: node.store().len() as u64,
        digest: node.store().digest(),
    }
}

/// Why a node has taken a new role or term.
fn cause_of_role(node: &Node, old: &NodeState, new: &NodeState) -> Option<Detail> {
    if matches!(new.role, Role::Candidate | Role::Precandidate) {
        return node.campaign_cause().map(Detail::Campaign);
    }
    let raised = node.raised_term()?;
    (old.term < new.term && raised.term == new.term).then_some(Detail::Raised(raised))
}

/// Whether a node has lost entries that it had in this state.
fn is_replaced(before: &NodeState, node: &Node) -> bool {
    let log = node.log();
    log.last() < before.last
        || log
            .term_at(before.last)
            .is_some_and(|term| term != before.last_term)
}

#[cfg(test)]
mod tests {
    use tabraft::sim::World;
    use tabraft::sim::campaign::Scenario;
    use tabraft::wire::{Answer, Read, Reply};

    use super::*;

    #[test]
    fn a_retry_is_recorded_only_if_its_request_is() {
        let (client, node) = (Address::Client(9), Address::Node(1));
        let scan = Ask::Scan {
            prefix: String::new(),
            limit: 1,
            read: Read::Linearizable,
        };
        let mut recorder = Recorder::new(1, 1, "A");
        for (id, ask) in [(1, scan), (2, Ask::OpenSession)] {
            let requests = Body::Requests(vec![Request { id, ask }]);
            let replies = Body::Replies {
                leader: 0,
                replies: vec![Reply {
                    id,
                    answer: Answer::Retry,
                }],
            };
            recorder.add_messages(What::Received, client, node, &requests, Stamp::default());
            recorder.add_messages(What::Sent, node, client, &replies, Stamp::default());
        }
        let points = recorder.take();
        let messages = Vec::from_iter(points.iter().filter_map(Point::message));
        assert_eq!(
            Vec::from_iter(messages.iter().map(|it| &it.label)),
            ["new client", "try again"]
        );
        assert_eq!(messages[0].request, messages[1].request);
    }

    #[test]
    fn a_busy_node_records_a_gap_and_goes_on_when_it_is_calm() {
        let mut world = World::new(Scenario::of(0).settings);
        world.add_host(1, &[1]);
        let node = world.hosts[&1].node().expect("it runs");
        let mut recorder = Recorder::new(1, 1, "A");
        recorder.begin_turn(1_000.0, None);
        recorder.look(node, State::Running, false);
        for _ in 0..10_000 {
            recorder.begin_turn(1_000.0, None);
            let (from, to) = (Address::Node(1), Address::Node(2));
            recorder.add_messages(What::Sent, from, to, &Body::Hello, Stamp::default());
        }
        let points = recorder.take();
        assert_eq!(
            (points.len(), points.last().map(|it| &it.what)),
            (BURST as usize + 2, Some(&What::Gap))
        );
        let mut after = |ms| {
            recorder.begin_turn(1_000.0 + ms, None);
            recorder.look(node, State::Running, false);
            recorder
                .take()
                .into_iter()
                .map(|it| it.what)
                .collect::<Vec<_>>()
        };
        assert_eq!(
            [after(100.0), after(CALM_MS + 1.0)],
            [vec![], vec![What::GapEnd, What::Changed]]
        );
        assert!(recorder.holds_back());
        recorder.begin_turn(1_001.0 + CALM_MS + HOLD_MS, None);
        assert!(!recorder.holds_back());
    }
}
