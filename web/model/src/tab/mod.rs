//! Decides where the nodes run, as a state machine without I/O. Each tab has one [`Tab`]. Its loop passes each [`Event`] to
//! [`Tab::handle`], and carries out the [`Action`]s that this returns.
//!
//! - `commands.rs` takes each command through its steps, and answers it once
//! - `starts.rs` has the steps that start a node, and `calls.rs` those that crash, stop, pause or ask one
//! - `workers.rs` follows this tab's workers, and `spares.rs` carries out [automatic restarts](crate::cluster::revival)
//! - `ends.rs` decides which nodes run, and when and why one has ended
//! - `record.rs` keeps the cluster record current
//!
//! `web/model/tests/tab` runs several tabs against each other with random events.

mod calls;
mod commands;
mod ends;
mod event;
mod record;
mod spares;
mod starts;
mod workers;

use std::collections::{BTreeMap, BTreeSet};

pub use self::calls::CALL_TIMEOUT_MS;
use self::commands::Open;
use self::ends::Ends;
pub use self::event::{Action, Command, Event, Finding, Lock, Locks, Setup, Timer, WorkerId};
use self::record::Reads;
use self::spares::Spares;
use self::workers::{Phase, Worker};
use crate::cluster::revival;
use crate::cluster::state::{ClusterRecord, ClusterState};
use crate::protocol::messages::TabMessage;
use crate::protocol::names::TabId;
use crate::recording::event::Occurrence;
use crate::recording::telemetry;
use crate::{NodeStatus, Update};

/// How often to look for nodes that have been silent for too long, in milliseconds.
const SILENCE_EVERY_MS: u32 = 500;

/// Where a node runs, as far as this tab knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Placement {
    Down,
    /// A worker of this tab is loading, or reading the node's disk.
    Starting,
    /// A worker of this tab has queued for the node's lock, and hasn't started the node yet.
    AwaitingLock,
    Here,
    Elsewhere,
}

impl Placement {
    pub fn has_worker_here(self) -> bool {
        !matches!(self, Self::Down | Self::Elsewhere)
    }
}

/// What the other hosts of nodes are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Kind {
    /// Tabs of this browser.
    #[default]
    Tabs,
    /// Devices of a room. Their locks can be queried, but not watched.
    Room,
    /// A simulation, which is like one other tab that hosts all nodes and needs no locks.
    Simulation,
}

#[derive(Clone, Copy, Debug, Default)]
pub struct Now {
    /// A clock that never goes back, in milliseconds.
    pub ticking_ms: f64,
    /// The time that events get, in Unix milliseconds.
    pub unix_ms: f64,
}

/// The default is a tab that hasn't joined a cluster.
#[derive(Default)]
pub struct Tab {
    id: TabId,
    /// The cluster's identity when this tab joined it.
    identity: u64,
    kind: Kind,
    setup: Setup,
    cluster: ClusterState,
    ends: Ends,
    reads: Reads,
    /// This tab's workers by their nodes, except for the spare ones.
    workers: BTreeMap<u64, Worker>,
    spares: Spares,
    /// The nodes that it hands over on request, although its URL names them.
    unpinned: BTreeSet<u64>,
    /// The commands that haven't ended, by their numbers.
    open: BTreeMap<u64, Open>,
    /// Whether it must start no more workers.
    is_closed: bool,
    has_silence_timer: bool,
    /// Workers, commands, queries and reads get their numbers from this one counter, so the numbers also say what came first.
    last_number: u64,
    now: Now,
    has_changed: bool,
    actions: Vec<Action>,
}

impl Tab {
    pub fn new(id: TabId, kind: Kind, record: ClusterRecord, setup: Setup) -> Self {
        let mut tab = Self {
            id,
            identity: record.identity,
            kind,
            ..Self::default()
        };
        (tab.cluster.record, tab.cluster.links) = (record, setup.links.clone());
        tab.setup = setup;
        tab
    }

