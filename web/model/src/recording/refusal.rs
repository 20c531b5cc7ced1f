//! Says why a node refuses a request, and which rule that is.

use tabraft::node::{Reason, Refused};
use tabraft::wire::RaftKind;

/// "Node 5 refused node 3's AppendEntries of term 4: it has no entry at index 3."
pub fn sentence(node: u64, refused: &Refused) -> String {
    let request = match refused.kind {
        RaftKind::RequestVote => "RequestVote of",
        RaftKind::RequestPreVote => "pre-vote for",
        RaftKind::Heartbeat => "heartbeat of",
        _ => "AppendEntries of",
    };
    format!(
        "Node {node} {}d node {}'s {request} term {}: {}.",
        verb(refused),
        refused.from,
        refused.term,
        reason(node, refused)
    )
}

pub fn verb(refused: &Refused) -> &'static str {
    match refused.reason {
        Reason::LeaderIsAlive(_) | Reason::NoLog => "ignore",
        _ => "refuse",
    }
}

/// "it has no entry at index 3".
pub fn reason(node: u64, refused: &Refused) -> String {
    let &Refused {
        index, log_term, ..
    } = refused;
    match refused.reason {
        Reason::LaterTerm(term) => format!("it is already in term {term}"),
        Reason::VotedFor(id) if id == node => "it has voted for itself".to_owned(),
        Reason::VotedFor(id) => format!("it has voted for node {id}"),
        Reason::TermHasLeader(id) => {
            format!("node {id} has already won that term")
        }
        Reason::LeaderIsAlive(id) if id == node => "it still leads".to_owned(),
        Reason::LeaderIsAlive(id) => format!("it had just heard from node {id}, its leader"),
        Reason::NewerLog { term, .. } if term > log_term => {
            format!("its log is more up-to-date (last term {term} against {log_term})")
        }
        Reason::NewerLog { index: last, .. } => {
            format!("its log is more up-to-date (last index {last} against {index})")
        }
        Reason::MissingEntry => format!("it has no entry at index {index}"),
        Reason::OtherTerm(term) => {
            format!("its entry at index {index} is of term {term}, not {log_term}")
        }
        Reason::NoLog => "it is new, and has no log yet".to_owned(),
    }
}

/// Where the rule is written.
pub fn source(refused: &Refused) -> &'static str {
    match (refused.kind, refused.reason) {
        (_, Reason::LeaderIsAlive(_)) => {
            "Not in figure 2. The end of section 6 adds this rule, against disruptive servers."
        }
        (_, Reason::NoLog | Reason::TermHasLeader(_)) => "Not in figure 2.",
        (RaftKind::RequestPreVote, _) => "Pre-vote is not in the paper: Raft thesis, section 9.6.",
        (RaftKind::RequestVote, Reason::LaterTerm(_)) => "Figure 2, RequestVote, rule 1.",
        (RaftKind::RequestVote, _) => "Figure 2, RequestVote, rule 2.",
        (_, Reason::LaterTerm(_)) => "Figure 2, AppendEntries, rule 1.",
        _ => "Figure 2, AppendEntries, rule 2.",
    }
}

/// The index in the refusing node's log that decided, if any.
pub fn deciding_index(refused: &Refused) -> Option<u64> {
    match refused.reason {
        Reason::NewerLog { index, .. } => Some(index),
        Reason::MissingEntry | Reason::OtherTerm(_) => Some(refused.index),
        _ => None,
    }
}
