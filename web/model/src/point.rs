//! What happens on a node's line of time: messages, disk writes, and changes of its role and log.
//! The diagram of messages draws these points, and replays are made of them.
//!
//! Saved runs contain these types, so changing one changes their format.

use serde::{Deserialize, Serialize};

use crate::entry::Command;
use crate::message::Message;
use crate::{Role, State};

/// The least time between two points, in milliseconds. So a time names one point.
pub const APART_MS: f64 = 1.0 / 1_024.0;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Point {
    /// Unix milliseconds, with fractions.
    pub at_ms: f64,
    /// [`CLIENT`](crate::message::CLIENT) for a client.
    pub node: u64,
    pub what: What,
    /// The node just after it. `None` if somebody else has reported the point.
    pub state: Option<NodeState>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum What {
    Sent(Message),
    Received(Message),
    /// The network has lost it, when it was sent or later.
    Lost(Message),
    Started,
    Ended,
    /// It was paused, or resumed.
    Paused,
    /// Its role, term or vote has changed.
    Became,
    /// Its log has new entries from `first` on. They may replace others. A leader adds their
    /// commands, if they are few.
    Appended {
        first: u64,
        replaces: bool,
        commands: Vec<Command>,
    },
    /// A write to its disk is complete.
    Stored,
    /// It knows that the entries from `first` on are committed.
    Committed {
        first: u64,
    },
    /// Too much has happened, so nothing is recorded until its next point.
    Gap,
    GapEnd,
    /// Anything else, such as a snapshot or a cut link, in a sentence.
    Note(String),
}

/// The part of a node's status that changes from point to point.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct NodeState {
    pub state: State,
    pub role: Role,
    pub term: u64,
    pub vote: u64,
    /// The index and the term of its last entry.
    pub last: u64,
    pub last_term: u64,
    /// The last entry that is on its disk.
    pub stored: u64,
    pub commit: u64,
}

impl Point {
    /// Says that a node has ended. The node itself can't.
    pub fn ended(at_ms: f64, node: u64) -> Self {
        Self {
            at_ms,
            node,
            what: What::Ended,
            state: None,
        }
    }

    pub fn message(&self) -> Option<&Message> {
        match &self.what {
            What::Sent(message) | What::Received(message) | What::Lost(message) => Some(message),
            _ => None,
        }
    }

    pub fn is_heartbeat(&self) -> bool {
        self.message().is_some_and(Message::is_heartbeat)
    }

    /// The node's state, if it has just taken this role.
    pub fn became(&self, role: Role) -> Option<NodeState> {
        self.state
            .filter(|it| self.what == What::Became && it.role == role)
    }
}

impl NodeState {
    /// The changes that lead to `next`, each with the state after it. The logs differ from index
    /// `first` on.
    pub fn changes(self, next: Self, first: u64) -> impl Iterator<Item = (What, Self)> {
        let Self {
            state,
            role,
            term,
            vote,
            ..
        } = next;
        let paused = Self { state, ..self };
        let became = Self {
            role,
            term,
            vote,
            ..paused
        };
        let appended = Self {
            commit: self.commit.min(next.last),
            ..next
        };
        let replaces = first <= self.last;
        let committed = What::Committed {
            first: self.commit.saturating_add(1),
        };
        let changes = [
            (paused != self).then_some((What::Paused, paused)),
            (became != paused).then_some((What::Became, became)),
            (replaces || next.last > self.last).then_some((
                What::Appended {
                    first,
                    replaces,
                    commands: Vec::new(),
                },
                appended,
            )),
            (next.commit > self.commit).then_some((committed, next)),
        ];
        changes.into_iter().flatten()
    }
}