    pub fn handle(&mut self, now: Now, event: Event) -> Vec<Action> {
        self.now = now;
        match event {
            Event::Command(number, command) => self.on_command(number, command),
            Event::Message(from, message) => self.on_message(from, message),
            Event::Worker(worker, message, at_ms) => self.on_worker(worker, message, at_ms),
            Event::Released(lock) => self.on_released(lock),
            Event::Locks(number, locks) => self.on_locks(number, locks),
            Event::Poll => _ = self.query_locks(),
            Event::RecordRead(number, record) => self.on_record(number, record),
            Event::Marked(number, result) => self.on_marked(number, result),
            Event::DiskRead(number, reply) => self.give_reply(number, reply),
            Event::Configured(setup) => self.configure(*setup),
            Event::Timer(timer) => self.on_timer(timer),
            Event::Simulated { running, has_cuts } => {
                self.cluster.has_simulated_cuts = has_cuts;
                self.has_changed |= self.cluster.set_running(running);
            }
            Event::Leaving => self.announce_leaving(),
            Event::Close => self.close(),
        }
        self.advance_commands();
        if std::mem::take(&mut self.has_changed) {
            self.revive(revival::Input::Changed);
            self.watch_for_silence();
            self.act(Action::Changed);
        }
        std::mem::take(&mut self.actions)
    }

    pub fn cluster(&self) -> &ClusterState {
        &self.cluster
    }

    pub fn placement(&self, node: u64) -> Placement {
        match self.workers.get(&node).map(|worker| worker.phase) {
            Some(Phase::Starting) => Placement::Starting,
            Some(Phase::Waiting) => Placement::AwaitingLock,
            Some(Phase::Running { .. }) => Placement::Here,
            None if self.cluster.is_running(node) => Placement::Elsewhere,
            None => Placement::Down,
        }
    }

    /// The nodes that run in this tab.
    pub fn here(&self) -> Vec<u64> {
        let nodes = self.workers.keys().copied();
        Vec::from_iter(nodes.filter(|node| self.placement(*node) == Placement::Here))
    }

    /// The nodes that don't run yet, but have a worker in this tab, or a tab that this one has asked to start them.
    pub fn starting(&self) -> Vec<u64> {
        let nodes = self.workers.keys().copied();
        let here = nodes.filter(|node| self.placement(*node) != Placement::Here);
        Vec::from_iter(here.chain(self.open.values().filter_map(Open::starts_elsewhere)))
    }

    fn on_message(&mut self, from: TabId, message: TabMessage) {
        match message {
            TabMessage::Hello => self.greet(),
            TabMessage::Hosted { node } => {
                self.watch_tab(&from);
                self.cluster.on_hosted(node, from);
                self.has_changed = true;
            }
            TabMessage::Status(mut status, telemetry, as_of) => {
                (status.as_of, status.disk_fault) = (as_of, telemetry.disk_fault);
                status.set_preview(telemetry.preview);
                let timer = telemetry::Timer {
                    term: status.term,
                    role: status.role,
                    election: telemetry.election,
                };
                self.act(Action::Publish(Update::Timer(status.id, timer)));
                self.on_status(Some(from), *status);
            }
            TabMessage::Points(points) => {
                if let Some(own) = points.iter().find(|point| point.state.is_some()) {
                    self.hear_of(own.node, own.turn.epoch, Some(&from));
                }
                self.act(Action::Publish(Update::Points(points)));
            }
            TabMessage::Ended { node, end, problem } => self.on_ended(node, end, problem),
            TabMessage::Wiped { node, at_ms } => self.on_wiped(node, at_ms),
            TabMessage::Record => _ = self.read_record(),
            TabMessage::Marking => self.watch_tab(&from),
            TabMessage::Stopped { node, stopped } => self.on_stopped(node, stopped),
            TabMessage::Restart {
                tab,
                node,
                until_ms,
            } if tab == self.id => self.on_restart(node, until_ms),
            TabMessage::Call {
                id,
                node,
                epoch,
                call,
                timeout_ms,
            } => self.on_call((from, id), node, epoch, call, timeout_ms),
            // The node's tab may have refused the last request.
            TabMessage::Release { node, .. } if self.placement(node) == Placement::AwaitingLock => {
                self.request_hand_over(node);
            }
            TabMessage::Offer { to, id } if to == self.id => self.on_offer(from, id),
            TabMessage::Accept { tab, id } if tab == self.id => self.on_accepted((from, id)),
            TabMessage::Result { to, id, result } => self.on_result((to, id), result),
            // The other messages aren't about the placement of nodes.
            _ => {}
        }
    }

