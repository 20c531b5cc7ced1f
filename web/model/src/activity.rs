//! What a node reports beside its status, because it changes all the time and isn't saved: the
//! messages it sends, its election timer, the steps of elections, and the size of its data.

use serde::{Deserialize, Serialize};
use tabraft::node::Election;
use tabraft::wire::{Body, RaftKind, RaftMessage};

use crate::status::Role;

/// What a node has done since its last report, and its present state.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Activity {
    pub sent: Vec<Flight>,
    pub election: Election,
    /// Ordered by time.
    pub steps: Vec<ElectionStep>,
    /// The total length of its keys and values. Nodes of older builds don't report it.
    #[serde(default)]
    pub data_bytes: Option<u64>,
}

/// The kinds of messages between nodes that the map distinguishes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MessageKind {
    Heartbeat,
    Append,
    Vote,
    Snapshot,
}

impl MessageKind {
    pub const ALL: [Self; 4] = [Self::Heartbeat, Self::Append, Self::Vote, Self::Snapshot];

    pub fn name(self) -> &'static str {
        match self {
            MessageKind::Heartbeat => "heartbeat",
            MessageKind::Append => "append",
            MessageKind::Vote => "vote",
            MessageKind::Snapshot => "snapshot",
        }
    }
}

/// One or more messages of a kind that went from one node to another, or were lost because of a
/// link fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Flight {
    pub from: u64,
    pub to: u64,
    pub kind: MessageKind,
    /// Whether they answer a request.
    pub reply: bool,
    pub lost: bool,
}

/// One step of an election, as the node saw it that took the step.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct ElectionStep {
    /// Unix milliseconds, with fractions.
    pub at_ms: f64,
    pub node: u64,
    pub term: u64,
    pub what: ElectionAct,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum ElectionAct {
    /// The node changed its role.
    Became(Role),
    /// It asked for a vote or, with `pre`, whether it would get one.
    Asked { to: u64, pre: bool, lost: bool },
    Answered {
        to: u64,
        pre: bool,
        granted: bool,
        lost: bool,
    },
}

/// The messages in an envelope: their kinds, and whether they answer a request.
pub fn kinds_of(body: &Body) -> impl Iterator<Item = (MessageKind, bool)> {
    let (messages, other) = match body {
        Body::Raft(messages) => (&messages[..], None),
        Body::Snapshot { .. } => (&[][..], Some((MessageKind::Snapshot, false))),
        Body::SnapshotAnswer { .. } => (&[][..], Some((MessageKind::Snapshot, true))),
        _ => (&[][..], None),
    };
    messages.iter().map(kind_of).chain(other)
}

fn kind_of(message: &RaftMessage) -> (MessageKind, bool) {
    match message.kind {
        RaftKind::Append => (MessageKind::Append, false),
        RaftKind::AppendResponse => (MessageKind::Append, true),
        RaftKind::Heartbeat | RaftKind::ReadIndex => (MessageKind::Heartbeat, false),
        RaftKind::HeartbeatResponse | RaftKind::ReadIndexResp => (MessageKind::Heartbeat, true),
        RaftKind::Snapshot => (MessageKind::Snapshot, false),
        RaftKind::RequestVote
        | RaftKind::RequestPreVote
        | RaftKind::TransferLeader
        | RaftKind::TimeoutNow => (MessageKind::Vote, false),
        RaftKind::RequestVoteResponse | RaftKind::RequestPreVoteResponse => {
            (MessageKind::Vote, true)
        }
    }
}

pub fn election_act(message: &RaftMessage, lost: bool) -> Option<ElectionAct> {
    let to = message.to;
    let pre = matches!(
        message.kind,
        RaftKind::RequestPreVote | RaftKind::RequestPreVoteResponse
    );
    match message.kind {
        RaftKind::RequestVote | RaftKind::RequestPreVote => {
            Some(ElectionAct::Asked { to, pre, lost })
        }
        RaftKind::RequestVoteResponse | RaftKind::RequestPreVoteResponse => {
            let granted = !message.reject;
            Some(ElectionAct::Answered {
                to,
                pre,
                granted,
                lost,
            })
        }
        _ => None,
    }
}
