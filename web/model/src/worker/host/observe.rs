//! Records what a node does, and tells the tabs. Nothing here changes the node.

use tabraft::node::{Event, Input};
use tabraft::wire::{Address, Body, Envelope, NodeId};

use super::publisher::{Audience, Publisher, Subscription};
use super::recorder::{Recorder, is_for};
use super::{Action, Host};
use crate::protocol::messages::{Assignment, TabMessage};
use crate::protocol::names::tab_name;
use crate::recording::event::Occurrence;
use crate::recording::point::{Ending, What};
use crate::recording::telemetry::Telemetry;
use crate::recording::turn::{Cause, Turn};
use crate::worker::report::{occurrence_of, status_of};
use crate::worker::steps::Steps;
use crate::{ApiError, Code, DiskFault, State};

/// How long a write may take before the user is told, in milliseconds.
const STUCK_AFTER_MS: f64 = 3_000.0;

/// The recorded events that tabs don't have yet. A crash would lose them.
#[derive(PartialEq)]
pub(super) enum Unpublished {
    None,
    /// None has waited for half a tick.
    New,
    Old,
}

pub(super) struct Observer {
    recorder: Recorder,
    publisher: Publisher,
    pub(super) steps: Steps,
    pub(super) disk_fault: DiskFault,
}

impl Observer {
    pub(super) fn new(assignment: &Assignment, epoch: u64) -> Self {
        Self {
            recorder: Recorder::new(assignment.node, epoch, tab_name(&assignment.tab)),
            publisher: Publisher::default(),
            steps: Steps::default(),
            disk_fault: DiskFault::default(),
        }
    }
}

/// The steps of a turn, in their order.
impl Host {
    pub(super) fn begin_turn(&mut self) {
        self.observer.recorder.begin_turn(self.now.unix_ms, None);
    }

    /// Begins a turn that has an input.
    pub(super) fn observe_input(&mut self, input: &Input, cause: Option<Cause>) {
        let Observer {
            recorder,
            publisher,
            ..
        } = &mut self.observer;
        recorder.begin_turn(self.now.unix_ms, cause);
        if let Input::Receive(envelope @ Envelope { from, body, .. }) = input
            && is_for(&self.node, envelope)
        {
            let sent = cause.map(|cause| cause.turn.stamp).unwrap_or_default();
            recorder.add_messages(
                What::Received,
                *from,
                Address::Node(self.node.id()),
                body,
                sent,
            );
            if let Some(sample) = publisher.sample(self.now.ticking_ms, &self.node, envelope) {
                self.act(Action::Publish(
                    Audience::Subscribers,
                    TabMessage::Heartbeat(sample),
                ));
            }
        }
    }

    pub(super) fn observe_node(&mut self, has_stored: bool) {
        let state = self.state();
        self.observer.recorder.look(&self.node, state, has_stored);
    }

    /// Returns the turn that sends the message.
    pub(super) fn observe_send(&mut self, to: Address, body: &Body, is_lost: bool) -> Turn {
        let recorder = &mut self.observer.recorder;
        let (fate, turn) = (
            if is_lost { What::Lost } else { What::Sent },
            recorder.turn(),
        );
        recorder.add_messages(fate, Address::Node(self.node.id()), to, body, turn.stamp);
        turn
    }

    pub(super) fn observe_event(&mut self, event: &Event) {
        self.observer.recorder.add_event(event);
        let (what, term) = occurrence_of(event);
        self.publish_event(what, term, self.turn_ms());
    }

    /// `has_changed` says that the node has reported an event. All tabs learn of that at once.
    pub(super) fn observe_end_of_turn(&mut self, has_changed: bool) {
        let at_ms = self.turn_ms();
        self.observer
            .steps
            .note(at_ms, self.node.is_leader(), self.node.marks());
        if has_changed {
            self.publish_recording_if_due();
            self.publish_status(Audience::All);
        }
    }
}

/// What happens outside a turn.
impl Host {
    /// Records that an epoch of another node has ended.
    pub(super) fn observe_crash(&mut self, other: NodeId, epoch: u64) {
        let recorder = &mut self.observer.recorder;
        recorder.add_end(self.now.unix_ms, &self.node, other, epoch);
    }

    pub(super) fn observe_last_write(&mut self) {
        self.begin_turn();
        self.observer
            .recorder
            .add_last_write(self.node.marks().persisted);
    }

    pub(super) fn observe_failed_write(&mut self) {
        let recorder = &mut self.observer.recorder;
        recorder.add_own_end(self.now.unix_ms, Ending::Unknown, self.node.stored_vote());
    }

    /// Tells all tabs what has happened to the node.
    pub(super) fn announce(&mut self, what: Occurrence) {
        self.publish_event(what, self.node.term(), self.turn_ms());
    }

