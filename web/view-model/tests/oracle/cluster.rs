//! Runs a scenario with hosts like those in tabs. Each has a clock of its own, and reports from time
//! to time. What it hasn't reported when it crashes is lost.

use std::collections::BTreeMap;

use fastrand::Rng;
use model::account::write_log::{Target, WriteEnd};
use model::recording::message::CLIENT;
use model::recording::point::{Ending, Point, What};
use model::recording::preview::Preview;
use model::recording::turn::{Cause, Turn};
use model::worker::host::recorder::{Recorder, is_for};
use model::worker::report::status_of;
use model::{FaultyLink, NodeStatus, State};
use tabraft::node::{Event, Rules};
use tabraft::sim::World;
use tabraft::sim::agenda::{EventId, Happening};
use tabraft::sim::campaign::{Director, Scenario};
use tabraft::sim::host::State as HostState;
use tabraft::sim::nemesis::{Strike, Timed, Who};
use tabraft::wire::{Address, Answer, Ask, Body, Envelope};
use view_model::run::recent;

use crate::page::{Page, Report};
use crate::truth::{Fact, Truth, Write};

pub const ORIGIN_MS: f64 = 1.8e12;
/// In this seed, the leader's disk hangs until it hands over. Random faults hardly ever last that long.
pub const HUNG_LEADER: u64 = 100_000;
const REPORT_EVERY_MS: u64 = 50;
/// How long the run goes on after the last fault.
const AFTER_MS: u64 = 2_000;
/// When the second page is opened, and when it gets the record of the first.
const OPENS_MS: u64 = 1_000;
const MERGES_MS: u64 = 2_000;
/// An idle node gets up to this many ticks at once.
const TICKS_AT_ONCE: u32 = 6;

struct Host {
    recorder: Recorder,
    origin_ms: f64,
    is_asked: bool,
    heard: BTreeMap<u64, Turn>,
}

pub struct Cluster {
    pub truth: Truth,
    /// One that was there from the beginning, and one that is opened later.
    pub pages: [Page; 2],
    pub rng: Rng,
    world: World,
    director: Director,
    /// The faults that are still to come, and the one that is happening.
    strikes: std::vec::IntoIter<Timed>,
    strike: Option<Strike>,
    /// How often each tab was closed.
    closings: BTreeMap<u64, u64>,
    next_reply: EventId,
    end_ms: u64,
    /// How far a clock can be ahead.
    pub skew_max_ms: f64,
    hosts: BTreeMap<u64, Host>,
    /// The turns that have sent the events from an id on.
    departures: BTreeMap<EventId, Vec<Cause>>,
    next_event: EventId,
    reported_ms: u64,
    /// How many of the clients' requests were looked at, and the positions of the writes that have no answer.
    seen_requests: usize,
    open_writes: Vec<usize>,
}

impl Cluster {
    pub fn new(seed: u64, is_paper: bool) -> Self {
        let mut rng = Rng::with_seed(seed);
        let mut scenario = Scenario {
            burden: None,
            ..Scenario::of(seed)
        };
        if seed == HUNG_LEADER {
            (scenario.tabs, scenario.disk_handover) = (vec![1, 2, 3], true);
            (
                scenario.torment_ms,
                scenario.plan.operations,
                scenario.plan.think_ms,
            ) = (5_000, 300, 100);
            let strike = Strike::HangDisk(Who::Leader);
            scenario.strikes = vec![Timed {
                at_ms: 1_500,
                strike,
            }];
        }

        let skew_max_ms = [0.0, 3.0, 200.0, 5_000.0][rng.usize(..4)];
        let rules = if is_paper {
            Rules::PAPER
        } else {
            Rules::PRODUCTION
        };
        Self::of(scenario, rules, rng, skew_max_ms)
    }

    pub fn of(scenario: Scenario, rules: Rules, mut rng: Rng, skew_max_ms: f64) -> Self {
        let founders = scenario.tabs.len() as u64;
        let mut world = World::new(scenario.settings);
        world.set_rules(rules);
        world.sent = Some(Vec::new());
        let mut cluster = Self {
            truth: Truth::default(),
            pages: [(); 2]
                .map(|()| Page::new(founders, ORIGIN_MS + skew_max_ms * rng.f64(), &mut rng)),
            rng,
            end_ms: scenario.torment_ms + AFTER_MS,
            strikes: scenario.strikes.clone().into_iter(),
            strike: None,
            closings: BTreeMap::new(),
            next_reply: 0,
            director: Director::of(scenario, &mut world),
            world,
            skew_max_ms,
            hosts: BTreeMap::new(),
            departures: BTreeMap::new(),
            next_event: 0,
            reported_ms: 0,
            seen_requests: 0,
            open_writes: Vec::new(),
        };
        cluster.record(None, None);
        cluster
    }

