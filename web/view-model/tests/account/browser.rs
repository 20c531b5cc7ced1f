//! Several tabs of one [`Cluster`]. They write, stall and close, and their messages to each other are late.

use std::collections::{BTreeMap, VecDeque};

use fastrand::Rng;
use model::account::list::{Deed, Done, Outcome};
use model::account::write_log::{REPORT_EVERY_MS, Target, WriteEnd, WriteLog, WriteReport};
use model::recording::point::{Ending, Point};
use model::{Actor, ClusterAction, State};
use view_model::history::History;
use view_model::results::{Input, Results};
use view_model::run::recent;

use crate::cluster::Cluster;

const TIMEOUT_MS: f64 = 5_000.0;
const SILENCE_MAX_MS: f64 = 2.0 * REPORT_EVERY_MS;
/// The sender of what comes from the nodes and from the browser's locks.
const NODES: usize = usize::MAX;

#[derive(Clone)]
enum Message {
    Points(Vec<Point>),
    Acted(Box<Done>),
    Writes(WriteReport),
    /// The browser has released the lock of a closed tab, which ran this node in this epoch.
    TabEnded(u64, u64),
    /// This new tab asks for the recording.
    Hello(usize),
    Recording(Vec<u8>),
}

pub struct Tab {
    pub history: History,
    pub results: Results,
    pub opened_ms: f64,
    /// How often it writes. It is infinite if it doesn't.
    pub every_ms: f64,
    pub stalled_until_ms: f64,
    log: WriteLog,
    /// Each pending write's start, and its node if it must go to one.
    pending: Vec<(f64, Option<u64>)>,
    /// Each message with the time of its arrival and its sender.
    inbox: VecDeque<(f64, usize, Message)>,
}

pub struct Browser {
    pub cluster: Cluster,
    pub tabs: BTreeMap<usize, Tab>,
    pub random: Rng,
    pub latency_ms: f64,
    /// When any tab got an acknowledgement, unless that tab was closed before it could report it.
    pub acknowledged_ms: Vec<f64>,
    /// The times in which there was no majority.
    pub without_majority: Vec<(f64, f64)>,
    unreported_ms: Vec<(usize, f64)>,
    opened: usize,
}

impl Browser {
    pub fn new(cluster: Cluster, mut random: Rng) -> Self {
        let mut browser = Self {
            cluster,
            tabs: BTreeMap::new(),
            latency_ms: random.choice([0.0, 25.0, 300.0]).unwrap(),
            random,
            acknowledged_ms: Vec::new(),
            without_majority: Vec::new(),
            unreported_ms: Vec::new(),
            opened: 0,
        };
        (0..3).for_each(|_| _ = browser.open());
        browser
    }

    pub fn open(&mut self) -> usize {
        let (id, now_ms) = (self.opened, self.cluster.now_ms);
        self.opened += 1;
        let (mut history, mut results) = (History::default(), Results::new(None));
        history.record(now_ms, &self.cluster.status(), &self.cluster.links);
        results.handle(now_ms, Input::Joined, &history);
        let tab = Tab {
            history,
            results,
            opened_ms: now_ms,
            every_ms: self.random.choice([50.0, 1_000.0, f64::INFINITY]).unwrap(),
            stalled_until_ms: 0.0,
            log: WriteLog::default(),
            pending: Vec::new(),
            inbox: VecDeque::new(),
        };
        self.tabs.insert(id, tab);
        self.send(id, &Message::Hello(id));
        id
    }

    /// Ends a tab without a warning. Returns the nodes that it ran.
    pub fn close(&mut self, id: usize) -> Vec<u64> {
        self.tabs.remove(&id);
        let own = self
            .cluster
            .nodes
            .iter()
            .filter(|(_, node)| node.tab == id && node.state != State::Stopped);
        let own = Vec::from_iter(own.map(|(id, node)| (*id, node.epoch)));
        for &(node, epoch) in &own {
            self.cluster.end(node, Ending::TabClosed);
            self.send(NODES, &Message::TabEnded(node, epoch));
        }
        Vec::from_iter(own.into_iter().map(|(node, _)| node))
    }

    pub fn host(&mut self, tab: usize, node: u64) {
        self.cluster.start(node);
        self.note_start(tab, node);
    }

    pub fn act(&mut self, tab: usize, action: ClusterAction) {
        let asked = |outcome| Deed::Asked {
            by: Actor::Visitor,
            action: action.clone(),
            outcome,
        };
        let mut done = self.record(tab, asked(Outcome::Pending));
        let result = self.cluster.act(&action);
        done.deed =
            asked(result.map_or(Outcome::Failed, |id| Outcome::Succeeded { node: Some(id) }));
        self.publish(tab, Message::Acted(Box::new(done)));
        if let (ClusterAction::Restart(node), Some(_)) = (action, result) {
            self.note_start(tab, node);
        }
    }

    pub fn write(&mut self, tab: usize, node: Option<u64>) {
        let (tab, now_ms) = (self.tabs.get_mut(&tab).unwrap(), self.cluster.now_ms);
        tab.log.advance(now_ms, SILENCE_MAX_MS);
        tab.log.on_sent(target(node));
        tab.pending.push((now_ms, node));
    }

