//! Follows this tab's workers, from their first message to their end. Each has one node.

use super::{Action, Kind, Setup, Tab, Timer, WorkerId};
use crate::account::list::Deed;
use crate::cluster::revival;
use crate::protocol::messages::{
    Assignment, CommandResult, End, FromWorker, NodeCall, Reply, START_CALL, TabMessage, ToWorker,
    WorkerCall,
};
use crate::recording::event::Occurrence;
use crate::recording::point::Ending;
use crate::settings::Hosting;
use crate::{ApiError, Code, FaultyLink};

/// How long a worker that has released its locks may take to say why, in milliseconds.
const LAST_MESSAGE_MS: u32 = 2_000;

pub(super) struct Worker {
    pub id: WorkerId,
    pub phase: Phase,
    /// Whether it queues for the node's lock if another worker has that.
    waits: bool,
    /// Whether it may lack the current links and settings.
    is_outdated: bool,
    last_call: u64,
    pub shutdown: Option<Shutdown>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Phase {
    Starting,
    /// Another worker had the node's lock, so this one has queued for it.
    Waiting,
    /// The time of its start is by the worker's clock, in Unix milliseconds.
    Running {
        epoch: u64,
        since_ms: f64,
    },
}

/// A worker was told to stop. That can take long if its disk is slow.
#[derive(Clone, Copy)]
pub(super) struct Shutdown {
    /// The number of the call that told it.
    call: u64,
    asked_ms: f64,
    was_leader: bool,
    /// Whether it only makes way for another tab's worker.
    pub is_move: bool,
}

impl Tab {
    /// Starts a worker for a node that has none in this tab.
    pub(super) fn spawn(&mut self, node: u64, waits: bool) -> Result<(), ApiError> {
        if self.is_closed {
            return Err(ApiError::new(Code::Reset, "Everything is being deleted."));
        }
        if self.workers.contains_key(&node) {
            return Err(ApiError::already_running(node));
        }
        self.assignment(node)?;
        let id = self.next_number();
        self.act(Action::Spawn(id));
        self.add_worker(node, id, waits);
        Ok(())
    }

    pub(super) fn add_worker(&mut self, node: u64, id: WorkerId, waits: bool) {
        let worker = Worker {
            id,
            phase: Phase::Starting,
            waits,
            // A spare has started with the links and settings that it had got before.
            is_outdated: true,
            last_call: START_CALL,
            shutdown: None,
        };
        self.workers.insert(node, worker);
        self.has_changed = true;
    }

    /// What a worker of this tab needs to know to host a node.
    pub(super) fn assignment(&self, node: u64) -> Result<Assignment, ApiError> {
        let (record, settings) = (&self.cluster.record, &self.setup.settings);
        if record.restoring_id().is_some() {
            let sentence = format!(
                "A restore has shut node {node} out. Finish it with the button beside the status."
            );
            return Err(ApiError::new(Code::Removed, sentence));
        }
        // A newer node would get an old `first_id`.
        if record.archive.is_some() && !record.members.contains(&node) {
            return Err(ApiError::no_such_node(node));
        }
        Ok(Assignment {
            cluster: settings.cluster.clone(),
            identity: format!("{:016x}", self.identity),
            node,
            tab: self.id.clone(),
            durability: settings.durability,
            conditions: settings.conditions(),
            live: settings.live(),
            shared_store: self.kind == Kind::Tabs,
            archive_first_id: record.archive.map(|archive| archive.first_id),
            faults: self.setup.faults(),
            wait: self.workers.get(&node).is_some_and(|worker| worker.waits),
        })
    }

    pub(super) fn on_worker(&mut self, id: WorkerId, message: FromWorker, at_ms: f64) {
        let Some((&node, worker)) = self.workers.iter_mut().find(|(_, it)| it.id == id) else {
            return self.on_spare(id, message);
        };
        let is_last = |call| worker.shutdown.is_some_and(|it| it.call == call);
        match message {
            FromWorker::Ready { .. } => {
                worker.is_outdated = false;
                match self.assignment(node) {
                    Ok(it) => self.act(Action::Post(id, ToWorker::Host(Box::new(it)))),
                    Err(error) => self.end_worker(node, Ending::Unknown, Some(error)),
                }
            }
            FromWorker::Waiting => {
                worker.phase = Phase::Waiting;
                self.request_hand_over(node);
            }
            FromWorker::Reply(START_CALL, Ok(CommandResult::Epoch(epoch))) => {
                self.on_started(node, epoch, at_ms);
            }
            FromWorker::Reply(START_CALL, Err(error)) | FromWorker::Failed(error) => {
                self.on_failed(node, error, at_ms);
            }
            FromWorker::Reply(call, _) if is_last(call) => self.on_shut_down(node, at_ms),
            FromWorker::Reply(call, reply) => self.give_worker_reply(id, Some(call), &reply),
            FromWorker::Overslept { .. } if worker.shutdown.is_some() => {
                self.on_shut_down(node, at_ms);
            }
            FromWorker::Overslept { ms } => {
                let epoch = self.epoch_of_worker(node);
                self.end_worker(node, Ending::Unknown, None);
                self.report(node, Occurrence::Overslept { ms, epoch }, at_ms);
                self.act(Action::Noticed(Deed::Frozen { node }));
                self.reopen(node);
            }
            // Only a spare sends this.
            FromWorker::Took(_) => {}
        }
    }

