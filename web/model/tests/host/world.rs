//! A simulated browser: it carries out the workers' actions, as `web/worker` does, on virtual time.

use std::collections::BTreeMap;
use std::rc::Rc;

use model::archive::{Owner, Request};
use model::protocol::messages::{Assignment, FromWorker, Reply, TabMessage, WorkerCall};
use model::recording::event::Occurrence;
use model::settings::Settings;
use model::settings::change::{Conditions, Live};
use model::worker::host::backlog::{Backlog, OPENING_MAX, Pending};
use model::worker::host::publisher::Audience;
use model::worker::host::{Action, Event, Host, Now, OpenedDisk};
use model::worker::inside::DiskPage;
use model::{ApiError, Code, DiskFault};
use tabraft::client::{self, Call, Client, Operation};
use tabraft::kv::Op;
use tabraft::node::{Node, Report};
use tabraft::wal::{self, Tables, WriteBatch};
use tabraft::wire::{self, Address, Answer, Ask, Body, Envelope, Membership};

use crate::locks::{self, Locks};
use crate::rules::Checker;

const CLUSTER: u64 = 7;
const WRITER: u64 = 1_001;
/// This client asks for statuses. A node answers at once, so the answers show the order of its inputs.
pub const PROBER: u64 = 1_002;
const TICK_MS: u32 = 50;
pub const STEP_DOWN_MS: f64 = 1_000.0;
pub const REOPEN_MS: f64 = 3_000.0;

/// How often each situation has occurred.
pub type Counts = BTreeMap<&'static str, u64>;

/// What all workers together have done.
#[derive(Debug, Default)]
pub struct Work {
    pub flushes: u64,
    pub heartbeats: u64,
    pub timers: u64,
}

pub struct Setup {
    pub nodes: u64,
    pub seed: u64,
    pub has_archive: bool,
    pub live: Live,
    pub conditions: Conditions,
}

impl Setup {
    pub fn new(nodes: u64) -> Self {
        let (mut live, mut conditions) =
            (Settings::default().live(), Settings::default().conditions());
        conditions.tick_ms = TICK_MS;
        live.limits.step_down_ticks = STEP_DOWN_MS as u64 / u64::from(TICK_MS);
        live.reopen_ticks = REOPEN_MS as u64 / u64::from(TICK_MS);
        Self {
            nodes,
            seed: 0,
            has_archive: false,
            live,
            conditions,
        }
    }
}

pub struct Worker {
    pub host: Host,
    checker: Checker,
    epoch: u64,
    pub frozen_until_ms: u64,
    /// How far its monotonic clock is behind, and how much of that it hasn't noticed yet.
    lag_ms: u64,
    missed_ms: u64,
    /// The numbers of its current timer and of its request for a leader's lock.
    timer: u64,
    watch: Option<(u64, u64)>,
    disk_fault: DiskFault,
}

#[derive(Default)]
pub struct Disk {
    pub tables: Tables,
    pub epoch: u64,
}

enum Task {
    /// These two have a node, and the epoch of its worker.
    Event(u64, u64, Event),
    Commit(u64, u64, Rc<WriteBatch>),
    Message(u64, Vec<u8>),
    /// The node, and the number of its timer.
    Timer(u64, u64),
    /// A follower has got this leader's lock.
    Grant(u64, locks::Request),
    Unlock(u64),
    Client(client::Input),
}

pub struct World {
    pub setup: Setup,
    pub now_ms: u64,
    random: fastrand::Rng,
    agenda: BTreeMap<(u64, u64), Task>,
    /// Numbers tasks, calls, timers and requests.
    last_number: u64,
    pub workers: BTreeMap<u64, Worker>,
    pub disks: BTreeMap<u64, Disk>,
    archive: Owner,
    pub locks: Locks,
    /// Whether messages between nodes are lost.
    pub is_partitioned: bool,
    writer: Client,
    pub acknowledged: Vec<String>,
    pub probed: Vec<Report>,
    pub replies: BTreeMap<u64, Reply>,
    /// The last message of each node's last worker.
    pub ends: BTreeMap<u64, FromWorker>,
    pub published: Vec<(u64, Audience, TabMessage)>,
    /// How many records each read of a crashed leader's log has asked for.
    pub log_reads: Vec<u32>,
    pub counts: Counts,
    pub work: Work,
}

