//! The only way to the tab's loop: send it an event or a command, or read the state that it has published.

use std::cell::{Ref, RefCell};

use futures_channel::{mpsc, oneshot};
use wasm_bindgen_futures::spawn_local;

use model::ApiError;
use model::protocol::messages::Reply;
use model::tab::{Command, Event, Tab};

pub(super) enum Input {
    Event(Event),
    Command(Command, oneshot::Sender<Reply>),
}

/// It needs no limit, because its reader never waits for anything else. The commands that stay open have a limit.
pub struct Queue(pub(super) mpsc::UnboundedReceiver<Input>);

pub(crate) struct Handle {
    sender: mpsc::UnboundedSender<Input>,
    /// Only the loop changes it.
    pub(super) tab: RefCell<Tab>,
}

impl Handle {
    pub fn new() -> (Self, Queue) {
        let (sender, queue) = mpsc::unbounded();
        let tab = RefCell::default();
        (Self { sender, tab }, Queue(queue))
    }

    /// The state after the last event. Don't keep it across an `await`.
    pub fn get(&self) -> Ref<'_, Tab> {
        self.tab.borrow()
    }

    /// Sends a command at once. The future has its answer, and may be dropped.
    pub fn ask(&self, command: Command) -> impl Future<Output = Reply> + use<> {
        let (caller, answer) = oneshot::channel();
        _ = self.sender.unbounded_send(Input::Command(command, caller));
        async { answer.await.unwrap_or_else(|_| Err(ApiError::closed())) }
    }

    /// Sends a command whose answer nobody needs.
    pub fn tell(&self, command: Command) {
        drop(self.ask(command));
    }

    /// The loop handles it in a microtask, before the browser delivers anything else.
    pub fn send(&self, event: Event) {
        _ = self.sender.unbounded_send(Input::Event(event));
    }

    /// Runs a slow operation as a task, and sends the event with which it ends.
    pub(super) fn spawn(&'static self, operation: impl Future<Output = Event> + 'static) {
        spawn_local(async move { self.send(operation.await) });
    }
}
