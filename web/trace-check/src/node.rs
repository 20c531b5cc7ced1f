//! What is known of a node at a line.

use super::Place;
use super::log::{Entry, Log};

/// The last known state of a node. What the trace hasn't said yet is `None`.
#[derive(Clone, Debug, Default)]
pub struct Node {
    pub name: String,
    pub role: Option<Role>,
    pub term: Option<u64>,
    pub vote: Option<Vote>,
    pub log: Option<Log>,
    /// The index of its last entry. Known without the entries if the program writes only that.
    pub last: Option<u64>,
    pub commit: Option<u64>,
    pub applied: Option<u64>,
    pub voters: Option<Vec<String>>,
    /// Its latest line.
    pub place: Place,
}

impl Node {
    pub(super) fn entry(&self, index: u64) -> Option<Entry> {
        self.log.as_ref()?.at(index).copied()
    }
}

/// What a line said, besides the state of its node.
#[derive(Clone, Debug, PartialEq)]
pub struct Told {
    /// Which of the nodes it was about.
    pub node: usize,
    pub place: Place,
    /// In milliseconds.
    pub time_ms: Option<f64>,
    pub event: Option<String>,
    pub message: Option<Message>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Follower,
    PreCandidate,
    Candidate,
    Leader,
    Learner,
    /// It doesn't run. Some programs still print the state of such nodes.
    Down,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Vote {
    Nobody,
    Node(String),
}

/// A message between two nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Message {
    pub from: Option<String>,
    pub to: Option<String>,
    /// What it is, in the program's words.
    pub kind: String,
    pub fate: Fate,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Fate {
    #[default]
    Sent,
    Received,
    Lost,
}

/// What a call between two nodes asks, and how it was answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Call {
    pub kind: CallKind,
    pub term: u64,
    /// The first and the last entry that it carries, as the program counts.
    pub entries: Option<(i64, i64)>,
    /// For a line about the reply, whether that agrees.
    pub agrees: Option<bool>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallKind {
    PreVote,
    Vote,
    Append,
    Snapshot,
}

/// "Node 1".
pub(super) fn named(name: &str) -> String {
    match name
        .get(..4)
        .is_some_and(|prefix| prefix.eq_ignore_ascii_case("node"))
    {
        true => name.to_owned(),
        false => format!("node {name}"),
    }
}
