//! A node's BroadcastChannels: its inbox for requests, the channels of its clients, and its [`links`](super::links) to other
//! nodes.

use std::cell::RefCell;
use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use tabraft::wire::{Address, ClientId, Envelope, NodeId};
use wasm_bindgen::JsValue;

use super::events::Events;
use super::links::{Group, Links};
use browser::channel::{Channel, bytes_of};
use browser::clock;
use model::protocol::names;
use model::recording::turn::Turn;
use model::worker::host::Event;
use model::worker::host::budget::Budget;

/// The most channels to clients that are kept open.
const CLIENTS_MAX: usize = 64;
/// How long a channel to a client stays open after its last use, in milliseconds. Until then, this node gets what
/// others send to that client.
const CLIENT_IDLE_MS: f64 = 2_000.0;
/// The most envelopes that may be delayed at once. Further ones are lost, as on a saturated link.
const DELAYED_MAX: usize = 10_000;

/// Once it is dropped, nothing more is received or sent, not even a delayed message.
pub struct Net {
    cluster: Rc<str>,
    _inbox: Channel,
    /// Channels to clients, each with the time of its last use.
    clients: HashMap<ClientId, (Channel, f64)>,
    links: Rc<Links>,
    /// The last envelope. Other nodes may get the same.
    group: Option<Group>,
    delayed: Rc<RefCell<Budget>>,
}

impl Net {
    /// Sends an event for each message that arrives from now on.
    ///
    /// # Errors
    /// If the browser has no `BroadcastChannel`.
    pub fn open(cluster: Rc<str>, node: NodeId, events: Events) -> Result<Self, JsValue> {
        // Anything but bytes becomes an empty message, which the node counts as garbage.
        let arrive =
            move |message| events.send(Event::Message(bytes_of(&message).unwrap_or_default()));
        Ok(Self {
            _inbox: Channel::receiver(&names::node_channel(&cluster, node), arrive.clone())?,
            clients: HashMap::new(),
            links: Links::open(&cluster, node, Rc::new(arrive))?,
            group: None,
            delayed: Rc::new(RefCell::new(Budget::new(DELAYED_MAX))),
            cluster,
        })
    }

    /// Sends an envelope. Call [`Net::flush`] after the last one.
    pub fn send(&mut self, to: Address, envelope: Envelope, turn: Turn, delay_ms: Option<f64>) {
        match (to, delay_ms) {
            (Address::Client(id), _) => warn(self.reply(id, &envelope.encode())),
            (Address::Node(id), Some(ms)) => self.send_late(id, turn.encode_with(&envelope), ms),
            (Address::Node(id), None) => self.gather(id, envelope, turn),
        }
    }

    fn gather(&mut self, to: NodeId, envelope: Envelope, turn: Turn) {
        if !self
            .group
            .as_mut()
            .is_some_and(|group| group.add(to, &envelope, turn))
        {
            self.flush();
            self.group = Some(Group::new(to, envelope, turn));
        }
    }

    /// Sends what is still waiting for other receivers of the same messages.
    pub fn flush(&mut self) {
        if let Some(group) = self.group.take() {
            warn(group.send(&self.links));
        }
    }

    fn reply(&mut self, to: ClientId, bytes: &[u8]) -> Result<(), JsValue> {
        if self.clients.len() >= CLIENTS_MAX && !self.clients.contains_key(&to) {
            self.clients.clear();
        }
        let (channel, used_ms) = match self.clients.entry(to) {
            Entry::Occupied(client) => client.into_mut(),
            Entry::Vacant(vacant) => {
                let name = names::client_channel(&self.cluster, to);
                vacant.insert((Channel::sender(&name)?, 0.0))
            }
        };
        *used_ms = clock::ticking_ms();
        channel.send_bytes(bytes)
    }

    /// Closes the channels to clients that haven't asked anything for a while.
    pub fn close_idle_clients(&mut self) {
        let since = clock::ticking_ms() - CLIENT_IDLE_MS;
        self.clients.retain(|_, (_, used_ms)| *used_ms > since);
    }

    fn send_late(&self, to: NodeId, bytes: Vec<u8>, delay_ms: f64) {
        if delay_ms < 1.0 {
            return warn(self.links.send(&[to], &bytes));
        }
        if !self.delayed.borrow_mut().take(bytes.len()) {
            return;
        }
        let (links, delayed) = (Rc::downgrade(&self.links), self.delayed.clone());
        Timeout::new(delay_ms as u32, move || {
            delayed.borrow_mut().give(bytes.len());
            if let Some(links) = links.upgrade() {
                warn(links.send(&[to], &bytes));
            }
        })
        .forget();
    }
}

fn warn(sent: Result<(), JsValue>) {
    if let Err(error) = sent {
        // Lost, like a datagram. Raft and clients try again.
        web_sys::console::warn_2(&"tabraft: could not send a message:".into(), &error);
    }
}
