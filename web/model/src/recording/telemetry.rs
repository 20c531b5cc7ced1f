//! What a node reports beside its status, because scripts don't get it: its election timer, its disk's faults, and a preview
//! of its data. On request, it also reports a heartbeat.

use serde::{Deserialize, Serialize};
use tabraft::node::{Election, Node};
use tabraft::wire::{Address, Body, Envelope, RaftKind};

use crate::recording::preview::Preview;
use crate::{DiskFault, Role};

/// After at most this many ticks, a follower of a leader that works hears from it. An idle leader
/// sends a heartbeat every four ticks.
const HEARD_TICKS: u32 = 5;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Telemetry {
    pub election: Election,
    pub preview: Preview,
    #[serde(default)]
    pub disk_fault: DiskFault,
}

/// A node's election timer and votes, with the term and the role that they belong to.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Timer {
    pub term: u64,
    pub role: Role,
    pub election: Election,
}

impl Telemetry {
    /// While heartbeats arrive, a timer moves by a few ticks and starts again. Then it counts as
    /// full, so that a healthy node has nothing new to report. With the paper's rules, people watch it.
    pub fn new(node: &Node, disk_fault: DiskFault) -> Self {
        let mut election = node.election();
        if election.elapsed <= HEARD_TICKS && !node.rules().is_paper || node.is_leader() {
            election.elapsed = 0;
        }
        Self {
            election,
            preview: Preview::new(node.store()),
            disk_fault,
        }
    }
}

/// A heartbeat that a node has received from its leader.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Heartbeat {
    pub from: u64,
    pub to: u64,
    pub term: u64,
    /// The receiver's timer, just before the heartbeat reset it.
    pub election: Election,
}

impl Heartbeat {
    /// Call this before the node handles the envelope.
    pub fn find(node: &Node, envelope: &Envelope) -> Option<Self> {
        let (Address::Node(from), Body::Raft(messages)) = (envelope.from, &envelope.body) else {
            return None;
        };
        let term = node.term();
        let has_one = messages
            .iter()
            .any(|it| it.kind == RaftKind::Heartbeat && it.term == term);
        (has_one && from == node.leader()).then(|| Self {
            from,
            to: node.id(),
            term,
            election: node.election(),
        })
    }
}
