//! What one node has reported about itself. No other node's state changes it.

use std::collections::BTreeMap;

use super::step_down::StepDown;
use crate::history::commands::KnownCommands;
use crate::map::strip::quoted;
use crate::nodes::look::Look;
use crate::text::figures::{count, grouped};
use crate::text::node_names::with_verb;
use model::recording::command::Command;
use model::recording::point::Ending;
use model::{NodeStatus, Role, State};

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
pub struct WorkerState {
    pub is_starting: bool,
    /// Whether the cluster has no such node.
    pub is_unknown: bool,
    pub is_wiped: bool,
    pub ending: Ending,
    /// Why the node has stopped leading its current term, if that is known.
    pub step_down: Option<StepDown>,
}

impl OwnState {
    pub fn new(node: &NodeStatus, host: WorkerState, commands: &KnownCommands) -> Self {
        let look = match node.state {
            _ if host.is_unknown => {
                return Self::absent(
                    Look::Removed,
                    "unknown",
                    format!("The cluster has no node {}.", node.id),
                );
            }
            _ if node.removed && !node.here => {
                return Self::absent(
                    Look::Removed,
                    "removed",
                    format!("Node {} is no longer a member of the cluster.", node.id),
                );
            }
            _ if host.is_starting && !node.here || node.is_hosted() && node.epoch == 0 => {
                let sentence = if node.problem.is_empty() {
                    format!("Node {} is reading its data from its disk.", node.id)
                } else {
                    node.problem.clone()
                };
                return Self::absent(Look::Starting, "starting", sentence);
            }
            _ if node.is_hosted() && !node.here => {
                return Self::absent(
                    Look::Unknown,
                    "moved",
                    format!("Node {} runs in tab {} now.", node.id, node.tab),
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
            return Self::absent(look, word, format!("Node {}'s disk is wiped.", node.id));
        }
        if node.has_lost_its_disk() {
            return Self::absent(look, word, node.problem.clone());
        }
        let (last_pair, other_data) = data(node);
        let (entries, stored) = log(node, commands);
        Self {
            look,
            word,
            sentence: sentence(node, look, host.step_down),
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

fn sentence(node: &NodeStatus, look: Look, step_down: Option<StepDown>) -> String {
    let predicate = match (look, step_down) {
        (Look::Leader, _) => return followers(node),
        (Look::Failed, _) => return node.problem.clone(),
        (Look::Paused, _) if node.role == Role::Leader => {
            "is frozen, and still believes that it leads."
        }
        (Look::Paused, _) => "is frozen, and keeps its memory.",
        (Look::Stopped, _) => "has lost its memory, but its disk is kept.",
        (_, Some(StepDown::NoMajority)) => {
            "stepped down as leader, because no majority answered it."
        }
        (_, Some(StepDown::Frozen)) => {
            "stepped down as leader, because it was frozen for too long."
        }
        (Look::Candidate, _) => "asks the other nodes to elect it.",
        (Look::Precandidate, _) => "knows no leader, and is looking for votes.",
        _ if node.leader == 0 => "knows no leader.",
        _ => &format!("follows the leader, node {}.", node.leader),
    };
    format!("Node {} {predicate}", node.id)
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
            "{} confirmed any entry to this leader yet.",
            with_verb(ids, "hasn't", "haven't")
        ),
        _ => format!(
            "{} the log up to entry {}.",
            with_verb(ids, "has", "have"),
            grouped(*matched)
        ),
    });
    Vec::from_iter(sentences).join(" ")
}

fn data(node: &NodeStatus) -> (Option<String>, String) {
    let preview = match &node.preview {
        _ if !node.is_hosted() => return (None, "none until it restarts".to_owned()),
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
        _ if entries.is_empty() => {
            format!("in a snapshot up to entry {}", grouped(node.snapshot_index))
        }
        _ if node.is_hosted() => format!("on disk up to entry {}", grouped(stored)),
        _ => format!("last reported on disk: entry {}", grouped(stored)),
    };
    (entries, words)
}