    pub fn run_for(&mut self, ms: f64) {
        let until_ms = self.cluster.now_ms + ms;
        while self.cluster.now_ms < until_ms {
            let (last_ms, has_majority) = (self.cluster.now_ms, self.cluster.has_majority());
            self.cluster.step();
            if !has_majority {
                let last = self.without_majority.pop_if(|last| last.1 == last_ms);
                self.without_majority
                    .push((last.map_or(last_ms, |last| last.0), self.cluster.now_ms));
            }
            let points = std::mem::take(&mut self.cluster.points);
            if !points.is_empty() {
                self.send(NODES, &Message::Points(points));
            }
            for id in Vec::from_iter(self.tabs.keys().copied()) {
                if self.tabs[&id].stalled_until_ms <= self.cluster.now_ms {
                    self.receive(id);
                    self.go_on_writing(id);
                }
            }
        }
    }

    fn go_on_writing(&mut self, id: usize) {
        let (cluster, tab) = (&self.cluster, self.tabs.get_mut(&id).unwrap());
        let (now_ms, can_commit) = (cluster.now_ms, cluster.can_commit());
        tab.log.advance(now_ms, SILENCE_MAX_MS);
        tab.pending.retain(|&(sent_ms, node)| {
            let end = match now_ms - sent_ms {
                ms if ms >= self.latency_ms
                    && can_commit
                    && node.is_none_or(|id| cluster.runs(id)) =>
                {
                    WriteEnd::Acknowledged
                }
                TIMEOUT_MS.. => WriteEnd::Failed,
                _ => return true,
            };
            self.unreported_ms
                .extend((end == WriteEnd::Acknowledged).then_some((id, now_ms)));
            tab.log.on_end(target(node), sent_ms, end);
            false
        });
        let is_due = |every_ms: f64| (now_ms + 75.0 * id as f64) % every_ms == 0.0;
        if is_due(tab.every_ms) {
            self.write(id, None);
        }
        if is_due(REPORT_EVERY_MS) {
            let tab = self.tabs.get_mut(&id).unwrap();
            tab.history
                .record(now_ms, &self.cluster.status(), &self.cluster.links);
            if is_due(2_000.0) {
                tab.update();
            }
            if let Some(report) = tab.log.take() {
                self.acknowledged_ms.extend(
                    self.unreported_ms
                        .extract_if(.., |it| it.0 == id)
                        .map(|it| it.1),
                );
                self.publish(id, Message::Writes(report));
            }
        }
    }

    /// Only each sender's messages keep their order. A request for the recording comes after everything that was sent before it.
    fn receive(&mut self, id: usize) {
        let inbox = &mut self.tabs.get_mut(&id).unwrap().inbox;
        let due = inbox.partition_point(|(at_ms, ..)| *at_ms <= self.cluster.now_ms);
        let (mut messages, salt) = (Vec::from_iter(inbox.drain(..due)), self.random.usize(..));
        messages
            .sort_by_key(|(_, from, message)| (matches!(message, Message::Hello(_)), from ^ salt));
        messages
            .into_iter()
            .for_each(|(_, _, message)| self.handle(id, message));
    }

    fn handle(&mut self, id: usize, message: Message) {
        let history = &mut self.tabs.get_mut(&id).unwrap().history;
        match message {
            Message::Points(points) => history.add_points(points),
            Message::Acted(done) => history.actions.add(*done),
            Message::Writes(report) => history.writes.add(&report),
            Message::Recording(bytes) => _ = recent::merge(history, &bytes),
            Message::TabEnded(node, epoch) => _ = self.record(id, Deed::TabEnded { node, epoch }),
            Message::Hello(new) => {
                let recording = Message::Recording(recent::encode(history, [].iter()));
                self.post(id, new, recording);
            }
        }
    }

    fn note_start(&mut self, tab: usize, node: u64) {
        let started = self.cluster.nodes.get_mut(&node).unwrap();
        started.tab = tab;
        let epoch = started.epoch;
        self.cluster.now_ms += 0.5;
        self.record(tab, Deed::Started { node, epoch });
        self.cluster.now_ms -= 0.5;
    }

    fn record(&mut self, tab: usize, deed: Deed) -> Done {
        let (id, at_ms, situation) = (
            self.random.u32(..),
            self.cluster.now_ms,
            self.cluster.situation(),
        );
        let done = Done {
            id,
            at_ms,
            deed,
            situation,
        };
        self.publish(tab, Message::Acted(Box::new(done.clone())));
        done
    }

    fn publish(&mut self, from: usize, message: Message) {
        self.send(from, &message);
        self.handle(from, message);
    }

    fn send(&mut self, from: usize, message: &Message) {
        for to in Vec::from_iter(self.tabs.keys().copied().filter(|to| *to != from)) {
            self.post(from, to, message.clone());
        }
    }

    fn post(&mut self, from: usize, to: usize, message: Message) {
        if let Some(tab) = self.tabs.get_mut(&to) {
            let at_ms = self.cluster.now_ms
                + if from == NODES {
                    0.0
                } else {
                    100.0 * self.random.f64()
                };
            let last_ms = tab.inbox.back().map_or(0.0, |(at_ms, ..)| *at_ms);
            tab.inbox.push_back((at_ms.max(last_ms), from, message));
        }
    }
}

impl Tab {
    pub fn update(&mut self) {
        let changed_ms = self.history.points.take_changed_ms();
        self.results.update(&self.history, changed_ms);
    }
}

fn target(node: Option<u64>) -> Target {
    node.map_or(Target::Cluster, |_| Target::Node)
}
