//! A node's worker, as far as a tab can observe it: it takes locks, opens a disk, reports its status and answers calls.

use std::collections::BTreeSet;

use model::protocol::messages::{
    CommandResult, FromWorker, START_CALL, TabMessage, ToWorker, WorkerCall,
};
use model::{ApiError, Code, NodeStatus, State};

use crate::locks::{Mode, Name, Outcome};
use crate::world::{Agent, Item, World};

const STATUS_EVERY_MS: u64 = 2_500;
/// How often a spare worker watches again, after another worker has taken a node.
const SPARE_EVERY_MS: u64 = 250;

#[derive(Default)]
pub struct Disk {
    pub epoch: u64,
    /// A worker can't shut down before this time.
    pub hangs_until_ms: u64,
    pub is_lost: bool,
}

#[derive(Default)]
pub struct Worker {
    /// The node that it was told to host, or has taken.
    pub node: Option<u64>,
    pub waits: bool,
    /// The epoch, while it runs the node.
    pub epoch: Option<u64>,
    pub is_paused: bool,
    /// Whether it has sent its last message.
    pub has_ended: bool,
    orders: BTreeSet<u64>,
    watched: BTreeSet<u64>,
}

/// What a worker does after a while.
#[derive(Debug)]
pub enum Step {
    Load,
    Watch(u64),
    Open,
    Report,
    Stop(u64),
}

impl World {
    /// The worker that runs a node.
    pub fn host_of(&self, node: u64) -> Option<Agent> {
        let runs = |(_, worker): &(_, &Worker)| worker.node == Some(node) && worker.epoch.is_some();
        self.workers.iter().find(runs).map(|(agent, _)| *agent)
    }

    pub fn spawn(&mut self, agent: Agent) {
        self.workers.insert(agent, Worker::default());
        let after_ms = self.random.u64(5..40);
        self.send_later(after_ms, agent, Item::Step(Step::Load));
    }

    pub fn terminate(&mut self, agent: Agent) {
        self.note(format!("{agent:?} is terminated"));
        self.workers.remove(&agent).expect("it is terminated once");
        self.end(agent);
    }

    /// The worker releases its locks, and then tells its page why.
    pub fn give_up(&mut self, agent: Agent, message: FromWorker) {
        self.note(format!("{agent:?} ends with {message:?}"));
        self.fall_silent(agent);
        self.tell_page(agent, message);
    }

    /// The browser ends a worker without telling its page.
    pub fn fall_silent(&mut self, agent: Agent) {
        let worker = self.workers.get_mut(&agent).unwrap();
        (worker.has_ended, worker.epoch) = (true, None);
        self.end(agent);
    }

    pub fn ask_for_statuses(&mut self) {
        for node in Vec::from_iter(self.disks.keys().copied()) {
            let is_awake =
                |agent: &Agent| matches!(agent, Agent::Worker(page, _) if !self.is_frozen(*page));
            if let Some(agent) = self.host_of(node).filter(is_awake) {
                self.report(agent);
            }
        }
    }

    pub fn deliver_to_worker(&mut self, me: Agent, item: Item) {
        let worker = self.workers.get_mut(&me).unwrap();
        match item {
            Item::Step(step) => self.take_step(me, step),
            Item::ToWorker(ToWorker::Host(assignment)) => {
                (worker.node, worker.waits) = (Some(assignment.node), assignment.wait);
                let mode = if assignment.wait {
                    Mode::Wait
                } else {
                    Mode::IfAvailable
                };
                self.request(me, Name::Node(assignment.node), mode, None);
            }
            Item::ToWorker(ToWorker::StandBy(orders)) => {
                worker.orders = orders.iter().map(|order| order.assignment.node).collect();
                for node in worker.orders.clone() {
                    self.take_step(me, Step::Watch(node));
                }
            }
            Item::ToWorker(ToWorker::Call(number, call)) => {
                assert!(worker.epoch.is_some(), "a call came before the start");
                if let WorkerCall::Stop = call {
                    let after_ms = self.random.u64(..60);
                    return self.send_later(after_ms, me, Item::Step(Step::Stop(number)));
                }
                if matches!(call, WorkerCall::Pause | WorkerCall::Resume) {
                    worker.is_paused = matches!(call, WorkerCall::Pause);
                    self.report(me);
                }
                self.tell_page(me, FromWorker::Reply(number, Ok(CommandResult::Nothing)));
            }
            Item::Outcome(request, outcome) => {
                self.on_lock(me, request.name, request.mode, outcome)
            }
            _ => unreachable!("{item:?}"),
        }
    }