    fn on_started(&mut self, node: u64, epoch: u64, since_ms: f64) {
        let Some(worker) = self.workers.get_mut(&node) else {
            return;
        };
        worker.phase = Phase::Running { epoch, since_ms };
        let (id, is_outdated) = (worker.id, worker.is_outdated);
        if is_outdated {
            self.call_worker(node, self.setup.update());
        }
        self.cluster.waiting.remove(&node);
        self.hear_of(node, epoch, Some(&self.id.clone()));
        self.confirm_running(node, epoch);
        self.cluster.on_started(node);
        self.expect_last_message(node);
        self.act(Action::Started(node));
        self.act(Action::Noticed(Deed::Started { node, epoch }));
        self.give_worker_reply(id, Some(START_CALL), &Ok(CommandResult::Nothing));
        self.has_changed = true;
    }

    fn on_failed(&mut self, node: u64, mut error: ApiError, at_ms: f64) {
        let is_expected = match error.code {
            // Another worker was first, or the node has done as it was told.
            Code::AlreadyRunning | Code::Removed => true,
            // A device loses its locks with its connection to the room.
            Code::LockLost | Code::NoLocks => self.kind == Kind::Room,
            _ => false,
        };
        if is_expected {
            return self.end_worker(node, Ending::Unknown, Some(error));
        }
        let (epoch, cause) = (self.epoch_of_worker(node), error.clone());
        if self.revive(revival::Input::Failed(node, error.code)) {
            error.message += " The node restarts by itself.";
        }
        let problem = error.message.clone();
        self.remove_worker(node, Ending::Unknown, Some(cause), Some(error));
        self.report(node, Occurrence::Failed { problem, epoch }, at_ms);
    }

    /// Tells a running node's worker to stop, unless it was told already. Returns the number of that call.
    pub(super) fn shut_down(&mut self, node: u64, call: NodeCall) -> u64 {
        let is_move = call == NodeCall::HandOver;
        let asked = self.workers.get(&node).and_then(|worker| worker.shutdown);
        let mut shutdown = asked.unwrap_or_else(|| Shutdown {
            call: self.call_worker(node, WorkerCall::Stop),
            asked_ms: self.now.unix_ms,
            was_leader: self.cluster.leader() == Some(node),
            is_move,
        });
        shutdown.is_move &= is_move;
        if let Some(worker) = self.workers.get_mut(&node) {
            worker.shutdown = Some(shutdown);
        }
        shutdown.call
    }

    fn on_shut_down(&mut self, node: u64, ended_ms: f64) {
        let Some(&Worker {
            id,
            shutdown: Some(shutdown),
            ..
        }) = self.workers.get(&node)
        else {
            return;
        };
        self.give_worker_reply(id, Some(shutdown.call), &Ok(CommandResult::Nothing));
        let epoch = self.epoch_of_worker(node);
        self.end_worker(node, Ending::Stopped, None);
        if shutdown.is_move {
            self.report(node, Occurrence::HandedOver, shutdown.asked_ms);
            self.act(Action::Noticed(Deed::Moved { node }));
            self.await_next_host(node, epoch);
        } else if shutdown.was_leader {
            // A leader's shutdown takes effect when it passes on the lead, however long its disk delays the end.
            self.report(node, Occurrence::Stopped, shutdown.asked_ms);
        } else {
            self.report(node, Occurrence::Stopped, ended_ms);
        }
    }

    /// Sends a call to a running node's worker, and returns the number that its reply will have.
    pub(super) fn call_worker(&mut self, node: u64, call: WorkerCall) -> u64 {
        let Some(worker) = self.workers.get_mut(&node) else {
            return START_CALL;
        };
        worker.last_call += 1;
        let (id, number) = (worker.id, worker.last_call);
        if matches!(call, WorkerCall::Pause | WorkerCall::Resume) {
            self.act(Action::ClearTimer(Timer::Resume(node)));
        }
        self.act(Action::Post(id, ToWorker::Call(number, call)));
        number
    }

    pub(super) fn on_resume_timer(&mut self, node: u64) {
        self.call_if_running(node, WorkerCall::Resume);
    }

