//! The requests that wait for a free endpoint, in the order of their arrival.

use std::collections::VecDeque;
use std::rc::Rc;

use futures_channel::oneshot;

#[derive(Default)]
pub struct Queue {
    waiting: VecDeque<oneshot::Sender<Turn>>,
    /// Each [`Turn`] has a clone.
    turns: Rc<()>,
}

/// Tells a request that an endpoint has become free. New requests must wait until it is dropped.
pub struct Turn {
    _count: Rc<()>,
}

impl Queue {
    pub fn join(&mut self) -> oneshot::Receiver<Turn> {
        let (sender, receiver) = oneshot::channel();
        if self.waiting.len() == self.waiting.capacity() {
            // Before it grows, remove those that have given up.
            self.waiting.retain(|sender| !sender.is_canceled());
        }
        self.waiting.push_back(sender);
        receiver
    }

    /// Wakes the first request that still waits.
    pub fn wake_next(&mut self) {
        while let Some(next) = self.waiting.pop_front() {
            let _count = self.turns.clone();
            if next.send(Turn { _count }).is_ok() {
                return;
            }
        }
    }

    /// Whether a request has been woken, and hasn't run yet.
    pub fn has_woken(&self) -> bool {
        Rc::strong_count(&self.turns) > 1
    }
}