impl World {
    pub fn new(setup: Setup) -> Self {
        let ids = 1..=setup.nodes;
        let mut world = Self {
            now_ms: 0,
            random: fastrand::Rng::with_seed(setup.seed),
            setup,
            agenda: BTreeMap::new(),
            last_number: 0,
            workers: BTreeMap::new(),
            disks: BTreeMap::new(),
            archive: Owner::default(),
            locks: Locks::default(),
            is_partitioned: false,
            writer: Client::new(CLUSTER, WRITER, 1 << 20),
            acknowledged: Vec::new(),
            probed: Vec::new(),
            replies: BTreeMap::new(),
            ends: BTreeMap::new(),
            published: Vec::new(),
            log_reads: Vec::new(),
            counts: Counts::new(),
            work: Work::default(),
        };
        world.writer.set_members(ids.clone());
        world.schedule(0, Task::Client(client::Input::Tick));
        for id in ids.clone() {
            let members = Membership::of_voters(Vec::from_iter(ids.clone()));
            let disk = world.disks.entry(id).or_default();
            disk.tables.write(&wal::bootstrap(CLUSTER, id, members));
            world.start(id);
        }
        world
    }

    pub fn start(&mut self, node: u64) {
        self.start_after_probes(node, 0);
    }

    /// Starts a worker that has got this many probes while it opened its disk.
    pub fn start_after_probes(&mut self, node: u64, probes: usize) {
        let (mut arrived, mut checker) = (Backlog::new(OPENING_MAX), Checker::default());
        for id in (0..).take(probes) {
            arrived.push(Pending::Message(probe(id)));
            checker.expect_probe(id);
        }
        let disk = self.disks.get_mut(&node).unwrap();
        disk.epoch += 1;
        let epoch = disk.epoch;
        let opened = OpenedDisk {
            cluster: CLUSTER,
            epoch,
            recovered: wal::replay(CLUSTER, node, &disk.tables).unwrap(),
            summary: Occurrence::Resumed,
            page: DiskPage::default(),
        };
        let assignment = Assignment {
            cluster: "test".into(),
            identity: format!("{CLUSTER:016x}"),
            node,
            tab: "tab".into(),
            durability: Settings::default().durability,
            conditions: self.setup.conditions,
            live: self.setup.live,
            shared_store: true,
            archive_first_id: self.setup.has_archive.then_some(1),
            faults: Vec::new(),
            wait: false,
        };
        let now = clocks(self.now_ms, 0, 0);
        let mut host = Host::start(now, &assignment, opened, arrived, self.random.u64(..)).unwrap();
        let actions = checker.take_actions(&mut host, now);
        let worker = Worker {
            host,
            checker,
            epoch,
            frozen_until_ms: 0,
            lag_ms: 0,
            missed_ms: 0,
            timer: 0,
            watch: None,
            disk_fault: DiskFault::default(),
        };
        self.workers.insert(node, worker);
        self.ends.remove(&node);
        self.locks.steal(node);
        actions
            .into_iter()
            .for_each(|action| self.carry_out(node, action));
    }

    pub fn node(&self, id: u64) -> &Node {
        self.workers[&id].host.node()
    }

    /// The client keeps its leader, and no longer asks for statuses when answers are late. Those of tabs never do.
    pub fn stop_discovery(&mut self) {
        self.writer.set_members([]);
    }

    /// The commit index that a node would find after a restart.
    pub fn stored_commit(&self, id: u64) -> u64 {
        let recovered = wal::replay(CLUSTER, id, &self.disks[&id].tables).unwrap();
        recovered.hard_state.commit
    }

    pub fn leader(&self) -> Option<u64> {
        let nodes = self.workers.values().map(|worker| worker.host.node());
        nodes
            .filter(|node| node.is_leader())
            .max_by_key(|node| node.term())
            .map(Node::id)
    }

