//! The queue of the worker's loop. It is the only way from a callback or a task to the node.

use futures_channel::mpsc;
use gloo_timers::callback::Timeout;
use wasm_bindgen_futures::spawn_local;

use model::worker::host::Event;

/// It needs no limit, because its reader never waits for anything else. Inputs that must wait go into a bounded backlog.
pub type Queue = mpsc::UnboundedReceiver<Event>;

/// The sending end of the queue.
#[derive(Clone)]
pub struct Events(mpsc::UnboundedSender<Event>);

impl Events {
    pub fn new() -> (Self, Queue) {
        let (sender, queue) = mpsc::unbounded();
        (Self(sender), queue)
    }

    /// Does nothing once the node has ended.
    pub fn send(&self, event: Event) {
        drop(self.0.unbounded_send(event));
    }

    /// Dropping the timer cancels the event.
    pub fn send_after(&self, after_ms: u32, event: Event) -> Timeout {
        let events = self.clone();
        Timeout::new(after_ms, move || events.send(event))
    }

    /// Runs a slow operation as a task, and sends the event with which it ends.
    pub fn spawn(&self, operation: impl Future<Output = Event> + 'static) {
        let events = self.clone();
        spawn_local(async move { events.send(operation.await) });
    }
}
