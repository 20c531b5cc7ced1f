//! The workers of this tab. Each hosts one node. `spare.rs` keeps more ready for revivals.

mod connection;
pub mod reader;
mod spare;

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::BTreeMap;

use futures_channel::oneshot;
use gloo_timers::callback::Timeout;

use self::connection::Connection;
pub use self::connection::load_program;
use self::spare::Spare;
use model::cluster::revival::{SPARES_MAX, Slot, Worker};
use model::protocol::messages::{
    Assignment, CommandResult, FromWorker, Reply, START_CALL, ToWorker, WorkerCall,
};
use model::settings::Settings;
use model::{ApiError, Code, FaultyLink};

/// What happens to the worker of a node.
#[derive(Clone, Debug)]
pub enum WorkerEvent {
    /// It is queueing for the node's lock.
    Waiting,
    Started,
    /// It has stopped cleanly, or never started because another tab hosts the node.
    Ended,
    Failed(ApiError, End),
    /// It was frozen for so long that it must be restarted.
    Overslept {
        ms: f64,
        end: End,
    },
    /// A spare worker has taken the node. Call [`Workers::adopt_spare`] or
    /// [`Workers::end_spare`].
    SpareTook(Slot),
}

/// When a worker gave up, by its own clock, and which epoch of its node ended with that.
#[derive(Clone, Copy, Debug)]
pub struct End {
    pub at_ms: f64,
    /// `None` if the node never started.
    pub epoch: Option<u64>,
}

type Listener = Box<dyn Fn(u64, WorkerEvent)>;

#[derive(Default)]
pub struct Workers {
    hosts: RefCell<BTreeMap<u64, NodeWorker>>,
    spares: [RefCell<Option<Spare>>; SPARES_MAX],
    /// Set when no more workers may be started.
    is_closed: Cell<bool>,
    listener: OnceCell<Listener>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    Starting,
    /// Another host has the node's lock.
    Waiting,
    Running,
}

struct NodeWorker {
    connection: Connection,
    assignment: Assignment,
    phase: Phase,
    /// The node's epoch and the time of its start, once it runs.
    start: Option<(u64, f64)>,
    /// Whether this tab was opened for the node. Then it isn't handed over.
    pinned: bool,
    /// Whether links or settings have changed since the worker got its assignment.
    is_outdated: bool,
    /// Ends a pause that was given a length.
    resume_timer: Option<Timeout>,
    last_call: u64,
    /// The numbers of the calls that stop it.
    stops: Vec<u64>,
    callers: Vec<(u64, oneshot::Sender<Reply>)>,
}

impl NodeWorker {
    fn end(&self, at_ms: f64) -> End {
        let epoch = self.start.map(|(epoch, _)| epoch);
        End { at_ms, epoch }
    }

    fn expect_reply(&mut self, call: u64) -> oneshot::Receiver<Reply> {
        let (sender, receiver) = oneshot::channel();
        // Drop callers that have given up, because the reply may never come.
        self.callers.retain(|(_, caller)| !caller.is_canceled());
        self.callers.push((call, sender));
        receiver
    }

    fn call(&mut self, call: WorkerCall) -> Result<oneshot::Receiver<Reply>, ApiError> {
        self.last_call += 1;
        match call {
            WorkerCall::Stop => self.stops.push(self.last_call),
            WorkerCall::Pause | WorkerCall::Resume => self.resume_timer = None,
            _ => {}
        }
        self.connection
            .send(&ToWorker::Call(self.last_call, call))?;
        Ok(self.expect_reply(self.last_call))
    }

    fn update(&mut self) -> Result<oneshot::Receiver<Reply>, ApiError> {
        self.is_outdated = false;
        self.call(WorkerCall::Update(
            self.assignment.faults.clone(),
            self.assignment.live,
            self.assignment.conditions,
        ))
    }