    pub fn run_for(&mut self, ms: u64) {
        let end_ms = self.now_ms + ms;
        loop {
            while let Some((leader, request)) = self.locks.grant() {
                self.run(Task::Grant(leader, request));
            }
            let Some(next) = self
                .agenda
                .first_entry()
                .filter(|next| next.key().0 <= end_ms)
            else {
                return self.now_ms = end_ms;
            };
            self.now_ms = next.key().0;
            let task = next.remove();
            self.run(task);
        }
    }

    /// Returns how many milliseconds it took.
    #[track_caller]
    pub fn run_until(&mut self, is_done: impl Fn(&Self) -> bool) -> u64 {
        let began_ms = self.now_ms;
        while !is_done(self) {
            assert!(
                self.now_ms < began_ms + 30_000,
                "the condition didn't come true"
            );
            self.run_for(1);
        }
        self.now_ms - began_ms
    }

    /// Returns the call's number.
    pub fn call(&mut self, node: u64, call: WorkerCall) -> u64 {
        let number = self.next_number();
        self.send_event(node, Event::Call(number, call));
        number
    }

    /// A worker that isn't frozen handles the event at once.
    pub fn send_event(&mut self, node: u64, event: Event) {
        if let Some(worker) = self.workers.get(&node) {
            self.run(Task::Event(node, worker.epoch, event));
        }
    }

    pub fn probe(&mut self, node: u64) {
        let id = self.next_number();
        self.send_event(node, Event::Message(probe(id)));
    }

    pub fn ask(&mut self, operation: Operation) {
        let (id, deadline_ms) = (self.next_number(), self.now_ms as f64 + 20_000.0);
        self.step_writer(client::Input::Call(Call {
            id,
            operation,
            node: None,
            deadline_ms,
        }));
    }

    /// Writes a new key, which is the number of its call.
    pub fn put(&mut self) -> String {
        let key = (self.last_number + 1).to_string();
        self.ask(Operation::Write(Op::Put {
            key: key.clone(),
            value: "value".into(),
        }));
        key
    }

    /// Returns the leader.
    #[track_caller]
    pub fn put_and_wait(&mut self) -> u64 {
        let key = self.put();
        self.run_until(|world| world.acknowledged.contains(&key));
        self.leader().unwrap()
    }

    pub fn crash(&mut self, node: u64) {
        self.workers.remove(&node);
        self.locks.end_worker(node);
    }

    /// As in a frozen tab, whose clock runs on.
    pub fn freeze(&mut self, node: u64, ms: u64) {
        if let Some(worker) = self.workers.get_mut(&node) {
            worker.frozen_until_ms = worker.frozen_until_ms.max(self.now_ms) + ms;
        }
    }

    /// As on a sleeping computer, whose monotonic clock stands still.
    pub fn suspend(&mut self, node: u64, ms: u64) {
        self.freeze(node, ms);
        if let Some(worker) = self.workers.get_mut(&node) {
            worker.lag_ms += ms;
            worker.missed_ms += ms;
        }
    }

    /// Another worker takes the disk over. The old one may try to write before it is told.
    pub fn steal_lock(&mut self, node: u64) {
        if let Some(epoch) = self.workers.get(&node).map(|worker| worker.epoch) {
            self.disks.get_mut(&node).unwrap().epoch += 1;
            let lost = Event::Fatal(ApiError::new(Code::LockLost, ""));
            self.schedule_soon(Task::Event(node, epoch, lost));
        }
    }

    fn next_number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    fn schedule(&mut self, after_ms: u64, task: Task) {
        let number = self.next_number();
        self.agenda.insert((self.now_ms + after_ms, number), task);
    }

    fn schedule_soon(&mut self, task: Task) {
        let after_ms = self.random.u64(1..4);
        self.schedule(after_ms, task);
    }

