//! The channels between this node and the others.
//!
//! Every open end of a `BroadcastChannel` gets all messages with that name, even if it is only used to send. So each pair
//! of nodes has its own channel, which no other tab opens.
//!
//! Another channel reaches all nodes. A leader usually sends the same entries or heartbeats to all followers, and the
//! browser needs as much time to post one message as to handle a hundred entries. Nodes that haven't heard from each
//! other for a while also use this channel, because one of them may not have opened its end of the pair's channel. What
//! is sent there begins with the sender, the number of receivers and their ids. The rest is an envelope,
//! with the [`Turn`] that sent it.

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::HashMap;
use std::rc::Rc;

use js_sys::Uint8Array;
use tabraft::wire::{Body, Envelope, NodeId, RaftMessage};
use wasm_bindgen::{JsCast, JsValue};

use browser::channel::Channel;
use browser::clock::ticking_ms;
use model::protocol::names;
use model::recording::turn::Turn;

/// How long after its last message another node is expected to have its end open, in milliseconds. One that is
/// restarted opens it with the first message that it gets or sends.
const HEARD_MS: f64 = 1_000.0;
/// How much another node may miss on the channel for all, in bytes. The browser keeps it for a frozen tab.
const MISSED_BYTES_MAX: usize = 64 << 20;
/// The most pairs. Beyond that, the one that was silent for longest is closed.
const PAIRS_MAX: usize = 64;

type Arrive = Rc<dyn Fn(JsValue)>;

pub struct Links {
    cluster: String,
    node: NodeId,
    arrive: Arrive,
    all: OnceCell<Channel>,
    pairs: RefCell<HashMap<NodeId, Pair>>,
}

struct Pair {
    channel: Channel,
    heard_ms: Rc<Cell<f64>>,
    /// Bytes on the channel for all since it was last heard.
    missed: Cell<usize>,
}

impl Links {
    /// `arrive` gets the envelopes for this node.
    ///
    /// # Errors
    /// If the browser has no `BroadcastChannel`.
    pub fn open(cluster: &str, node: NodeId, arrive: Arrive) -> Result<Rc<Self>, JsValue> {
        let me = Rc::new(Self {
            cluster: cluster.into(),
            node,
            arrive,
            all: OnceCell::new(),
            pairs: RefCell::default(),
        });
        let weak = Rc::downgrade(&me);
        let all = Channel::receiver(&names::nodes_channel(cluster), move |message| {
            if let Some(me) = weak.upgrade() {
                me.hear(message);
            }
        })?;
        // It was just created without a channel.
        drop(me.all.set(all));
        Ok(me)
    }

    /// Handles a message to several nodes.
    fn hear(&self, message: JsValue) {
        let Some(bytes) = message.dyn_ref::<Uint8Array>() else {
            // The node counts what isn't an envelope.
            return (self.arrive)(message);
        };
        let head = bytes.subarray(0, Header::BYTES_MAX).to_vec();
        let Some(header) = Header::decode(&head) else {
            return (self.arrive)(message);
        };
        if !header.to.contains(&self.node) || header.from == self.node {
            return;
        }
        // It opened its end before it sent this.
        match self.heard_ms(header.from) {
            Ok(heard_ms) => heard_ms.set(ticking_ms()),
            Err(error) => warn(&error),
        }
        (self.arrive)(bytes.subarray(header.bytes(), bytes.length()).into());
    }

    /// Opens this node's end of a pair's channel, unless it is open. Returns when the other was last heard.
    fn heard_ms(&self, other: NodeId) -> Result<Rc<Cell<f64>>, JsValue> {
        let mut pairs = self.pairs.borrow_mut();
        if let Some(pair) = pairs.get(&other) {
            return Ok(pair.heard_ms.clone());
        }
        if pairs.len() >= PAIRS_MAX {
            let heard = |pair: &Pair| pair.heard_ms.get();
            let silent = pairs
                .iter()
                .min_by(|a, b| heard(a.1).total_cmp(&heard(b.1)));
            let silent = silent.map(|(id, _)| *id);
            silent.and_then(|id| pairs.remove(&id));
        }
        let heard_ms = Rc::new(Cell::new(f64::MIN));
        let (heard, arrive) = (heard_ms.clone(), self.arrive.clone());
        let name = names::pair_channel(&self.cluster, self.node, other);
        let channel = Channel::receiver(&name, move |message| {
            heard.set(ticking_ms());
            arrive(message);
        })?;
        let pair = Pair {
            channel,
            heard_ms: heard_ms.clone(),
            missed: Cell::new(0),
        };
        pairs.insert(other, pair);
        Ok(heard_ms)
    }