    /// Lets the next event or fault happen. Returns `false` at the end.
    pub fn step(&mut self) -> bool {
        let Some(due_ms) = self
            .director
            .due_ms(&self.world)
            .filter(|ms| *ms <= self.end_ms)
        else {
            return false;
        };
        let next = self
            .world
            .agenda
            .coming()
            .next()
            .filter(|(at_ms, ..)| *at_ms <= due_ms);
        match next.map(|(at_ms, id, event)| (at_ms, id, event.clone())) {
            Some((at_ms, id, event)) => {
                let receiver = self.record_input(at_ms, id, &event);
                self.world.step();
                self.record(Some(&event), receiver);
            }
            None => {
                self.world.agenda.advance_to(due_ms);
                self.director
                    .instruct(&mut self.world)
                    .expect("Raft keeps its promises");
                self.strike = self.strikes.next().map(|timed| timed.strike);
                self.record(None, None);
                self.strike = None;
                self.record_links();
            }
        }
        let now_ms = self.world.agenda.now();
        self.record_writes(now_ms);
        if now_ms >= self.reported_ms + REPORT_EVERY_MS {
            self.report_all();
            let [first, second] = &mut self.pages;
            first.receive(now_ms);
            if now_ms >= OPENS_MS {
                second.receive(now_ms);
            }
            if (self.reported_ms..now_ms).contains(&(MERGES_MS - REPORT_EVERY_MS)) {
                recent::merge(
                    &mut second.history,
                    &recent::encode(&first.history, [].iter()),
                );
            }
            self.reported_ms = now_ms;
        }
        true
    }

    /// Lets all reports arrive, and then a last status of each node.
    pub fn settle(&mut self) {
        for _ in 0..2 {
            self.report_all();
            let later_ms = self.world.agenda.now() + 1_000;
            self.world.agenda.advance_to(later_ms);
            self.pages
                .iter_mut()
                .for_each(|page| page.receive(later_ms));
        }
    }

    /// Returns the node whose turn this has begun.
    fn record_input(&mut self, at_ms: u64, id: EventId, event: &Happening) -> Option<u64> {
        match event {
            Happening::Arrive {
                to: to @ Address::Node(node),
                bytes,
                ..
            } => {
                let (host, envelope) = (self.hosts.get_mut(node)?, Envelope::decode(bytes).ok()?);
                if !is_for(self.world.hosts[node].node()?, &envelope) {
                    return None;
                }
                match (envelope.from, &envelope.body) {
                    (_, Body::Raft(messages)) => {
                        let last = self.truth.facts[node].len() - 1;
                        self.truth
                            .arrived
                            .extend(messages.iter().map(|message| (message.clone(), last)));
                    }
                    (_, Body::Snapshot { message, .. }) => {
                        let last = self.truth.facts[node].len() - 1;
                        self.truth.arrived.push(((**message).clone(), last));
                    }
                    (Address::Client(client), Body::Requests(requests)) => {
                        for request in requests {
                            self.truth
                                .requests
                                .entry((client, request.id))
                                .or_default()
                                .insert(*node);
                        }
                    }
                    _ => {}
                }
                let senders = self
                    .departures
                    .range(..=id)
                    .next_back()
                    .map_or(&[][..], |(_, all)| all);
                let departure = senders
                    .iter()
                    .find(|sender| Address::Node(sender.node) == envelope.from);
                host.recorder
                    .begin_turn(host.origin_ms + at_ms as f64, departure.copied());
                let sent = departure
                    .map(|sender| sender.turn.stamp)
                    .unwrap_or_default();
                host.recorder.add_messages(
                    What::Received,
                    envelope.from,
                    *to,
                    &envelope.body,
                    sent,
                );
                host.heard
                    .extend(departure.map(|sender| (sender.node, sender.turn)));
                Some(*node)
            }
            Happening::Death { of, line } if !self.hosts.contains_key(of) => {
                let (_, epoch) = self.truth.ended.keys().rfind(|(node, _)| node == of)?;
                let host = self.hosts.get_mut(line.first()?)?;
                host.recorder.add_end(
                    host.origin_ms + at_ms as f64,
                    self.world.hosts[&line[0]].node()?,
                    *of,
                    *epoch,
                );
                None
            }
            _ => None,
        }
    }

