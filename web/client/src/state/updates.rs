//! Tells views and watches what has changed.

use std::cell::RefCell;
use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;

use model::Update;

pub type Subscriber = Rc<dyn Fn(&Update)>;

#[derive(Default)]
pub struct Updates {
    subscribers: RefCell<Vec<Subscriber>>,
    queue: RefCell<Vec<Update>>,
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
        if !(is_status(&update) && queue.iter().any(is_status)) {
            queue.push(update);
        }
    }
}
