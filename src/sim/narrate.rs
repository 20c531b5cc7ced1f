//! Describes messages, writes and events in text, for transcripts.

use crate::kv::Command;
use crate::node::Event;
use crate::node::admit::decode_changes;
use crate::wal::{Record, WriteBatch};
use crate::wire::{
    Address, Body, EntryKind, Envelope, LogEntry, NodeId, Part, RaftKind, RaftMessage, Reply,
    Request, SnapshotAnswer,
};
use crate::words;
pub use crate::words::membership;

/// Adds one line for each message in an envelope.
pub fn sent(envelope: &Envelope, to: Address, lines: &mut Vec<String>) {
    let way = format!("{} > {}", address(envelope.from), address(to));
    match &envelope.body {
        Body::Raft(messages) => lines.extend(
            messages
                .iter()
                .map(|message| format!("{way}  {}", raft_message(message))),
        ),
        Body::Requests(requests) => {
            lines.extend(requests.iter().map(|r| format!("{way}  {}", request(r))));
        }
        Body::Forwarded { requests, .. } => {
            let forwarded = |r| format!("{way}  forwarded: {}", request(r));
            lines.extend(requests.iter().map(forwarded));
        }
        Body::Replies { replies, .. } => {
            lines.extend(replies.iter().map(|r| format!("{way}  {}", reply(r))));
        }
        Body::Hello => lines.push(format!("{way}  Hello")),
        Body::Snapshot { message, part } => {
            let part = match part {
                Part::Stored => "on the sender's disk".to_owned(),
                Part::Chunk {
                    total,
                    offset,
                    bytes,
                } => format!("bytes {offset}..{} of {total}", offset + bytes.len() as u64),
            };
            lines.push(format!("{way}  {}, {part}", raft_message(message)));
        }
        Body::SnapshotAnswer { index, answer } => {
            let answer = match answer {
                SnapshotAnswer::Have(bytes) => &format!("has {bytes} bytes"),
                SnapshotAnswer::NotFound => "not found",
                SnapshotAnswer::Damaged => "damaged",
                SnapshotAnswer::Installed => "installed",
            };
            lines.push(format!("{way}  SnapshotAnswer for index {index}: {answer}"));
        }
        Body::NotMember { applied } => {
            lines.push(format!("{way}  not a member as of {applied}"));
        }
    }
}

fn address(address: Address) -> String {
    match address {
        Address::Node(id) => id.to_string(),
        Address::Client(_) => "client".to_owned(),
    }
}

fn raft_message(message: &RaftMessage) -> String {
    let RaftMessage {
        term,
        index,
        commit,
        ..
    } = message;
    let answer = if message.reject { "no" } else { "yes" };
    match message.kind {
        RaftKind::Append => {
            let after = format!("after {index}@{}", message.log_term);
            let entries = entries(&message.entries);
            format!("Append term {term}, {after}: {entries}, commit {commit}")
        }
        RaftKind::AppendResponse if message.reject => {
            let hint = format!("{}@{}", message.reject_hint, message.log_term);
            format!("AppendResponse term {term}: no to {index}, has {hint}")
        }
        RaftKind::AppendResponse => format!("AppendResponse term {term}: has {index}"),
        RaftKind::RequestVote | RaftKind::RequestPreVote => {
            let last = format!("{index}@{}", message.log_term);
            format!("{:?} term {term}, last {last}", message.kind)
        }
        RaftKind::RequestVoteResponse | RaftKind::RequestPreVoteResponse => {
            format!("{:?} term {term}: {answer}", message.kind)
        }
        RaftKind::Heartbeat => {
            let read = if message.context.is_empty() {
                ""
            } else {
                ", confirm a read"
            };
            format!("Heartbeat term {term}, commit {commit}{read}")
        }
        RaftKind::HeartbeatResponse => {
            let read = if message.context.is_empty() {
                ""
            } else {
                ", read confirmed"
            };
            format!("HeartbeatResponse term {term}{read}")
        }
        RaftKind::Snapshot => match &message.snapshot {
            Some(s) => format!("Snapshot term {term}: state at {}@{}", s.index, s.term),
            None => format!("Snapshot term {term}: empty"),
        },
        RaftKind::ReadIndex => "ReadIndex".to_owned(),
        RaftKind::ReadIndexResp => format!("ReadIndexResp term {term}: {index}"),
        RaftKind::TransferLeader | RaftKind::TimeoutNow => {
            format!("{:?} term {term}", message.kind)
        }
    }
}

