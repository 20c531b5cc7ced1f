//! Decides when tabs get a node's status.
//!
//! Every tab learns at once what changes the node's role, membership or state, and its status every one to three seconds.
//! Tabs that somebody looks at subscribe, and then also get the status when it changes, at most about ten times a second.
//! They renew their subscription again and again, so the node notices when they are gone.

use tabraft::node::Node;
use tabraft::wire::Envelope;

use crate::NodeStatus;
use crate::protocol::messages::TabMessage;
use crate::recording::telemetry::{Heartbeat, Telemetry};

/// Minimum time between two statuses for subscribers, in milliseconds.
const SUBSCRIBED_EVERY_MS: f64 = 90.0;
/// The same for a follower while writes follow each other. Tabs don't draw more often then.
const BUSY_FOLLOWER_EVERY_MS: f64 = 240.0;
/// Minimum time between two statuses for all tabs, in milliseconds.
const EVERY_MS: f64 = 1_000.0;
/// The same if the node was already idle at the last one.
const IDLE_EVERY_MS: f64 = 3_000.0;
/// The longest time that a tab can subscribe for at once, in milliseconds.
const SUBSCRIBED_MAX_MS: f64 = 10_000.0;
/// Minimum time between two samples of heartbeats, however many tabs ask, in milliseconds.
const SAMPLE_EVERY_MS: f64 = 900.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    All,
    Subscribers,
}

/// What a tab asks for.
#[derive(Clone, Copy, Debug)]
pub enum Subscription {
    /// Frequent statuses for this long. Zero asks for a single status.
    Status { for_ms: f64 },
    /// Heartbeats in the recording, until that subscription ends.
    Heartbeats,
    /// The next heartbeat that the node receives.
    Sample,
}

/// Times are on the monotonic clock, in milliseconds.
pub struct Publisher {
    /// Whether a tab waits for its first status.
    is_awaited: bool,
    subscribed_until_ms: f64,
    heartbeats_until_ms: f64,
    /// Whether a tab waits for a sample, and when the next one may be sent.
    wants_sample: bool,
    next_sample_ms: f64,
    /// When a status was last sent to anyone, and to all tabs.
    sent_ms: f64,
    sent_to_all_ms: f64,
    /// What was sent then.
    sent: Option<(NodeStatus, Telemetry)>,
    /// When the node last wasn't idle.
    busy_ms: f64,
}

impl Default for Publisher {
    fn default() -> Self {
        Self {
            is_awaited: false,
            subscribed_until_ms: 0.0,
            heartbeats_until_ms: 0.0,
            wants_sample: false,
            next_sample_ms: 0.0,
            sent_ms: f64::MIN,
            sent_to_all_ms: f64::MIN,
            sent: None,
            busy_ms: f64::MIN,
        }
    }
}

impl Publisher {
    pub fn subscribe(&mut self, now_ms: f64, subscription: Subscription) {
        match subscription {
            Subscription::Status { for_ms } => {
                // A tab that has just subscribed knows nothing yet.
                self.is_awaited |= now_ms >= self.subscribed_until_ms || for_ms <= 0.0;
                let until_ms = now_ms + for_ms.min(SUBSCRIBED_MAX_MS);
                self.subscribed_until_ms = self.subscribed_until_ms.max(until_ms);
            }
            Subscription::Heartbeats => self.heartbeats_until_ms = self.subscribed_until_ms,
            Subscription::Sample => self.wants_sample = true,
        }
    }

    /// Who should get the status now, although nothing important has happened.
    pub fn due(&mut self, now_ms: f64, is_idle: bool) -> Option<Audience> {
        if !is_idle {
            self.busy_ms = now_ms;
        }
        let every_ms = if self.busy_ms < self.sent_to_all_ms - EVERY_MS {
            IDLE_EVERY_MS
        } else {
            EVERY_MS
        };
        if self.is_awaited || now_ms - self.sent_to_all_ms >= every_ms {
            return Some(Audience::All);
        }
        let is_due =
            now_ms < self.subscribed_until_ms && now_ms - self.sent_ms >= SUBSCRIBED_EVERY_MS;
        is_due.then_some(Audience::Subscribers)
    }

    /// The same between the steps of reads and writes. A leader reports as often as ever, or else tabs would show it behind
    /// its followers.
    pub fn due_during_work(&mut self, now_ms: f64, is_leader: bool) -> Option<Audience> {
        let has_waited = is_leader || now_ms - self.sent_ms >= BUSY_FOLLOWER_EVERY_MS;
        self.due(now_ms, false)
            .filter(|audience| has_waited || *audience == Audience::All)
    }

    /// Returns the message for a status, unless it is for subscribers and they know all of it.
    pub fn status(
        &mut self,
        now_ms: f64,
        audience: Audience,
        mut status: NodeStatus,
        telemetry: Telemetry,
    ) -> Option<TabMessage> {
        self.sent_ms = now_ms;
        if audience == Audience::All {
            self.sent_to_all_ms = now_ms;
            self.is_awaited = false;
        }
        // A status that hasn't changed keeps its turn, so that tabs have nothing new to record.
        if let Some((last, last_telemetry)) = &self.sent {
            let turn = std::mem::replace(&mut status.as_of.turn, last.as_of.turn);
            if status != *last {
                status.as_of.turn = turn;
            } else if audience == Audience::Subscribers && telemetry == *last_telemetry {
                return None;
            }
        }
        self.sent = Some((status.clone(), telemetry.clone()));
        let as_of = status.as_of;
        Some(TabMessage::Status(Box::new(status), telemetry, as_of))
    }

    pub fn wants_heartbeats(&self, now_ms: f64) -> bool {
        now_ms < self.heartbeats_until_ms
    }

    /// Returns the heartbeat that the node is about to handle, if a tab waits for one.
    pub fn sample(&mut self, now_ms: f64, node: &Node, envelope: &Envelope) -> Option<Heartbeat> {
        if !self.wants_sample || now_ms < self.next_sample_ms {
            return None;
        }
        let heartbeat = Heartbeat::find(node, envelope)?;
        (self.wants_sample, self.next_sample_ms) = (false, now_ms + SAMPLE_EVERY_MS);
        Some(heartbeat)
    }
}
