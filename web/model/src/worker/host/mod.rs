//! The decisions of a node's worker, without a browser. [`Event`]s go in, and [`Action`]s come out. The loop in
//! `web/worker/src/replica.rs` owns a [`Host`], feeds it and carries out its actions.
//!
//! # Rules
//!
//! 1. The node's inputs keep their order. While it is paused they wait, but calls and fatal events act at once.
//! 2. After a fatal event, no message is sent and nothing is written.
//! 3. One disk write runs at a time, and a node that shuts down finishes its write first.
//! 4. A node that has slept is told so before it gets any other input.
//! 5. The inputs that wait are bounded.
//!
//! `web/model/tests/host` checks these rules with random events.
//!
//! # Where to read
//!
//! This file has the way of an event to the node, and of the node's outputs to actions.
//!
//! - `event.rs`: all events and actions
//! - `start.rs`: makes a host from what a disk had; `shutdown.rs`: the ways to [`Phase::Ended`]
//! - `commands.rs`: the page's calls, such as pausing; [`backlog`]: the inputs that wait; [`budget`]: their limit
//! - `ticks.rs`: the timer; `sleep.rs`: frozen tabs and sleeping computers
//! - `succession.rs`: instant failover after the leader's crash
//! - `archive.rs`: holds replies back until the archive has their entries
//! - `link_faults.rs`: injected loss, delay, duplicates and flapping
//! - `observe.rs`: tells tabs what happens, with a [`recorder`] of events and a [`publisher`] of statuses
//! - [`snapshot_interval`]: how long to wait between snapshots of many keys

mod archive;
pub mod backlog;
pub mod budget;
mod commands;
mod event;
mod link_faults;
mod observe;
pub mod publisher;
pub mod recorder;
mod shutdown;
mod sleep;
pub mod snapshot_interval;
mod start;
mod succession;
mod ticks;

use std::collections::VecDeque;
use std::rc::Rc;

use tabraft::node::ticker::Ticker;
use tabraft::node::{self, Input, Limits, Node, Output};
use tabraft::wal::WriteBatch;
use tabraft::wire::{Address, Body};

use self::backlog::{Backlog, Pending};
pub use self::event::{Action, Event};
use self::link_faults::LinkFaults;
use self::observe::Observer;
pub use self::shutdown::HANDOVER;
pub use self::start::OpenedDisk;
pub use self::succession::QUIET_MS;
use self::succession::Succession;
use crate::archive::Archiver;
use crate::recording::turn::Cause;
use crate::settings::change::Live;
use crate::worker::inside::DiskPage;

/// A node goes through its phases in this order, and may skip some. Until it has ended, it handles events as usual, and may
/// be paused.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Phase {
    Running,
    /// The call with this number is shutting a leader down. The leader waits until another node leads.
    HandingOver {
        call: u64,
    },
    /// The node ends as soon as no disk write is in progress.
    FinishingWrite(Shutdown),
    Ended,
}

/// Why a node shuts down.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Shutdown {
    /// The page has asked for it in this call.
    Requested { call: u64 },
    /// The entry at this index has removed the node from the cluster.
    Removed { index: u64 },
}

/// The clocks at the time of an event, in milliseconds.
#[derive(Clone, Copy, Debug)]
pub struct Now {
    /// The monotonic clock.
    pub ticking_ms: f64,
    pub unix_ms: f64,
    /// How long the monotonic clock has stood still since the last event, because the computer slept.
    pub missed_sleep_ms: f64,
}

/// One node, and what its worker knows besides.
pub struct Host {
    node: Node,
    phase: Phase,
    is_paused: bool,
    /// The inputs that have arrived before the start, or during a pause.
    backlog: Backlog,
    /// The batch that is being written, and since when.
    writing: Option<(Rc<WriteBatch>, f64)>,
    actions: VecDeque<Action>,
    now: Now,
    settings: Live,
    tick_ms: u32,
    ticker: Ticker,
    /// When the timer fires, if it is set.
    timer_ms: Option<f64>,
    /// When the node last got its ticks.
    ticked_ms: f64,
    /// Set during the ticks that an idle node gets late.
    drops_heartbeats: bool,
    random: fastrand::Rng,
    link_faults: LinkFaults,
    succession: Succession,
    archiver: Option<Archiver>,
    /// The calls that wait for a durable snapshot, each with the index that it must cover.
    snapshot_calls: Vec<(u64, u64)>,
    disk_at_start: DiskPage,
    observer: Observer,
}

