//! The frames that wait for a device's socket.
//!
//! Others can send more than a device's network carries, but heartbeats must still arrive in time. So large messages of Raft
//! and its clients travel in parts, a few at a time, and all other frames overtake them. If too many of them wait, they are
//! dropped, and their senders repeat them. `www/room/outbox.js` does the same in the other direction.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard};

use bytes::Bytes;
use tokio::sync::Notify;

use super::frame::{Frame, Stream};
use super::protocol::may_be_lost;

/// Beyond either limit, the server closes the socket. It already drops Raft and client messages at half of either limit.
const FRAMES_MAX: usize = 10_000;
const BYTES_MAX: usize = 32 << 20;
/// A longer message is large.
const SMALL_BYTES: usize = 1 << 10;
/// A large message is dropped if so much of others waits for its stream.
const BACKLOG_BYTES: usize = 512 << 10;
const PART_BYTES: usize = 16 << 10;
/// How much of parts may be on its way. Nothing can overtake these.
const WINDOW_BYTES: usize = 64 << 10;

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
    /// What is left of the large messages.
    large: VecDeque<(Stream, Bytes)>,
    /// Of both.
    bytes: usize,
    unacknowledged_bytes: usize,
    has_ended: bool,
}

impl Queue {
    fn add(&mut self, stream: Stream, frame: Frame) {
        let length = frame.content().len();
        let is_half_full = self.frames.len() >= FRAMES_MAX / 2 || self.bytes >= BYTES_MAX / 2;
        match frame {
            Frame::Channel(message) if may_be_lost(&message) && is_half_full => return,
            Frame::Channel(message) if may_be_lost(&message) && length > SMALL_BYTES => {
                // Each stream counts by itself, because all nodes of a device get the same entries at once.
                let own = self.large.iter().filter(|it| it.0 == stream);
                if own.map(|it| it.1.len()).sum::<usize>() >= BACKLOG_BYTES {
                    return;
                }
                self.large.push_back((stream, message));
            }
            other => self.frames.push_back((stream, other)),
        }
        self.bytes += length;
    }

    fn fill_window(&mut self) {
        while self.unacknowledged_bytes < WINDOW_BYTES
            && let Some((stream, rest)) = self.large.front_mut()
        {
            let bytes = rest.split_to(rest.len().min(PART_BYTES));
            let is_last = rest.is_empty();
            self.unacknowledged_bytes += bytes.len();
            self.frames
                .push_back((*stream, Frame::Part { bytes, is_last }));
            if is_last {
                self.large.pop_front();
            }
        }
    }
}

impl Outbox {
    fn queue(&self) -> MutexGuard<'_, Queue> {
        self.0.queue.lock().unwrap_or_else(|it| it.into_inner())
    }

    /// A frame that must arrive and doesn't fit ends the socket. So a device knows when it has missed one.
    pub fn send(&self, stream: Stream, frame: Frame) {
        self.change(|it| it.add(stream, frame));
    }

    /// The device has got a part of this length.
    pub fn acknowledge(&self, bytes: usize) {
        self.change(|it| it.unacknowledged_bytes = it.unacknowledged_bytes.saturating_sub(bytes));
    }

    fn change(&self, change: impl FnOnce(&mut Queue)) {
        let mut queue = self.queue();
        if queue.has_ended {
            return;
        }
        change(&mut queue);
        queue.fill_window();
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
        let (mut arrived, mut message) = (vec![], vec![]);
        while let Some((stream, frame)) = outbox.try_next() {
            let Frame::Part { bytes, is_last } = frame else {
                assert_eq!((message.len(), arrived.len()), (WINDOW_BYTES, 0));
                arrived.push((stream, frame));
                continue;
            };
            outbox.acknowledge(bytes.len());
            message.extend(bytes);
            if is_last {
                arrived.push((stream, Frame::Channel(std::mem::take(&mut message).into())));
            }
        }
        assert!(arrived == [(1, heartbeat.clone()), (1, entry.clone()), (2, entry)]);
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
