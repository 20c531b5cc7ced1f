//! Records the points of all nodes and clients, in the order in which they happen.

use std::collections::{BTreeMap, VecDeque};

use tabraft::sim::agenda::{EventId, Happening};
use tabraft::sim::host::State as HostState;
use tabraft::sim::loss::Loss;
use tabraft::wire::{Address, Envelope, NodeId};

use super::stage::Stage;
use model::protocol::messages::TabMessage;
use model::protocol::names::PLACE;
use model::recording::message::{CLIENT, Message};
use model::recording::point::{Ending, Point, What};
use model::recording::turn::Stamp;
use model::worker::host::recorder::{Recorder, is_for};
use model::worker::report::occurrence_of;
use model::{FaultyLink, State};

/// The most points that are sent to the page at once. Older ones are dropped.
const POINTS_MAX: usize = 4_000;

#[derive(Default)]
pub struct Points {
    /// The page has all points before this virtual time, in milliseconds.
    from_ms: u64,
    /// When the first point was that is missing after that, in Unix milliseconds.
    gap_ms: Option<f64>,
    /// Those of the nodes that run.
    recorders: BTreeMap<NodeId, Recorder>,
    /// The links as they were last recorded.
    links: Vec<FaultyLink>,
    waiting: VecDeque<Point>,
    /// The stamp of the last turn. All nodes share one clock.
    stamp: Stamp,
    /// The stamps of the world's events.
    event_stamps: Vec<Stamp>,
    /// The first event that hasn't been searched for a reply to a client.
    next_event: EventId,
}

impl Points {
    pub fn since(from_ms: u64, gap_ms: Option<f64>) -> Self {
        Self {
            from_ms,
            gap_ms,
            ..Self::default()
        }
    }

    /// Records nothing.
    pub fn off() -> Self {
        Self::since(u64::MAX, None)
    }

    fn add(&mut self, point: Point) {
        if self.waiting.len() == POINTS_MAX {
            let dropped = self.waiting.pop_front();
            self.gap_ms = self.gap_ms.or(dropped.map(|point| point.at_ms));
        }
        self.waiting.push_back(point);
    }
}

/// Tells a message from those with the same content that were sent at another virtual time.
pub fn sent_at(ms: u64) -> Stamp {
    Stamp::from_ms(ms as f64)
}

/// The messages that arrive with an event.
pub fn arriving(event: &Happening, with_heartbeats: bool) -> Vec<Message> {
    let Happening::Arrive {
        to,
        bytes,
        sent_at: ms,
    } = event
    else {
        return Vec::new();
    };
    let list = |it: Envelope| Message::list(it.from, *to, &it.body, sent_at(*ms), with_heartbeats);
    Envelope::decode(bytes).map(list).unwrap_or_default()
}

impl Stage {
    /// Records what has changed since the last call, because of this event or for another reason.
    pub(super) fn record(&mut self, event: Option<&Happening>) {
        let sent = self.world.sent.replace(Vec::new()).unwrap_or_default();
        if self.points.from_ms == u64::MAX {
            return;
        }
        let links = self.faulty_links();
        if links != self.points.links {
            self.points.links.clone_from(&links);
            self.add_point(CLIENT, What::Links(links));
        }
        let (at_ms, is_new, with_heartbeats) =
            (self.next_turn_ms(), self.is_new(), self.has_heartbeats());
        let (mut new, mut ended) = (Vec::new(), Vec::new());
        let dated = self.points.event_stamps.len();
        for host in self.world.hosts.values() {
            let recorders = &mut self.points.recorders;
            let epoch = recorders
                .get(&host.id)
                .map(|recorder| recorder.turn().epoch);
            if host.node().is_some() && epoch != Some(host.life()) {
                recorders.insert(host.id, Recorder::new(host.id, host.life(), PLACE));
            }
            let Some(recorder) = recorders.get_mut(&host.id) else {
                continue;
            };
            (recorder.is_complete, recorder.with_heartbeats) = (true, with_heartbeats);
            recorder.begin_turn(at_ms, None);
            // An aborted write is still in progress.
            let has_stored = matches!(event, Some(&Happening::Written { id, life, seq })
                if (id, life) == (host.id, host.life()) && host.disk.in_flight() != Some(seq));
            match &host.state {
                HostState::Up(node) => recorder.look(node, State::Running, has_stored),
                HostState::Paused(node) => recorder.look(node, State::Paused, false),
                HostState::Down => {
                    let stored = host.disk.durable.last_index;
                    if self.stopped.contains(&host.id) && recorder.stored() < stored {
                        recorder.add_last_write(stored);
                    }
                    ended.push(host.id);
                }
            }
            for sent in sent.iter().filter(|sent| is_new && sent.from == host.id) {
                let fate = if sent.is_lost { What::Lost } else { What::Sent };
                let (from, to) = (Address::Node(sent.from), Address::Node(sent.to));
                recorder.add_messages(fate, from, to, &sent.body, sent_at(sent.at_ms));
            }
            for (_, event) in self
                .world
                .events
                .iter()
                .skip(dated)
                .filter(|(id, _)| *id == host.id)
            {
                recorder.add_event(event);
            }
            new.append(&mut recorder.take());
        }
        self.points
            .event_stamps
            .resize(self.world.events.len(), self.points.stamp);
        if is_new {
            new.into_iter().for_each(|point| self.points.add(point));
        }
        self.record_replies();
        for id in ended {
            if let Some(mut recorder) = self.points.recorders.remove(&id).filter(|_| is_new) {
                let durable = self.world.hosts[&id].disk.durable;
                recorder.add_own_end(
                    self.next_turn_ms(),
                    self.ending(id),
                    (durable.term, durable.vote),
                );
                recorder
                    .take()
                    .into_iter()
                    .for_each(|point| self.points.add(point));
            }
        }
    }