    /// Sends an encoded envelope to one or more nodes.
    pub fn send(&self, to: &[NodeId], envelope: &[u8]) -> Result<(), JsValue> {
        let mut heard_ms = f64::MIN;
        for other in to {
            heard_ms = self.heard_ms(*other)?.get();
        }
        if let [only] = to
            && ticking_ms() - heard_ms < HEARD_MS
            && let Some(pair) = self.pairs.borrow().get(only)
        {
            return pair.channel.send_bytes(envelope);
        }
        if to.len() > 1 && self.is_missed_by_others(to, envelope.len()) {
            return to.iter().try_for_each(|it| self.send(&[*it], envelope));
        }
        let header = Header {
            from: self.node,
            to: to.to_vec(),
        };
        let message = [&header.encode(), envelope].concat();
        let all = self.all.get();
        all.map_or(Ok(()), |all| all.send_bytes(&message))
    }
}

impl Links {
    /// Whether a node that gets no message now has already missed too much on the channel for all.
    fn is_missed_by_others(&self, to: &[NodeId], bytes: usize) -> bool {
        let now_ms = ticking_ms();
        let pairs = self.pairs.borrow();
        let others = pairs.iter().filter(|(id, _)| !to.contains(id));
        others.fold(false, |is_too_much, (_, pair)| {
            let missed = match now_ms - pair.heard_ms.get() < HEARD_MS {
                true => 0,
                false => pair.missed.get() + bytes,
            };
            // Beyond that, nothing more is sent there.
            pair.missed.set(missed.min(MISSED_BYTES_MAX));
            is_too_much || missed > MISSED_BYTES_MAX
        })
    }
}

fn warn(error: &JsValue) {
    let what = "tabraft: could not open a channel to another node:";
    web_sys::console::warn_2(&what.into(), error);
}

/// The beginning of a message to several nodes.
#[derive(Debug, PartialEq)]
struct Header {
    from: NodeId,
    to: Vec<NodeId>,
}

impl Header {
    const ID_BYTES: usize = size_of::<NodeId>();
    const BYTES_MAX: u32 = (Self::ID_BYTES + 1 + Self::ID_BYTES * Group::MAX) as u32;

    fn encode(&self) -> Vec<u8> {
        let mut bytes = self.from.to_le_bytes().to_vec();
        bytes.push(self.to.len() as u8);
        bytes.extend(self.to.iter().flat_map(|id| id.to_le_bytes()));
        bytes
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        let (from, bytes) = bytes.split_first_chunk()?;
        let (count, bytes) = bytes.split_first()?;
        let (ids, _) = bytes.as_chunks();
        let ids = ids.get(..usize::from(*count))?;
        Some(Self {
            from: NodeId::from_le_bytes(*from),
            to: ids.iter().copied().map(NodeId::from_le_bytes).collect(),
        })
    }

    fn bytes(&self) -> u32 {
        (Self::ID_BYTES * (1 + self.to.len()) + 1) as u32
    }
}

/// An envelope with Raft messages, the nodes that get it, and the turn that sends it.
pub struct Group {
    to: Vec<NodeId>,
    envelope: Envelope,
    turn: Turn,
}

impl Group {
    const MAX: usize = u8::MAX as usize;

    pub fn new(to: NodeId, envelope: Envelope, turn: Turn) -> Self {
        let to = vec![to];
        Self { to, envelope, turn }
    }

    /// Adds a node if it gets the same messages in the same turn, apart from their receiver. Returns whether it does.
    pub fn add(&mut self, to: NodeId, envelope: &Envelope, turn: Turn) -> bool {
        let (Body::Raft(ours), Body::Raft(theirs)) = (&self.envelope.body, &envelope.body) else {
            return false;
        };
        let is_same = |(ours, theirs): (&RaftMessage, &RaftMessage)| {
            let to = ours.to;
            RaftMessage {
                to,
                ..theirs.clone()
            } == *ours
        };
        let fits = self.to.len() < Self::MAX
            && turn == self.turn
            && ours.len() == theirs.len()
            && ours.iter().zip(theirs).all(is_same);
        if fits {
            self.to.push(to);
        }
        fits
    }

