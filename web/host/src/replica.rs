//! Runs one node in its worker, with its lock, database, inbox and timer.

use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use futures_channel::oneshot;
use futures_util::future::select_all;
use gloo_timers::callback::Timeout;
use tabraft::node::ticker::Ticker;
use tabraft::node::{Event, Input, Node, Output};
use tabraft::wal::WriteBatch;
use tabraft::wire::{Address, Envelope};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;

use super::archive::Archive;
use super::failure::no_channel;
use super::inbox::Inbox;
use super::net::Net;
use super::publisher::{Audience, Publisher};
use super::to_page::send;
use browser::channel::bytes_of;
use browser::clock;
use browser::lock::Held;
use browser::next_turn;
use model::State;
use model::protocol::messages::{Assignment, FromWorker};
use model::protocol::names::tab_name;
use model::recording::event::Occurrence;
use model::recording::point::{Ending, What};
use model::recording::telemetry::Telemetry;
use model::recording::turn::{Cause, Turn};
use model::settings::change::Live;
use model::worker::host::backlog::{Backlog, PAUSED_MAX, Pending};
use model::worker::host::recorder::{Recorder, is_for};
use model::worker::host::snapshot_interval::stretched;
use model::worker::inside::{DiskPage, RecordRow};
use model::worker::steps::Steps;
use model::{ApiError, Code};
use storage::disk::{self, Disk};
use storage::quota;

/// How long a write may take before the user is told, in milliseconds.
const STUCK_AFTER_MS: f64 = 3_000.0;

/// A handle to the hosted node.
#[derive(Clone)]
pub struct Replica(pub(super) Rc<Host>);

pub(super) struct Host {
    pub(super) cluster: String,
    pub(super) tick_ms: Cell<u32>,
    pub(super) settings: Cell<Live>,
    pub(super) node: RefCell<Node>,
    pub(super) disk: Disk,
    pub(super) disk_at_start: DiskPage,
    /// The batch that is being written.
    pub(super) writing: RefCell<Weak<WriteBatch>>,
    pub(super) archive: Option<Rc<Archive>>,
    pub(super) net: Net,
    publisher: RefCell<Publisher>,
    pub(super) steps: RefCell<Steps>,
    recorder: RefCell<Recorder>,
    pub(super) succession: RefCell<Succession>,
    pub(super) ticker: RefCell<Ticker>,
    /// Set during the ticks that an idle node gets late.
    pub(super) drops_heartbeats: Cell<bool>,
    /// When the node last got its ticks, on the clock that never goes back.
    pub(super) reacted_ms: Cell<f64>,
    /// Inputs kept while the node is paused; otherwise `None`.
    pub(super) backlog: RefCell<Option<Backlog>>,
    /// Calls that wait for a durable snapshot, each with the index that it must cover.
    pub(super) awaiting_snapshot: RefCell<Vec<(u64, u64)>>,
    /// When the current write began.
    pub(super) writing_since_ms: Cell<Option<f64>>,
    /// A call to stop the node that waits for the current write. It gets `life` when that write ends.
    pub(super) pending_stop: Cell<Option<oneshot::Sender<Life>>>,
    /// What keeps the node alive: its inbox, timer and locks. `None` once it has ended.
    pub(super) life: RefCell<Option<Life>>,
}

pub(super) struct Life {
    _inbox: Rc<Inbox>,
    pub(super) timer: Option<Timeout>,
    turn: next_turn::Turn,
    _locks: Vec<Held>,
}

/// The leader whose death a node is waiting for, and the lock of the leader that it is replacing.
#[derive(Default)]
pub(super) struct Succession {
    pub(super) watched: Option<Watched>,
    /// The last leader that died, and the term that it led. Nobody leads that term again, so waiting for the
    /// same death once more would end at once.
    pub(super) dead_leader: Option<(u64, u64)>,
    pub(super) held: Option<Held>,
    /// The last message from the leader that the node follows. It names the leader's epoch.
    pub(super) heard: Option<Cause>,
}

pub(super) struct Watched {
    pub(super) leader: u64,
    /// Dropping this ends the wait.
    pub(super) _wait: oneshot::Sender<()>,
}