    fn run(&mut self, task: Task) {
        match task {
            Task::Event(node, epoch, event) => {
                let Some(worker) = self
                    .workers
                    .get_mut(&node)
                    .filter(|worker| worker.epoch == epoch)
                else {
                    return;
                };
                if worker.frozen_until_ms > self.now_ms {
                    let after_ms = worker.frozen_until_ms - self.now_ms;
                    return self.schedule(after_ms, Task::Event(node, epoch, event));
                }
                self.work.timers += u64::from(matches!(event, Event::Timer));
                let now = clocks(
                    self.now_ms,
                    worker.lag_ms,
                    std::mem::take(&mut worker.missed_ms),
                );
                for action in worker
                    .checker
                    .handle(&mut worker.host, now, event, &mut self.counts)
                {
                    self.carry_out(node, action);
                }
            }
            Task::Timer(node, number) => {
                self.send_unless_cancelled(node, Event::Timer, task, |worker| {
                    worker.timer == number
                });
            }
            Task::Grant(leader, locks::Request { number, follower }) => {
                let is_wanted = |worker: &Worker| worker.watch == Some((leader, number));
                self.send_unless_cancelled(follower, Event::LeaderCrashed(leader), task, is_wanted);
            }
            Task::Commit(node, epoch, batch) => self.commit(node, epoch, &batch),
            Task::Message(node, bytes) => self.send_event(node, Event::Message(bytes)),
            Task::Unlock(number) => self.locks.withdraw(|request| request.number == number),
            Task::Client(input) => {
                if matches!(input, client::Input::Tick) {
                    self.schedule(20, Task::Client(client::Input::Tick));
                }
                self.step_writer(input);
            }
        }
    }

    /// After a freeze, such an event may come before or after the others, and these may cancel it.
    fn send_unless_cancelled(
        &mut self,
        node: u64,
        event: Event,
        task: Task,
        is_wanted: impl Fn(&Worker) -> bool,
    ) {
        let Some(worker) = self.workers.get(&node).filter(|worker| is_wanted(worker)) else {
            return;
        };
        match worker.frozen_until_ms.saturating_sub(self.now_ms) {
            0 => self.send_event(node, event),
            after_ms => {
                let delay_ms = self.random.u64(..3);
                self.schedule(after_ms + delay_ms, task);
            }
        }
    }

    /// A transaction can outlive its worker.
    fn commit(&mut self, node: u64, epoch: u64, batch: &WriteBatch) {
        let fault = self
            .workers
            .get(&node)
            .map(|worker| worker.disk_fault)
            .unwrap_or_default();
        let disk = self.disks.get_mut(&node).unwrap();
        let event = if disk.epoch != epoch {
            Event::Fatal(ApiError::new(Code::LostEpoch, ""))
        } else if fault.full {
            Event::WriteFailed(ApiError::new(Code::StorageFull, ""))
        } else {
            disk.tables.write(batch);
            Event::Written(fault)
        };
        self.run(Task::Event(node, epoch, event));
    }

