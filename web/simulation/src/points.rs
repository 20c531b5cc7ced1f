//! Records the points of all nodes and clients, in the order in which they happen.

use std::collections::{BTreeMap, VecDeque};

use tabraft::sim::agenda::{EventId, Happening};
use tabraft::sim::host::State as HostState;
use tabraft::wire::{Address, Envelope, NodeId};

use super::stage::Stage;
use model::State;
use model::host::recorder::Recorder;
use model::message::{CLIENT, Message};
use model::point::{APART_MS, Point, What};
use model::protocol::TabMessage;

/// The most points that are sent to the page at once. Older ones are dropped.
const POINTS_MAX: usize = 4_000;

#[derive(Default)]
pub struct Points {
    /// The page has all points before this virtual time, in milliseconds.
    from_ms: u64,
    /// Whether some are missing after that.
    has_gap: bool,
    recorders: BTreeMap<NodeId, Recorder>,
    waiting: VecDeque<Point>,
    last_ms: f64,
    /// The first event that hasn't been searched for a reply to a client.
    next_event: EventId,
}

impl Points {
    pub fn since(from_ms: u64, has_gap: bool) -> Self {
        Self {
            from_ms,
            has_gap,
            ..Self::default()
        }
    }

    /// Records nothing.
    pub fn off() -> Self {
        Self::since(u64::MAX, false)
    }

    fn add(&mut self, mut point: Point) {
        point.at_ms = point.at_ms.max(self.last_ms + APART_MS);
        self.last_ms = point.at_ms;
        if self.waiting.len() == POINTS_MAX {
            self.waiting.pop_front();
            self.has_gap = true;
        }
        self.waiting.push_back(point);
    }
}

/// The messages that arrive with an event.
pub fn arriving(event: &Happening, with_heartbeats: bool) -> Vec<Message> {
    let Happening::Arrive { to, bytes, .. } = event else {
        return Vec::new();
    };
    let list = |it: Envelope| Message::list(it.from, *to, &it.body, with_heartbeats);
    Envelope::decode(bytes).map(list).unwrap_or_default()
}

impl Stage {
    /// Records what has changed since the last call, because of this event or for another reason.
    pub(super) fn record(&mut self, event: Option<&Happening>) {
        let sent = self.world.sent.replace(Vec::new()).unwrap_or_default();
        if self.points.from_ms == u64::MAX {
            return;
        }
        if let Some(event) = event {
            self.record_arrival(event, What::Received);
        }
        let (at_ms, is_new, with_heartbeats) =
            (self.unix_ms(), self.is_new(), self.has_heartbeats());
        let mut new = Vec::new();
        for host in self.world.hosts.values() {
            let recorder = self.points.recorders.entry(host.id).or_default();
            (recorder.is_complete, recorder.with_heartbeats) = (true, with_heartbeats);
            let has_stored = matches!(event, Some(Happening::Written { id, .. }) if *id == host.id);
            match &host.state {
                HostState::Up(node) => recorder.look(at_ms, node, State::Running, has_stored),
                HostState::Paused(node) => recorder.look(at_ms, node, State::Paused, false),
                HostState::Down => new.extend(recorder.end().then(|| Point::ended(at_ms, host.id))),
            }
            for it in sent.iter().filter(|it| is_new && it.from == host.id) {
                let fate = if it.is_lost { What::Lost } else { What::Sent };
                recorder.add_messages(
                    at_ms,
                    fate,
                    Address::Node(it.from),
                    Address::Node(it.to),
                    &it.body,
                );
            }
            new.append(&mut recorder.take());
        }
        if is_new {
            new.into_iter().for_each(|point| self.points.add(point));
        }
        self.record_replies();
    }

    /// The world lists only what nodes send to each other.
    fn record_replies(&mut self) {
        let (first, mut replies) = (self.points.next_event, Vec::new());
        for (_, id, event) in self.world.agenda.coming().filter(|(_, id, _)| *id >= first) {
            self.points.next_event = self.points.next_event.max(id + 1);
            if matches!(
                event,
                Happening::Arrive {
                    to: Address::Client(_),
                    ..
                }
            ) {
                replies.append(&mut arriving(event, false));
            }
        }
        for reply in replies {
            self.add_point(reply.from, What::Sent(reply));
        }
    }

    /// Records the end of a message's way. A node that doesn't run gets nothing.
    pub(super) fn record_arrival(&mut self, event: &Happening, fate: fn(Message) -> What) {
        if !self.is_new() {
            return;
        }
        for message in arriving(event, self.has_heartbeats()) {
            let receiver = self.world.hosts.get(&message.to);
            let is_there =
                message.to == CLIENT || receiver.is_some_and(|it| it.state != HostState::Down);
            self.add_point(
                message.to,
                if is_there {
                    fate(message)
                } else {
                    What::Lost(message)
                },
            );
        }
    }

    pub(super) fn add_point(&mut self, node: u64, what: What) {
        if self.is_new() {
            let at_ms = self.unix_ms();
            self.points.add(Point {
                at_ms,
                node,
                what,
                state: None,
            });
        }
    }

    /// Whether the page lacks what happens now.
    fn is_new(&self) -> bool {
        self.world.agenda.now() >= self.points.from_ms
    }

    /// Heartbeats are most of all messages. So they are recorded only if somebody may look at them.
    fn has_heartbeats(&self) -> bool {
        let is_watched =
            self.repetition.is_none() || self.world.agenda.now() == self.points.from_ms;
        self.wants_heartbeats || is_watched && self.moment.is_slow()
    }

    /// Begins with the nodes as they are, which the page knows.
    pub(super) fn record_from_here(&mut self) {
        self.record(None);
        self.points.waiting.clear();
    }

    pub(super) fn publish_points(&mut self) {
        let mut points = Vec::from(std::mem::take(&mut self.points.waiting));
        if std::mem::take(&mut self.points.has_gap) {
            let at_ms = points.first().map_or(self.unix_ms(), |first| first.at_ms);
            let gap = |node: &u64| Point {
                at_ms,
                node: *node,
                what: What::Gap,
                state: None,
            };
            points.splice(..0, self.world.hosts.keys().map(gap));
        }
        if !points.is_empty() {
            self.send(TabMessage::Points(points));
        }
    }
}
