//! Runs the cluster of a story, and records a frame for each thing to see. Messages wait until a move delivers them.

use std::collections::{BTreeMap, BTreeSet};

use tabraft::node::{ELECTION_TICKS, Input, Role, Rules};
use tabraft::sim::World;
use tabraft::sim::agenda::{EventId, Happening};
use tabraft::sim::meddling::Meddling;
use tabraft::wire::{Address, Answer, Body, Envelope, Membership, Read};

use super::labels::{Label, write_of};
use super::moves::Move;
use super::parts::Parts;
use crate::board::{self, meddle_all, nodes};
use model::lessons::story::scene::{Fate, Frame, MessageView};

/// How long frames are shown: a change, messages with labels, heartbeats, and timers that run down.
const PAUSE_MS: u32 = 600;
const LABEL_MS: u32 = 1_200;
const DOT_MS: u32 = 650;
const TIMER_MS: u32 = 1_700;
/// `run` ends after this many rounds of messages.
const ROUNDS_MAX: usize = 40;
pub const TIMEOUT_MAX: u32 = 2 * ELECTION_TICKS as u32;

/// A sender and a receiver.
pub type Way = (Address, Address);

#[derive(Default)]
pub struct Client {
    pub nodes: Vec<u64>,
    /// The id of its last request, or 0.
    pub request: u64,
    /// `None` for a read.
    pub value: Option<u32>,
    pub answer: Option<Answer>,
    /// Of a stale read: whether its node lacked a write that had been saved.
    pub is_outdated: bool,
    /// Of a write: whether a log has had it. Then it can still be committed.
    pub was_logged: bool,
}

/// A message on its way.
pub struct Pending {
    pub id: EventId,
    pub to: Address,
    pub envelope: Envelope,
}

pub struct Player {
    pub world: World,
    pub parts: Parts,
    pub clients: BTreeMap<u64, Client>,
    /// Both directions of each cut link.
    pub cuts: BTreeSet<(u64, u64)>,
    /// The nodes whose disks complete no write.
    pub stalled: Vec<u64>,
    pub highest_value: u32,
    /// What each node knew to be committed when it last crashed. Its disk may be behind.
    pub commits_at_crash: BTreeMap<u64, u64>,
    /// `None` while nobody watches.
    pub frames: Option<Vec<Frame>>,
    /// The index and the term of each entry that a node has committed.
    pub committed: BTreeSet<(u64, u64)>,
    /// The first entry that each node has had at each index: its term and its data, by index and node.
    pub first_entries: BTreeMap<(u64, u64), (u64, Vec<u8>)>,
    /// The terms that have had a leader, in that order.
    pub terms: Vec<u64>,
    /// The labels of replies that depend on their requests.
    pub replies: BTreeMap<EventId, Label>,
    /// The messages that stand in the picture, mostly because others have overtaken them.
    held: BTreeSet<EventId>,
    /// The moves so far.
    pub history: Vec<Move>,
    /// After the move `elections`: who would vote for each node, and whether it would win.
    pub elections: BTreeMap<u64, (Vec<u64>, bool)>,
    /// The data of each snapshot, by its index.
    pub snapshots: BTreeMap<u64, String>,
    /// The configuration that each node has begun with, if the move `members` has made it.
    pub first_members: BTreeMap<u64, Membership>,
    pub requests: u64,
    /// The highest index of a saved write.
    saved: u64,
}

impl Player {
    pub fn new() -> Self {
        Self {
            world: board::empty_world(1, Rules::PAPER),
            parts: Parts::default(),
            clients: BTreeMap::new(),
            cuts: BTreeSet::new(),
            stalled: Vec::new(),
            highest_value: 0,
            commits_at_crash: BTreeMap::new(),
            frames: None,
            committed: BTreeSet::new(),
            first_entries: BTreeMap::new(),
            terms: Vec::new(),
            replies: BTreeMap::new(),
            held: BTreeSet::new(),
            history: Vec::new(),
            elections: BTreeMap::new(),
            snapshots: BTreeMap::new(),
            first_members: BTreeMap::new(),
            requests: 0,
            saved: 0,
        }
    }

