//! The channels on which a node reports to tabs, and on which tabs subscribe to its reports.

use serde::Serialize;
use wasm_bindgen::JsValue;

use super::events::Events;
use browser::channel::Channel;
use model::protocol::messages::{
    Assignment, TAB_PROTOCOL, TabEnvelope, TabMessage, WANTS_HEARTBEATS, WANTS_SAMPLE,
};
use model::protocol::names::{self, TabId};
use model::worker::host::Event;
use model::worker::host::publisher::{Audience, Subscription};

pub struct ToTabs {
    all: Channel,
    subscribers: Channel,
    _subscriptions: Channel,
    identity: String,
    tab: TabId,
}

impl ToTabs {
    /// # Errors
    /// If the browser has no `BroadcastChannel`.
    pub fn open(assignment: &Assignment, events: Events) -> Result<Self, JsValue> {
        let cluster = &assignment.cluster;
        let subscribe = move |message: JsValue| {
            events.send(Event::Subscription(match message.as_string().as_deref() {
                Some(WANTS_HEARTBEATS) => Subscription::Heartbeats,
                Some(WANTS_SAMPLE) => Subscription::Sample,
                _ => Subscription::Status {
                    for_ms: message.as_f64().unwrap_or(0.0),
                },
            }));
        };
        Ok(Self {
            all: Channel::sender(&names::tabs_channel(cluster))?,
            subscribers: Channel::sender(&names::status_channel(cluster, assignment.node))?,
            _subscriptions: Channel::receiver(&names::followers_channel(cluster), subscribe)?,
            identity: assignment.identity.clone(),
            tab: assignment.tab.clone(),
        })
    }

    pub fn send(&self, audience: Audience, message: TabMessage) {
        let channel = match audience {
            Audience::All => &self.all,
            Audience::Subscribers => &self.subscribers,
        };
        let message = TabEnvelope {
            protocol: TAB_PROTOCOL,
            identity: self.identity.clone(),
            from: self.tab.clone(),
            message,
        };
        let sent = message
            .serialize(&serde_wasm_bindgen::Serializer::json_compatible())
            .map_err(JsValue::from)
            .and_then(|message| channel.send(&message));
        if let Err(error) = sent {
            web_sys::console::warn_2(&"tabraft: could not send a node's status:".into(), &error);
        }
    }
}
