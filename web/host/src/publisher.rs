//! Publishes a node's status and events.
//!
//! Every tab learns at once what changes the node's role, membership or state, and its status every one to three seconds. Pages
//! that follow the node closely, because somebody looks at them, also get it when it changes, at most about ten times a
//! second. They ask for it again and again, so the node notices when they are gone.

use std::cell::Cell;
use std::rc::Rc;

use serde::Serialize;
use tabraft::node::{Event, Node, Report};
use tabraft::wire::Envelope;
use wasm_bindgen::JsValue;

use browser::channel::Channel;
use browser::clock;
use model::ApiError;
use model::protocol::messages::{
    Assignment, TAB_PROTOCOL, TabEnvelope, TabMessage, WANTS_HEARTBEATS, WANTS_SAMPLE,
};
use model::protocol::names::{self, TabId};
use model::recording::event::Occurrence;
use model::recording::point::Point;
use model::recording::telemetry::{Heartbeat, Telemetry};
use model::recording::turn::AsOf;
use model::worker::report::{occurrence_of, status_of};
use model::{NodeStatus, State};

/// Minimum time between two statuses for pages that follow the node, in milliseconds.
const FOLLOWED_EVERY_MS: f64 = 90.0;
/// Minimum time between two statuses for all tabs, in milliseconds.
const EVERY_MS: f64 = 1_000.0;
/// The same if the node was already idle at the last one.
const IDLE_EVERY_MS: f64 = 3_000.0;
/// The longest time that a page can ask for at once, in milliseconds.
const FOLLOWED_MAX_MS: f64 = 10_000.0;
/// Minimum time between two samples of heartbeats, however many pages ask, in milliseconds.
const SAMPLE_EVERY_MS: f64 = 900.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    /// All tabs.
    All,
    /// Only the pages that follow the node closely.
    Followers,
}

/// What pages have asked for.
#[derive(Default)]
struct Wanted {
    /// A page has asked since the last status.
    now: Cell<bool>,
    /// Until when pages follow this node, in milliseconds.
    until_ms: Cell<f64>,
    /// Until when they want to see its heartbeats.
    heartbeats_ms: Cell<f64>,
    /// Whether a page waits for a sample, and when the next one may be sent.
    sample: Cell<bool>,
    next_sample_ms: Cell<f64>,
}

/// A node's connection to the channels that all tabs share.
pub struct Publisher {
    all: Channel,
    followers: Channel,
    wanted: Rc<Wanted>,
    _questions: Channel,
    identity: String,
    tab: TabId,
    node: u64,
    epoch: u64,
    /// When a status was last sent to anyone, and to all tabs.
    sent_ms: f64,
    sent_to_all_ms: f64,
    /// What was sent then.
    sent: Option<(NodeStatus, Telemetry)>,
    /// When the node last wasn't idle.
    busy_ms: f64,
}

impl Publisher {
    /// # Errors
    /// If the browser has no `BroadcastChannel`.
    pub fn new(assignment: &Assignment, epoch: u64) -> Result<Self, JsValue> {
        let cluster = &assignment.cluster;
        let wanted = Rc::new(Wanted::default());
        let asked = wanted.clone();
        let questions = Channel::receiver(&names::followers_channel(cluster), move |message| {
            match message.as_string().as_deref() {
                Some(WANTS_HEARTBEATS) => return asked.heartbeats_ms.set(asked.until_ms.get()),
                Some(WANTS_SAMPLE) => return asked.sample.set(true),
                _ => {}
            }
            let for_ms = message.as_f64().unwrap_or(0.0).min(FOLLOWED_MAX_MS);
            let until_ms = clock::ticking_ms() + for_ms;
            // A page that has just begun to follow knows nothing yet.
            asked
                .now
                .set(asked.now.get() || !asked.is_followed() || for_ms <= 0.0);
            asked.until_ms.set(asked.until_ms.get().max(until_ms));
        })?;
        Ok(Self {
            all: Channel::sender(&names::tabs_channel(cluster))?,
            followers: Channel::sender(&names::status_channel(cluster, assignment.node))?,
            wanted,
            _questions: questions,
            identity: assignment.identity.clone(),
            tab: assignment.tab.clone(),
            node: assignment.node,
            epoch,
            sent_ms: f64::MIN,
            sent_to_all_ms: f64::MIN,
            sent: None,
            busy_ms: f64::MIN,
        })
    }