    fn record(&mut self, ms: u32, change: impl FnOnce(&mut Frame)) {
        if let Some(mut frames) = self.frames.take() {
            let mut frame = Frame {
                ms,
                ..self.picture()
            };
            change(&mut frame);
            frames.push(frame);
            self.frames = Some(frames);
        }
    }

    pub fn pause(&mut self) {
        self.settle();
        self.record(PAUSE_MS, |_| ());
    }

    /// Lets everything happen except messages, and gives the clients their answers.
    pub fn settle(&mut self) {
        while meddle_all(&mut self.world, Meddling::Now, |_, event| match event {
            Happening::Written { id, .. } => !self.stalled.contains(id),
            other => !matches!(other, Happening::Arrive { .. }),
        }) {}
        for envelope in std::mem::take(&mut self.world.mailbox) {
            let Body::Replies { replies, .. } = envelope.body else {
                continue;
            };
            for reply in replies {
                if let Answer::Applied(applied) = &reply.answer {
                    self.saved = self.saved.max(applied.index);
                }
                if let Some(client) = self.clients.values_mut().find(|it| it.request == reply.id) {
                    client.answer = Some(reply.answer);
                }
            }
        }
        for node in nodes(&self.world) {
            let committed = node
                .log()
                .iter()
                .filter(|entry| entry.index <= node.commit());
            self.committed
                .extend(committed.map(|entry| (entry.index, entry.term)));
            for entry in node.log().iter() {
                self.first_entries
                    .entry((entry.index, node.id()))
                    .or_insert_with(|| (entry.term, entry.data.to_vec()));
            }
            for client in self.clients.values_mut() {
                let write = client.value.map(|value| format!("x = {value}"));
                client.was_logged |= write.is_some()
                    && node
                        .log()
                        .iter()
                        .any(|entry| write_of(&entry.data) == write);
            }
            if node.is_leader() && !self.terms.contains(&node.term()) {
                self.terms.push(node.term());
            }
        }
    }

    pub fn connect(&mut self, client: u64, nodes: Vec<u64>) {
        self.clients.insert(
            client,
            Client {
                nodes,
                ..Client::default()
            },
        );
    }

    pub fn put(&mut self, client: u64, value: u32, nodes: Vec<u64>) {
        self.highest_value = self.highest_value.max(value);
        self.request(client, Some(value), nodes, |id| {
            board::put(client, id, value.into())
        });
    }

    pub fn get(&mut self, client: u64, read: Read, node: u64) {
        self.request(client, None, vec![node], |id| board::get(client, id, read));
        let is_outdated = read == Read::Stale
            && self
                .node(node)
                .is_some_and(|node| node.applied() < self.saved);
        self.clients.entry(client).or_default().is_outdated = is_outdated;
    }

    fn request(
        &mut self,
        client: u64,
        value: Option<u32>,
        nodes: Vec<u64>,
        envelope: impl Fn(u64) -> Envelope,
    ) {
        self.requests += 1;
        for id in &nodes {
            self.world.send(envelope(self.requests), Address::Node(*id));
        }
        self.clients.insert(
            client,
            Client {
                nodes,
                request: self.requests,
                value,
                ..Client::default()
            },
        );
    }

    /// Their messages that haven't arrived are lost, and so is a stalled write.
    pub fn crash(&mut self, ids: &[u64]) {
        for &id in ids {
            let commit = self.node(id).map(|node| (id, node.commit()));
            self.commits_at_crash.extend(commit);
            self.world.crash(id, !self.stalled.contains(&id));
            self.stalled.retain(|other| *other != id);
        }
        self.pause();
        for message in self.pending() {
            let from = message.envelope.from;
            if !ids.iter().any(|id| from == Address::Node(*id)) {
                continue;
            }
            if self.held.contains(&message.id) {
                self.deliver(&[(from, message.to)], true);
            }
            self.world.meddle(message.id, Meddling::Drop);
        }
    }

