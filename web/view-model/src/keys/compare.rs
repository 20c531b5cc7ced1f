//! Finds where nodes differ. Pure functions turn the statuses and rows that were read from
//! nodes into marks and a sentence.
//!
//! A digest covers everything that a node has applied, so nodes with equal digests hold the
//! same data. A node that has applied less is behind, which is normal. A node that has
//! applied equally much but has another digest has diverged, which must never happen.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use tabraft::kv::page::Page;

use super::cells::pair;
use super::sentences;
use crate::history::readings::{Pair, ROWS_MAX};
use model::{NodeStatus, State};

/// For each node id, how far the node has applied, and the digest at that index.
pub type Versions = BTreeMap<u64, (u64, String)>;

/// The first keys with a prefix as one node has them, in byte order.
#[derive(Debug, Default)]
pub struct Held {
    rows: Vec<Row>,
    /// Whether there are more.
    more: bool,
}

#[derive(Debug)]
struct Row {
    key: Bytes,
    /// Hash of the whole value, because long values are shown shortened.
    value_hash: u64,
    shown: Arc<Pair>,
}

impl Held {
    /// The page must have the hashes of its values.
    pub fn new(page: &Page) -> Self {
        let rows = page.rows.iter().map(|row| Row {
            key: row.key.clone(),
            value_hash: row.hash,
            shown: pair(row),
        });
        Self {
            rows: rows.collect(),
            more: page.has_more,
        }
    }

    fn get(&self, key: &[u8]) -> Option<&Row> {
        let at = self.rows.binary_search_by(|row| row.key[..].cmp(key));
        at.ok().map(|at| &self.rows[at])
    }

    /// Whether these rows would include the key if the node had it.
    fn covers(&self, key: &[u8]) -> bool {
        !self.more || self.rows.last().is_some_and(|last| key <= &last.key[..])
    }
}

/// How a node compares to the one in the table.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Stand {
    Same,
    /// It was somewhere else a moment ago, or is about to be.
    Moving,
    /// By this many entries.
    Behind(u64),
    Ahead(u64),
    /// It has applied as much as another node, but has a different digest.
    Diverged,
}

impl Stand {
    /// Whether it is known to be at another index, or to have diverged.
    pub fn differs(self) -> bool {
        !matches!(self, Self::Same | Self::Moving)
    }
}

/// A node that is compared with the one in the table.
#[derive(Clone, Debug, PartialEq)]
pub struct Other {
    pub id: u64,
    pub paused: bool,
    pub stand: Stand,
    pub digest: String,
}

/// How all other nodes compare to the one in the table.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Stands {
    pub others: Vec<Other>,
    /// Nodes that aren't running.
    pub away: Vec<u64>,
    /// Total number of keys in the node that is shown.
    pub keys: u64,
}

impl Stands {
    /// Compares the members to `reference` or, if that isn't running, to the one that has applied
    /// most. `before` holds the nodes that differed at the last look: one that hasn't moved
    /// since then really is behind or ahead, while the others may just be moving. If `before` is
    /// `None`, no node counts as moving. Returns `None` until a member has reported something.
    pub fn new(nodes: &[NodeStatus], reference: u64, before: Option<&Versions>) -> Option<Self> {
        let is_away = |n: &&NodeStatus| !matches!(n.state, State::Running | State::Paused);
        let (away, here): (Vec<_>, Vec<_>) = nodes.iter().filter(|n| n.member).partition(is_away);
        let shown = here.iter().find(|n| n.id == reference);
        let shown = *shown.or_else(|| here.iter().max_by_key(|n| n.applied))?;
        if shown.digest.is_empty() {
            return None;
        }
        let stands_still = |n: &NodeStatus| match before {
            Some(before) => n.state == State::Paused || before.get(&n.id) == Some(&version(n)),
            None => true,
        };
        let others = here.iter().filter(|n| n.id != shown.id).map(|n| {
            let contradicts = |other: &&&NodeStatus| {
                let told = !other.digest.is_empty() && !n.digest.is_empty();
                told && other.applied == n.applied && other.digest != n.digest
            };
            let stand = if n.digest == shown.digest {
                Stand::Same
            } else if !stands_still(n) {
                Stand::Moving
            } else if here.iter().any(|other| contradicts(&other)) {
                Stand::Diverged
            } else if n.applied < shown.applied {
                Stand::Behind(shown.applied - n.applied)
            } else {
                Stand::Ahead(n.applied - shown.applied)
            };
            Other {
                id: n.id,
                paused: n.state == State::Paused,
                stand,
                digest: n.digest.clone(),
            }
        });
        Some(Self {
            others: others.collect(),
            away: away.iter().map(|n| n.id).collect(),
            keys: shown.keys,
        })
    }

    /// Whether nodes have diverged.
    pub fn alarm(&self) -> bool {
        self.others
            .iter()
            .any(|other| other.stand == Stand::Diverged)
    }

    /// The nodes that differ now, to pass as `before` next time.
    pub fn versions(&self, nodes: &[NodeStatus]) -> Versions {
        let differs = |n: &&NodeStatus| {
            let mut others = self.others.iter();
            others.any(|other| other.id == n.id && other.stand != Stand::Same)
        };
        let differing = nodes.iter().filter(differs);
        differing.map(|n| (n.id, version(n))).collect()
    }
}

