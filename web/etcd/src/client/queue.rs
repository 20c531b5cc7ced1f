//! The requests that wait for a free endpoint, in the order of their arrival.

use std::collections::VecDeque;
use std::rc::Rc;

use futures_channel::oneshot;

use crate::endpoints::RequestKind;

/// Decides which endpoints can serve a request: its kind, and the member that it must go to, if any.
pub type Need = (RequestKind, Option<u64>);

#[derive(Default)]
pub struct Queue {
    waiting: VecDeque<(Need, oneshot::Sender<Turn>)>,
    /// Each [`Turn`] has a clone.
    turns: Rc<()>,
}

/// Tells a request that an endpoint has become free. New requests must wait until it is dropped.
pub struct Turn {
    _count: Rc<()>,
}

impl Queue {
    pub fn join(&mut self, need: Need) -> oneshot::Receiver<Turn> {
        let (sender, receiver) = oneshot::channel();
        if self.waiting.len() == self.waiting.capacity() {
            // Before it grows, remove those that have given up.
            self.waiting.retain(|(_, sender)| !sender.is_canceled());
        }
        self.waiting.push_back((need, sender));
        receiver
    }

    /// Wakes the first request that still waits and for which an endpoint is free. Those before it keep their places.
    pub fn wake_next(&mut self, has_endpoint: impl Fn(Need) -> bool) {
        // Thousands of requests with the same need may wait, and one question answers for all of them.
        let (mut place, mut refused) = (0, None);
        while let Some(&(need, _)) = self.waiting.get(place) {
            if refused == Some(need) || !has_endpoint(need) {
                (place, refused) = (place + 1, Some(need));
            } else if let Some((_, next)) = self.waiting.remove(place)
                && next
                    .send(Turn {
                        _count: self.turns.clone(),
                    })
                    .is_ok()
            {
                return;
            }
        }
    }

    /// Whether a request has been woken, and hasn't run yet.
    pub fn has_woken(&self) -> bool {
        Rc::strong_count(&self.turns) > 1
    }
}

#[test]
fn a_request_for_a_member_that_is_down_waits_alone() {
    let mut queue = Queue::default();
    let mut waiting = [Some(3), None, None].map(|member| queue.join((RequestKind::Read, member)));
    let mut wake = |is_down: bool| {
        queue.wake_next(|(_, member)| member.is_none() || !is_down);
        waiting
            .iter_mut()
            .position(|it| matches!(it.try_recv(), Ok(Some(_))))
    };
    assert_eq!(
        [true, true, true, false].map(&mut wake),
        [Some(1), Some(2), None, Some(0)]
    );
}