    /// Why a node doesn't run.
    fn ending(&self, id: NodeId) -> Ending {
        let is_removed = self.world.lost.get(&id) == Some(&Loss::Removed);
        if is_removed || self.stopped.contains(&id) || self.world.hosts[&id].disk.full {
            Ending::Stopped
        } else {
            Ending::Crashed
        }
    }

    /// The links that a scenario has cut, or lets flap.
    pub(super) fn scenario_links(&self) -> Vec<FaultyLink> {
        FaultyLink::of_network(&self.world.network)
    }

    /// Those that people have changed, and those of a scenario.
    fn faulty_links(&self) -> Vec<FaultyLink> {
        let (mut links, _) = FaultyLink::split(&self.links);
        FaultyLink::overlay(&mut links, self.scenario_links());
        super::stage::shifted(links, self.begin.unix_ms)
    }

    /// The stamp of the last turn, or the virtual time if that is later.
    pub(super) fn stamp(&self) -> Stamp {
        self.points.stamp.max(Stamp::from_ms(self.unix_ms()))
    }

    fn next_turn_ms(&mut self) -> f64 {
        self.points.stamp = self.stamp().next();
        self.points.stamp.ms()
    }

    /// Reports the new events of the nodes, each with the stamp of its turn. Returns whether there
    /// were any.
    pub(super) fn publish_events(&mut self) -> bool {
        let events = std::mem::take(&mut self.world.events);
        let mut stamps = std::mem::take(&mut self.points.event_stamps).into_iter();
        for (id, event) in &events {
            let (what, term) = occurrence_of(event);
            self.event(
                *id,
                term,
                what,
                stamps.next().unwrap_or(self.stamp().next()),
            );
        }
        !events.is_empty()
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

    /// Records the end of a message's way, before its receiver handles it. A node that doesn't run gets nothing.
    pub(super) fn record_arrival(&mut self, event: &Happening, fate: fn(Message) -> What) {
        if !self.is_new() {
            return;
        }
        if let Happening::Arrive {
            to: Address::Node(id),
            bytes,
            ..
        } = event
            && let Some(node) = self.world.hosts.get(id).and_then(|host| host.node())
            && Envelope::decode(bytes).is_ok_and(|envelope| !is_for(node, &envelope))
        {
            return;
        }
        for message in arriving(event, self.has_heartbeats()) {
            let message = message.labelled_for(self.world.rules());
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
            // What reaches a node that doesn't run comes after its end.
            let is_down = !self.points.recorders.contains_key(&node);
            let host = self.world.hosts.get(&node);
            let epoch = host.map_or(0, |host| host.life() + u64::from(is_down));
            let point = Point::new(self.next_turn_ms(), node, epoch, what);
            self.points.add(point);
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

    /// The points that the page lacks.
    pub(super) fn take_points(&mut self) -> Vec<Point> {
        let mut points = Vec::from(std::mem::take(&mut self.points.waiting));
        if let Some(gap_ms) = self.points.gap_ms.take() {
            // Ends and changes of the links may be missing, too. They were no later than this.
            let at_ms = points
                .first()
                .map_or(self.stamp().ms(), |first| first.at_ms);
            let mut missing = vec![Point::new(gap_ms, CLIENT, 0, What::Gap)];
            for host in self
                .world
                .hosts
                .values()
                .filter(|host| host.state == HostState::Down)
            {
                let ended = What::Ended(self.ending(host.id));
                missing.push(Point::new(self.stamp().ms(), host.id, host.life(), ended));
            }
            if !points
                .iter()
                .any(|point| matches!(point.what, What::Links(_)))
            {
                missing.push(Point::new(
                    at_ms,
                    CLIENT,
                    0,
                    What::Links(self.faulty_links()),
                ));
            }
            points.splice(..0, missing);
        }
        points
    }

    pub(super) fn publish_points(&mut self) {
        let points = self.take_points();
        if !points.is_empty() {
            self.send(TabMessage::Points(points));
        }
    }
}

#[cfg(test)]
mod tests {
    use tabraft::sim::meddling::Meddling;

    use super::*;
    use crate::recording::Act;
    use crate::stage::tests::{run, stage};
    use model::protocol::messages::NodeCall;
    use model::protocol::simulated::ToSimulation;

    #[test]
    fn a_message_that_is_delivered_now_arrives() {
        let mut stage = stage();
        let (id, message) = loop {
            stage.handle(ToSimulation::Step);
            stage.list_events();
            let mut coming = stage.moment.coming.iter();
            if let Some(found) = coming.find_map(|event| Some((event.id, event.message.clone()?.1)))
            {
                break found;
            }
        };
        stage.handle(ToSimulation::Meddle(id, Meddling::Now));
        let its = stage
            .take_points()
            .into_iter()
            .filter(|point| point.message() == Some(&message));
        assert!(
            its.map(|point| point.what)
                .eq([What::Sent(message.clone()), What::Received(message.clone())])
        );
    }

    #[test]
    fn a_burden_is_recorded_while_it_happens() {
        let mut stage = stage();
        stage.handle(ToSimulation::Break("HeartbeatWaitsForDisk".to_owned()));
        stage.take_points();
        while stage.proceed(u64::MAX) {}
        assert!(
            stage.failure.contains("after the leader crashed"),
            "{}",
            stage.failure
        );
        let (points, end_ms) = (stage.take_points(), stage.unix_ms());
        let campaigns = points
            .iter()
            .filter(|it| it.what == What::Became && it.at_ms < end_ms - 1_000.0);
        assert!(campaigns.count() > 3);
    }

    #[test]
    fn no_point_is_of_a_life_that_has_not_begun() {
        let mut stage = stage();
        stage.handle(ToSimulation::Break("RemovedEndsAtOnce".to_owned()));
        while stage.proceed(u64::MAX) {}
        let life = stage.world.hosts[&2].life();
        assert!(stage.running().contains(&2));
        assert!(
            stage
                .take_points()
                .iter()
                .all(|it| it.node != 2 || it.turn.epoch <= life)
        );
    }

    #[test]
    fn ends_keep_their_reasons_when_a_run_continues_from_them() {
        let mut stage = stage();
        run(&mut stage, 2_000);
        stage.act(Act::Call(1, NodeCall::Crash));
        stage.act(Act::Call(2, NodeCall::Stop));
        run(&mut stage, 3_000);
        stage.handle(ToSimulation::GoTo(2_000.0));
        let ends = stage.take_points().into_iter().filter(Point::is_end);
        assert!(
            ends.map(|point| point.what)
                .eq([Ending::Crashed, Ending::Stopped].map(What::Ended))
        );
    }

    #[test]
    fn an_end_comes_before_the_messages_that_it_loses_in_edition_4() {
        for action in [NodeCall::Crash, NodeCall::Stop] {
            let mut stage = stage();
            stage.restart("1-1-1".to_owned());
            stage.begin.start.edition = 4;
            stage.act(Act::ExpireTimer(1));
            stage.take_points();
            stage.act(Act::Call(1, action));
            let whats = Vec::from_iter(stage.take_points().into_iter().map(|point| point.what));
            assert!(
                matches!(whats[..], [What::Ended(_), What::Lost(_), What::Lost(_)]),
                "{whats:?}"
            );
        }
    }

    #[test]
    fn a_crash_takes_back_a_vote_that_was_not_stored() {
        let mut stage = stage();
        let candidate = loop {
            stage.proceed(u64::MAX);
            if let Some(point) = stage
                .take_points()
                .iter()
                .find(|point| point.became(model::Role::Candidate).is_some())
            {
                break point.node;
            }
        };
        stage.act(Act::Call(candidate, NodeCall::Crash));
        let end = stage.take_points().into_iter().find(Point::is_end).unwrap();
        assert_eq!(
            end.state.map(|state| (state.term, state.vote)),
            Some((1, 0))
        );
    }
}