    /// `tab` is the sender, unless the status was the answer to a request.
    fn on_status(&mut self, tab: Option<TabId>, status: NodeStatus) {
        let (node, epoch) = (status.id, status.epoch);
        self.hear_of(node, epoch, tab.as_ref());
        let tab = tab.or_else(|| self.cluster.tab_of(node).cloned());
        self.cluster
            .on_status(self.now.ticking_ms, tab.unwrap_or_default(), status);
        self.confirm_running(node, epoch);
        // The calls that added them may have given up.
        let joined = self.cluster.take_joined();
        self.actions
            .extend(joined.into_iter().map(Action::RecordJoined));
        self.has_changed = true;
    }

    /// Tells a new tab what the nodes can't tell it, because they don't run.
    fn greet(&mut self) {
        // Otherwise the new tab would offer to start these nodes.
        for (node, problem) in self.cluster.lost_disks() {
            let (end, problem) = (None, Some(problem));
            self.act(Action::Send(TabMessage::Ended { node, end, problem }));
        }
        for node in self.cluster.listed() {
            if !self.cluster.is_running(node) && self.cluster.tab_of(node) == Some(&self.id) {
                self.act(Action::Send(TabMessage::Hosted { node }));
            }
        }
    }

    fn learn(&mut self, finding: Finding) {
        match finding {
            Finding::Status(status, asked) => {
                if let Some(status) = self.cluster.place_answer(*status, asked) {
                    self.on_status(None, status);
                }
            }
            Finding::Epoch { node, epoch } => self.hear_of(node, epoch, None),
            Finding::Tab(tab) => self.watch_tab(&tab),
            Finding::Failure(node, error) => self.on_ended(node, None, Some(error)),
            Finding::Retry(node) => self.cluster.forget_failure(node),
            Finding::Empty(node) => self.cluster.forget_node(node),
            Finding::Wiped(node, at_ms) => self.on_wiped(node, at_ms),
            Finding::Jump(cluster) => {
                self.cluster = *cluster;
                self.discard_reads();
                self.end_commands_after_jump();
            }
        }
        self.has_changed = true;
    }

    fn on_timer(&mut self, timer: Timer) {
        match timer {
            Timer::Deadline(number) => self.on_deadline(number),
            Timer::Step(number) => self.on_step_timer(number),
            Timer::LastMessage(node) => self.on_missing_last_message(node),
            Timer::Resume(node) => self.on_resume_timer(node),
            Timer::Locks | Timer::Revival => _ = self.query_locks(),
            Timer::Spare => _ = self.revive(revival::Input::SpareTimer),
            Timer::Silence => {
                self.has_silence_timer = false;
                let here = self.here();
                self.has_changed |= self.cluster.check_silence(self.now.ticking_ms, &here);
                self.watch_for_silence();
            }
        }
    }

    /// A frozen tab keeps its locks, so only the silence of its nodes shows that it is frozen.
    fn watch_for_silence(&mut self) {
        let is_elsewhere = |node| self.placement(node) != Placement::Here;
        let is_needed = self.kind != Kind::Simulation && self.cluster.running().any(is_elsewhere);
        if is_needed && !std::mem::replace(&mut self.has_silence_timer, true) {
            self.set_timer(Timer::Silence, SILENCE_EVERY_MS);
        }
    }

    /// Adds an event to the lists of all tabs.
    fn report(&mut self, node: u64, what: Occurrence, at_ms: f64) {
        let term = 0;
        self.act(Action::Log(crate::Event::of(node, term, at_ms, &what)));
        self.act(Action::Send(TabMessage::Event {
            node,
            term,
            at_ms,
            what,
        }));
    }

    fn set_timer(&mut self, timer: Timer, after_ms: u32) {
        self.act(Action::SetTimer { timer, after_ms });
    }

    fn next_number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    fn act(&mut self, action: Action) {
        self.actions.push(action);
    }
}