    fn record(&mut self, event: Option<&Happening>, receiver: Option<u64>) {
        let sent = self.world.sent.replace(Vec::new()).unwrap_or_default();
        let events = std::mem::take(&mut self.world.events);
        let (mut senders, replies) = (Vec::new(), self.take_replies());
        for id in self.world.hosts.keys().copied().collect::<Vec<_>>() {
            let is_new = self.follow_epoch(id);
            let real = &self.world.hosts[&id];
            let (Some(node), Some(host)) = (real.node(), self.hosts.get_mut(&id)) else {
                continue;
            };
            let recorder = &mut host.recorder;
            if is_new || receiver != Some(id) {
                recorder.begin_turn(host.origin_ms + self.world.agenda.now() as f64, None);
            }
            let state = if matches!(real.state, HostState::Up(_)) {
                State::Running
            } else {
                State::Paused
            };
            let has_stored =
                matches!(event, Some(Happening::Written { id: writer, .. }) if *writer == id);
            recorder.look(node, state, has_stored);
            let turn = recorder.turn();
            for sent in sent.iter().filter(|sent| sent.from == id) {
                let fate = if sent.is_lost { What::Lost } else { What::Sent };
                recorder.add_messages(
                    fate,
                    Address::Node(id),
                    Address::Node(sent.to),
                    &sent.body,
                    turn.stamp,
                );
                senders.push(Cause { node: id, turn });
                if let Body::Raft(messages) = &sent.body {
                    self.truth.sent.extend(
                        messages
                            .iter()
                            .map(|message| (message.clone(), sent.is_lost)),
                    );
                }
            }
            for (to, reply) in replies
                .iter()
                .filter(|(_, reply)| reply.from == Address::Node(id))
            {
                recorder.add_messages(What::Sent, reply.from, *to, &reply.body, turn.stamp);
            }
            let (timer, now) = (node.election(), (id, node.term()));
            self.truth
                .timeouts
                .extend((timer.elapsed + TICKS_AT_ONCE >= timer.timeout).then_some(now));
            self.truth
                .successions
                .extend(node.is_succeeding().then_some(now));
            // A paused node gets the request later, after the messages that wait for it.
            let was_asked = matches!(self.strike, Some(Strike::Campaign(_))) || host.is_asked;
            host.is_asked = was_asked && state == State::Paused;
            self.truth.asked.extend(was_asked.then_some(now));
            let own: Vec<_> = events.iter().filter(|(node, _)| *node == id).collect();
            for (_, event) in &own {
                recorder.add_event(event);
                if let Event::SnapshotInstalled { index } = *event {
                    self.truth.installed.insert((id, index));
                }
                if let Event::Salvaged { leader, entries } = *event {
                    self.truth.salvage_attempts.insert((id, leader));
                    self.truth
                        .salvages
                        .extend((entries > 0).then_some((id, leader)));
                }
            }
            let store = node.store();
            let (facts, node) = (self.truth.facts.entry(id).or_default(), node.report());
            let durable = real.disk.durable.last_index;
            if facts.last().is_none_or(|last| {
                (last.state, &last.node, last.durable) != (state, &node, durable)
            }) {
                facts.push(Fact {
                    at_ms: self.world.agenda.now(),
                    turn,
                    state,
                    node,
                    pairs: store
                        .scan("", usize::MAX)
                        .into_iter()
                        .map(|(key, value)| (key, value.into()))
                        .collect(),
                    durable,
                    heard: host.heard.clone(),
                });
            }
            if is_new || !own.is_empty() {
                self.report(id);
            }
        }
        if !sent.is_empty() {
            self.departures.insert(self.next_event, senders);
            let last = self.world.agenda.coming().map(|(_, id, _)| id + 1).max();
            self.next_event = self.next_event.max(last.unwrap_or(0));
        }
    }

    /// The new replies to clients. The world lists only what nodes send to each other.
    fn take_replies(&mut self) -> Vec<(Address, Envelope)> {
        let (first, mut new) = (self.next_reply, Vec::new());
        for (_, id, event) in self.world.agenda.coming().filter(|(_, id, _)| *id >= first) {
            self.next_reply = self.next_reply.max(id + 1);
            if let Happening::Arrive {
                to: to @ Address::Client(_),
                bytes,
                ..
            } = event
                && let Ok(envelope) = Envelope::decode(bytes)
                && let (Address::Node(node), Body::Replies { replies, .. }) =
                    (envelope.from, &envelope.body)
            {
                for reply in replies {
                    if let Answer::Applied(applied) = &reply.answer {
                        self.truth.replies.insert((node, applied.index));
                    }
                }
                new.push((*to, envelope));
            }
        }
        new
    }