    /// Sends the envelope. Without a receiver (0), its messages are for all who get them.
    pub fn send(mut self, links: &Links) -> Result<(), JsValue> {
        if self.to.len() > 1
            && let Body::Raft(messages) = &mut self.envelope.body
        {
            for message in messages {
                message.to = 0;
            }
        }
        links.send(&self.to, &self.turn.encode_with(&self.envelope))
    }
}

#[cfg(test)]
mod tests {
    use tabraft::wire::{Address, Entries, RaftKind};
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    fn heartbeat(to: NodeId, commit: u64) -> Envelope {
        let message = RaftMessage {
            kind: RaftKind::Heartbeat,
            to,
            from: 1,
            term: 2,
            log_term: 0,
            index: 0,
            entries: Entries::default(),
            commit,
            commit_term: 0,
            snapshot: None,
            request_snapshot: 0,
            reject: false,
            reject_hint: 0,
            context: bytes::Bytes::new(),
            priority: 0,
        };
        Envelope {
            cluster: 7,
            from: Address::Node(1),
            body: Body::Raft(vec![message]),
        }
    }

    #[test]
    fn a_header_survives_its_encoding() {
        for to in [vec![], vec![2], vec![2, 3, u64::MAX]] {
            let header = Header { from: 1, to };
            let bytes = [&header.encode()[..], b"envelope"].concat();
            assert_eq!(Header::decode(&bytes).as_ref(), Some(&header));
            assert_eq!(&bytes[header.bytes() as usize..], b"envelope");
        }
        let short = Header {
            from: 1,
            to: vec![2, 3],
        }
        .encode();
        assert_eq!(Header::decode(&short[..short.len() - 1]), None);
        assert_eq!(Header::decode(&[]), None);
    }

    #[test]
    fn a_silent_node_misses_a_limited_amount() {
        let links = Links::open("silent", 1, Rc::new(|_| {})).expect("channels");
        links.heard_ms(3).expect("a channel");
        assert!(!links.is_missed_by_others(&[2], MISSED_BYTES_MAX));
        assert!(!links.is_missed_by_others(&[2, 3], 1));
        assert!(links.is_missed_by_others(&[2], 1));
        assert!(links.is_missed_by_others(&[2], 1));
        // It is back.
        links.pairs.borrow()[&3].heard_ms.set(ticking_ms());
        assert!(!links.is_missed_by_others(&[2], 1));
    }

    #[test]
    fn only_equal_messages_are_sent_together() {
        let turn = Turn::default();
        let mut group = Group::new(2, heartbeat(2, 5), turn);
        assert!(group.add(3, &heartbeat(3, 5), turn));
        assert!(!group.add(4, &heartbeat(4, 6), turn));
        assert!(!group.add(4, &heartbeat(4, 5), Turn::end_of(0)));
        assert_eq!(group.to, [2, 3]);
    }

    /// Waits until `heard` has this many messages.
    async fn arrived(heard: &RefCell<Vec<Vec<u8>>>, count: usize) {
        while heard.borrow().len() < count {
            gloo_timers::future::TimeoutFuture::new(1).await;
        }
    }

    #[test]
    async fn messages_reach_only_their_receivers() {
        let cluster = format!("links-{}", browser::random::random_number());
        let open = |node| {
            let heard = Rc::new(RefCell::new(vec![]));
            let arriving = heard.clone();
            let arrive = Rc::new(move |message: JsValue| {
                let bytes = browser::channel::bytes_of(&message);
                arriving.borrow_mut().push(bytes.expect("bytes"));
            });
            (
                Links::open(&cluster, node, arrive).expect("channels"),
                heard,
            )
        };
        let [(one, heard_1), (two, heard_2), (three, heard_3)] = [1, 2, 3].map(open);
        let sent = |sent: Result<(), JsValue>| sent.expect("it is sent");
        sent(one.send(&[2, 3], b"to both"));
        arrived(&heard_2, 1).await;
        arrived(&heard_3, 1).await;
        // They have heard from node 1, so this goes to it alone.
        sent(two.send(&[1], b"from two"));
        sent(three.send(&[1], b"from three"));
        arrived(&heard_1, 2).await;
        // These haven't heard from each other.
        sent(three.send(&[2], b"new"));
        arrived(&heard_2, 2).await;
        assert_eq!(*heard_2.borrow(), [&b"to both"[..], b"new"]);
        assert_eq!(*heard_3.borrow(), [b"to both"]);
        assert_eq!(heard_1.borrow().len(), 2);
    }
}