    /// Answers the callers of one call, or of all.
    fn answer(&mut self, call: Option<u64>, reply: &Reply) {
        for (_, caller) in self
            .callers
            .extract_if(.., |(id, _)| call.is_none_or(|call| call == *id))
        {
            // The caller may have given up.
            _ = caller.send(reply.clone());
        }
    }
}

impl Workers {
    pub fn listen(&self, listener: Listener) {
        self.listener.get_or_init(|| listener);
    }

    fn with_host<T>(&self, id: u64, f: impl FnOnce(&mut NodeWorker) -> T) -> Option<T> {
        self.hosts.borrow_mut().get_mut(&id).map(f)
    }

    /// `None` if this tab has no worker for the node.
    pub fn phase(&self, id: u64) -> Option<Phase> {
        self.with_host(id, |host| host.phase)
    }

    /// When a node that runs here has started, by its worker's clock.
    pub fn started_ms(&self, id: u64) -> Option<f64> {
        self.with_host(id, |host| host.start)?
            .map(|(_, at_ms)| at_ms)
    }

    pub fn has(&self, id: u64) -> bool {
        self.phase(id).is_some()
    }

    pub fn is_pinned(&self, id: u64) -> bool {
        self.with_host(id, |host| host.pinned) == Some(true)
    }

    pub fn set_pinned(&self, id: u64, pinned: bool) {
        self.with_host(id, |host| host.pinned = pinned);
    }

    pub fn list(&self) -> Vec<Worker> {
        let worker = |(node, host): (&u64, &NodeWorker)| Worker {
            node: *node,
            runs: host.phase == Phase::Running,
            pinned: host.pinned,
        };
        self.hosts.borrow().iter().map(worker).collect()
    }

    pub fn running(&self) -> Vec<u64> {
        self.list()
            .iter()
            .filter(|worker| worker.runs)
            .map(|worker| worker.node)
            .collect()
    }

    /// Starts a worker for a node and waits until the node runs. Fails with `ALREADY_RUNNING` if it
    /// runs here or elsewhere.
    pub async fn start(
        &'static self,
        assignment: Assignment,
        pinned: bool,
    ) -> Result<(), ApiError> {
        let id = assignment.node;
        if self.is_closed.get() {
            return Err(ApiError::new(Code::Reset, "Everything is being deleted."));
        }
        if self.has(id) {
            return Err(ApiError::already_running(id));
        }
        self.insert(Connection::spawn()?, assignment, pinned);
        self.started(id).await
    }

    fn insert(&'static self, mut connection: Connection, assignment: Assignment, pinned: bool) {
        let id = assignment.node;
        connection.listen(move |message, at_ms| self.on_message(id, message, at_ms));
        let host = NodeWorker {
            connection,
            assignment,
            phase: Phase::Starting,
            start: None,
            pinned,
            // A spare has started with the links and settings that it had got before.
            is_outdated: true,
            resume_timer: None,
            last_call: START_CALL,
            stops: Vec::new(),
            callers: Vec::new(),
        };
        self.hosts.borrow_mut().insert(id, host);
    }

    /// Waits until a node runs that has a worker here.
    pub async fn started(&self, id: u64) -> Result<(), ApiError> {
        if self.phase(id) == Some(Phase::Running) {
            return Ok(());
        }
        let receiver = self.with_host(id, |host| Ok(host.expect_reply(START_CALL)));
        reply(id, receiver).await.map(drop)
    }

    /// Sends a call at once. Fails with `NOT_RUNNING`, also if the node ends before it replies.
    pub fn call(&self, id: u64, call: WorkerCall) -> impl Future<Output = Reply> + use<> {
        let sent = self.with_host(id, |host| {
            (host.phase == Phase::Running).then(|| host.call(call))
        });
        reply(id, sent.flatten())
    }