fn entries(entries: &[LogEntry]) -> String {
    if entries.is_empty() {
        return "nothing".to_owned();
    }
    let entries: Vec<_> = entries.iter().map(entry).collect();
    entries.join(" ")
}

/// An entry in the form `index@term(contents)`.
pub fn entry(entry: &LogEntry) -> String {
    format!("{}@{}({})", entry.index, entry.term, contents(entry))
}

pub fn contents(entry: &LogEntry) -> String {
    match entry.kind {
        EntryKind::Normal if entry.data.is_empty() => "empty".to_owned(),
        EntryKind::Normal => match Command::decode(&entry.data) {
            Some(Command::Open) => "open session".to_owned(),
            Some(Command::Write { op, .. }) => words::operation(&op),
            None => "malformed".to_owned(),
        },
        _ if entry.context.is_empty() => "leave joint membership".to_owned(),
        _ => words::member_changes(&decode_changes(&entry.context).unwrap_or_default()),
    }
}

fn request(request: &Request) -> String {
    format!("#{} {}", request.id, words::ask(&request.ask))
}

fn reply(reply: &Reply) -> String {
    format!("#{} {}", reply.id, words::answer(&reply.answer))
}

/// Describes what a batch writes.
pub fn wrote(id: NodeId, batch: &WriteBatch) -> String {
    let Ok(record) = Record::decode(&batch.record) else {
        return format!("{id} writes #{}, which cannot be decoded", batch.seq);
    };
    let hard = record.hard_state;
    let mut line = format!(
        "{id} writes #{}: term {}, vote {}, commit {}",
        batch.seq, hard.term, hard.vote, hard.commit
    );
    if !record.entries.is_empty() {
        line += &format!(", entries {}", entries(&record.entries));
    }
    if let Some((index, of)) = &record.membership {
        line += &format!(", membership at {index}: {}", membership(of));
    }
    if let Some((index, term)) = record.snapshot {
        line += &format!(", snapshot {index}@{term}");
    }
    if let Some(below) = batch.drop_records_below {
        line += &format!(", drops records below #{below}");
    }
    if let Some(below) = batch.drop_snapshots_below {
        line += &format!(", snapshots below {below}");
    }
    line
}

pub fn event(id: NodeId, event: &Event) -> String {
    match event {
        Event::Changed { role, term, leader } => {
            let role = format!("{role:?}").to_lowercase();
            match leader {
                0 => format!("{id} is {role} in term {term}, no leader"),
                leader => format!("{id} is {role} in term {term}, leader {leader}"),
            }
        }
        Event::SnapshotTaken { index, first_index } => {
            format!("{id} took a snapshot at {index}, log from {first_index}")
        }
        Event::SnapshotInstalled { index } => format!("{id} installed the snapshot at {index}"),
        Event::MembershipChanged {
            index,
            membership: of,
        } => {
            format!("{id} has membership {} since {index}", membership(of))
        }
        Event::Removed { index } => format!("{id} was removed from the cluster at {index}"),
        Event::Salvaged { leader, entries } => {
            format!("{id} salvaged {entries} entries from {leader}'s log")
        }
        Event::NotSalvaged { leader, reason } => {
            format!("{id} salvaged nothing from {leader}'s log: {reason}")
        }
        Event::SteppedDown { ticks } => format!("{id} slept for {ticks} ticks and steps down"),
    }
}
