//! What happens on a node's line of time: messages, disk writes, and changes of its role and log.
//! These points are the record from which all views are drawn.
//!
//! Saved runs contain these types, so changing one changes their format.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use tabraft::node::Refused;
use tabraft::node::facts::{AnsweredRequest, CampaignCause, DiskWrite, RaisedTerm, Recovery};
use tabraft::wire::RaftKind;

use crate::recording::command::CommandAt;
use crate::recording::message::Message;
use crate::recording::preview::Preview;
use crate::recording::turn::{Cause, Stamp, Turn};
use crate::{FaultyLink, NodeStatus, Role, State};

/// The least time between two points, in milliseconds. So a time names one point.
pub const APART_MS: f64 = 1.0 / 1_024.0;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Point {
    /// Where it is on the time axis, in Unix milliseconds. The record sets this: it is the time of
    /// the stamp, or later if the order requires that.
    #[serde(skip)]
    pub at_ms: f64,
    /// [`CLIENT`](crate::recording::message::CLIENT) for a client, and for the cluster as a whole.
    pub node: u64,
    /// The points of a turn are reported together, in their order.
    pub turn: Turn,
    /// What the node has heard since its last point: the last departure from each other node, or its end.
    pub causes: Vec<Cause>,
    pub what: What,
    /// The node just after it. `None` for messages, and if somebody else has reported the point. An end has it
    /// if the node's last term or vote is known to be lost.
    pub state: Option<NodeState>,
    /// The node's whole status, if more has changed than `state` can say: its members, the terms in
    /// its log, or its snapshot.
    pub checkpoint: Option<Arc<NodeStatus>>,
    /// Older runs, etcd and other Rafts have none.
    pub detail: Option<Box<Detail>>,
    /// The node's data, if that has changed. The history takes it out, and keeps it once for all nodes.
    pub preview: Option<Arc<Preview>>,
    /// Whether it is hidden with the heartbeats: it confirms a read that the page made only to draw
    /// itself, or it repeats the faulty links or a failed election. The record sets this.
    #[serde(skip)]
    pub is_routine: bool,
}

/// What only the node knew about a point.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Detail {
    /// Why it [became](What::Became) a candidate, or began a pre-vote.
    Campaign(CampaignCause),
    /// What a response that it has [sent](What::Sent) answers.
    Answers(AnsweredRequest),
    /// What it has [stored](What::Stored).
    Wrote(DiskWrite),
    /// What it found when it [started](What::Started).
    Recovered(Recovery),
    /// It has [sent](What::Sent) this request to take over because its disk hung.
    DiskHandover,
    /// Which message has raised its term, when it [became](What::Became) a follower in that term. A busy node records this too.
    Raised(RaisedTerm),
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum NodeEvent {
    SnapshotTaken {
        index: u64,
    },
    SnapshotInstalled {
        index: u64,
    },
    MembersChanged {
        index: u64,
    },
    Removed {
        index: u64,
    },
    /// It has taken entries from the disk of a leader that has ended.
    Salvaged {
        leader: u64,
    },
}

/// Why a node has ended. If reports differ, the greatest is right.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Ending {
    /// Its lock was released.
    Unknown,
    /// Its tab is gone, and didn't say that it had ended the node before.
    TabClosed,
    Stopped,
    Crashed,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum What {
    Sent(Message),
    Received(Message),
    /// The network has lost it, when it was sent or later.
    Lost(Message),
    Started,
    /// The epoch of the point has ended. Everybody who notices that reports it.
    Ended(Ending),
    /// It was paused, or resumed.
    Paused,
    /// Its role, term or vote has changed.
    Became,
    /// Its log has new entries from `first` on. They may replace others. A leader adds their
    /// commands, if they are few.
    Appended {
        first: u64,
        replaces: bool,
        commands: Vec<CommandAt>,
    },
    /// A write to its disk is complete.
    Stored,
    /// It knows that the entries from `first` on are committed.
    Committed {
        first: u64,
    },
    /// Too much has happened, so nothing is recorded until its next point. On the line of the
    /// clients, this is true of all nodes.
    Gap,
    GapEnd,
    /// A caption that is only shown: a step of a scenario, or an event of etcd.
    Note(String),
    /// Something has changed that the diagram doesn't draw, such as the leader that the node knows.
    Changed,
    /// Its disk was emptied after the epoch of the point.
    Wiped,
    /// From now on, these are the faulty links.
    Links(Vec<FaultyLink>),
    /// It has refused or ignored the request that it has just received.
    Refused(Refused),
    Event(NodeEvent),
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
    pub leader: u64,
    pub applied: u64,
    /// The number of keys and the digest at `applied`. Both are 0 if they aren't known.
    pub keys: u64,
    pub digest: u64,
}