    fn on_lock(&mut self, me: Agent, name: Name, mode: Mode, outcome: Outcome) {
        let worker = self.workers.get_mut(&me).unwrap();
        let (Name::Node(node) | Name::Alive(node)) = name else {
            unreachable!()
        };
        let is_own = worker.node == Some(node);
        let is_ordered = worker.node.is_none() && worker.orders.contains(&node);
        match (&name, outcome) {
            (_, Outcome::Stolen) if is_own => {
                self.give_up(me, FromWorker::Failed(ApiError::new(Code::LockLost, "")));
            }
            (_, Outcome::Stolen) => {}
            (_, Outcome::Queued) => self.tell_page(me, FromWorker::Waiting),
            (Name::Alive(_), _) if mode == Mode::Shared => {
                worker.watched.remove(&node);
                self.send(me, Agent::Locks, Item::Release(name));
                if is_ordered {
                    self.request(me, Name::Node(node), Mode::IfAvailable, None);
                    self.workers.get_mut(&me).unwrap().watched.insert(node);
                }
            }
            (Name::Alive(_), _) => {
                let is_large = self.random.u8(..100) < self.slow_percent;
                let after_ms = self.random.u64(..if is_large { 2_000 } else { 20 });
                self.send_later(after_ms, me, Item::Step(Step::Open));
            }
            (_, Outcome::Refused) if is_own => {
                let refusal = Err(ApiError::already_running(node));
                self.give_up(me, FromWorker::Reply(START_CALL, refusal));
            }
            (_, Outcome::Granted) if is_own || is_ordered => {
                worker.node = Some(node);
                if is_ordered {
                    self.count("a spare took a node");
                    self.tell_page(me, FromWorker::Took(node));
                }
                self.note(format!("{me:?} has the lock of node {node}"));
                self.request(me, Name::Alive(node), Mode::Steal, None);
            }
            // A spare has not got the node, or no longer wants it.
            _ => {
                worker.watched.remove(&node);
                self.send(me, Agent::Locks, Item::Release(name));
                self.send_later(SPARE_EVERY_MS, me, Item::Step(Step::Watch(node)));
            }
        }
    }

    fn take_step(&mut self, me: Agent, step: Step) {
        let worker = self.workers.get_mut(&me).unwrap();
        let disk = worker.node.and_then(|node| self.disks.get_mut(&node));
        match step {
            Step::Load => self.tell_page(
                me,
                FromWorker::Ready {
                    build: String::new(),
                },
            ),
            Step::Watch(node) => {
                if disk.is_none() && worker.orders.contains(&node) && worker.watched.insert(node) {
                    self.request(me, Name::Alive(node), Mode::Shared, None);
                }
            }
            Step::Open => {
                let (node, disk) = (worker.node.unwrap(), disk.unwrap());
                if disk.is_lost {
                    let error = Err(ApiError::new(Code::Damaged, ""));
                    return self.give_up(me, FromWorker::Reply(START_CALL, error));
                }
                disk.epoch += 1;
                let epoch = disk.epoch;
                worker.epoch = Some(epoch);
                self.note(format!("{me:?} runs epoch {epoch} of node {node}"));
                self.take_step(me, Step::Report);
                self.tell_page(
                    me,
                    FromWorker::Reply(START_CALL, Ok(CommandResult::Epoch(epoch))),
                );
            }
            Step::Report if !self.record.members.contains(&worker.node.unwrap()) => {
                self.report(me);
                self.give_up(me, FromWorker::Failed(ApiError::new(Code::Removed, "")));
            }
            Step::Report => {
                self.report(me);
                self.send_later(STATUS_EVERY_MS, me, Item::Step(Step::Report));
            }
            Step::Stop(call) => match disk.unwrap().hangs_until_ms.checked_sub(self.now_ms + 1) {
                Some(left_ms) => self.send_later(left_ms + 1, me, Item::Step(Step::Stop(call))),
                None => self.give_up(me, FromWorker::Reply(call, Ok(CommandResult::Nothing))),
            },
        }
    }

    fn report(&mut self, me: Agent) {
        let worker = &self.workers[&me];
        let status = NodeStatus {
            state: if worker.is_paused {
                State::Paused
            } else {
                State::Running
            },
            epoch: worker.epoch.unwrap(),
            voters: self.record.members.clone(),
            applied: self.now_ms,
            ..NodeStatus::unknown(worker.node.unwrap())
        };
        let status = TabMessage::Status(Box::new(status), Default::default(), Default::default());
        self.broadcast(me, status);
    }

    fn tell_page(&mut self, me: Agent, message: FromWorker) {
        let Agent::Worker(page, _) = me else {
            unreachable!()
        };
        self.send(me, Agent::Page(page), Item::FromWorker(message));
    }
}
