//! Hosts this tab's [`Client`]: gives it channels and a timer, and returns its results to callers.

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use futures_channel::oneshot;
use gloo_timers::callback::{Interval, Timeout};
use tabraft::client::{Call, Client, Error, Input, Operation, Output, Writes};
use tabraft::wire::{Answer, Ask, Body, Envelope};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;

use crate::error::warn_if_failed;
use crate::leak;
use browser::channel::{Channel, bytes_of};
use browser::clock::cluster_ms;
use browser::deadline::call_clock_ms;
use model::outcome::WriteId;
use model::protocol::names;
use model::{CallOptions, Traffic};

const TICK_MS: u32 = 25;
/// How often to close the channels that weren't used meanwhile, in milliseconds. Opening one costs more than a request does.
const CLOSE_EVERY_MS: u32 = 1_500;

/// Who waits for a call, and when it was made on the cluster's clock.
type Caller = (oneshot::Sender<Result<Answer, Error>>, f64);

/// A write whose outcome the page follows.
struct Followed {
    ticket: u64,
    call: u64,
    /// `None` until the client has sent the write.
    write: Option<WriteId>,
}

pub struct Requests {
    cluster: &'static str,
    client: RefCell<Client>,
    callers: RefCell<BTreeMap<u64, Caller>>,
    last_call: Cell<u64>,
    inbox: OnceCell<Channel>,
    /// The nodes' inboxes, each with whether it was used recently. Unused ones are closed, because each gets what other tabs
    /// send, too.
    channels: RefCell<BTreeMap<u64, (Channel, bool)>>,
    ticker: RefCell<Option<Interval>>,
    will_flush: Cell<bool>,
    asked_node: Cell<u64>,
    followed: RefCell<Vec<Followed>>,
}