    pub(super) fn announce_problem(&mut self, error: ApiError) {
        self.publish_event(
            Occurrence::Problem(error),
            self.node.term(),
            self.now.unix_ms,
        );
    }

    /// `part` names what couldn't be read from that node's disk.
    pub(super) fn announce_unreadable(&mut self, node: NodeId, part: &str, error: &ApiError) {
        let sentence = format!("Node {node}'s {part} could not be read. {}", error.message);
        self.announce_problem(ApiError::new(Code::StorageError, sentence));
    }

    pub(super) fn announce_recovery(&mut self, summary: Occurrence, damaged_snapshot: Option<u64>) {
        self.begin_turn();
        if let Some(index) = damaged_snapshot {
            let sentence = format!(
                "The snapshot at index {index} was damaged. The node used an older one and its log."
            );
            self.announce(Occurrence::Problem(ApiError::new(Code::Damaged, sentence)));
        }
        self.announce(summary);
    }
}

/// What is published, and when.
impl Host {
    pub(super) fn subscribe(&mut self, subscription: Subscription) {
        self.observer
            .publisher
            .subscribe(self.now.ticking_ms, subscription);
    }

    pub(super) fn publish_now(&mut self) {
        self.publish_recording();
        self.publish_status(Audience::All);
    }

    pub(super) fn publish_if_due(&mut self) {
        self.publish_recording_if_due();
        let publisher = &mut self.observer.publisher;
        if let Some(audience) = publisher.due(self.now.ticking_ms, self.ticker.is_idle()) {
            self.publish_status(audience);
        }
    }

    /// For an idle node that reads or writes. Events wait for a heartbeat or the timer, because tabs would otherwise draw the first
    /// step of a write while the write needs the processor. If another write ends first, the events of both share a message.
    pub(super) fn publish_during_work(&mut self) {
        if self.unpublished_events() == Unpublished::Old && self.writing.is_none() {
            self.publish_recording_if_due();
        }
        let audience = self
            .observer
            .publisher
            .due_during_work(self.now.ticking_ms, self.node.is_leader());
        // A status must not overtake the events that have led to it.
        if let Some(audience) = audience.filter(|_| self.unpublished_events() == Unpublished::None)
        {
            self.publish_status(audience);
        }
    }

    pub(super) fn unpublished_events(&self) -> Unpublished {
        match self.observer.recorder.waited_ms() {
            None => Unpublished::None,
            Some(ms) if ms < f64::from(self.tick_ms) / 2.0 => Unpublished::New,
            Some(_) => Unpublished::Old,
        }
    }

    fn publish_recording_if_due(&mut self) {
        if !self.observer.recorder.holds_back() {
            self.publish_recording();
        }
    }

    /// Hidden tabs get the recorded events, too, so that they can show later what has happened.
    pub(super) fn publish_recording(&mut self) {
        let Observer {
            recorder,
            publisher,
            ..
        } = &mut self.observer;
        recorder.with_heartbeats = publisher.wants_heartbeats(self.now.ticking_ms);
        let points = recorder.take();
        if !points.is_empty() {
            self.act(Action::Publish(Audience::All, TabMessage::Points(points)));
        }
    }

    fn publish_status(&mut self, audience: Audience) {
        let as_of = self.observer.recorder.as_of();
        let mut status = status_of(&self.node.report(), self.state(), as_of.turn.epoch);
        status.as_of = as_of;
        if let Some(error) = self.problem() {
            status.set_problem(error.code, error.message);
        }
        let telemetry = Telemetry::new(&self.node, self.observer.disk_fault);
        let publisher = &mut self.observer.publisher;
        if let Some(message) = publisher.status(self.now.ticking_ms, audience, status, telemetry) {
            self.act(Action::Publish(audience, message));
        }
    }

    fn publish_event(&mut self, what: Occurrence, term: u64, at_ms: f64) {
        let node = self.node.id();
        let message = TabMessage::Event {
            node,
            term,
            at_ms,
            what,
        };
        self.act(Action::Publish(Audience::All, message));
    }

    fn turn_ms(&self) -> f64 {
        self.observer.recorder.turn().stamp.ms()
    }

    fn state(&self) -> State {
        if self.is_paused {
            State::Paused
        } else {
            State::Running
        }
    }

    /// What keeps the running node from doing its work.
    fn problem(&self) -> Option<ApiError> {
        let now_ms = self.now.ticking_ms;
        match self.writing {
            Some((_, since_ms)) if now_ms - since_ms >= STUCK_AFTER_MS => {
                let sentence = format!(
                    "Its disk has not finished a write for {:.0} s. Until it does, this node cannot store anything or vote.",
                    (now_ms - since_ms) / 1_000.0
                );
                Some(ApiError::new(Code::StorageStuck, sentence))
            }
            _ => self.archiver.as_ref()?.problem(now_ms, &self.node),
        }
    }
}
