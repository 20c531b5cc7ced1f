//! Combines what the nodes have found into the outcome of a write.
//!
//! [`Follower`] has no clock and no network. Its user asks each of [`Follower::nodes`] for [`Follower::search`], passes the
//! answers to [`Follower::on_findings`], and repeats that while the outcome is open.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::search::{Finding, Position, Search};
use super::{Discarded, LogCopy, Missing, Whereabouts, WriteId, WriteOutcome};
use crate::{State, Status};

/// How often a write is given up at most. Each attempt is a call that the client retries until its timeout.
const GIVE_UPS_MAX: u8 = 5;

/// A tab can store one that hasn't asked any node yet, and use it after a reload.
#[derive(Clone, Serialize, Deserialize)]
pub struct Follower {
    write: WriteId,
    /// The members when the write was sent. Nodes that a restore creates later have another log, in which the same session id
    /// means something else.
    nodes: Vec<u64>,
    /// Those members that were up then, and so may have got the write without being asked about it since.
    reachable: Vec<u64>,
    /// The committed log doesn't contain the write up to this entry. The term is 0 if it isn't known.
    checked: Position,
    /// The last copy that each node has reported. The node may have replaced it since.
    #[serde(skip)]
    copies: BTreeMap<u64, Position>,
    #[serde(skip)]
    give_ups: u8,
}

impl Follower {
    /// `before` is a status from before the write was first sent.
    pub fn new(write: WriteId, before: &Status) -> Self {
        let is_up = |state| matches!(state, State::Running | State::Paused);
        let up = || {
            let nodes = before.nodes.iter();
            nodes.filter(|node| node.member && is_up(node.state))
        };
        Self {
            write,
            nodes: before.ids(|node| node.member),
            reachable: up().map(|node| node.id).collect(),
            checked: Position {
                index: up().map(|node| node.applied).max().unwrap_or(0),
                term: 0,
            },
            copies: BTreeMap::new(),
            give_ups: 0,
        }
    }

    /// The nodes to ask now.
    pub fn nodes(&self, status: &Status) -> Vec<u64> {
        status.ids(|node| {
            node.member && node.state == State::Running && self.nodes.contains(&node.id)
        })
    }

    pub fn search(&self) -> Search {
        Search {
            write: self.write,
            after: self.checked.index,
        }
    }

    /// Takes the answers to one round of questions, each with its node.
    pub fn on_findings(&mut self, status: &Status, findings: &[(u64, Finding)]) -> WriteOutcome {
        // A node that got the entry with a snapshot doesn't know its effect, but another may.
        let applied = findings.iter().filter_map(|(_, finding)| match *finding {
            Finding::Applied { index, effect } => Some((index, effect)),
            _ => None,
        });
        if let Some((index, effect)) = applied.min_by_key(|(_, effect)| effect.is_none()) {
            return WriteOutcome::Committed { index, effect };
        }
        let mut held = Vec::new();
        let mut is_given_up = false;
        for &(node, finding) in findings {
            let applied = match finding {
                Finding::Ignored { index } => {
                    return WriteOutcome::Discarded(Discarded::Ignored { index });
                }
                Finding::Applied { .. } | Finding::Forgotten => continue,
                Finding::GivenUp { applied } => {
                    is_given_up = true;
                    applied
                }
                Finding::NotYet { applied, copy } => {
                    if let Some(copy) = copy {
                        self.copies.insert(node, copy);
                        held.push((node, copy));
                    }
                    applied
                }
            };
            if applied.index >= self.checked.index {
                self.checked = applied;
            }
        }
        let replaced = self.replaced_copy();
        if is_given_up {
            return WriteOutcome::Discarded(
                replaced.map_or(Discarded::GivenUp, Discarded::Replaced),
            );
        }
        // A write without a session is sent only once, so it can't get a second entry.
        if let Some(copy) = replaced.filter(|_| !self.write.has_session()) {
            return WriteOutcome::Discarded(Discarded::Replaced(copy));
        }
        if findings
            .iter()
            .any(|(_, finding)| *finding == Finding::Forgotten)
        {
            return WriteOutcome::Unknown(Missing::Forgotten);
        }
        let members = status.ids(|node| node.member);
        if !members.is_empty() && !members.iter().any(|id| self.nodes.contains(id)) {
            return WriteOutcome::Unknown(Missing::Nodes);
        }
        let mut silent = members;
        silent.retain(|id| findings.iter().all(|(node, _)| node != id));
        WriteOutcome::Open(match replaced {
            _ if !held.is_empty() => Whereabouts::Held {
                is_only: silent.is_empty(),
                is_overruled: held.iter().all(|(_, copy)| self.is_overruled(*copy)),
                copies: held
                    .iter()
                    .map(|&(node, Position { index, .. })| LogCopy { node, index })
                    .collect(),
            },
            Some(copy) => Whereabouts::Replaced(copy),
            None => Whereabouts::NotFound { silent },
        })
    }

    /// The index up to which the committed log proves the outcome of the last round, if the write was committed or discarded.
    pub fn proven_at(&self, outcome: &WriteOutcome) -> Option<u64> {
        match *outcome {
            WriteOutcome::Committed { index, .. }
            | WriteOutcome::Discarded(Discarded::Ignored { index }) => Some(index),
            WriteOutcome::Discarded(_) => Some(self.checked.index),
            WriteOutcome::Open(_) | WriteOutcome::Unknown(_) => None,
        }
    }

    /// Whether to send [`WriteId::give_up`] now. Call this only while there is a leader. It counts as an attempt if it returns
    /// `true`.
    ///
    /// The request would carry `answered_below`. That cancels the write only once its own call and all earlier ones have ended.
    ///
    /// Giving up is always safe. But it adds an entry to the log, so it waits while any log may still commit the write: that is
    /// what the visitor wants to watch.
    pub fn should_give_up(&mut self, outcome: &WriteOutcome, answered_below: u64) -> bool {
        let is_in_no_log = match outcome {
            WriteOutcome::Open(Whereabouts::Replaced(_)) => true,
            WriteOutcome::Open(Whereabouts::NotFound { silent }) => {
                let may_have_it = |id| self.reachable.contains(id) || self.copies.contains_key(id);
                !silent.iter().any(may_have_it)
            }
            _ => false,
        };
        let should =
            is_in_no_log && answered_below > self.write.seq && self.give_ups < GIVE_UPS_MAX;
        self.give_ups += u8::from(should);
        should
    }

    /// Whether the committed log rules out this entry: the log has another entry at its index, or a later term before that index.
    fn is_overruled(&self, copy: Position) -> bool {
        self.checked.index >= copy.index || self.checked.term > copy.term
    }

    /// The earliest of the copies, if there is any and all of them are overruled.
    fn replaced_copy(&self) -> Option<LogCopy> {
        let (&node, first) = self.copies.iter().min_by_key(|(_, copy)| copy.index)?;
        let are_all_overruled = self.copies.values().all(|copy| self.is_overruled(*copy));
        are_all_overruled.then_some(LogCopy {
            node,
            index: first.index,
        })
    }
}
