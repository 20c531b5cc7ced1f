//! Tabs tell each other which keys they write, because the linearizability checker of a tab knows
//! only that tab's own operations. It leaves out the keys that others write.
//!
//! A tab announces every write before it sends it, even if it knows of no other tab. Afterwards it might be blocked or closed, and
//! could no longer tell anybody. Before its first operation, a tab also asks the others for the writes that they sent before it was
//! opened, and that may still take effect.
//!
//! Messages have a channel of their own: eight bytes with the cluster's identity, then a hash of
//! eight bytes per key. A message without hashes is the question.

use std::cell::{Cell, OnceCell, RefCell};
use std::future::poll_fn;
use std::mem::replace;
use std::rc::Rc;
use std::task::Poll;

use tabraft::check::journal::{Journal, hash};
use wasm_bindgen::JsValue;

use crate::error::warn_if_failed;
use browser::channel::{Channel, bytes_of};
use browser::clock;
use model::protocol::names;

/// The answer to a question names the writes that have returned during this time, in microseconds.
/// A busy tab may notice the question late.
const NAMED_US: u64 = 5_000_000;

pub struct Announcer {
    /// The cluster's identity; 0 until it is known.
    identity: Cell<u64>,
    journal: Rc<RefCell<Journal>>,
    channel: OnceCell<Channel>,
    /// Hashes of keys that are about to be announced.
    queued: RefCell<Vec<u64>>,
    has_asked: Cell<bool>,
}

impl Announcer {
    /// # Errors
    /// The browser's, if it has no channels.
    pub fn new(
        cluster: &str,
        identity: u64,
        journal: Rc<RefCell<Journal>>,
    ) -> Result<Rc<Self>, JsValue> {
        let me = Rc::new(Self {
            identity: Cell::new(identity),
            journal,
            channel: OnceCell::new(),
            queued: RefCell::default(),
            has_asked: Cell::new(false),
        });
        let weak = Rc::downgrade(&me);
        let channel = Channel::receiver(&names::writes_channel(cluster), move |message| {
            if let Some(me) = weak.upgrade() {
                me.on_message(&bytes_of(&message).unwrap_or_default());
            }
        })?;
        // It was just created without a channel.
        drop(me.channel.set(channel));
        Ok(me)
    }

    /// Sets the cluster's identity. etcd may reveal it only after a user has signed in.
    pub fn identify(&self, identity: u64) {
        self.identity.set(identity);
    }

    fn on_message(&self, message: &[u8]) {
        let (numbers, []) = message.as_chunks::<8>() else {
            return;
        };
        let numbers: Vec<u64> = numbers.iter().copied().map(u64::from_le_bytes).collect();
        let Some((&identity, hashes)) = numbers.split_first() else {
            return;
        };
        if identity != self.identity.get() {
            return;
        }
        if !hashes.is_empty() {
            return self
                .journal
                .borrow_mut()
                .others_write(hashes.iter().copied());
        }
        let since = ((clock::unix_ms() * 1_000.0) as u64).saturating_sub(NAMED_US);
        let named = self.journal.borrow().writes_since(since);
        self.send(named);
    }

    /// Asks the other tabs which keys they write, unless this was done before.
    pub fn ask(&self) {
        if self.identity.get() != 0 && !self.has_asked.replace(true) {
            self.post(&[]);
        }
    }

    /// Begins again after messages were lost in both directions. Others may have written any key
    /// meanwhile.
    pub fn after_gap(&self) {
        let mut journal = self.journal.borrow_mut();
        let used: Vec<u64> = journal.operations().map(|it| hash(&it.key)).collect();
        journal.others_write(used);
        self.send(journal.open_writes());
        self.has_asked.set(false);
    }

    /// Adds a key that this tab is about to write. Call [`Self::flush`] before sending the write.
    pub fn queue(&self, key: &str) {
        self.queued.borrow_mut().push(hash(key));
    }

    /// Announces the queued keys. The other calls of this microtask run first, so that all their keys share a message.
    pub async fn flush(&self) {
        let mut has_waited = false;
        poll_fn(|context| {
            if replace(&mut has_waited, true) {
                return Poll::Ready(());
            }
            context.waker().wake_by_ref();
            Poll::Pending
        })
        .await;
        self.send(self.queued.take());
    }

    fn send(&self, mut hashes: Vec<u64>) {
        hashes.sort_unstable();
        hashes.dedup();
        if !hashes.is_empty() && self.identity.get() != 0 {
            self.post(&hashes);
        }
    }

    fn post(&self, hashes: &[u64]) {
        let numbers = [&[self.identity.get()], hashes].concat();
        let bytes: Vec<u8> = numbers.into_iter().flat_map(u64::to_le_bytes).collect();
        if let Some(channel) = self.channel.get() {
            warn_if_failed("send a message to other tabs", channel.send_bytes(&bytes));
        }
    }
}
