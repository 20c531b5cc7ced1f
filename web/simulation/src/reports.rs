//! What the page learns of the nodes: statuses, events, and answers to its client.

use std::collections::{BTreeMap, BTreeSet};

use tabraft::sim::host::{Host, State as HostState};
use tabraft::sim::loss::Loss;
use tabraft::wire::NodeId;

use super::stage::Stage;
use crate::port;
use model::protocol::messages::{TAB_PROTOCOL, TabEnvelope, TabMessage};
use model::protocol::names;
use model::protocol::names::PLACE;
use model::protocol::simulated::{CHANNEL, FromSimulation, IDENTITY, Moment, Reported};
use model::recording::event::Occurrence;
use model::recording::telemetry::Telemetry;
use model::recording::turn::{AsOf, Stamp, Turn};
use model::worker::inside::RecordRow;
use model::worker::report::status_of;
use model::{ApiError, Code, DiskFault};
use model::{NodeStatus, State};

/// Minimum time between two routine statuses, in milliseconds.
const STATUS_EVERY_MS: f64 = 90.0;
/// Time waits while the page has yet to handle this many moments. Otherwise a slow page would never catch up.
const UNACKED_MAX: u32 = 4;

#[derive(Default)]
pub struct Reports {
    statuses: BTreeMap<NodeId, (NodeStatus, Telemetry)>,

    moment: Moment,
    running: BTreeSet<NodeId>,
    lost: BTreeMap<NodeId, Loss>,
    reported_ms: f64,
    unacked: u32,
}

impl Reports {
    /// Makes the next report complete.
    pub fn repeat(&mut self) {
        self.statuses.clear();
        self.lost.clear();
        self.reported_ms = 0.0;
    }

    /// Forgets what was reported, because the cluster is at another moment now.
    pub fn forget(&mut self) {
        *self = Self {
            unacked: self.unacked,
            ..Self::default()
        };
    }

    pub fn ack(&mut self) {
        self.unacked = self.unacked.saturating_sub(1);
    }

    pub fn is_page_behind(&self) -> bool {
        self.unacked >= UNACKED_MAX
    }
}

impl Stage {
    pub(super) fn tell(&self, message: &FromSimulation) {
        port::send(CHANNEL, message);
    }

    pub(super) fn send(&self, message: TabMessage) {
        // When a run is repeated, nobody waits for anything.
        if self.repetition.is_some() {
            return;
        }
        let message = TabEnvelope {
            protocol: TAB_PROTOCOL,
            identity: format!("{IDENTITY:016x}"),
            from: PLACE.to_owned(),
            message,
        };
        port::send(&names::tabs_channel(&self.begin.cluster), &message);
    }

    pub(super) fn event(&mut self, node: NodeId, term: u64, what: Occurrence, stamp: Stamp) {
        let at_ms = stamp.ms();
        let event = TabMessage::Event {
            node,
            term,
            at_ms,
            what,
        };
        let ms = self.world.agenda.now() as f64;
        match &mut self.repetition {
            Some(repetition) => repetition.keep_event(ms, event),
            None => self.send(event),
        }
    }

    /// Sends everything that is new since the last call.
    pub fn publish(&mut self) {
        self.answer_client();
        self.publish_points();
        let has_events = self.publish_events();
        self.answer_snapshots();
        let now_ms = port::ticking_ms();
        if has_events || !self.moment.plays || now_ms - self.reports.reported_ms >= STATUS_EVERY_MS
        {
            self.reports.reported_ms = now_ms;
            self.publish_statuses();
        }
        // The last one, because it says that a command was carried out.
        self.publish_moment();
    }

    fn answer_client(&mut self) {
        let Some(client) = self.client else { return };
        let channel = names::client_channel(&self.begin.cluster, client);
        if !self.world.mailbox.is_empty() {
            self.tell(&FromSimulation::Clock(self.moment_ms()));
        }
        for envelope in std::mem::take(&mut self.world.mailbox) {
            port::send_bytes(&channel, &envelope.encode());
        }
    }