impl Host {
    /// Handles one event. Afterwards, call [`Host::poll`] until it returns `None`.
    pub fn handle(&mut self, now: Now, event: Event) {
        self.now = now;
        self.wake_before(&event);
        if self.phase == Phase::Ended {
            return;
        }
        match event {
            Event::Message(bytes) => self.submit(Pending::Message(bytes)),
            Event::Waited(pending) => self.submit(pending),
            Event::Call(number, call) => self.on_call(number, call),
            Event::Subscription(subscription) => self.subscribe(subscription),
            Event::Timer => self.on_timer(),
            Event::HandoverTimeout => self.end_handover(),
            Event::Again => self.submit(Input::Again),
            Event::Written(fault) => {
                self.observer.disk_fault = fault;
                self.on_written();
            }
            Event::WriteFailed(error) => self.on_write_failed(error),
            Event::Fetched { from, index, body } => {
                let body = body.unwrap_or_else(|error| {
                    self.announce_unreadable(from, "snapshot", &error);
                    None
                });
                self.submit(Input::Fetched { from, index, body });
            }
            Event::SnapshotRead { call, index, body } => self.on_snapshot_read(call, index, body),
            Event::Archived(result) => self.on_archived(result),
            Event::LeaderCrashed(leader) => self.on_leader_crashed(leader),
            Event::LogRead {
                leader,
                records,
                is_whole,
            } => self.on_log_read(leader, records, is_whole),
            Event::Problem(error) => self.announce_problem(error),
            Event::Fatal(error) => self.on_fatal(error),
        }
        self.continue_shutdown();
    }

    /// Returns the next action. After the start or a pause, this also works through the backlog. It takes one input at a time,
    /// so that the answers don't pile up in memory.
    pub fn poll(&mut self, clock: impl Fn() -> Now) -> Option<Action> {
        while self.actions.is_empty()
            && !self.is_paused
            && let Some(pending) = self.backlog.pop()
        {
            self.handle(clock(), Event::Waited(pending));
        }
        self.actions.pop_front()
    }

    pub fn node(&self) -> &Node {
        &self.node
    }

    pub fn phase(&self) -> Phase {
        self.phase
    }

    /// Gives the node an input, or keeps it in the backlog if the node is paused.
    fn submit(&mut self, pending: impl Into<Pending>) {
        if self.is_paused {
            return self.backlog.push(pending.into());
        }
        let (mut input, cause) = pending.into().decode(self.node.id());
        // The node's snapshot may have changed while this input waited.
        if let Input::Configure(limits) = &mut input {
            *limits = self.limits();
        }
        self.run_turn_after_owed_ticks(input, cause);
    }

    /// One turn of the node. If the input is another node's message, `cause` is the turn that sent it.
    fn run_turn(&mut self, input: Input, cause: Option<Cause>) {
        let has_stored = matches!(input, Input::Persisted(_));
        self.observe_input(&input, cause);
        if let Some(archiver) = &mut self.archiver {
            archiver.on_input(&input);
        }
        self.node.handle(input);
        self.succession.hear(cause, self.node.leader());
        self.take_outputs(has_stored);
    }

    /// A turn without an input, after something else has changed the node or the archiver.
    fn run_turn_without_input(&mut self) {
        self.begin_turn();
        self.take_outputs(false);
    }

    /// Turns the node's outputs into actions. `has_stored` says that the input was the end of a disk write.
    fn take_outputs(&mut self, has_stored: bool) {
        self.observe_node(has_stored);
        let mut has_changed = false;
        while let Some(output) = self.next_output() {
            match output {
                Output::Persist(batch) => self.write(batch),
                Output::Send { to, body } => self.send(to, body),
                Output::Fetch { from, index } => self.act(Action::Fetch { from, index }),
                Output::Again => self.act(Action::Again),
                Output::Event(event) => {
                    self.on_node_event(&event);
                    has_changed = true;
                }
            }
        }
        self.end_succession_if_decided();
        self.answer_snapshot_calls();
        if has_changed {
            self.watch_leader();
        }
        self.observe_end_of_turn(has_changed);
    }

    /// A backup of a node that doesn't run ends at the commit index on its disk. So a pause and a shutdown store that index.
    fn flush_commit(&mut self) {
        self.node.flush_commit();
        self.run_turn_without_input();
    }

    fn write(&mut self, batch: WriteBatch) {
        let batch = Rc::new(batch);
        self.writing = Some((batch.clone(), self.now.ticking_ms));
        self.act(Action::Write(batch));
    }

    fn on_written(&mut self) {
        let Some((batch, _)) = self.writing.take() else {
            return;
        };
        match self.phase {
            Phase::FinishingWrite(_) => self.on_last_write(batch.seq),
            _ => self.submit(Input::Persisted(batch.seq)),
        }
    }

    fn send(&mut self, to: Address, body: Body) {
        if self.drops_heartbeats && body.has_only_heartbeats() {
            return;
        }
        let copies = self
            .link_faults
            .copies(to, self.now.unix_ms, &mut self.random);
        let turn = self.observe_send(to, &body, copies.len() == 0);
        let envelopes = std::iter::repeat_n(self.node.envelope(body), copies.len());
        for (envelope, delay_ms) in envelopes.zip(copies) {
            self.act(Action::Send {
                to,
                envelope,
                turn,
                delay_ms,
            });
        }
    }

    fn on_node_event(&mut self, event: &node::Event) {
        match *event {
            node::Event::Removed { index } => self.on_removed(index),
            node::Event::SnapshotTaken { .. } | node::Event::SnapshotInstalled { .. } => {
                self.node.handle(Input::Configure(self.limits()));
            }
            _ => {}
        }
        self.observe_event(event);
    }

    /// The limits that follow from the settings and the node's newest snapshot.
    fn limits(&self) -> Limits {
        snapshot_interval::stretched(self.settings.limits, self.node.snapshot_keys())
    }

    fn act(&mut self, action: Action) {
        self.actions.push_back(action);
    }
}