fn version(node: &NodeStatus) -> (u64, String) {
    (node.applied, node.digest.clone())
}

/// How a key in one node differs from the one in the table.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Difference {
    Older,
    Newer,
    /// The node has diverged, so neither value is the older one.
    Another,
    NotThere,
    /// It has a key that the node in the table doesn't have, or has deleted.
    StillThere,
    There,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    pub node: u64,
    pub difference: Difference,
    /// The value in that node, as it is shown.
    pub value: Option<String>,
}

/// A row of the table, and the nodes that differ there.
#[derive(Clone, Debug, PartialEq)]
pub struct Marked {
    pub pair: Arc<Pair>,
    /// Whether the node in the table has this key.
    pub there: bool,
    /// Whether all others are known to have the same value.
    pub same: bool,
    pub marks: Vec<Mark>,
}

impl Marked {
    /// A row without any comparison.
    pub fn plain(pair: Arc<Pair>) -> Self {
        Self {
            pair,
            there: true,
            same: false,
            marks: Vec::new(),
        }
    }
}

/// The result of a comparison.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Compared {
    pub sentence: String,
    /// Whether nodes have diverged.
    pub alarm: bool,
    /// `None` if there are no rows to compare with.
    pub rows: Option<Vec<Marked>>,
}

/// Compares `shown`, the rows in the table, with the known rows of other nodes, by digest.
/// `settled` means that nothing has been applied since `shown` was read.
pub fn compare(
    stands: &Stands,
    shown: Option<&Held>,
    known: &BTreeMap<String, Arc<Held>>,
    settled: bool,
) -> Compared {
    let held = |other: &Other| known.get(&other.digest).map(|held| &**held);
    let others = stands.others.iter();
    let different: Vec<_> = others.filter(|other| other.stand.differs()).collect();
    let read: Vec<_> = different
        .iter()
        .filter_map(|other| Some((*other, held(other)?)))
        .collect();
    // A row is the same everywhere only if the rows of all nodes are known.
    let all_known = settled
        && read.len() == different.len()
        && stands
            .others
            .iter()
            .all(|other| other.stand != Stand::Moving);
    let rows = shown.map(|shown| mark(shown, &read, all_known));
    let counted = rows.as_ref().map(|rows| {
        let of = |id| {
            let differs = |row: &&Marked| row.marks.iter().any(|mark| mark.node == id);
            rows.iter().filter(differs).count()
        };
        let counts = read
            .iter()
            .map(|(other, _)| (other.id, of(other.id)))
            .collect();
        sentences::Counted {
            differ: counts,
            rows: rows.len(),
            first: shown.is_some_and(|rows| rows.more),
        }
    });
    Compared {
        sentence: sentences::sentence(stands, counted.as_ref()),
        alarm: stands.alarm(),
        rows,
    }
}

/// The rows of `shown` and those that only other nodes have, in key order.
fn mark(shown: &Held, others: &[(&Other, &Held)], all_known: bool) -> Vec<Marked> {
    let mut all: BTreeMap<&[u8], (Arc<Pair>, bool)> = BTreeMap::new();
    for (_, held) in others {
        for row in held.rows.iter().filter(|row| shown.covers(&row.key)) {
            let blank = || Pair {
                key: row.shown.key.clone(),
                value: String::new(),
            };
            all.entry(&row.key)
                .or_insert_with(|| (Arc::new(blank()), false));
        }
    }
    for row in &shown.rows {
        all.insert(&row.key, (row.shown.clone(), true));
    }
    let marked = all.into_iter().map(|(key, (pair, there))| {
        let ours = shown.get(key);
        let marks = others.iter().filter_map(|(other, held)| {
            let theirs = held.get(key);
            Some(Mark {
                node: other.id,
                difference: difference(other.stand, ours, theirs, held.covers(key))?,
                value: theirs.map(|row| row.shown.value.clone()),
            })
        });
        let marks: Vec<_> = marks.collect();
        let covered = others.iter().all(|(_, held)| held.covers(key));
        Marked {
            pair,
            there,
            same: all_known && covered && marks.is_empty(),
            marks,
        }
    });
    marked.take(ROWS_MAX).collect()
}

fn difference(
    stand: Stand,
    ours: Option<&Row>,
    theirs: Option<&Row>,
    covered: bool,
) -> Option<Difference> {
    match (ours, theirs) {
        (Some(ours), Some(theirs)) if ours.value_hash == theirs.value_hash => None,
        (Some(_), Some(_)) => Some(match stand {
            Stand::Behind(_) => Difference::Older,
            Stand::Ahead(_) => Difference::Newer,
            Stand::Same | Stand::Moving | Stand::Diverged => Difference::Another,
        }),
        (Some(_), None) => covered.then_some(Difference::NotThere),
        (None, Some(_)) => Some(match stand {
            Stand::Behind(_) => Difference::StillThere,
            _ => Difference::There,
        }),
        (None, None) => None,
    }
}

#[cfg(test)]
mod tests;
