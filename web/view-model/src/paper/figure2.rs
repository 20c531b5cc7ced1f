//! Messages and nodes with the names and fields of the paper's figure 2.

use model::recording::message::{Fields, Message, MessageKind};
use model::{NodeStatus, Role};
use tabraft::node::{Reason, Refused};

/// The most terms of a log that are listed.
const LISTED_MAX: usize = 3;

pub type Field = (&'static str, String);

pub fn name(message: &Message) -> String {
    let call = match message.kind {
        MessageKind::Vote => "RequestVote",
        MessageKind::PreVote => "PreVote",
        MessageKind::Append => "AppendEntries",
        MessageKind::Heartbeat | MessageKind::Read => "AppendEntries (heartbeat)",
        MessageKind::Client if message.agrees.is_none() => "A client's request",
        MessageKind::Client => "a client",
        MessageKind::Other => return "Not in figure 2".to_owned(),
    };
    if message.agrees.is_some() {
        format!("Reply to {call}")
    } else {
        call.to_owned()
    }
}

/// Empty if they weren't recorded. `entry` describes the entry that the message has at an index.
pub fn message_fields(message: &Message, entry: impl Fn(u64) -> Option<String>) -> Vec<Field> {
    let Some(Fields {
        index,
        log_term,
        commit,
        ..
    }) = message.fields
    else {
        return Vec::new();
    };
    let number = |name, value: u64| (name, value.to_string());
    let describe = |at| entry(at).map_or(format!("entry {at}"), |text| format!("{at}: {text}"));
    let entries = match message.entries {
        (0, _) => "none".to_owned(),
        (first, last) if last.saturating_sub(first) > 3 => format!("{first} to {last}"),
        (first, last) => Vec::from_iter((first..=last).map(describe)).join(", "),
    };
    let entries = ("entries[]", entries);
    let mut fields = vec![number("term", message.term)];
    match (message.kind, message.agrees) {
        (MessageKind::Client | MessageKind::Other, _) => fields.clear(),
        (MessageKind::Vote | MessageKind::PreVote, None) => fields.extend([
            number("candidateId", message.from),
            number("lastLogIndex", index),
            number("lastLogTerm", log_term),
        ]),
        (MessageKind::Vote | MessageKind::PreVote, Some(agrees)) => {
            fields.push(("voteGranted", agrees.to_string()))
        }
        (MessageKind::Append, None) => fields.extend([
            number("leaderId", message.from),
            number("prevLogIndex", index),
            number("prevLogTerm", log_term),
            entries,
            number("leaderCommit", commit),
        ]),
        (_, None) => fields.extend([
            number("leaderId", message.from),
            entries,
            number("leaderCommit", commit),
        ]),
        (_, Some(agrees)) => fields.push(("success", agrees.to_string())),
    }
    fields
}

/// Where a message differs from the paper's.
pub fn remark(message: &Message) -> &'static str {
    match (message.kind, message.agrees) {
        _ if message.fields.is_none() => "",
        (MessageKind::PreVote, _) => {
            "The paper has no pre-vote. Asking for one changes no term and no vote."
        }
        (MessageKind::Append, Some(false)) => {
            "If the logs differ, the reply also tells the leader how far to go back (section 5.3)."
        }
        (MessageKind::Heartbeat | MessageKind::Read, _) => {
            "Unlike the paper's, these heartbeats don't check the log. If a follower lags, a full AppendEntries follows."
        }
        _ => "",
    }
}

/// Where a field of a node differs from the paper's.
pub fn field_remark(name: &str) -> Option<&'static str> {
    match name {
        "log[].term" => {
            Some("In the paper, logs begin empty. Here entry 1 of term 1 is there from the start.")
        }
        "commitIndex" => Some("In the paper, it is 0 after a restart. Here it is on the disk."),
        "lastApplied" => Some("Unlike in the paper, a restart applies committed entries at once."),
        "nextIndex" => Some(
            "In the paper, it rises when a reply arrives. Here it rises when entries are sent, once the logs match.",
        ),
        _ => None,
    }
}

/// The field of a request that its receiver objects to.
pub fn deciding_field(refused: &Refused) -> &'static str {
    match refused.reason {
        Reason::LaterTerm(_) => "term",
        Reason::VotedFor(_) => "candidateId",
        Reason::NewerLog { term, .. } if term > refused.log_term => "lastLogTerm",
        Reason::NewerLog { .. } => "lastLogIndex",
        Reason::MissingEntry => "prevLogIndex",
        Reason::OtherTerm(_) => "prevLogTerm",
        Reason::TermHasLeader(_) | Reason::LeaderIsAlive(_) | Reason::NoLog => "",
    }
}

/// A node that is down has only its persistent state.
pub fn node_fields(node: &NodeStatus) -> Vec<Field> {
    if node.term == 0 {
        return Vec::new();
    }
    let vote = (node.vote != 0).then(|| node.vote.to_string());
    let mut fields = vec![
        ("currentTerm", node.term.to_string()),
        ("votedFor", vote.unwrap_or("null".to_owned())),
        ("log[].term", log_terms(node)),
    ];
    if node.is_hosted() {
        fields.extend([
            ("commitIndex", node.commit.to_string()),
            ("lastApplied", node.applied.to_string()),
        ]);
    }
    if node.is_hosted() && node.role == Role::Leader && node.progress.len() > 1 {
        let each = |value: fn(&model::Progress) -> u64| {
            let followers = node.progress.iter().filter(|it| it.id != node.id);
            Vec::from_iter(followers.map(|it| format!("[{}]={}", it.id, value(it)))).join(" ")
        };
        fields.extend([
            ("nextIndex", each(|it| it.next)),
            ("matchIndex", each(|it| it.matched)),
        ]);
    }
    fields
}

/// "2 in entries 2–6, 3 in entry 7".
fn log_terms(node: &NodeStatus) -> String {
    if node.terms.is_empty() {
        return format!("{} at the snapshot's end", node.snapshot_term);
    }
    let ends = node
        .terms
        .iter()
        .skip(1)
        .map(|(next, _)| next.saturating_sub(1))
        .chain([node.last_index]);
    let spans = node.terms.iter().zip(ends).map(|(&(first, term), last)| {
        if first == last {
            format!("{term} in entry {first}")
        } else {
            format!("{term} in entries {first}–{last}")
        }
    });
    let skipped = node.terms.len().saturating_sub(LISTED_MAX);
    let earlier = (skipped > 0).then(|| "…".to_owned());
    Vec::from_iter(earlier.into_iter().chain(spans.skip(skipped))).join(", ")
}

#[test]
fn each_term_of_a_log_names_its_entries() {
    let node = NodeStatus {
        terms: vec![(2, 2), (3, 5), (4, 6), (9, 307)],
        last_index: 40,
        ..NodeStatus::unknown(1)
    };
    assert_eq!(
        log_terms(&node),
        "…, 5 in entry 3, 6 in entries 4–8, 307 in entries 9–40"
    );
}
