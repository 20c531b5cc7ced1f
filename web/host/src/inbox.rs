//! A node's inbox. It opens before the node does, so that messages which arrive while the disk is being
//! read, such as requests for its vote, are answered as soon as possible.
//!
//! It receives what clients send to this node, and what other nodes send through their [`links`](super::links).

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::{Rc, Weak};

use wasm_bindgen::JsValue;

use super::links::Links;
use browser::channel::{Channel, length_of};
use model::protocol::names;
use model::worker::host::budget::Budget;

/// The most messages to keep while the node is being opened. Further ones are lost, as can happen on any
/// channel.
const KEPT_MAX: usize = 1_024;

type Listener = Rc<dyn Fn(&JsValue)>;

enum State {
    Buffering(VecDeque<JsValue>, Budget),
    Listening(Listener),
}

/// Receives messages until it is dropped.
pub struct Inbox {
    _channel: Channel,
    links: Rc<Links>,
    state: Rc<RefCell<State>>,
}

impl Inbox {
    /// # Errors
    /// If the browser has no `BroadcastChannel`.
    pub fn open(cluster: &str, node: u64) -> Result<Self, JsValue> {
        let state = Rc::new(RefCell::new(State::Buffering(
            VecDeque::new(),
            Budget::new(KEPT_MAX),
        )));
        let arriving = state.clone();
        let arrive = Rc::new(move |message: JsValue| {
            let listener = match &mut *arriving.borrow_mut() {
                State::Buffering(kept, budget) => {
                    if budget.take(length_of(&message)) {
                        kept.push_back(message);
                    }
                    return;
                }
                State::Listening(listener) => listener.clone(),
            };
            listener(&message);
        });
        let alone = arrive.clone();
        let channel = Channel::receiver(&names::node_channel(cluster, node), move |it| alone(it))?;
        Ok(Self {
            _channel: channel,
            links: Links::open(cluster, node, arrive)?,
            state,
        })
    }

    /// The links to other nodes. They are closed when the inbox is dropped.
    pub fn links(&self) -> Weak<Links> {
        Rc::downgrade(&self.links)
    }

    /// Passes all messages to `listener` from now on, beginning with those that were kept.
    pub fn listen(&self, listener: impl Fn(&JsValue) + 'static) {
        let listener: Listener = Rc::new(listener);
        let kept = self.state.replace(State::Listening(listener.clone()));
        if let State::Buffering(kept, _) = kept {
            for message in kept {
                listener(&message);
            }
        }
    }
}
