//! What one node has reported about itself. No other node's state changes it.

use std::collections::BTreeMap;

use crate::history::commands::KnownCommands;
use crate::map::strip::quoted;
use crate::nodes::look::Look;
use crate::text::figures::{count, grouped};
use crate::text::node_names::{nodes, with_verb};
use model::recording::command::Command;
use model::recording::point::Ending;
use model::{NodeStatus, State};

/// How many entries are shown.
const ENTRIES: u64 = 4;

#[derive(Clone, Debug, PartialEq)]
pub struct OwnState {
    pub look: Look,
    pub word: &'static str,
    pub sentence: String,
    /// 0 if it isn't known.
    pub term: u64,
    /// The pair that was written last.
    pub last_pair: Option<String>,
    /// Its other data, or why none is shown.
    pub other_data: String,
    /// The end of its log.
    pub entries: Vec<Entry>,
    /// What its disk has of the log.
    pub stored: String,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    pub index: u64,
    pub term: u64,
    pub is_committed: bool,
    pub command: Option<Command>,
}

/// What the page knows about the node's worker.
#[derive(Clone, Copy)]
pub struct Host {
    pub is_starting: bool,
    /// Whether the cluster has no such node.
    pub is_unknown: bool,
    pub is_wiped: bool,
    pub ending: Ending,
}

impl OwnState {
    pub fn new(node: &NodeStatus, host: Host, commands: &KnownCommands) -> Self {
        let look = match node.state {
            _ if host.is_unknown => {
                return Self::absent(
                    Look::Removed,
                    "no member",
                    format!("The cluster has no node {}.", node.id),
                );
            }
            _ if node.removed && !node.here => {
                return Self::absent(
                    Look::Removed,
                    "removed",
                    "It is no longer a member.".to_owned(),
                );
            }
            _ if host.is_starting && !node.here || node.is_hosted() && node.epoch == 0 => {
                let sentence = if node.problem.is_empty() {
                    "Reads its disk."
                } else {
                    &node.problem
                };
                return Self::absent(Look::Starting, "starting", sentence.to_owned());
            }
            _ if node.is_hosted() && !node.here => {
                return Self::absent(
                    Look::Unknown,
                    "moved",
                    format!("It runs in tab {} now.", node.tab),
                );
            }
            State::Running => Look::from_role(node.role),
            State::Paused => Look::Paused,
            State::Stopped => Look::Stopped,
            State::Failed => Look::Failed,
        };
        let word = match (look, host.ending) {
            (Look::Stopped, Ending::Crashed | Ending::TabClosed) => "crashed",
            (Look::Stopped, Ending::Unknown) => "down",
            (Look::Precandidate, _) => "pre-vote",
            _ => look.word(),
        };
        if host.is_wiped && !node.is_hosted() {
            return Self::absent(look, word, "Its disk is wiped.".to_owned());
        }
        if node.has_lost_its_disk() {
            return Self::absent(look, word, node.problem.clone());
        }
        let (last_pair, other_data) = data(node);
        let (entries, stored) = log(node, commands);
        Self {
            look,
            word,
            sentence: sentence(node, look),
            term: node.term,
            last_pair,
            other_data,
            entries,
            stored,
        }
    }

    fn absent(look: Look, word: &'static str, sentence: String) -> Self {
        Self {
            look,
            word,
            sentence,
            term: 0,
            last_pair: None,
            other_data: String::new(),
            entries: Vec::new(),
            stored: String::new(),
        }
    }
}

fn sentence(node: &NodeStatus, look: Look) -> String {
    match look {
        Look::Leader => followers(node),
        Look::Candidate => "Asks the others for their votes.".to_owned(),
        Look::Precandidate => "Knows no leader, and asks who would vote for it.".to_owned(),
        Look::Paused => "It is frozen, and keeps its memory.".to_owned(),
        Look::Stopped => "Its disk is kept.".to_owned(),
        Look::Failed => node.problem.clone(),
        _ if node.leader == 0 => "Knows no leader.".to_owned(),
        _ => format!("Follows node {}.", node.leader),
    }
}

/// A leader's match indexes, the highest first.
fn followers(leader: &NodeStatus) -> String {
    let mut by_match = BTreeMap::<u64, Vec<u64>>::new();
    for progress in leader
        .progress
        .iter()
        .filter(|progress| progress.id != leader.id)
    {
        by_match
            .entry(progress.matched)
            .or_default()
            .push(progress.id);
    }
    let sentences = by_match.iter().rev().map(|(matched, ids)| match matched {
        0 => format!(
            "This leader doesn't know yet which entries {} {}.",
            nodes(ids),
            if ids.len() == 1 { "has" } else { "have" }
        ),
        _ => format!(
            "{} entry {}.",
            with_verb(ids, "has", "have"),
            grouped(*matched)
        ),
    });
    Vec::from_iter(sentences).join(" ")
}

fn data(node: &NodeStatus) -> (Option<String>, String) {
    let preview = match &node.preview {
        _ if !node.is_hosted() => return (None, "memory is lost".to_owned()),
        None => return (None, String::new()),
        Some(preview) if preview.keys == 0 => return (None, "no keys".to_owned()),
        Some(preview) => preview,
    };
    let mut pairs = preview
        .pairs
        .iter()
        .map(|(key, value)| format!("{} = {}", quoted(key), quoted(value)));
    let (last, more) = (
        pairs.next(),
        preview.keys.saturating_sub(preview.pairs.len() as u64),
    );
    let others = pairs.chain((more > 0).then(|| count(more, "more key", "more keys")));
    (last, Vec::from_iter(others).join(", "))
}

fn log(node: &NodeStatus, commands: &KnownCommands) -> (Vec<Entry>, String) {
    let stored = node.last_index.saturating_sub(node.as_of.unstored);
    let last = if node.is_hosted() {
        node.last_index
    } else {
        stored
    };
    let entry = |index| {
        Some(Entry {
            index,
            term: node.term_at(index)?,
            is_committed: index <= node.commit,
            command: commands.get(node, index),
        })
    };
    let entries = Vec::from_iter((last.saturating_sub(ENTRIES - 1)..=last).filter_map(entry));
    let words = match stored {
        0 => String::new(),
        _ if entries.is_empty() => format!("in a snapshot up to {}", grouped(node.snapshot_index)),
        _ if node.is_hosted() => format!("on disk up to {}", grouped(stored)),
        _ => format!("on disk up to {} at its last report", grouped(stored)),
    };
    (entries, words)
}