    /// Who should get the status now, although nothing important has happened.
    pub fn due(&mut self, is_idle: bool) -> Option<Audience> {
        let now = clock::ticking_ms();
        if !is_idle {
            self.busy_ms = now;
        }
        let every_ms = if self.busy_ms < self.sent_to_all_ms - EVERY_MS {
            IDLE_EVERY_MS
        } else {
            EVERY_MS
        };
        if self.wanted.now.get() || now - self.sent_to_all_ms >= every_ms {
            return Some(Audience::All);
        }
        let is_due = self.wanted.is_followed() && now - self.sent_ms >= FOLLOWED_EVERY_MS;
        is_due.then_some(Audience::Followers)
    }

    /// Publishes the node's status.
    pub fn publish(
        &mut self,
        audience: Audience,
        report: &Report,
        state: State,
        problem: Option<ApiError>,
        telemetry: Telemetry,
        as_of: AsOf,
    ) {
        self.sent_ms = clock::ticking_ms();
        if audience == Audience::All {
            self.sent_to_all_ms = self.sent_ms;
            self.wanted.now.set(false);
        }
        let mut status = status_of(report, state, self.epoch);
        if let Some(error) = problem {
            status.set_problem(error.code, error.message);
        }
        // A status that hasn't changed keeps its turn, so that pages have nothing new to record.
        let last = self.sent.as_ref().map(|(last, _)| last);
        status.as_of = AsOf {
            turn: last.map_or(as_of.turn, |last| last.as_of.turn),
            ..as_of
        };
        if last != Some(&status) {
            status.as_of = as_of;
        }
        let as_of = status.as_of;
        let news = Some((status.clone(), telemetry.clone()));
        if audience == Audience::All || news != self.sent {
            self.sent = news;
            self.send(
                audience,
                TabMessage::Status(Box::new(status), telemetry, as_of),
            );
        }
    }

    pub fn wants_heartbeats(&self) -> bool {
        clock::ticking_ms() < self.wanted.heartbeats_ms.get()
    }

    /// Reports the heartbeat that the node is about to handle, if a page waits for one.
    pub fn sample_heartbeat(&self, node: &Node, envelope: &Envelope) {
        let wanted = &self.wanted;
        if wanted.sample.get()
            && let Some(heartbeat) = Heartbeat::find(node, envelope)
            && clock::ticking_ms() >= wanted.next_sample_ms.get()
        {
            wanted.sample.set(false);
            wanted
                .next_sample_ms
                .set(clock::ticking_ms() + SAMPLE_EVERY_MS);
            self.send(Audience::Followers, TabMessage::Heartbeat(heartbeat));
        }
    }

    /// Hidden tabs get points, too, so that they can show later what has happened.
    pub fn publish_points(&self, points: Vec<Point>) {
        if !points.is_empty() {
            self.send(Audience::All, TabMessage::Points(points));
        }
    }

    /// Tells all tabs what the node reports about the input that it got at `turn_ms`.
    pub fn report(&self, event: &Event, turn_ms: f64) {
        let (what, term) = occurrence_of(event);
        self.tell(what, term, turn_ms);
    }

    /// Tells all tabs what happened to the node.
    pub fn tell(&self, what: Occurrence, term: u64, at_ms: f64) {
        let message = TabMessage::Event {
            node: self.node,
            term,
            at_ms,
            what,
        };
        self.send(Audience::All, message);
    }

    fn send(&self, audience: Audience, message: TabMessage) {
        let channel = match audience {
            Audience::All => &self.all,
            Audience::Followers => &self.followers,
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

impl Wanted {
    fn is_followed(&self) -> bool {
        clock::ticking_ms() < self.until_ms.get()
    }
}
