//! Looks for one write in a node's session table and log.

use serde::{Deserialize, Serialize};
use tabraft::kv::session::WriteState;
use tabraft::kv::{Applied, Command, Outcome};
use tabraft::node::Node;
use tabraft::node::capacity::is_placeholder;

use super::WriteId;

/// What the tab asks a node.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Search {
    pub write: WriteId,
    /// Up to this index, the committed log neither contains the write nor gives it up.
    pub after: u64,
}

/// The place of an entry. Index and term identify an entry in all logs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Position {
    pub index: u64,
    pub term: u64,
}

/// What one node knows about the write.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Finding {
    /// The node has applied the write. See [`WriteOutcome::Committed`](super::WriteOutcome::Committed).
    Applied { index: u64, effect: Option<bool> },
    /// The node has applied its log up to `applied` without the write, and would still apply the write.
    NotYet {
        applied: Position,
        /// The first entry after `applied` that contains the write.
        copy: Option<Position>,
    },
    /// The node has applied its log up to `applied` without finding the write, and would now ignore it.
    GivenUp { applied: Position },
    /// The write was committed at this index, but too late to take effect.
    Ignored { index: u64 },
    /// The node no longer has what it would need to tell.
    Forgotten,
}

/// Whether an applied write changed anything.
pub fn has_effect(applied: Applied) -> bool {
    !matches!(
        applied.outcome,
        Outcome::Deleted { existed: false } | Outcome::Swapped(false)
    )
}

impl Search {
    pub fn run(self, node: &Node) -> Finding {
        let WriteId { session, seq } = self.write;
        let applied = Position {
            index: node.applied(),
            term: node.log().term_at(node.applied()).unwrap_or(0),
        };
        let not_yet = || Finding::NotYet {
            applied,
            copy: self.first_copy(node, applied.index + 1),
        };
        // A session's id is the index of the entry that opens it, so a node that is further behind doesn't know the session yet.
        if applied.index <= self.after || (self.write.has_session() && applied.index < session) {
            return not_yet();
        }
        let state = node.store().write_state(session, seq);
        match state {
            // The cluster was full, so a placeholder has taken the write's sequence number.
            WriteState::Applied(result) if matches!(result.outcome, Outcome::Refused(_)) => {
                return Finding::GivenUp { applied };
            }
            WriteState::Applied(result) => {
                return Finding::Applied {
                    index: result.index,
                    effect: Some(has_effect(result)),
                };
            }
            WriteState::Awaited => return not_yet(),
            // The session table has dropped the result, if there was one. Only the log can tell.
            WriteState::Ended | WriteState::NoSession => {}
        }
        if node.log().first() > self.after + 1 {
            return Finding::Forgotten;
        }
        let is_expired = self.write.has_session() && state == WriteState::NoSession;
        let mut is_given_up = false;
        for write in self.session_writes(node, self.after + 1) {
            let index = write.position.index;
            if index > applied.index {
                break;
            }
            is_given_up |= self.write.has_session() && write.answered_below > seq;
            if write.seq != seq {
                continue;
            }
            return if write.is_placeholder {
                Finding::GivenUp { applied }
            } else if is_given_up {
                Finding::Ignored { index }
            } else if is_expired {
                // The log doesn't show whether the session was dropped before or after this entry.
                Finding::Forgotten
            } else {
                Finding::Applied {
                    index,
                    effect: node.store().had_effect(index),
                }
            };
        }
        if self.write.has_session() {
            Finding::GivenUp { applied }
        } else {
            not_yet()
        }
    }

    fn first_copy(self, node: &Node, from: u64) -> Option<Position> {
        self.session_writes(node, from)
            .find(|write| write.seq == self.write.seq && !write.is_placeholder)
            .map(|write| write.position)
    }

    /// The entries from an index on that belong to the same session as the write.
    fn session_writes(self, node: &Node, from: u64) -> impl Iterator<Item = LoggedWrite> {
        let log = node.log();
        log.iter_from(from.max(log.first()))
            .filter_map(move |entry| match Command::decode(&entry.data)? {
                Command::Write {
                    session,
                    seq,
                    answered_below,
                    op,
                } if session == self.write.session => Some(LoggedWrite {
                    position: Position {
                        index: entry.index,
                        term: entry.term,
                    },
                    seq,
                    answered_below,
                    is_placeholder: is_placeholder(&op),
                }),
                _ => None,
            })
    }
}

struct LoggedWrite {
    position: Position,
    seq: u64,
    answered_below: u64,
    is_placeholder: bool,
}
