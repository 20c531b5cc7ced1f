//! The last [`election`] or [`write`](mod@write) in slow motion, as a list of [`Scene`]s.

pub mod election;
pub mod write;

use std::collections::BTreeMap;
use std::sync::Arc;

use model::{Role, State, Status};

/// How long each scene is shown, and how much longer for each letter that people read.
const SCENE_MS: u64 = 1_400;
const LETTER_MS: u64 = 25;

/// A moment of an election or of a write, which takes only milliseconds.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scene {
    /// Unix milliseconds.
    pub at_ms: f64,
    /// Milliseconds since the election or the write began.
    pub after_ms: f64,
    pub words: String,
    /// The cluster as it was.
    pub status: Arc<Status>,
    /// When the keys were read that belong to it. They are read only after a write.
    pub keys_ms: f64,
    /// What is known of the nodes in an election. It is part of `status`, too.
    pub nodes: BTreeMap<u64, NodeThen>,
    /// The number of voters.
    pub voters: usize,
    /// Whose votes each candidate has got.
    pub votes: BTreeMap<u64, Vec<u64>>,
    /// How far the entry of a write has come at each node.
    pub entry: BTreeMap<u64, EntryState>,
    /// How many voters have it on their disks.
    pub copies: usize,
    pub messages: Vec<Message>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryState {
    Missing,
    InMemory,
    Stored,
    Committed,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct NodeThen {
    pub state: State,
    /// Whether it has crashed, if it is stopped.
    pub has_crashed: bool,
    pub role: Role,
    pub term: u64,
    /// The candidate that it voted for in this term, or 0.
    pub vote: u64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Message {
    pub from: u64,
    pub to: u64,
    pub says: Says,
    pub lost: bool,
}

/// What a message says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Says {
    /// It asks for a vote.
    AsksForVote,
    Votes,
    Refuses,
    /// It has a new entry.
    Entry,
    /// The entry was stored.
    Stored,
    /// The entry is committed.
    Committed,
}

impl Says {
    /// What the map writes on the message.
    pub fn word(self) -> &'static str {
        match self {
            Self::AsksForVote => "vote?",
            Self::Votes => "yes",
            Self::Refuses => "no",
            Self::Entry => "entry",
            Self::Stored => "stored",
            Self::Committed => "counts",
        }
    }

    /// The same in one character.
    pub fn sign(self) -> &'static str {
        match self {
            Self::AsksForVote => "?",
            Self::Refuses => "✕",
            Self::Entry => "+",
            Self::Votes | Self::Stored | Self::Committed => "✓",
        }
    }
}

impl Scene {
    /// How long people need to see and read it.
    pub fn read_ms(&self) -> u64 {
        SCENE_MS + LETTER_MS * self.words.len() as u64
    }

    /// Whether a node had crashed. `None` if the scene doesn't know.
    pub fn has_crashed(&self, id: u64) -> Option<bool> {
        self.nodes.get(&id).map(|node| node.has_crashed)
    }

    /// Adds what is known of the nodes to their status before.
    fn complete(&mut self, before: &Status) {
        let mut status = before.clone();
        for node in &mut status.nodes {
            if let Some(then) = self.nodes.get(&node.id) {
                (node.state, node.role) = (then.state, then.role);
                (node.term, node.vote) = (then.term, then.vote);
            }
        }
        let leads = |node: &&NodeThen| node.role == Role::Leader && node.state == State::Running;
        let leader = self.nodes.iter().filter(|(_, node)| leads(node));
        let leader = leader.max_by_key(|(_, node)| node.term);
        let (leader, led) = leader.map_or((0, 0), |(id, node)| (*id, node.term));
        for node in &mut status.nodes {
            node.leader = if node.term == led { leader } else { 0 };
        }
        status.leader = leader;
        status.term = status.nodes.iter().map(|node| node.term).max().unwrap_or(0);
        (self.status, self.keys_ms) = (Arc::new(status), self.at_ms);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::NodeStatus;

    #[test]
    fn a_leader_that_has_crashed_no_longer_leads() {
        let before = Status {
            nodes: vec![NodeStatus::unknown(1), NodeStatus::unknown(2)],
            ..Status::default()
        };
        let mut scene = Scene::default();
        let mut leader = |state| {
            let then = NodeThen {
                state,
                has_crashed: state == State::Stopped,
                role: Role::Leader,
                term: 5,
                vote: 1,
            };
            scene.nodes.insert(1, then);
            scene.complete(&before);
            let status = &scene.status;
            (status.leader, status.nodes[0].state, scene.has_crashed(1))
        };
        assert_eq!(leader(State::Running), (1, State::Running, Some(false)));
        assert_eq!(leader(State::Stopped), (0, State::Stopped, Some(true)));
    }
}