    /// Sends a worker the current links and settings, and waits until it knows them or has ended.
    /// One that is starting gets them once it runs.
    pub async fn update(
        &self,
        id: u64,
        faults: Vec<FaultyLink>,
        settings: &Settings,
    ) -> Result<(), ApiError> {
        let sent = self.with_host(id, |host| {
            (
                host.assignment.faults,
                host.assignment.live,
                host.is_outdated,
            ) = (faults, settings.live(), true);
            host.assignment.conditions = settings.conditions();
            (host.phase == Phase::Running).then(|| host.update())
        });
        if let Some(receiver) = sent.flatten().transpose()? {
            // It only fails if the worker ends, which then needs no update.
            _ = receiver.await;
        }
        Ok(())
    }

    pub fn set_resume_timer(&self, id: u64, timer: Timeout) {
        self.with_host(id, |host| host.resume_timer = Some(timer));
    }

    /// Ends a worker as if it had crashed, without an event. Returns whether there was one.
    pub fn terminate(&self, id: u64) -> bool {
        self.hosts.borrow_mut().remove(&id).is_some()
    }

    /// Terminates all workers, and starts no more.
    pub fn close(&self) {
        self.is_closed.set(true);
        (0..SPARES_MAX).for_each(|slot| self.end_spare(slot));
        self.hosts.take();
    }

    fn on_message(&self, id: u64, message: FromWorker, at_ms: f64) {
        let event = self.with_host(id, |host| {
            let event = handle(host, message, at_ms)
                .unwrap_or_else(|error| Some(WorkerEvent::Failed(error, host.end(at_ms))));
            if let Some(WorkerEvent::Failed(error, _)) = &event {
                host.answer(None, &Err(error.clone()));
            }
            event
        });
        if let Some(event) = event.flatten() {
            if matches!(event, WorkerEvent::Ended | WorkerEvent::Failed(..)) {
                self.terminate(id);
            }
            self.emit(id, event);
        }
    }

    fn emit(&self, id: u64, event: WorkerEvent) {
        self.listener.get().inspect(|listener| listener(id, event));
    }
}

fn handle(
    host: &mut NodeWorker,
    message: FromWorker,
    at_ms: f64,
) -> Result<Option<WorkerEvent>, ApiError> {
    Ok(match message {
        FromWorker::Ready { .. } => {
            host.is_outdated = false;
            host.connection
                .send(&ToWorker::Host(Box::new(host.assignment.clone())))?;
            None
        }
        FromWorker::Waiting => {
            host.phase = Phase::Waiting;
            Some(WorkerEvent::Waiting)
        }
        FromWorker::Reply(call, mut reply) => {
            if host.stops.contains(&call) {
                reply = reply.map(|_| CommandResult::DoneAt(at_ms));
            }
            host.answer(Some(call), &reply);
            match (call, reply) {
                (START_CALL, Ok(CommandResult::Epoch(epoch))) => {
                    host.start = Some((epoch, at_ms));
                    host.phase = Phase::Running;
                    if host.is_outdated {
                        drop(host.update()?);
                    }
                    Some(WorkerEvent::Started)
                }
                (START_CALL, Err(error)) if error.code != Code::AlreadyRunning => {
                    return Err(error);
                }
                _ => {
                    (call == START_CALL || host.stops.contains(&call)).then_some(WorkerEvent::Ended)
                }
            }
        }
        FromWorker::Overslept { ms } => Some(WorkerEvent::Overslept {
            ms,
            end: host.end(at_ms),
        }),
        FromWorker::Failed(error) => return Err(error),
        // Only a spare sends this.
        FromWorker::Took(_) => None,
    })
}

/// If the worker is gone, or goes, so does the sender.
async fn reply(id: u64, sent: Option<Result<oneshot::Receiver<Reply>, ApiError>>) -> Reply {
    let receiver = sent.unwrap_or_else(|| Err(ApiError::not_running(id)))?;
    receiver
        .await
        .unwrap_or_else(|_| Err(ApiError::not_running(id)))
}