    /// Sends a call whose reply nobody needs.
    pub(super) fn call_if_running(&mut self, node: u64, call: WorkerCall) {
        if self.epoch_of_worker(node).is_some() {
            self.call_worker(node, call);
        }
    }

    /// There is no leader, so the node with the longest log campaigns. If that fails, the election timeout remains.
    pub(super) fn elect(&mut self) {
        let rank = |node: &u64| (self.cluster.node(*node).last_index, u64::MAX - node);
        if let Some(node) = self.here().into_iter().max_by_key(rank) {
            self.call_worker(node, WorkerCall::Campaign);
        }
    }

    /// Passes changed links and settings on to the workers. One that is starting gets them once it runs.
    pub(super) fn configure(&mut self, setup: Setup) {
        let (old, new) = (&self.setup.settings, &setup.settings);
        let is_news = (self.setup.faults(), old.live(), old.conditions())
            != (setup.faults(), new.live(), new.conditions());
        if old.host != new.host {
            self.unpinned.clear();
        }
        self.cluster.links = setup.links.clone();
        self.setup = setup;
        for worker in self.workers.values_mut() {
            worker.is_outdated |= is_news;
        }
        for node in self.here().into_iter().filter(|_| is_news) {
            self.call_worker(node, self.setup.update());
        }
        self.has_changed = true;
    }

    /// A worker releases its locks just before its last message. If the browser has ended it, no message comes.
    pub(super) fn expect_last_message(&mut self, node: u64) {
        if self.has_lost_its_lock(node) {
            self.set_timer(Timer::LastMessage(node), LAST_MESSAGE_MS);
        }
    }

    pub(super) fn on_missing_last_message(&mut self, node: u64) {
        if self.has_lost_its_lock(node) {
            self.end_worker(node, Ending::Unknown, None);
        }
    }

    /// Whether this tab refuses to hand a node over, because its URL names that node.
    pub(super) fn is_pinned(&self, node: u64) -> bool {
        matches!(&self.setup.settings.host, Hosting::Nodes(nodes) if nodes.contains(&node))
            && !self.unpinned.contains(&node)
    }

    pub(super) fn has_lost_its_lock(&self, node: u64) -> bool {
        let epoch = self.epoch_of_worker(node);
        self.kind == Kind::Tabs && epoch.is_some() && epoch != self.running_epoch(node)
    }

    /// The epoch of a node that runs in this tab.
    pub(super) fn epoch_of_worker(&self, node: u64) -> Option<u64> {
        match self.workers.get(&node)?.phase {
            Phase::Running { epoch, .. } => Some(epoch),
            Phase::Starting | Phase::Waiting => None,
        }
    }

    pub(super) fn end_of_worker(&self, node: u64, ending: Ending) -> Option<End> {
        Some(self.end_now(self.epoch_of_worker(node)?, ending))
    }

    /// Terminates this tab's worker of a node, if there is one, and tells all tabs. The node doesn't count as failed, even
    /// if the calls that wait for the worker get an `error`.
    pub(super) fn end_worker(&mut self, node: u64, ending: Ending, error: Option<ApiError>) {
        self.remove_worker(node, ending, error, None);
    }

    /// `problem` is what the node's status shows from now on.
    fn remove_worker(
        &mut self,
        node: u64,
        ending: Ending,
        error: Option<ApiError>,
        problem: Option<ApiError>,
    ) {
        let end = self.end_of_worker(node, ending);
        if !self.terminate(node, error.clone()) {
            return;
        }
        self.act(Action::Send(TabMessage::Ended {
            node,
            end,
            problem: problem.clone(),
        }));
        self.on_ended(node, end, problem);
        self.act(Action::Ended(node, error));
    }

    /// Returns whether there was a worker.
    fn terminate(&mut self, node: u64, error: Option<ApiError>) -> bool {
        let Some(worker) = self.workers.remove(&node) else {
            return false;
        };
        self.act(Action::Terminate(worker.id));
        self.act(Action::ClearTimer(Timer::Resume(node)));
        self.cluster.waiting.remove(&node);
        let reply: Reply = Err(error.unwrap_or_else(|| ApiError::not_running(node)));
        self.give_worker_reply(worker.id, None, &reply);
        self.has_changed = true;
        true
    }

    /// Terminates all workers, and starts no more. The other tabs notice that only by the locks.
    pub(super) fn close(&mut self) {
        self.is_closed = true;
        self.end_spares();
        for node in Vec::from_iter(self.workers.keys().copied()) {
            self.terminate(node, None);
        }
    }
}

impl Setup {
    /// What nodes must know of the links: their faults and their settings.
    pub fn faults(&self) -> Vec<FaultyLink> {
        FaultyLink::join(self.links.faults(), self.settings.all_links)
    }

    pub(super) fn update(&self) -> WorkerCall {
        let settings = &self.settings;
        WorkerCall::Update(self.faults(), settings.live(), settings.conditions())
    }
}