    fn carry_out(&mut self, node: u64, action: Action) {
        let number = self.next_number();
        let worker = self.workers.get_mut(&node).unwrap();
        let epoch = worker.epoch;
        let event = |event| Task::Event(node, epoch, event);
        match action {
            Action::Send {
                to,
                envelope,
                turn,
                delay_ms,
            } => match (to, &envelope.body) {
                (Address::Node(_), _) if self.is_partitioned => {}
                (Address::Node(to), body) => {
                    self.work.heartbeats += u64::from(body.has_only_heartbeats());
                    let after_ms = delay_ms.unwrap_or(0.0) as u64 + self.random.u64(1..4);
                    self.schedule(after_ms, Task::Message(to, turn.encode_with(&envelope)))
                }
                (Address::Client(PROBER), Body::Replies { replies, .. }) => {
                    self.probed
                        .extend(replies.iter().map(|reply| match &reply.answer {
                            Answer::Status(report) => Report::clone(report),
                            other => panic!("a probe got {other:?}"),
                        }));
                }
                (Address::Client(_), _) => {
                    self.schedule_soon(Task::Client(client::Input::Receive(envelope)))
                }
            },
            Action::Write(batch) => {
                self.work.flushes += 1;
                let after_ms = worker.disk_fault.delay_ms as u64 + self.random.u64(2..10);
                self.schedule(after_ms, Task::Commit(node, epoch, batch));
            }
            Action::Again => self.schedule(0, event(Event::Again)),
            Action::SetTimer { at_ms } => {
                worker.timer = number;
                let after_ms = (at_ms as u64 + worker.lag_ms).saturating_sub(self.now_ms);
                self.schedule(after_ms, Task::Timer(node, number));
            }
            Action::SetHandoverTimer { after_ms } => {
                self.schedule(after_ms.into(), event(Event::HandoverTimeout))
            }
            Action::Fetch { from, index } => {
                let body = Ok(self.stored_snapshot(from, index));
                self.schedule_soon(event(Event::Fetched { from, index, body }));
            }
            Action::Archive(request) => {
                match request {
                    Request::Swap(swap) if swap.expected == self.archive.head => {
                        self.archive.apply(&swap)
                    }
                    Request::Verify => self.archive.verified_ms = self.now_ms as f64,
                    _ => {}
                }
                let response = self.archive.response(self.now_ms as f64);
                self.schedule_soon(event(Event::Archived(Ok(response))));
            }
            Action::WatchLeader { leader, .. } => {
                assert_eq!(
                    worker.watch.replace((leader, number)),
                    None,
                    "it watches two leaders"
                );
                self.locks.request(
                    leader,
                    locks::Request {
                        number,
                        follower: node,
                    },
                );
            }
            Action::ReadLog { count } => {
                let (leader, _) = worker.watch.expect("it reads the log of no leader");
                let all = &self.disks[&leader].tables.records;
                let skipped = all.len().saturating_sub(count as usize);
                let (records, is_whole) = (Ok(all[skipped..].to_vec()), skipped == 0);
                self.log_reads.push(count);
                self.schedule_soon(event(Event::LogRead {
                    leader,
                    records,
                    is_whole,
                }));
            }
            Action::UnwatchLeader { after_ms } => {
                match worker.watch.take().expect("it watches no leader") {
                    (_, request) if after_ms == 0 => self.run(Task::Unlock(request)),
                    (_, request) => self.schedule(after_ms.into(), Task::Unlock(request)),
                }
            }
            Action::Publish(audience, message) => self.published.push((node, audience, message)),
            Action::Reply(call, reply) => _ = self.replies.insert(call, reply),
            Action::ReadSnapshot { call, index } => {
                let body = Ok(self.stored_snapshot(node, index));
                self.schedule_soon(event(Event::SnapshotRead { call, index, body }));
            }
            Action::SetDiskFault(fault) => worker.disk_fault = fault,
            Action::End(message) => {
                self.crash(node);
                self.ends.insert(node, message);
            }
        }
    }

    fn stored_snapshot(&self, node: u64, index: u64) -> Option<Vec<u8>> {
        let snapshots = &self.disks[&node].tables.snapshots;
        let found = snapshots.iter().find(|(at, _)| *at == index);
        found.map(|(_, bytes)| bytes.clone())
    }

    fn step_writer(&mut self, input: client::Input) {
        self.writer.handle(self.now_ms as f64, input);
        self.writer.handle(self.now_ms as f64, client::Input::Flush);
        while let Some(output) = self.writer.poll() {
            match output {
                client::Output::Send { to, envelope } => {
                    self.schedule_soon(Task::Message(to, envelope.encode()))
                }
                client::Output::Done {
                    call,
                    result: Ok(_),
                } => self.acknowledged.push(call.to_string()),
                client::Output::Done { .. } => {}
            }
        }
    }
}

fn clocks(now_ms: u64, lag_ms: u64, missed_ms: u64) -> Now {
    Now {
        ticking_ms: (now_ms - lag_ms) as f64,
        unix_ms: 1.8e12 + now_ms as f64,
        missed_sleep_ms: missed_ms as f64,
    }
}

fn probe(id: u64) -> Vec<u8> {
    let envelope = Envelope {
        cluster: CLUSTER,
        from: Address::Client(PROBER),
        body: Body::Requests(vec![wire::Request {
            id,
            ask: Ask::Status,
        }]),
    };
    envelope.encode()
}
