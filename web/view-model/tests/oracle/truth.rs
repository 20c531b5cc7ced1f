//! What really happened, as the simulator saw it. Nothing here comes from the record.

use std::collections::{BTreeMap, BTreeSet};

use model::State;
use model::recording::point::Ending;
use model::recording::turn::Turn;
use tabraft::node::facts::RaisedTerm;
use tabraft::wire::{Membership, RaftKind, RaftMessage, Report, Role};

/// What a node really was, from a turn on.
#[derive(Clone, Debug)]
pub struct Fact {
    /// All times here are virtual.
    pub at_ms: u64,
    pub turn: Turn,
    pub state: State,
    pub node: Report,
    pub pairs: BTreeMap<String, Vec<u8>>,
    /// The last index on its disk.
    pub durable: u64,
    /// The last turn of each other node from which it has got a message.
    pub heard: BTreeMap<u64, Turn>,
}

/// A client's write.
#[derive(Clone, Copy, Debug)]
pub struct Write {
    pub sent_ms: u64,
    /// When it got any answer, and when that was an acknowledgement.
    pub ended_ms: Option<u64>,
    pub acknowledged_ms: Option<u64>,
}

#[derive(Default)]
pub struct Truth {
    /// By their positions in the simulator's history.
    pub writes: BTreeMap<usize, Write>,
    pub facts: BTreeMap<u64, Vec<Fact>>,
    /// By node and epoch.
    pub ended: BTreeMap<(u64, u64), Ending>,
    pub ended_ms: BTreeMap<(u64, u64), u64>,
    /// The cut links, each time that any links changed, and those times.
    pub cuts: Vec<Vec<(u64, u64)>>,
    pub cuts_ms: Vec<u64>,
    /// The flapping links at those times.
    pub flaps: Vec<BTreeMap<(u64, u64), model::Flapping>>,
    /// Nodes, each with the index of a snapshot that it got from a leader.
    pub installed: BTreeSet<(u64, u64)>,
    /// All messages between nodes, each with whether it was lost.
    pub sent: Vec<(RaftMessage, bool)>,
    /// Those that have arrived, each with the position of its receiver's last fact.
    pub arrived: Vec<(RaftMessage, usize)>,
    /// Nodes, each with a term in which its election timer ran out.
    pub timeouts: BTreeSet<(u64, u64)>,
    /// The same for the terms in which its host asked it to campaign, or it replaced a dead leader.
    pub asked: BTreeSet<(u64, u64)>,
    pub successions: BTreeSet<(u64, u64)>,
    /// Nodes, each with the leader whose entries it salvaged.
    pub salvages: BTreeSet<(u64, u64)>,
    /// The same, even if it gained no entry.
    pub salvage_attempts: BTreeSet<(u64, u64)>,
    /// The nodes that got each request, by client and id.
    pub requests: BTreeMap<(u64, u64), BTreeSet<u64>>,
    /// Nodes, each with the index of a write that it acknowledged.
    pub replies: BTreeSet<(u64, u64)>,
}

impl Truth {
    pub fn reports(&self, id: u64) -> impl Iterator<Item = &Report> {
        self.facts[&id].iter().map(|fact| &fact.node)
    }

    pub fn was(&self, id: u64, role: Role, term: u64) -> bool {
        self.reports(id)
            .any(|node| (node.role, node.term) == (role, term))
    }

    /// Whether such a message reached a node while that had an earlier term.
    pub fn has_raised(&self, id: u64, raised: &RaisedTerm) -> bool {
        self.arrived.iter().any(|(message, at)| {
            (message.to, message.from, message.kind, message.term)
                == (id, raised.from, raised.kind, raised.term)
                && self.facts[&id][*at].node.term < raised.term
        })
    }

    pub fn sent_by(
        &self,
        from: u64,
        kind: RaftKind,
        term: u64,
    ) -> impl Iterator<Item = &RaftMessage> {
        let all = self.sent.iter().map(|(message, _)| message);
        all.filter(move |message| (message.from, message.kind, message.term) == (from, kind, term))
    }
}

/// Counts without the `Quorum` that the views use.
pub fn is_majority(members: &Membership, has: impl Fn(u64) -> bool) -> bool {
    let wins = |voters: &[u64]| 2 * voters.iter().filter(|id| has(**id)).count() > voters.len();
    wins(&members.voters) && (members.voters_outgoing.is_empty() || wins(&members.voters_outgoing))
}

pub fn term_at(node: &Report, index: u64) -> Option<u64> {
    let run = node.terms.iter().rfind(|(first, _)| *first <= index);
    let term = run
        .filter(|_| index <= node.last_index)
        .map(|(_, term)| *term);
    term.or((index == node.snapshot.0).then_some(node.snapshot.1))
}
