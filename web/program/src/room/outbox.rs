//! The frames that wait for a device's socket.
//!
//! Others can send more than a device's network carries. Then messages of Raft and its clients are dropped, the large ones
//! first, and their senders repeat them. So heartbeats still arrive in time, and the device stays connected.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard};

use tokio::sync::Notify;

use super::frame::{Frame, Stream};
use super::protocol::may_be_lost;

/// Beyond this, the socket ends.
const FRAMES_MAX: usize = 10_000;
const BYTES_MAX: usize = 32 << 20;
/// A message of more than `SMALL_BYTES` is dropped if `LONG_BYTES` are waiting. Both are also in `www/room/socket.js`.
const SMALL_BYTES: usize = 1 << 10;
const LONG_BYTES: usize = 512 << 10;

#[derive(Clone, Default)]
pub struct Outbox(Arc<Shared>);

#[derive(Default)]
struct Shared {
    queue: Mutex<Queue>,
    filled: Notify,
    ended: Notify,
}

#[derive(Default)]
struct Queue {
    frames: VecDeque<(Stream, Frame)>,
    bytes: usize,
    has_ended: bool,
}

impl Queue {
    /// Counts each stream by itself, because all nodes of a device get the same entries at once.
    fn drops(&self, stream: Stream, message: &[u8]) -> bool {
        let own = self.frames.iter().filter(|it| it.0 == stream);
        let is_long = || own.map(|it| it.1.content().len()).sum::<usize>() >= LONG_BYTES;
        let is_half_full = self.frames.len() >= FRAMES_MAX / 2 || self.bytes >= BYTES_MAX / 2;
        may_be_lost(message) && (is_half_full || message.len() > SMALL_BYTES && is_long())
    }
}

impl Outbox {
    fn queue(&self) -> MutexGuard<'_, Queue> {
        self.0.queue.lock().unwrap_or_else(|it| it.into_inner())
    }

    /// A frame that must arrive and doesn't fit ends the socket. So a device knows when it has missed one.
    pub fn send(&self, stream: Stream, frame: Frame) {
        let mut queue = self.queue();
        if queue.has_ended || matches!(&frame, Frame::Channel(it) if queue.drops(stream, it)) {
            return;
        }
        queue.bytes += frame.content().len();
        queue.frames.push_back((stream, frame));
        let fits = queue.frames.len() <= FRAMES_MAX && queue.bytes <= BYTES_MAX;
        drop(queue);
        match fits {
            true => self.0.filled.notify_one(),
            false => self.end(),
        }
    }

    pub fn end(&self) {
        *self.queue() = Queue {
            has_ended: true,
            ..Queue::default()
        };
        self.0.ended.notify_one();
    }

    pub async fn ended(&self) {
        self.0.ended.notified().await;
    }

    pub fn try_next(&self) -> Option<(Stream, Frame)> {
        let mut queue = self.queue();
        let (stream, frame) = queue.frames.pop_front()?;
        queue.bytes -= frame.content().len();
        Some((stream, frame))
    }

    pub async fn next(&self) -> (Stream, Frame) {
        loop {
            match self.try_next() {
                Some(next) => return next,
                None => self.0.filled.notified().await,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    fn message(kind: u8, bytes: usize) -> Frame {
        Frame::Channel([&[1, b'c', kind], &vec![0; bytes][..]].concat().into())
    }

    fn has_ended(outbox: &Outbox) -> bool {
        outbox.ended().now_or_never().is_some()
    }

    #[test]
    fn a_flood_of_entries_holds_up_no_heartbeat_and_no_other_node() {
        let (outbox, entry, heartbeat) = (Outbox::default(), message(2, 1 << 20), message(2, 50));
        (0..100).for_each(|_| outbox.send(1, entry.clone()));
        outbox.send(1, heartbeat.clone());
        outbox.send(2, entry.clone());
        let waiting: Vec<_> = std::iter::from_fn(|| outbox.try_next()).collect();
        assert!(waiting == [(1, entry.clone()), (1, heartbeat.clone()), (2, entry)]);
        (0..2 * FRAMES_MAX).for_each(|_| outbox.send(1, heartbeat.clone()));
        outbox.send(1, Frame::Close);
        assert!(!has_ended(&outbox));
    }

    #[test]
    fn other_messages_arrive_or_the_socket_ends() {
        for (frame, fitting) in [(message(0, BYTES_MAX / 4), 3), (Frame::Open, FRAMES_MAX)] {
            let outbox = Outbox::default();
            (0..fitting).for_each(|_| outbox.send(1, frame.clone()));
            assert!(!has_ended(&outbox) && outbox.queue().frames.len() == fitting);
            outbox.send(1, frame);
            outbox.send(1, Frame::Close);
            assert!(has_ended(&outbox) && outbox.try_next().is_none());
        }
    }
}