    pub fn restart(&mut self, ids: &[u64]) {
        ids.iter()
            .for_each(|id| board::restart(&mut self.world, *id));
        self.world.apply_committed();
        self.pause();
    }

    /// Separates these nodes from all others.
    pub fn cut(&mut self, ids: &[u64]) {
        for other in self.world.hosts.keys().filter(|id| !ids.contains(id)) {
            self.cuts
                .extend(ids.iter().flat_map(|id| [(*id, *other), (*other, *id)]));
        }
        self.pause();
    }

    pub fn heal(&mut self) {
        self.cuts.clear();
        self.pause();
    }

    /// In the order in which they were sent.
    fn pending(&self) -> Vec<Pending> {
        let mut all = Vec::from_iter(self.world.agenda.coming().filter_map(|(_, id, event)| {
            let Happening::Arrive { to, bytes, .. } = event else {
                return None;
            };
            Some(Pending {
                id,
                to: *to,
                envelope: Envelope::decode(bytes).ok()?,
            })
        }));
        all.sort_by_key(|message| message.id);
        all
    }

    /// Leaves the messages that are on their way standing in the picture.
    pub fn hold(&mut self) {
        let pending = self.pending();
        if self.frames.is_some() {
            let views = self.draw(&Vec::from_iter(
                self.pending()
                    .into_iter()
                    .map(|message| (message, Fate::Waits)),
            ));
            self.record(PAUSE_MS, |frame| frame.messages = views);
        }
        self.held.extend(pending.iter().map(|message| message.id));
    }

    /// The messages that were held back, and so stand on their links.
    pub fn held_messages(&self) -> Vec<MessageView> {
        let held = self
            .pending()
            .into_iter()
            .filter(|it| self.held.contains(&it.id));
        self.draw(&Vec::from_iter(held.map(|message| (message, Fate::Waits))))
    }

    /// One label for each way.
    fn draw(&self, messages: &[(Pending, Fate)]) -> Vec<MessageView> {
        let mut views = BTreeMap::<Way, MessageView>::new();
        for (message, fate) in messages {
            let Some((label, tone)) = self.label(message) else {
                continue;
            };
            let (from, to, has_waited) = (
                message.envelope.from,
                message.to,
                self.held.contains(&message.id),
            );
            let new = MessageView {
                from,
                to,
                label: String::new(),
                tone,
                fate: *fate,
                has_waited,
            };
            let view = views.entry((from, to)).or_insert(new);
            if view.label.is_empty() {
                (view.label, view.tone) = (label, tone);
            } else if !view.label.contains(&label) {
                view.label = format!("{}, {label}", view.label);
            }
        }
        views.into_values().collect()
    }

    /// Delivers or loses the messages on these ways, or all if no way is given. Returns whether there were any.
    pub fn deliver(&mut self, ways: &[Way], are_lost: bool) -> bool {
        let messages = Vec::from_iter(self.pending().into_iter().map(|message| {
            let fate = match (message.envelope.from, message.to) {
                way if !ways.is_empty() && !ways.contains(&way) => Fate::Waits,
                _ if are_lost => Fate::IsLost,
                (Address::Node(from), Address::Node(to)) if self.cuts.contains(&(from, to)) => {
                    Fate::IsLost
                }
                (_, Address::Node(to)) if self.node(to).is_none() => Fate::IsLost,
                _ => Fate::Arrives,
            };
            (message, fate)
        }));
        if self.frames.is_some() {
            let views = self.draw(&messages);
            let moving = views.iter().filter(|view| view.fate != Fate::Waits);
            if let Some(ms) = moving
                .map(|view| {
                    if view.label.is_empty() {
                        DOT_MS
                    } else {
                        LABEL_MS
                    }
                })
                .max()
            {
                self.record(ms, |frame| frame.messages = views);
            }
        }
        for (message, fate) in &messages {
            match fate {
                Fate::Waits => _ = self.held.insert(message.id),
                Fate::IsLost => _ = self.world.meddle(message.id, Meddling::Drop),
                Fate::Arrives => self.arrive(message),
            }
        }
        messages.iter().any(|(_, fate)| *fate != Fate::Waits)
    }