impl Replica {
    pub(super) fn new(
        assignment: &Assignment,
        node: Node,
        disk: Disk,
        disk_at_start: DiskPage,
        archive: Option<Archive>,
        net: Net,
        publisher: Publisher,
    ) -> Self {
        let recorder = Recorder::new(node.id(), disk.epoch(), tab_name(&assignment.tab));
        Self(Rc::new(Host {
            cluster: assignment.cluster.clone(),
            tick_ms: Cell::new(assignment.conditions.tick_ms),
            settings: Cell::new(assignment.live),
            node: RefCell::new(node),
            disk,
            disk_at_start,
            writing: RefCell::default(),
            archive: archive.map(Rc::new),
            net,
            publisher: RefCell::new(publisher),
            steps: RefCell::default(),
            recorder: RefCell::new(recorder),
            succession: RefCell::default(),
            ticker: RefCell::new(super::ticks::with_random_phase(
                assignment.conditions.tick_ms,
            )),
            drops_heartbeats: Cell::new(false),
            reacted_ms: Cell::new(clock::ticking_ms()),
            backlog: RefCell::new(None),
            awaiting_snapshot: RefCell::default(),
            writing_since_ms: Cell::new(None),
            pending_stop: Cell::new(None),
            life: RefCell::new(None),
        }))
    }

    /// Starts to receive messages and to tick. The first lock is the node's own.
    pub(super) fn begin_life(&self, inbox: Inbox, locks: Vec<Held>) -> Result<(), ApiError> {
        // The browser may have closed the database since it was read.
        if let Some(error) = self.0.disk.ended() {
            return Err(error.into());
        }
        let (me, inbox) = (self.clone(), Rc::new(inbox));
        let turn = next_turn::Turn::new(move || me.input(Input::Again)).map_err(no_channel)?;

        // The next host of this node takes all its locks, some of them before it reads the database.
        let lost: Vec<_> = locks.iter().map(|lock| Box::pin(lock.lost())).collect();
        let me = self.clone();
        spawn_local(async move {
            if lost.is_empty() {
                return;
            }
            select_all(lost).await;
            me.fail(ApiError::new(
                Code::LockLost,
                "Another tab or worker took this node's lock, so the node stopped here.",
            ));
        });
        let me = self.clone();
        self.0
            .disk
            .on_closed(move |error| me.fail(error.clone().into()));
        *self.0.life.borrow_mut() = Some(Life {
            _inbox: inbox.clone(),
            timer: None,
            turn,
            _locks: locks,
        });
        self.set_timer();
        self.act();
        let me = self.clone();
        inbox.listen(move |message| me.on_message(message));
        self.publish_now();
        Ok(())
    }

    fn on_message(&self, message: &JsValue) {
        self.submit(Pending::Message(bytes_of(message).unwrap_or_default()));
    }

    /// Whether the node is still running.
    pub(super) fn lives(&self) -> bool {
        self.0.life.borrow().is_some()
    }

    pub(super) fn input(&self, input: Input) {
        self.submit(input.into());
    }

    fn submit(&self, pending: Pending) {
        if !self.lives() {
            return;
        }
        if let Some(backlog) = &mut *self.0.backlog.borrow_mut() {
            return backlog.push(pending);
        }
        if self.wake() {
            let (input, cause) = pending.decode(self.0.node.borrow().id());
            self.step_on_time(input, cause.map(|cause| cause.turn));
        }
    }

    /// Passes an input to the node, and carries out its outputs.
    pub(super) fn step(&self, input: Input, sent: Option<Turn>) {
        let departure = match (&input, sent) {
            (
                &Input::Receive(Envelope {
                    from: Address::Node(node),
                    ..
                }),
                Some(turn),
            ) => Some(Cause { node, turn }),
            _ => None,
        };
        let (mut node, mut recorder) = (self.0.node.borrow_mut(), self.0.recorder.borrow_mut());
        recorder.begin_turn(clock::unix_ms(), departure);
        if let Input::Receive(envelope @ Envelope { from, body, .. }) = &input
            && is_for(&node, envelope)
        {
            let (to, sent) = (Address::Node(node.id()), sent.unwrap_or_default().stamp);
            recorder.add_messages(What::Received, *from, to, body, sent);
            self.0.publisher.borrow().sample_heartbeat(&node, envelope);
        }
        let has_stored = matches!(input, Input::Persisted(_));
        if let Some(archive) = &self.0.archive {
            archive.archiver.borrow_mut().on_input(&input);
        }
        node.handle(input);
        if departure.is_some_and(|departure| departure.node == node.leader()) {
            self.0.succession.borrow_mut().heard = departure;
        }
        drop((node, recorder));
        self.act_after(has_stored);
    }

    pub(super) fn pause(&self) {
        if self.0.backlog.borrow().is_none() {
            self.0.backlog.replace(Some(Backlog::new(PAUSED_MAX)));
            self.act();
            self.tell(Occurrence::Paused);
        }
        self.publish_now();
    }