    /// Slow time moves in fractions of a millisecond, too.
    fn moment_ms(&self) -> f64 {
        self.world.agenda.now() as f64 + self.due_ms.clamp(0.0, 0.999)
    }

    /// Sends the time, and which nodes run.
    pub(super) fn publish_moment(&mut self) {
        let running = self.running();
        for id in self.reports.running.difference(&running) {
            let problem = self.world.hosts.get(id).and_then(problem_of);
            self.send(TabMessage::Ended {
                node: *id,
                end: None,
                problem,
            });
        }
        self.publish_lost_disks();
        self.moment.ms = self.moment_ms();
        self.moment.running = running.iter().copied().collect();
        self.moment.scenario_links =
            super::stage::shifted(self.scenario_links(), self.begin.unix_ms);
        if !self.is_sound() {
            let violation = self.world.replicas.violations().first();
            self.moment.plays = false;
            self.moment.violation = violation.unwrap_or(&self.failure).clone();
        }
        self.reports.running = running;
        (self.moment.events, self.moment.acts) = (self.events, *self.runs.done() as u64);
        self.moment.is_copy = !self.begin.start.disks.is_empty();
        self.moment.run = self.runs.number();
        self.moment.runs = self.runs.names();
        self.moment.end_ms = self.moment.ms.max(self.runs.current().end.ms as f64);
        self.list_events();
        if self.reports.moment != self.moment {
            self.reports.moment = self.moment.clone();
            self.reports.unacked += 1;
            self.tell(&FromSimulation::Moment(Box::new(self.moment.clone())));
        }
    }

    /// Reports the nodes that can't start again. In a copy, they may never have run.
    fn publish_lost_disks(&mut self) {
        if self.reports.lost == self.world.lost {
            return;
        }
        self.reports.lost = self.world.lost.clone();
        for (&node, loss) in &self.world.lost {
            let (code, reason) = match loss {
                Loss::Damaged => (Code::Damaged, "is damaged"),
                Loss::Evicted => (Code::Forgotten, "is empty"),
                Loss::Forgot => (Code::Forgotten, "has lost its newest writes"),
                Loss::Removed => continue,
            };
            let sentence = format!("Its disk {reason}, so it can't run under this id again.");
            let problem = Some(ApiError::new(code, sentence));
            self.send(TabMessage::Ended {
                node,
                end: None,
                problem,
            });
        }
    }

    fn publish_statuses(&mut self) {
        let mut messages = Vec::new();
        for host in self.world.hosts.values() {
            let (Some(node), Some((status, as_of, disk_fault))) =
                (host.node(), status(host, self.stamp()))
            else {
                continue;
            };
            let news = (status.clone(), Telemetry::new(node, disk_fault));
            if self.reports.statuses.get(&host.id) != Some(&news) {
                messages.push(TabMessage::Status(Box::new(status), news.1.clone(), as_of));
                self.reports.statuses.insert(host.id, news);
            }
        }
        for message in messages {
            self.send(message);
        }
    }
}

/// The status of a node that is running or paused, and its place in the record.
pub fn status(host: &Host, stamp: Stamp) -> Option<Reported> {
    let state = match host.state {
        HostState::Up(_) => State::Running,
        HostState::Paused(_) => State::Paused,
        HostState::Down => return None,
    };
    let node = host.node()?;
    let (epoch, marks) = (host.life(), node.marks());
    let as_of = AsOf {
        turn: Turn { epoch, stamp },
        unstored: marks.last.saturating_sub(marks.persisted),
        ..AsOf::default()
    };
    let disk_fault = DiskFault {
        delay_ms: host.disk.delay_ms as f64,
        fail_next: host.disk.aborts,
        full: host.disk.full,
    };
    Some((status_of(&node.report(), state, epoch), as_of, disk_fault))
}

fn problem_of(host: &Host) -> Option<ApiError> {
    let sentence = "Its disk is full, so it stopped.";
    let is_full = host.disk.full;
    let record = host
        .failed_record
        .as_ref()
        .map(|(seq, bytes)| Box::new(RecordRow::decode(*seq, bytes, None)));
    is_full.then(|| ApiError {
        record,
        ..ApiError::new(Code::StorageFull, sentence)
    })
}