impl Requests {
    pub fn open(
        cluster: &'static str,
        identity: u64,
        id: u64,
        window_bytes: usize,
    ) -> Result<&'static Self, JsValue> {
        let requests = leak(Self {
            cluster,
            client: RefCell::new(Client::new(identity, id, window_bytes)),
            callers: RefCell::default(),
            last_call: Cell::new(0),
            inbox: OnceCell::new(),
            channels: RefCell::default(),
            ticker: RefCell::default(),
            will_flush: Cell::new(false),
            asked_node: Cell::new(0),
            followed: RefCell::default(),
        });
        let inbox = Channel::receiver(&names::client_channel(cluster, id), |message| {
            if let Some(Ok(envelope)) = bytes_of(&message).map(|bytes| Envelope::decode(&bytes)) {
                requests.handle(Input::Receive(envelope));
            }
        })?;
        requests.inbox.get_or_init(|| inbox);
        Ok(requests)
    }

    /// Sends an operation to the leader, or only to the node that the options name, and retries it until the timeout.
    pub async fn call(
        &'static self,
        operation: Operation,
        options: CallOptions,
    ) -> Result<Answer, Error> {
        self.last_call.update(|id| id + 1);
        let (id, now_ms) = (self.last_call.get(), cluster_ms());
        let (sender, receiver) = oneshot::channel();
        self.callers.borrow_mut().insert(id, (sender, now_ms));
        if let Some(ticket) = options.ticket {
            self.followed.borrow_mut().push(Followed {
                ticket,
                call: id,
                write: None,
            });
        }
        self.handle(Input::Call(Call {
            id,
            operation,
            node: options.node,
            deadline_ms: call_clock_ms() + options.timeout_ms,
        }));
        receiver.await.unwrap_or(Err(Error::Cancelled))
    }

    pub fn set_writes(&self, writes: Writes) {
        self.client.borrow_mut().set_writes(writes);
    }

    pub fn handle(&'static self, input: Input) {
        let is_flush = matches!(input, Input::Flush);
        let mut client = self.client.borrow_mut();
        client.handle(call_clock_ms(), input);
        // Only a flush sends a call for the first time.
        if is_flush {
            for followed in self.followed.borrow_mut().iter_mut() {
                if followed.write.is_none() {
                    let sent = client.session_and_seq(followed.call);
                    followed.write = sent.map(|(session, seq)| WriteId { session, seq });
                }
            }
        }
        while let Some(output) = client.poll() {
            match output {
                // If it is lost, it is retried.
                Output::Send { to, envelope } => {
                    warn_if_failed("send requests", self.send(to, &envelope))
                }
                Output::Done { call, result } => {
                    if let Some((caller, _)) = self.callers.borrow_mut().remove(&call) {
                        // The caller may have given up.
                        _ = caller.send(result);
                    }
                }
            }
        }
        // All calls of this microtask share an envelope.
        if !is_flush && client.has_queued() && !self.will_flush.replace(true) {
            spawn_local(async {
                self.will_flush.set(false);
                self.handle(Input::Flush);
            });
        }
        if !client.is_idle() {
            let start = || Interval::new(TICK_MS, || self.handle(Input::Tick));
            self.ticker.borrow_mut().get_or_insert_with(start);
        } else {
            self.ticker.take();
        }
    }

    /// Goes on until all channels are closed.
    fn close_unused_channels_later(&'static self) {
        let close = || {
            let mut channels = self.channels.borrow_mut();
            channels.retain(|_, (_, was_used)| std::mem::take(was_used));
            if !channels.is_empty() {
                self.close_unused_channels_later();
            }
        };
        Timeout::new(CLOSE_EVERY_MS, close).forget();
    }

    /// The write that was sent with this ticket, and the [`Client::answered_below`] of its session.
    pub fn followed_write(&self, ticket: u64) -> Option<(WriteId, u64)> {
        let followed = self.followed.borrow();
        let write = followed.iter().find(|it| it.ticket == ticket)?.write?;
        Some((write, self.client.borrow().answered_below(write.session)))
    }

    pub fn forget_ticket(&self, ticket: u64) {
        let mut followed = self.followed.borrow_mut();
        if let Some(place) = followed.iter().position(|it| it.ticket == ticket) {
            followed.swap_remove(place);
        }
    }

    /// The node to which the last write or read of a key was sent, or 0.
    pub fn asked_node(&self) -> u64 {
        self.asked_node.get()
    }

    fn send(&'static self, to: u64, envelope: &Envelope) -> Result<(), JsValue> {
        if let Body::Requests(all) = &envelope.body
            && all.iter().any(|request| {
                matches!(
                    request.ask,
                    Ask::Write { .. } | Ask::Get { .. } | Ask::OpenSession
                )
            })
        {
            self.asked_node.set(to);
        }
        let mut channels = self.channels.borrow_mut();
        let was_empty = channels.is_empty();
        let (channel, was_used) = match channels.entry(to) {
            Entry::Occupied(open) => open.into_mut(),
            Entry::Vacant(new) => {
                let name = names::node_channel(self.cluster, to);
                new.insert((Channel::sender(&name)?, false))
            }
        };
        *was_used = true;
        if was_empty {
            self.close_unused_channels_later();
        }
        channel.send_bytes(&envelope.encode())
    }

    /// Whether calls wait, and all of them had been made in this millisecond or before.
    pub fn were_all_made_by(&self, at_ms: f64) -> bool {
        let callers = self.callers.borrow();
        !callers.is_empty() && callers.values().all(|(_, made_ms)| *made_ms < at_ms + 1.0)
    }

    /// When the oldest open call was made, or infinity.
    pub fn oldest_call_ms(&self) -> f64 {
        let callers = self.callers.borrow();
        callers
            .values()
            .next()
            .map_or(f64::INFINITY, |(_, made_ms)| *made_ms)
    }

    pub fn traffic(&self) -> Traffic {
        let counts = self.client.borrow().counts();
        Traffic {
            under_way: counts.in_flight,
            waiting: counts.queued,
            repeated: counts.retries,
            sessions: counts.sessions,
        }
    }
}