    pub(super) fn resume(&self) {
        let backlog = self.0.backlog.borrow_mut().take();
        if let Some(mut backlog) = backlog {
            self.0
                .recorder
                .borrow_mut()
                .begin_turn(clock::unix_ms(), None);
            self.tell(Occurrence::Resumed);
            self.wake_from_pause();
            for pending in backlog.take() {
                self.submit(pending);
            }
        }
        self.publish_now();
    }

    /// Carries out the node's outputs, in a turn without an input.
    pub(super) fn act(&self) {
        self.0
            .recorder
            .borrow_mut()
            .begin_turn(clock::unix_ms(), None);
        self.act_after(false);
    }

    /// `has_stored` says that the input was the end of a disk write.
    fn act_after(&self, has_stored: bool) {
        let mut recorder = self.0.recorder.borrow_mut();
        let turn = recorder.turn();
        let turn_ms = turn.stamp.ms();
        let mut had_event = false;
        let mut removed = None;
        let mut again = false;
        let mut node = self.0.node.borrow_mut();
        recorder.look(&node, self.state(), has_stored);
        while let Some(output) = self.poll(&mut node) {
            match output {
                Output::Persist(batch) => self.persist(batch),
                Output::Send { body, .. }
                    if self.0.drops_heartbeats.get() && body.has_only_heartbeats() => {}
                Output::Send { to, body } => {
                    let is_lost = self.0.net.loses(to);
                    let fate = if is_lost { What::Lost } else { What::Sent };
                    recorder.add_messages(fate, Address::Node(node.id()), to, &body, turn.stamp);
                    if !is_lost {
                        self.0.net.send(to, node.envelope(body), turn);
                    }
                }
                Output::Fetch { from, index } => self.fetch(from, index),
                Output::Again => again = true,
                Output::Event(event) => {
                    match event {
                        Event::Removed { index } => removed = Some(index),
                        Event::SnapshotTaken { .. } => {
                            let limits =
                                stretched(self.0.settings.get().limits, node.report().keys);
                            node.handle(Input::Configure(limits));
                        }
                        _ => {}
                    }
                    recorder.add_event(&event);
                    self.0.publisher.borrow().report(&event, turn_ms);
                    had_event = true;
                }
            }
        }
        self.0.net.flush(turn);
        let (leads, marks) = (node.is_leader(), node.marks());
        drop((node, recorder));
        self.0.steps.borrow_mut().note(turn_ms, leads, marks);
        self.end_succession();
        self.answer_snapshots();
        if had_event {
            self.watch_leader();
            self.publish_points_if_due();
            self.publish(Audience::All);
        }
        if let Some(index) = removed {
            self.retire(index);
        }
        if again {
            self.ask_turn();
        }
    }

    fn ask_turn(&self) {
        let asked = self.0.life.borrow().as_ref().map(|life| life.turn.ask());
        if let Some(Err(error)) = asked {
            self.fail(no_channel(error));
        }
    }

    /// Ends a node that was removed from the cluster, after its current write.
    fn retire(&self, index: u64) {
        let me = self.clone();
        spawn_local(async move {
            me.await_disk().await;
            let id = me.0.node.borrow().id();
            me.fail(ApiError::new(
                Code::Removed,
                format!(
                    "Node {id} was removed from the cluster at index {index}. You can wipe its \
                     disk."
                ),
            ));
        });
    }

    /// Reads a snapshot from the leader's database.
    fn fetch(&self, from: u64, index: u64) {
        let me = self.clone();
        spawn_local(async move {
            let read = disk::read_snapshot(&me.0.cluster, from, index).await;
            let body = read.unwrap_or_else(|error| {
                let sentence = format!("Node {from}'s snapshot could not be read. {error}");
                me.tell(Occurrence::Problem(ApiError::new(
                    Code::StorageError,
                    sentence,
                )));
                None
            });
            me.input(Input::Fetched { from, index, body });
        });
    }

    pub(super) fn tell(&self, what: Occurrence) {
        let term = self.0.node.borrow().term();
        let at_ms = self.0.recorder.borrow().turn().stamp.ms();
        self.0.publisher.borrow().tell(what, term, at_ms);
    }

