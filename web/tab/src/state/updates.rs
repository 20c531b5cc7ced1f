//! Tells views and watches what has changed.

use std::cell::RefCell;
use std::rc::Rc;

use futures_channel::oneshot;
use wasm_bindgen_futures::spawn_local;

use browser::clock::within;
use model::Update;

pub type Subscriber = Rc<dyn Fn(&Update)>;

#[derive(Default)]
pub struct Updates {
    subscribers: RefCell<Vec<Subscriber>>,
    queue: RefCell<Vec<Update>>,
    waiting: RefCell<Vec<oneshot::Sender<()>>>,
}

impl Updates {
    /// The subscriber is called for every update in a later microtask, so it may call anything.
    pub fn subscribe(&self, subscriber: Subscriber) {
        self.subscribers.borrow_mut().push(subscriber);
    }

    pub(crate) fn unsubscribe(&self, subscriber: &Subscriber) {
        self.subscribers
            .borrow_mut()
            .retain(|other| !Rc::ptr_eq(other, subscriber));
    }

    /// Waits until `condition` holds after a change of the status, and returns whether it does. Unlike a poll, this
    /// isn't delayed in a hidden page.
    pub(crate) async fn wait_until(&self, timeout_ms: u32, condition: impl Fn() -> bool) -> bool {
        let wait = async {
            while !condition() {
                _ = self.next_status().await;
            }
        };
        within(wait, timeout_ms).await;
        condition()
    }

    fn next_status(&self) -> oneshot::Receiver<()> {
        let (sender, receiver) = oneshot::channel();
        self.waiting.borrow_mut().push(sender);
        receiver
    }

    pub(crate) fn publish(&'static self, update: Update) {
        let mut queue = self.queue.borrow_mut();
        if queue.is_empty() {
            spawn_local(async {
                let subscribers = self.subscribers.borrow().clone();
                for update in self.queue.take() {
                    subscribers
                        .iter()
                        .for_each(|subscriber| subscriber(&update));
                }
            });
        }
        let is_status = |update: &Update| matches!(update, Update::Status);
        if is_status(&update) {
            // Dropping the senders wakes the receivers.
            self.waiting.take();
        }
        if !(is_status(&update) && queue.iter().any(is_status)) {
            queue.push(update);
        }
    }
}
