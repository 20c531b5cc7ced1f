//! Sends a node's messages, and applies link faults to them.

use std::cell::RefCell;
use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::rc::{Rc, Weak};

use gloo_timers::callback::Timeout;
use tabraft::wire::{Address, ClientId, Envelope, NodeId};
use wasm_bindgen::JsValue;

use super::links::{Group, Links};
use browser::channel::Channel;
use browser::clock;
use model::protocol::names;
use model::recording::turn::Turn;
use model::worker::host::budget::Budget;
use model::{FaultyLink, LinkFault};

/// The most channels to clients that are kept open.
const CLIENTS_MAX: usize = 64;
/// How long a channel to a client stays open after its last use, in milliseconds. Until then, this node gets what
/// others send to that client.
const CLIENT_IDLE_MS: f64 = 2_000.0;
/// The most envelopes that may be delayed at once. Further ones are lost, as on a saturated link.
const DELAYED_MAX: usize = 10_000;
/// The outgoing links of one node. Faults affect only links between nodes, never those to clients.
pub struct Net {
    cluster: String,
    node: u64,
    /// Of the whole cluster, from [`FaultyLink::join`].
    faults: RefCell<Vec<FaultyLink>>,
    /// Channels to clients, each with the time of its last use.
    clients: RefCell<HashMap<ClientId, (Channel, f64)>>,
    links: Weak<Links>,
    /// The last envelope. Other nodes may get the same.
    group: RefCell<Option<Group>>,
    delayed: Rc<RefCell<Budget>>,
}

impl Net {
    pub fn new(cluster: &str, node: u64, links: Weak<Links>) -> Self {
        Self {
            cluster: cluster.into(),
            node,
            faults: RefCell::default(),
            clients: RefCell::default(),
            links,
            group: RefCell::default(),
            delayed: Rc::new(RefCell::new(Budget::new(DELAYED_MAX))),
        }
    }

    pub fn set_faults(&self, faults: &[FaultyLink]) {
        self.faults.replace(faults.to_vec());
    }

    pub fn has_faults(&self) -> bool {
        !self.faults.borrow().is_empty()
    }

    fn fault(&self, to: NodeId) -> Option<LinkFault> {
        Some(FaultyLink::in_force(&self.faults.borrow(), self.node, to))
            .filter(|fault| *fault != LinkFault::default())
    }

    /// Whether a link fault drops the next envelope for this address.
    pub fn loses(&self, to: Address) -> bool {
        let Address::Node(id) = to else { return false };
        self.fault(id).is_some_and(|fault| happens(fault.loss_pct))
    }

    /// Sends an envelope. Call [`Net::flush`] after the last one of a turn.
    pub fn send(&self, to: Address, envelope: Envelope, turn: Turn) {
        let id = match to {
            Address::Node(id) => id,
            Address::Client(id) => return warn(self.reply(id, &envelope.encode())),
        };
        let Some(fault) = self.fault(id) else {
            return self.gather(id, envelope, turn);
        };

        let bytes = turn.encode_with(&envelope);
        if happens(fault.duplicate_pct) {
            self.send_late(id, bytes.clone(), &fault);
        }
        self.send_late(id, bytes, &fault);
    }

    fn gather(&self, to: u64, envelope: Envelope, turn: Turn) {
        let is_added = {
            let mut group = self.group.borrow_mut();
            group.as_mut().is_some_and(|it| it.add(to, &envelope))
        };
        if !is_added {
            self.flush(turn);
            self.group.replace(Some(Group::new(to, envelope)));
        }
    }

    /// Sends what is still waiting for other receivers of the same messages.
    pub fn flush(&self, turn: Turn) {
        let Some(group) = self.group.take() else {
            return;
        };
        if let Some(links) = self.links.upgrade() {
            warn(group.send(&links, turn));
        }
    }

    fn reply(&self, to: ClientId, bytes: &[u8]) -> Result<(), JsValue> {
        let mut clients = self.clients.borrow_mut();
        if clients.len() >= CLIENTS_MAX && !clients.contains_key(&to) {
            clients.clear();
        }
        let (channel, used_ms) = match clients.entry(to) {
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
    pub fn forget_clients(&self) {
        let since = clock::ticking_ms() - CLIENT_IDLE_MS;
        let mut clients = self.clients.borrow_mut();
        clients.retain(|_, (_, used_ms)| *used_ms > since);
    }

    fn send_late(&self, to: NodeId, bytes: Vec<u8>, fault: &LinkFault) {
        let delay_ms = fault.delay_ms + fault.jitter_ms * js_sys::Math::random();
        let links = self.links.clone();
        let send = move |bytes: &[u8]| {
            if let Some(links) = links.upgrade() {
                warn(links.send(&[to], bytes));
            }
        };
        if delay_ms < 1.0 {
            return send(&bytes);
        }
        let length = bytes.len();
        if !self.delayed.borrow_mut().take(length) {
            return;
        }
        let delayed = self.delayed.clone();
        Timeout::new(delay_ms as u32, move || {
            delayed.borrow_mut().give(length);
            send(&bytes);
        })
        .forget();
    }
}

fn happens(percent: f64) -> bool {
    js_sys::Math::random() * 100.0 < percent
}

fn warn(sent: Result<(), JsValue>) {
    if let Err(error) = sent {
        // Lost, like a datagram. Raft and clients try again.
        web_sys::console::warn_2(&"tabraft: could not send a message:".into(), &error);
    }
}
