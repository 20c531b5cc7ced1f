//! Requests, answers and memberships in words, for transcripts and for the verdicts of checks.

use crate::client::Error;
use crate::kv::{Applied, Op, Outcome};
use crate::wire::{Answer, Ask, MemberChange, Membership};

pub fn operation(op: &Op) -> String {
    op.transcribed(text)
}

/// A value as text, or its size if it is long.
pub fn text(bytes: &[u8]) -> String {
    match bytes.len() {
        0..=40 => String::from_utf8_lossy(bytes).into_owned(),
        many => format!("({many} bytes)"),
    }
}

pub fn ask(ask: &Ask) -> String {
    match ask {
        Ask::OpenSession => "open session".to_owned(),
        Ask::Write { seq, op, .. } => format!("write {seq}: {}", operation(op)),
        Ask::Get { key, read } => format!("{read:?} read of ").to_lowercase() + key,
        Ask::Scan { prefix, .. } => format!("scan of {prefix}"),
        Ask::Page { query, .. } => format!("scan of {}", query.prefix),
        Ask::Status => "status".to_owned(),
        Ask::ChangeMembership(changes) => member_changes(changes),
    }
}

pub fn answer(answer: &Answer) -> String {
    match answer {
        Answer::Applied(applied) => result(applied),
        Answer::Value(Some(value)) => format!("value {}", text(value)),
        Answer::Value(None) => "no such key".to_owned(),
        Answer::Page(page) => {
            let rows = page.rows.iter();
            let pairs: Vec<_> = rows
                .map(|row| format!("{}={}", text(&row.key), text(&row.value)))
                .collect();
            format!("pairs {}", pairs.join(" "))
        }
        Answer::Status(report) => format!("status of {}", report.id),
        Answer::Retry => "retry".to_owned(),
        Answer::Refused(refusal) => format!("refused: {refusal}"),
    }
}

/// "Put at 53@4", as in transcripts.
fn result(applied: &Applied) -> String {
    format!("{} at {}@{}", outcome(applied), applied.index, applied.term)
}

/// "Put at index 53 in term 4", as in verdicts.
pub fn long_result(applied: &Applied) -> String {
    format!(
        "{} at index {} in term {}",
        outcome(applied),
        applied.index,
        applied.term
    )
}

fn outcome(applied: &Applied) -> String {
    let outcome = match applied.outcome {
        Outcome::Opened => "session opened",
        Outcome::Put => "Put",
        Outcome::Deleted { existed: true } => "Deleted",
        Outcome::Deleted { existed: false } => "Nothing to delete",
        Outcome::Swapped(true) => "Swapped",
        Outcome::Swapped(false) => "Not swapped",
        Outcome::Refused(refusal) => &format!("Refused ({refusal})"),
        Outcome::Changed => "Changed",
    };
    outcome.to_owned()
}

pub fn member_changes(changes: &[MemberChange]) -> String {
    let words = changes.iter().map(|change| match change {
        MemberChange::AddVoter(id) => format!("add voter {id}"),
        MemberChange::AddLearner(id) => format!("add learner {id}"),
        MemberChange::Remove(id) => format!("remove {id}"),
    });
    words.collect::<Vec<_>>().join(", ")
}

/// The voters, and the other members if there are any.
pub fn membership(membership: &Membership) -> String {
    let mut text = format!("voters {:?}", membership.voters);
    let more = [
        ("learners", &membership.learners),
        ("outgoing", &membership.voters_outgoing),
        ("learners next", &membership.learners_next),
    ];
    for (name, ids) in more {
        if !ids.is_empty() {
            text += &format!(" {name} {ids:?}");
        }
    }
    text
}

/// Continues "the call".
pub fn failure(error: &Error) -> String {
    match error {
        Error::Timeout(_) => "timed out".to_owned(),
        Error::SessionExpired => "lost its session".to_owned(),
        Error::Cancelled => "was cancelled".to_owned(),
        Error::Refused(refusal) => format!("was refused: {refusal}"),
        Error::Redirected { node, .. } => format!("was redirected by node {node}"),
        Error::NoLeader => "found no leader".to_owned(),
        Error::NoSession(id) => format!("got no session from node {id}"),
        Error::SendWindowFull => "found the send window full".to_owned(),
        Error::ClusterFull => "found the cluster full".to_owned(),
    }
}
