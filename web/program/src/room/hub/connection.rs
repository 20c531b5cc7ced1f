//! What the hub knows of one page or worker, and the messages that wait for it.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::extract::ws::Message;
use serde_json::Value;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};

/// How much may wait for a connection that reads slowly.
const WAITING_MAX: usize = 10_000;
pub const WAITING_BYTES_MAX: usize = 32 << 20;

pub struct Connection {
    /// The device's secret.
    pub device: String,
    /// The kind of device, such as "iPhone". `None` for a worker.
    pub page: Option<&'static str>,
    pub is_teacher: bool,
    pub channels: BTreeSet<String>,
    pub silent_beats: u32,
    /// When the beat was sent that hasn't been answered yet.
    pub asked: Option<Instant>,
    pub round_trip: Option<Duration>,
    waiting: mpsc::Sender<(Message, OwnedSemaphorePermit)>,
    free_bytes: Arc<Semaphore>,
    has_overflowed: Cell<bool>,
    _ends: oneshot::Sender<()>,
}

/// The socket's side of a connection.
pub struct Outbox {
    pub messages: mpsc::Receiver<(Message, OwnedSemaphorePermit)>,
    /// Becomes ready when the hub has dropped the connection.
    pub ended: oneshot::Receiver<()>,
}

impl Connection {
    pub fn new(device: String, page: Option<&'static str>, is_teacher: bool) -> (Self, Outbox) {
        let (waiting, messages) = mpsc::channel(WAITING_MAX);
        let (_ends, ended) = oneshot::channel();
        let connection = Self {
            device,
            page,
            is_teacher,
            channels: BTreeSet::new(),
            silent_beats: 0,
            asked: None,
            round_trip: None,
            waiting,
            free_bytes: Arc::new(Semaphore::new(WAITING_BYTES_MAX)),
            has_overflowed: Cell::new(false),
            _ends,
        };
        (connection, Outbox { messages, ended })
    }

    pub fn say(&self, json: &Value) {
        self.send(Message::text(json.to_string()));
    }

    /// After a message that doesn't fit, none is sent any more. So a connection has no gaps.
    pub fn send(&self, message: Message) {
        if self.has_overflowed() {
            return;
        }
        let bytes = message.clone().into_data().len() as u32;
        let room = self.free_bytes.clone().try_acquire_many_owned(bytes);
        let is_sent = room.is_ok_and(|room| self.waiting.try_send((message, room)).is_ok());
        self.has_overflowed.set(!is_sent);
    }

    pub fn has_overflowed(&self) -> bool {
        self.has_overflowed.get()
    }
}
