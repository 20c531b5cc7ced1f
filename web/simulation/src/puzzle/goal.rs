//! What wins a puzzle. Unlike the simulator's checks, a goal waits until anybody can see the harm.

use std::collections::BTreeMap;

use tabraft::kv::Op;
use tabraft::node::Node;
use tabraft::node::entry::{Content, Slot};

use model::lessons::puzzle::Outcome;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Goal {
    Commit,
    TwoLeaders,
    LostWrite,
    StaleRead,
    Disagreement,
}

/// What has been promised and answered so far.
#[derive(Debug, Default, Hash)]
pub struct Evidence {
    /// The committed writes, by index.
    pub writes: BTreeMap<u64, Write>,
    /// For each read, the values that had been overwritten when it began.
    pub reads: Vec<Vec<String>>,
    /// The node that has answered with one of these, and the value.
    pub stale: Option<(u64, String)>,
}

#[derive(Debug, Hash)]
pub struct Write {
    term: u64,
    committed_in: u64,
    pub value: String,
}

impl Evidence {
    pub fn add_commits(&mut self, node: &Node) {
        for index in 2..=node.commit() {
            if let Some((term, value)) = node.log().term_at(index).zip(value_at(node, index)) {
                self.writes.entry(index).or_insert_with(|| Write {
                    term,
                    committed_in: node.term(),
                    value,
                });
            }
        }
    }
}

impl Goal {
    pub fn text(self) -> &'static str {
        match self {
            Self::Commit => "Elect a leader, and commit a write.",
            Self::TwoLeaders => "Get two leaders at once, in the same term.",
            Self::LostWrite => "Commit a write, and make the cluster lose it.",
            Self::StaleRead => "Make a read return an old value.",
            Self::Disagreement => "Make two nodes commit different entries at one index.",
        }
    }

    /// Says how the goal is reached, if it is.
    pub fn reached(self, nodes: &[&Node], evidence: &Evidence) -> Option<Outcome> {
        let mut pairs = nodes
            .iter()
            .flat_map(|a| nodes.iter().map(move |b| (a, b)))
            .filter(|(a, b)| a.id() < b.id());
        match self {
            Self::Commit => evidence.writes.iter().next().map(|(index, write)| Outcome {
                headline: format!("x = {} is committed.", write.value),
                entry: Some((*index, write.term)),
                ..Outcome::default()
            }),
            Self::TwoLeaders => pairs
                .find(|(a, b)| a.is_leader() && b.is_leader() && a.term() == b.term())
                .map(|(a, b)| Outcome {
                    headline: format!(
                        "Nodes {} and {} both lead term {}.",
                        a.id(),
                        b.id(),
                        a.term()
                    ),
                    detail: "Each has the votes of a majority, and would accept writes.".to_owned(),
                    nodes: [a, b]
                        .map(|node| (node.id(), format!("leads term {}", node.term())))
                        .into(),
                    entry: None,
                }),
            Self::LostWrite => nodes.iter().find_map(|node| lost_write(node, evidence)),
            Self::StaleRead => evidence.stale.as_ref().map(|(id, value)| Outcome {
                headline: "The read returned an old value.".to_owned(),
                detail: format!(
                    "Node {id} answered x = {value}, although a newer value was committed."
                ),
                nodes: vec![(*id, format!("answered x = {value}"))],
                entry: None,
            }),
            Self::Disagreement => pairs.find_map(|(a, b)| disagreement([a, b])),
        }
    }
}

/// The value that this entry puts.
pub fn value_at(node: &Node, index: u64) -> Option<String> {
    match node.slot(index) {
        Slot::Entry {
            content:
                Content::Write {
                    op: Op::Put { value, .. },
                    ..
                },
            ..
        } => Some(String::from_utf8_lossy(&value).into_owned()),
        _ => None,
    }
}

/// The logs of a puzzle have only puts and no-ops.
pub fn entry_words(node: &Node, index: u64) -> String {
    value_at(node, index).map_or("no-op".to_owned(), |value| format!("x = {value}"))
}

fn disagreement(pair @ [a, b]: [&Node; 2]) -> Option<Outcome> {
    let index = (2..=a.commit().min(b.commit()))
        .find(|index| a.log().term_at(*index) != b.log().term_at(*index))?;
    let terms = [a.log().term_at(index)?, b.log().term_at(index)?];
    Some(Outcome {
        headline: format!("Nodes {} and {} disagree at index {index}.", a.id(), b.id()),
        detail: format!(
            "One has committed an entry of term {} there, and the other one of term {}.",
            terms[0], terms[1]
        ),
        nodes: pair
            .map(|node| (node.id(), format!("committed {}", entry_words(node, index))))
            .into(),
        entry: Some((index, terms[0].min(terms[1]))),
    })
}

pub fn has_committed_in_own_term(node: &Node) -> bool {
    node.log().term_at(node.commit()) == Some(node.term())
}

/// A write is lost when a later leader has committed a log that has no room for it.
fn lost_write(node: &Node, evidence: &Evidence) -> Option<Outcome> {
    let is_lost = |(index, write): &(&u64, &Write)| {
        node.is_leader()
            && node.term() > write.committed_in
            && node.log().term_at(**index) != Some(write.term)
            && (has_committed_in_own_term(node) || node.commit() >= **index)
    };
    let (index, write) = evidence.writes.iter().find(is_lost)?;
    let (id, value) = (node.id(), &write.value);
    Some(Outcome {
        headline: format!("x = {value} is lost."),
        detail: format!(
            "It was committed at index {index}. But node {id} leads now, and has committed a log without it."
        ),
        nodes: vec![(id, format!("lacks x = {value}"))],
        entry: Some((*index, write.term)),
    })
}
