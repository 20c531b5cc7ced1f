//! Sends requests to the leader in batches, and returns the answers.
//!
//! All requests of one microtask to the same node share an envelope. [`engine`](self::engine) tracks them
//! until they are answered, [`in_flight`](self::in_flight) limits how many are in flight,
//! [`admission`](self::admission) how many may wait, and [`capacity`](self::capacity) how much a cluster holds.

pub mod admission;
mod capacity;
pub mod engine;
pub mod in_flight;
pub mod latencies;
pub mod pending;

use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use futures_channel::oneshot;
use gloo_timers::callback::Interval;
use tabraft::kv::{Applied, Op};
use tabraft::wire::{Address, Answer, Ask, Body, Envelope};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;

use self::admission::Room;
use self::engine::{Directory, Engine, RequestTarget};
use self::pending::{Pending, What};
use browser::channel::{Channel, bytes_of};
use browser::clock::cluster_ms;
use model::names;
use model::{ApiError, Code, Traffic};

/// How often to check deadlines and retries, in milliseconds.
const SWEEP_MS: u32 = 25;

/// A handle to the requests of this tab.
#[derive(Clone)]
pub struct Requests {
    engine: Rc<RefCell<Engine>>,
    room: Room,
    flushing: Rc<Cell<bool>>,
    _inbox: Rc<Channel>,
}

impl Requests {
    /// # Errors
    /// The browser's, if it has no channels.
    pub fn new(
        cluster: &str,
        identity: u64,
        client: u64,
        directory: Weak<dyn Directory>,
        flight_bytes_max: usize,
    ) -> Result<Self, JsValue> {
        let engine = Engine::new(cluster, identity, client, directory, flight_bytes_max);
        let engine = Rc::new(RefCell::new(engine));
        let flushing = Rc::new(Cell::new(false));
        let room = Room::default();
        let (hearing, schedule) = (Rc::downgrade(&engine), flushing.clone());
        let freed = room.clone();
        let name = names::client_channel(cluster, client);
        let inbox = Channel::receiver(&name, move |message| {
            if let Some(engine) = hearing.upgrade() {
                hear(&engine, &message);
                freed.let_in();
                flush_soon(&engine, &schedule);
            }
        })?;
        Ok(Self {
            engine,
            room,
            flushing,
            _inbox: Rc::new(inbox),
        })
    }

    /// Sends a write, which is applied once.
    ///
    /// # Errors
    /// `TIMEOUT` if the outcome is unknown; `NO_LEADER`, `BUSY` or `CLUSTER_FULL` if it was never sent; or
    /// why a node refused it.
    pub async fn write(
        &self,
        op: Op,
        target: Option<u64>,
        timeout_ms: f64,
    ) -> Result<Applied, ApiError> {
        op.check()?;
        match self.ask(What::Write(op), target, timeout_ms).await? {
            Answer::Applied(applied) => Ok(applied),
            other => Err(unexpected(&other)),
        }
    }

    /// Sends any other request.
    ///
    /// # Errors
    /// As [`Requests::write`].
    pub async fn other(
        &self,
        ask: Ask,
        target: Option<u64>,
        timeout_ms: f64,
    ) -> Result<Answer, ApiError> {
        self.ask(What::Other(ask), target, timeout_ms).await
    }

    async fn ask(
        &self,
        what: What,
        target: Option<u64>,
        timeout_ms: f64,
    ) -> Result<Answer, ApiError> {
        let deadline_ms = cluster_ms() + timeout_ms;
        let room = match what.needs_room() {
            true => Some(self.room.enter(what.bytes(), deadline_ms).await?),
            false => None,
        };
        let (sender, receiver) = oneshot::channel();
        {
            let mut engine = self.engine.borrow_mut();
            let pending = Pending::new(what, target, deadline_ms, cluster_ms());
            engine.add(pending.answered_to(room, sender));
            self.keep_sweeping(&mut engine);
        }
        flush_soon(&self.engine, &self.flushing);
        receiver.await.unwrap_or_else(|_| {
            Err(ApiError::new(
                Code::Timeout,
                "The request was dropped. Its outcome is unknown.",
            ))
        })
    }

    /// Fails all requests with this error. Later ones get a new session.
    pub fn abandon(&self, error: &ApiError) {
        self.engine.borrow_mut().abandon(error);
        self.room.let_in();
    }

    /// The leader has reported the size of the cluster's data.
    pub fn note_data_bytes(&self, bytes: u64) {
        self.engine.borrow_mut().data_bytes = bytes;
    }

    /// Counts of this tab's requests.
    pub fn traffic(&self) -> Traffic {
        let traffic = self.engine.borrow().traffic();
        let waiting = traffic.waiting + self.room.waiting() as u64;
        Traffic { waiting, ..traffic }
    }

    /// The leader changed, or a candidate is about to lead: resend everything to it. This includes requests
    /// that it already got as a follower, because it forwarded them to a leader that is gone. The exception
    /// is a candidate that now leads: it still has what it was sent.
    pub fn retarget(&self, before: RequestTarget, now: RequestTarget) {
        let but_for = match (before, now) {
            (RequestTarget::Candidate(was), RequestTarget::Leader(is)) if was == is => Some(is),
            (_, RequestTarget::Candidate(_) | RequestTarget::Leader(_)) => None,
            _ => return,
        };
        self.engine.borrow_mut().send_all_again(but_for);
        flush_soon(&self.engine, &self.flushing);
    }

    fn keep_sweeping(&self, engine: &mut Engine) {
        if engine.sweep.is_some() {
            return;
        }
        let (weak, flushing) = (Rc::downgrade(&self.engine), self.flushing.clone());
        let room = self.room.clone();
        engine.sweep = Some(Interval::new(SWEEP_MS, move || {
            if let Some(engine) = weak.upgrade() {
                let now = cluster_ms();
                let idle = engine.borrow_mut().sweep(now);
                room.sweep(now);
                if idle {
                    // Drop it outside its own callback.
                    let sweep = engine.borrow_mut().sweep.take();
                    spawn_local(async move { drop(sweep) });
                }
                flush_soon(&engine, &flushing);
            }
        }));
    }
}

/// Sends everything that is due together, at the end of the current microtask.
fn flush_soon(engine: &Rc<RefCell<Engine>>, flushing: &Rc<Cell<bool>>) {
    if !engine.borrow().has_work() || flushing.replace(true) {
        return;
    }
    let (engine, flushing) = (engine.clone(), flushing.clone());
    spawn_local(async move {
        flushing.set(false);
        engine.borrow_mut().flush(cluster_ms());
    });
}

fn hear(engine: &Rc<RefCell<Engine>>, message: &JsValue) {
    let Some(Ok(envelope)) = bytes_of(message).map(|bytes| Envelope::decode(&bytes)) else {
        return;
    };
    let mut engine = engine.borrow_mut();
    if envelope.cluster != engine.identity {
        return;
    }
    if let (Address::Node(_), Body::Replies { replies, .. }) = (envelope.from, envelope.body) {
        for reply in replies {
            engine.on_reply(reply);
        }
    }
}

fn unexpected(answer: &Answer) -> ApiError {
    ApiError::new(
        Code::Protocol,
        format!("A node sent an unexpected answer: {answer:?}"),
    )
}
