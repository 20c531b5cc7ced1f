//! What the cluster can do that the paper's figure 2 doesn't have.

use std::collections::BTreeSet;

use crate::history::History;
use model::recording::message::CLIENT;
use model::recording::point::Point;

/// How many points are searched for the attempts of a write.
const SEARCHED: usize = 2_048;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Difference {
    PreVote,
    StepDown,
    /// A step-down of a leader without a majority, while check quorum is on.
    CheckQuorum,
    Lease,
    Retry,
    Salvage,
}

impl Difference {
    /// What the node did, and how the paper differs.
    pub fn sentence(self, node: u64) -> String {
        let aside = match self {
            Self::PreVote => "In the Raft paper, it would have started a new term.",
            Self::StepDown | Self::CheckQuorum => {
                "In the Raft paper, it would have stayed until it heard of a later term."
            }
            Self::Lease => "Section 6 of the paper adds this rule to figure 2.",
            Self::Salvage => "In the paper, only messages carry entries.",
            Self::Retry => {
                return format!(
                    "The client had to send it again, to node {node} (Raft paper, section 8)."
                );
            }
        };
        format!("{} {aside}", self.fact(node))
    }

    /// What the node did.
    pub fn fact(self, node: u64) -> String {
        match self {
            Self::PreVote => format!("Node {node} only asked whether it could win (pre-vote)."),
            Self::StepDown => format!("Node {node} stepped down by itself."),
            Self::CheckQuorum => format!(
                "Node {node} stepped down by itself. The setting “Check quorum” requires that of a leader without a majority."
            ),
            Self::Lease => {
                format!("Node {node} had a leader, so it ignored a request for a vote or pre-vote.")
            }
            Self::Salvage => format!("Node {node} read entries from the old leader's disk."),
            Self::Retry => format!("The client had to send it again, to node {node}."),
        }
    }
}

/// The node that has answered the write with this index, if the client had sent that write to another node before.
pub fn retry(history: &History, index: u64) -> Option<u64> {
    let newest_first = history.points.iter().rev().take(SEARCHED);
    let mut messages = newest_first.filter_map(Point::message);
    let reply = messages.find(|it| it.to == CLIENT && it.entries.0 == index && it.request != 0)?;
    let attempts = messages.filter(|it| (it.from, it.request) == (CLIENT, reply.request));
    let receivers = BTreeSet::from_iter(attempts.map(|it| it.to));
    (receivers.len() > 1 && receivers.contains(&reply.from)).then_some(reply.from)
}