    /// Ends or starts a node's host, if the world has. Returns whether there is a new one.
    fn follow_epoch(&mut self, node: u64) -> bool {
        let real = &self.world.hosts[&node];
        let (now, tab) = (real.node().map(|_| real.life()), real.tab);
        let before = self.hosts.get(&node).map(|host| host.recorder.turn().epoch);
        if now == before {
            return false;
        }
        if let Some(epoch) = before {
            self.hosts.remove(&node);
            let ending = match self.strike {
                Some(Strike::CrashTab { .. }) => Ending::TabClosed,
                Some(Strike::Crash { .. }) => Ending::Crashed,
                // The simulator has no clean stop.
                _ if epoch % 2 == 0 => Ending::Stopped,
                _ => Ending::Unknown,
            };
            *self.closings.entry(tab).or_default() += u64::from(ending == Ending::TabClosed);
            self.truth.ended.insert((node, epoch), ending);
            self.truth
                .ended_ms
                .insert((node, epoch), self.world.agenda.now());
            self.post(
                (node, epoch),
                &Report::LockReleased {
                    node,
                    epoch,
                    ending,
                },
            );
        }
        if let Some(epoch) = now {
            let tab = format!("{tab}.{}", self.closings.entry(tab).or_default());
            let mut recorder = Recorder::new(node, epoch, &tab);
            recorder.with_heartbeats = self.rng.u8(..4) == 0;
            let origin_ms = ORIGIN_MS + self.skew_max_ms * self.rng.f64();
            self.hosts.insert(
                node,
                Host {
                    recorder,
                    origin_ms,
                    is_asked: false,
                    heard: BTreeMap::new(),
                },
            );
        }
        now.is_some()
    }

    /// The first page takes the writes of all clients for its own.
    fn record_writes(&mut self, now_ms: u64) {
        let page = &mut self.pages[0];
        page.log
            .advance(page.origin_ms + now_ms as f64, f64::INFINITY);
        let all = &self.world.history.requests;
        let new =
            (self.seen_requests..all.len()).filter(|at| matches!(all[*at].ask, Ask::Write { .. }));
        for position in new {
            let write = Write {
                sent_ms: now_ms,
                ended_ms: None,
                acknowledged_ms: None,
            };
            self.truth.writes.insert(position, write);
            self.open_writes.push(position);
            page.log.on_sent(Target::Cluster);
        }
        self.seen_requests = all.len();
        self.open_writes.retain(|position| {
            let Some(answered) = &all[*position].answer else {
                return true;
            };
            let write = self.truth.writes.get_mut(position).expect("it was sent");
            let sent_ms = page.origin_ms + write.sent_ms as f64;
            write.ended_ms = Some(now_ms);
            let end = if let Answer::Applied(_) = answered.answer {
                write.acknowledged_ms = Some(now_ms);
                WriteEnd::Acknowledged
            } else {
                WriteEnd::Failed
            };
            page.log.on_end(Target::Cluster, sent_ms, end);
            false
        });
    }

    fn record_links(&mut self) {
        let mut links = FaultyLink::of_network(&self.world.network);
        for flapping in links
            .iter_mut()
            .filter_map(|link| link.fault.flapping.as_mut())
        {
            flapping.since_ms += ORIGIN_MS as u64;
        }
        let network = &self.world.network;
        let cuts = Vec::from_iter(network.cuts().filter(|(from, to)| from != to));
        let mut flaps = network.flapping.clone();
        flaps.retain(|way, _| !cuts.contains(way));
        let known = self.truth.cuts.last().zip(self.truth.flaps.last());
        if known.map_or(!links.is_empty(), |known| known != (&cuts, &flaps)) {
            let at_ms = ORIGIN_MS + self.world.agenda.now() as f64;
            let point = Point::new(at_ms, CLIENT, 0, What::Links(links));
            self.truth.cuts.push(cuts);
            self.truth.flaps.push(flaps);
            self.truth.cuts_ms.push(self.world.agenda.now());
            self.post((CLIENT, 0), &Report::Points(vec![point]));
        }
    }

    fn report_all(&mut self) {
        for id in self.hosts.keys().copied().collect::<Vec<_>>() {
            self.report(id);
        }
    }

    fn report(&mut self, id: u64) {
        let recorder = &mut self.hosts.get_mut(&id).expect("it runs").recorder;
        let (points, as_of) = (recorder.take(), recorder.as_of());
        let fact = self.truth.facts[&id].last().expect("it has started");
        let status = NodeStatus {
            as_of,
            preview: self.world.hosts[&id]
                .node()
                .map(|node| Preview::new(node.store()).into()),
            ..status_of(&fact.node, fact.state, as_of.turn.epoch)
        };
        for report in [Report::Points(points), Report::Status(Box::new(status))] {
            self.post((id, as_of.turn.epoch), &report);
        }
    }

    fn post(&mut self, sender: (u64, u64), report: &Report) {
        let now_ms = self.world.agenda.now();
        for page in self
            .pages
            .iter_mut()
            .take(if now_ms < OPENS_MS { 1 } else { 2 })
        {
            page.post(now_ms, sender, report.clone(), &mut self.rng);
        }
    }
}