impl Point {
    /// A point that the node itself hasn't recorded.
    pub fn new(at_ms: f64, node: u64, epoch: u64, what: What) -> Self {
        let stamp = Stamp::from_ms(at_ms);
        Self {
            at_ms,
            node,
            turn: Turn { epoch, stamp },
            causes: Vec::new(),
            what,
            state: None,
            checkpoint: None,
            detail: None,
            preview: None,
            is_routine: false,
        }
    }

    /// Its position among the points of its node. An end comes after everything of its epoch, no
    /// matter when somebody noticed it.
    pub fn position(&self) -> Turn {
        let end = Turn::end_of(self.turn.epoch);
        match self.what {
            What::Ended(_) => end,
            What::Wiped => Turn {
                stamp: end.stamp.next(),
                ..end
            },
            _ => self.turn,
        }
    }

    pub fn is_end(&self) -> bool {
        matches!(self.what, What::Ended(_))
    }

    pub fn is_tab_end(&self) -> bool {
        self.what == What::Ended(Ending::TabClosed)
    }

    /// Whether both are ends of nodes that ended together with their tab.
    pub fn ends_with(&self, other: &Self) -> bool {
        self.is_tab_end() && other.is_tab_end() && self.turn.stamp == other.turn.stamp
    }

    pub fn message(&self) -> Option<&Message> {
        match &self.what {
            What::Sent(message) | What::Received(message) | What::Lost(message) => Some(message),
            _ => None,
        }
    }

    /// Whether it is the departure or the end of this message.
    pub fn is_of(&self, message: &Message) -> bool {
        self.message().is_some_and(|own| own.is_same(message))
    }

    /// Whether its node has taken entries from the disk of a leader that has ended.
    pub fn is_salvage(&self) -> bool {
        matches!(self.what, What::Event(NodeEvent::Salvaged { .. }))
    }

    /// The message that leaves its node here, even if the network loses it.
    pub fn departure(&self) -> Option<&Message> {
        self.message().filter(|message| message.from == self.node)
    }

    pub fn arrival(&self) -> Option<&Message> {
        self.message()
            .filter(|_| matches!(self.what, What::Received(_)))
    }

    pub fn campaign_cause(&self) -> Option<CampaignCause> {
        match self.detail.as_deref()? {
            Detail::Campaign(cause) => Some(*cause),
            _ => None,
        }
    }

    /// The message that has raised its node's term here.
    pub fn raised_term(&self) -> Option<RaisedTerm> {
        match self.detail.as_deref()? {
            Detail::Raised(raised) => Some(*raised),
            _ => None,
        }
    }

    /// The request whose response leaves here.
    pub fn answered_request(&self) -> Option<AnsweredRequest> {
        match self.detail.as_deref()? {
            Detail::Answers(request) => Some(*request),
            _ => None,
        }
    }

    /// Whether its node adds the entry at this index to its log.
    pub fn appends(&self, index: u64) -> bool {
        matches!((&self.what, self.state), (What::Appended { first, .. }, Some(state)) if (*first..=state.last).contains(&index))
    }

    /// Whether its node learns that the entry at this index is committed.
    pub fn commits(&self, index: u64) -> bool {
        matches!((&self.what, self.state), (What::Committed { first }, Some(state)) if (*first..=state.commit).contains(&index))
    }

    pub fn is_of_leader(&self) -> bool {
        self.state.is_some_and(|state| state.role == Role::Leader)
    }

    pub fn is_heartbeat(&self) -> bool {
        self.is_routine || self.message().is_some_and(Message::is_heartbeat)
    }

    pub fn refuses_heartbeat(&self) -> bool {
        matches!(self.what, What::Refused(refused) if refused.kind == RaftKind::Heartbeat)
    }

    /// The node's state, if it has just taken this role.
    pub fn became(&self, role: Role) -> Option<NodeState> {
        self.state
            .filter(|it| self.what == What::Became && it.role == role)
    }
}

impl From<&NodeStatus> for NodeState {
    fn from(node: &NodeStatus) -> Self {
        Self {
            state: node.state,
            role: node.role,
            term: node.term,
            vote: node.vote,
            last: node.last_index,
            last_term: node.term_at(node.last_index).unwrap_or(0),
            stored: node.last_index.saturating_sub(node.as_of.unstored),
            commit: node.commit,
            leader: node.leader,
            applied: node.applied,
            keys: 0,
            digest: 0,
        }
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
            leader: next.leader,
            ..paused
        };
        let appended = Self {
            last: next.last,
            last_term: next.last_term,
            stored: next.stored,
            commit: self.commit.min(next.last),
            ..became
        };
        let replaces = first <= self.last;
        let committed = What::Committed {
            first: self.commit.saturating_add(1),
        };
        let changes = [
            (paused != self).then_some((What::Paused, paused)),
            ((role, term, vote) != (self.role, self.term, self.vote))
                .then_some((What::Became, became)),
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
