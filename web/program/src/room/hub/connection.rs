//! What the hub knows of one page or worker.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::room::frame::{Frame, PAGE, Stream};
use crate::room::outbox::Outbox;

/// What is at the other end of a socket.
#[derive(Clone)]
pub struct Device {
    pub secret: String,
    /// Such as "iPhone".
    pub kind: &'static str,
    pub is_teacher: bool,
    pub outbox: Outbox,
}

/// One stream of a socket. It ends when this is dropped.
pub struct Connection {
    pub device: Device,
    stream: Stream,
    pub channels: BTreeSet<String>,
    pub silent_beats: u32,
    /// When the beat was sent that hasn't been answered yet.
    pub asked: Option<Instant>,
    pub answered_after: Option<Duration>,
}

impl Connection {
    pub fn new(device: Device, stream: Stream) -> Self {
        device.outbox.send(stream, Frame::Open);
        Self {
            device,
            stream,
            channels: BTreeSet::new(),
            silent_beats: 0,
            asked: None,
            answered_after: None,
        }
    }

    pub fn is_page(&self) -> bool {
        self.stream == PAGE
    }

    /// It grows while an answer is overdue.
    pub fn round_trip(&self) -> Option<Duration> {
        let waited = self.asked.filter(|_| self.silent_beats > 1);
        self.answered_after.max(waited.map(|it| it.elapsed()))
    }

    pub fn say(&self, json: &Value) {
        self.send(Frame::Json(json.to_string().into()));
    }

    pub fn send(&self, frame: Frame) {
        self.device.outbox.send(self.stream, frame);
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        match self.is_page() {
            true => self.device.outbox.end(),
            false => self.send(Frame::Close),
        }
    }
}