    fn arrive(&mut self, message: &Pending) {
        if let (Address::Node(from), Address::Node(to)) = (message.envelope.from, message.to) {
            board::revoke_commit(&mut self.world, from, to);
        }
        let label = self.label_of_reply(message);
        let newest = self.world.agenda.coming().map(|(_, id, _)| id).max();
        self.world.meddle(message.id, Meddling::Now);
        self.settle();
        let Some(label) = label else { return };
        for reply in self.pending() {
            if Some(reply.id) > newest && reply.to == message.envelope.from {
                self.replies.insert(reply.id, label.clone());
            }
        }
    }

    /// Delivers messages until there are none.
    pub fn run(&mut self) {
        for _ in 0..ROUNDS_MAX {
            if !self.deliver(&[], false) {
                return;
            }
        }
    }

    /// Each leader sends a heartbeat, with all that follows from it.
    pub fn heartbeat(&mut self) {
        let leaders = nodes(&self.world)
            .into_iter()
            .filter(|node| node.is_leader());
        self.tick_nodes(&Vec::from_iter(leaders.map(|node| node.id())));
        self.run();
    }

    fn tick_nodes(&mut self, ids: &[u64]) {
        ids.iter().for_each(|id| self.world.input(*id, Input::Tick));
        self.settle();
    }

    pub fn running(&self) -> Vec<u64> {
        nodes(&self.world).iter().map(|node| node.id()).collect()
    }

    /// Until a node starts an election. `None` if it never does.
    pub fn ticks_left(&self, id: u64) -> Option<u32> {
        let node = self
            .node(id)
            .filter(|node| !matches!(node.role(), Role::Leader | Role::Learner))?;
        Some(
            node.election()
                .timeout
                .saturating_sub(node.election().elapsed),
        )
    }

    fn record_timers(&mut self, heartbeats: Vec<MessageView>) {
        if self.parts.timers {
            self.record(TIMER_MS, |frame| {
                frame.time_passes = true;
                frame.messages.extend(heartbeats);
            });
        }
    }

    /// Lets time pass while no message arrives.
    pub fn tick(&mut self, count: u8) {
        (0..count).for_each(|_| self.tick_nodes(&self.running()));
        self.record_timers(Vec::new());
    }

    /// Lets only these nodes' election timers run out.
    pub fn time_out(&mut self, ids: &[u64]) {
        for id in ids {
            (1..self.ticks_left(*id).unwrap_or(0)).for_each(|_| self.tick_nodes(&[*id]));
        }
        self.record_timers(Vec::new());
        ids.iter()
            .for_each(|id| board::time_out(&mut self.world, *id));
        self.pause();
    }

    /// Lets time pass until an election timer runs out, and returns whether one did. Heartbeats go on meanwhile, and one
    /// round of them is drawn.
    pub fn wait(&mut self) -> bool {
        let (frames, running) = (self.frames.take(), self.running());
        let is_due = |player: &Self| {
            running
                .iter()
                .any(|id| player.ticks_left(*id).is_some_and(|left| left <= 1))
        };
        let mut heartbeats = Vec::new();
        for tick in 0..TIMEOUT_MAX {
            if is_due(self) {
                break;
            }
            self.tick_nodes(&running);
            self.frames = (tick == 0 && frames.is_some()).then(Vec::new);
            self.deliver(&[], false);
            heartbeats.extend(
                self.frames
                    .take()
                    .into_iter()
                    .flatten()
                    .flat_map(|frame| frame.messages),
            );
            self.run();
        }
        self.frames = frames;
        self.record_timers(heartbeats);
        if !is_due(self) {
            return false;
        }
        let with_timers = Vec::from_iter(
            running
                .iter()
                .copied()
                .filter(|id| self.ticks_left(*id).is_some()),
        );
        self.tick_nodes(&with_timers);
        self.pause();
        true
    }
}
