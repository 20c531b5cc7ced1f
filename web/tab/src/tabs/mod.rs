//! Exchanges messages with the other tabs: statuses, events, links, settings, and calls about nodes
//! that another tab hosts.

pub mod tab_name;
use std::cell::{Cell, RefCell};
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use serde::Serialize;
use wasm_bindgen::JsValue;

use crate::error::warn_if_failed;
use browser::channel::Channel;
use browser::clock::ticking_ms;
use model::protocol::messages::{TAB_PROTOCOL, TabEnvelope, TabMessage};
use model::protocol::messages::{WANTS_HEARTBEATS, WANTS_SAMPLE};
use model::protocol::names::{self, TabId};

/// How long to follow the nodes before asking again, and how often to ask, in milliseconds. A
/// hidden page may ask only once a second.
const FOLLOW_MS: f64 = 3_000.0;
const ASK_EVERY_MS: f64 = 1_000.0;

type Listener = Rc<dyn Fn(JsValue)>;

pub struct Tabs {
    pub tab: TabId,
    identity: String,
    channel: Channel,
    listener: Listener,
    cluster: String,
    /// The channels of the nodes that this page follows closely.
    following: RefCell<BTreeMap<u64, Channel>>,
    questions: Channel,
    asked_ms: Cell<f64>,
}

impl Tabs {
    /// Joins the tabs' channel. `listener` gets every message of this cluster. `on_other_build` is called for the first message
    /// that has another [`TAB_PROTOCOL`].
    ///
    /// # Errors
    /// The browser's, if it has no channels.
    pub fn join(
        cluster: &str,
        identity: u64,
        tab: TabId,
        listener: impl Fn(TabId, TabMessage) + 'static,
        on_other_build: impl FnOnce() + 'static,
    ) -> Result<Self, JsValue> {
        let identity = format!("{identity:016x}");
        let ours = identity.clone();
        let on_other_build = Cell::new(Some(on_other_build));
        let listener: Listener = Rc::new(move |message| {
            // Anything can be sent on a channel. Ignore what isn't one of our messages.
            if let Ok(envelope) = serde_wasm_bindgen::from_value::<TabEnvelope>(message.clone())
                && envelope.protocol == TAB_PROTOCOL
            {
                if envelope.identity == ours {
                    listener(envelope.from, envelope.message);
                }
            } else if is_of_other_build(&message)
                && let Some(on_other_build) = on_other_build.take()
            {
                on_other_build();
            }
        });
        let shared = listener.clone();
        let channel = Channel::receiver(&names::tabs_channel(cluster), move |message| {
            shared(message)
        })?;
        let questions = Channel::sender(&names::followers_channel(cluster))?;
        // This page doesn't know the nodes yet.
        questions.send(&0.into())?;
        Ok(Self {
            tab,
            identity,
            channel,
            listener,
            cluster: cluster.to_owned(),
            following: RefCell::default(),
            questions,
            asked_ms: Cell::new(f64::MIN),
        })
    }

    /// Makes these nodes send their statuses when they change, not only once a second. Call this
    /// regularly, because the nodes stop after a while.
    ///
    /// # Errors
    /// The browser's, if it has no channels.
    pub fn follow(&self, nodes: &BTreeSet<u64>, with_heartbeats: bool) -> Result<(), JsValue> {
        let mut following = self.following.borrow_mut();
        following.retain(|id, _| nodes.contains(id));
        let mut is_due = ticking_ms() - self.asked_ms.get() >= ASK_EVERY_MS;
        for id in nodes {
            if let Entry::Vacant(new) = following.entry(*id) {
                let listener = self.listener.clone();
                let name = names::status_channel(&self.cluster, *id);
                new.insert(Channel::receiver(&name, move |message| listener(message))?);
                is_due = true;
            }
        }
        if nodes.is_empty() || !is_due {
            return Ok(());
        }
        self.asked_ms.set(ticking_ms());
        self.questions.send(&FOLLOW_MS.into())?;
        if with_heartbeats {
            self.questions.send(&WANTS_HEARTBEATS.into())?;
        }
        Ok(())
    }

    pub fn sample_heartbeats(&self) {
        warn_if_failed(
            "ask for heartbeats",
            self.questions.send(&WANTS_SAMPLE.into()),
        );
    }

    pub fn send(&self, message: TabMessage) {
        let envelope = TabEnvelope {
            protocol: TAB_PROTOCOL,
            identity: self.identity.clone(),
            from: self.tab.clone(),
            message,
        };
        let sent = envelope
            .serialize(&serde_wasm_bindgen::Serializer::json_compatible())
            .map_err(JsValue::from)
            .and_then(|message| self.channel.send(&message));
        warn_if_failed("send a message to other tabs", sent);
    }
}

/// Such a message may have any shape, except for its version.
fn is_of_other_build(message: &JsValue) -> bool {
    let protocol = js_sys::Reflect::get(message, &"protocol".into()).unwrap_or_default();
    protocol.as_f64().is_some_and(|number| {
        (1.0..=f64::from(u32::MAX)).contains(&number) && number != f64::from(TAB_PROTOCOL)
    })
}