    fn persist(&self, batch: WriteBatch) {
        let (me, batch) = (self.clone(), Rc::new(batch));
        self.0.writing.replace(Rc::downgrade(&batch));
        self.0.writing_since_ms.set(Some(clock::ticking_ms()));
        spawn_local(async move {
            let written = me.0.disk.write(&batch).await;
            me.0.writing_since_ms.set(None);
            me.continue_pending_stop();
            match written {
                Ok(()) if me.lives() => me.input(Input::Persisted(batch.seq)),
                Ok(()) => me.record_last_write(batch.seq),
                Err(error) => {
                    let stored = me.0.node.borrow().stored_vote();
                    me.0.recorder.borrow_mut().add_own_end(
                        clock::unix_ms(),
                        Ending::Unknown,
                        stored,
                    );
                    me.fail(quota::explain(error.into()).await);
                }
            }
        });
    }

    /// Records what a node that is stopping has stored. Its outputs are no longer carried out.
    fn record_last_write(&self, seq: u64) {
        let (mut node, mut recorder) = (self.0.node.borrow_mut(), self.0.recorder.borrow_mut());
        node.handle(Input::Persisted(seq));
        recorder.begin_turn(clock::unix_ms(), None);
        recorder.add_last_write(node.marks().persisted);
        drop((node, recorder));
        self.publish_points();
    }

    fn fail(&self, mut failure: ApiError) {
        // Hidden tabs get a status only now and then.
        if self.lives() && !matches!(failure.code, Code::Removed | Code::NoChannels) {
            self.publish_now();
        }
        if self.end() {
            // After other failures, the write may still succeed.
            if matches!(
                failure.code,
                Code::StorageFull | Code::StorageError | Code::LostEpoch
            ) {
                let batch = self.0.writing.borrow().upgrade();
                failure.record =
                    batch.map(|batch| Box::new(RecordRow::decode(batch.seq, &batch.record, None)));
            }
            self.0.disk.close();
            send(&FromWorker::Failed(failure));
        }
    }

    /// Releases the inbox, timer and locks. Returns `false` if this was done before.
    pub(super) fn end(&self) -> bool {
        self.publish_points();
        // Drop them in a later turn, because one of their callbacks may be running now.
        let life = self.0.life.borrow_mut().take();
        let lived = life.is_some();
        spawn_local(async move { drop(life) });
        lived
    }

    pub(super) fn is_paused(&self) -> bool {
        self.state() == State::Paused
    }

    fn state(&self) -> State {
        match *self.0.backlog.borrow() {
            Some(_) => State::Paused,
            None => State::Running,
        }
    }

    /// What keeps the running node from doing its work.
    fn problem(&self) -> Option<ApiError> {
        let since = self.0.writing_since_ms.get();
        match since.map(|since| clock::ticking_ms() - since) {
            Some(ms) if ms >= STUCK_AFTER_MS => Some(ApiError::new(
                Code::StorageStuck,
                format!(
                    "Its disk has not finished a write for {:.0} s. Until it does, this node cannot \
                 store anything or vote.",
                    ms / 1_000.0
                ),
            )),
            _ => self
                .0
                .archive
                .as_ref()?
                .archiver
                .borrow()
                .problem(clock::ticking_ms(), &self.0.node.borrow()),
        }
    }

    pub(super) fn publish_now(&self) {
        self.publish_points();
        self.publish(Audience::All);
    }

    /// Records that an epoch of another node has ended.
    pub(super) fn record_end(&self, id: u64, epoch: u64) {
        self.0
            .recorder
            .borrow_mut()
            .add_end(clock::unix_ms(), &self.0.node.borrow(), id, epoch);
    }

    pub(super) fn publish_points_if_due(&self) {
        if !self.0.recorder.borrow().holds_back() {
            self.publish_points();
        }
    }

    pub(super) fn publish_points(&self) {
        let (publisher, mut recorder) = (self.0.publisher.borrow(), self.0.recorder.borrow_mut());
        recorder.with_heartbeats = publisher.wants_heartbeats();
        publisher.publish_points(recorder.take());
    }

    fn publish(&self, audience: Audience) {
        let (report, telemetry) = {
            let node = self.0.node.borrow();
            (node.report(), Telemetry::new(&node, self.0.disk.fault()))
        };
        let as_of = self.0.recorder.borrow().as_of();
        let mut publisher = self.0.publisher.borrow_mut();
        publisher.publish(
            audience,
            &report,
            self.state(),
            self.problem(),
            telemetry,
            as_of,
        );
    }

    pub(super) fn publish_if_due(&self) {
        let due = self
            .0
            .publisher
            .borrow_mut()
            .due(self.0.ticker.borrow().is_idle());
        if let Some(audience) = due {
            self.publish(audience);
        }
    }
}
