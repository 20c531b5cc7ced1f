//! A message as the map and the diagram show it: who sends what to whom, in a few words.

use serde::{Deserialize, Serialize};
use tabraft::kv::{Outcome, Refusal};
use tabraft::node::Rules;
use tabraft::wire::{Address, Answer, Ask, Body, RaftKind, RaftMessage, Read, Reply, Request};

use crate::recording::turn::Stamp;

/// Stands for any client, in place of a node's id.
pub const CLIENT: u64 = 0;
/// The most characters of a key in a label.
const KEY_MAX: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Message {
    pub from: u64,
    pub to: u64,
    pub kind: MessageKind,
    /// For a reply, whether it says yes.
    pub agrees: Option<bool>,
    pub term: u64,
    /// The first and the last entry that it is about. Zeros if there is none.
    pub entries: (u64, u64),
    pub label: String,
    /// When it was sent, which tells it from others with the same content. Zero if that isn't known.
    pub sent: Stamp,
    /// A number that all attempts of a client's request share with their replies. Zero for other messages, and for batches.
    pub request: u64,
    /// `None` if it isn't one of Raft's, or if they weren't recorded.
    pub fields: Option<Fields>,
    /// What a client asks for. `None` for other messages, and for batches.
    pub operation: Option<Operation>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Operation {
    Write,
    Get,
    OpenSession,
    ChangeMembers,
}

impl Operation {
    /// `None` for what the page asks only to draw itself.
    fn of(ask: &Ask) -> Option<Self> {
        match ask {
            Ask::Write { .. } => Some(Self::Write),
            Ask::Get { .. } => Some(Self::Get),
            Ask::OpenSession => Some(Self::OpenSession),
            Ask::ChangeMembership(_) => Some(Self::ChangeMembers),
            Ask::Scan { .. } | Ask::Page { .. } | Ask::Status => None,
        }
    }
}

/// The other fields of a [`RaftMessage`] that people may look at.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Fields {
    pub index: u64,
    pub log_term: u64,
    pub commit: u64,
}

impl From<&RaftMessage> for Fields {
    fn from(message: &RaftMessage) -> Self {
        Self {
            index: message.index,
            log_term: message.log_term,
            commit: message.commit,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum MessageKind {
    /// A client's request, or the reply to it.
    Client,
    PreVote,
    Vote,
    Append,
    Heartbeat,
    Other,
    /// A heartbeat with which a leader makes sure that it still leads, before it answers a read.
    Read,
}

/// Kind, agreement, entries and label.
type Content = (MessageKind, Option<bool>, (u64, u64), String);

const NO_ENTRIES: (u64, u64) = (0, 0);

impl Message {
    /// The messages in an envelope. What the page asks only to draw itself is left out, and so are
    /// heartbeats unless they are wanted.
    pub fn list(
        from: Address,
        to: Address,
        body: &Body,
        sent: Stamp,
        with_heartbeats: bool,
    ) -> Vec<Self> {
        // It must fit into a JavaScript number.
        let number = |client: u64, id: u64| (client << 32 ^ id) % (1 << 53);
        let request = match (from, to, body) {
            (Address::Client(client), _, Body::Requests(requests)) if requests.len() == 1 => {
                number(client, requests[0].id)
            }
            (_, Address::Client(client), Body::Replies { replies, .. }) if replies.len() == 1 => {
                number(client, replies[0].id)
            }
            _ => 0,
        };
        let id = |address| match address {
            Address::Node(id) => id,
            Address::Client(_) => CLIENT,
        };
        let new = |term, (kind, agrees, entries, label): Content| Self {
            from: id(from),
            to: id(to),
            kind,
            agrees,
            term,
            entries,
            label,
            sent,
            request,
            fields: None,
            operation: None,
        };
        let other =
            |agrees, label: &str| Some((MessageKind::Other, agrees, NO_ENTRIES, label.to_owned()));
        let content = match body {
            Body::Raft(messages) => {
                let wanted = messages
                    .iter()
                    .filter(|it| with_heartbeats || !it.is_heartbeat());
                return wanted
                    .map(|it| Self {
                        fields: Some(it.into()),
                        ..new(it.term, raft_content(it))
                    })
                    .collect();
            }
            Body::Requests(requests) | Body::Forwarded { requests, .. } => {
                let mut operations = requests
                    .iter()
                    .filter_map(|request| Operation::of(&request.ask));
                let operation = operations.next().xor(operations.next());
                return Vec::from_iter(request_content(requests).map(|content| Self {
                    operation,
                    ..new(0, content)
                }));
            }
            Body::Replies { replies, .. } => reply_content(replies),
            Body::Hello => other(None, "checking in"),
            Body::Snapshot { .. } => other(None, "snapshot"),
            Body::SnapshotAnswer { .. } => other(Some(true), "snapshot reply"),
            Body::NotMember { .. } => other(Some(false), "not a member"),
        };
        content.map(|content| new(0, content)).into_iter().collect()
    }

    /// With the paper's rules, labels use its names.
    pub fn labelled_for(mut self, rules: Rules) -> Self {
        let label = match (self.kind, self.agrees) {
            _ if !rules.is_paper => return self,
            (MessageKind::Vote, None) => "RequestVote",
            (MessageKind::Vote, Some(true)) => "vote granted",
            (MessageKind::Vote, Some(false)) => "vote refused",
            (MessageKind::Append, None) => "AppendEntries",
            (MessageKind::Append | MessageKind::Heartbeat, Some(true)) => "success",
            (MessageKind::Append, Some(false)) => "failure",
            _ => return self,
        };
        self.label = label.to_owned();
        self
    }

    /// What the departure and the arrival of a message have in common. While the rules change, its sender and its receiver
    /// may label it differently.
    pub fn id(&self) -> impl Ord + Copy {
        let label = self.fields.is_none().then_some(self.label.as_str());
        let content = (self.kind, self.agrees, self.term, self.entries, self.fields);
        (self.from, self.to, self.sent, self.request, content, label)
    }

    pub fn is_same(&self, other: &Self) -> bool {
        self.id() == other.id()
    }

    pub fn is_heartbeat(&self) -> bool {
        self.kind == MessageKind::Heartbeat
    }

    pub fn is_request(&self, kind: MessageKind) -> bool {
        self.kind == kind && self.agrees.is_none()
    }

    pub fn is_get(&self) -> bool {
        self.operation == Some(Operation::Get)
    }

    pub fn is_about_votes(&self) -> bool {
        matches!(self.kind, MessageKind::PreVote | MessageKind::Vote)
    }

    pub fn has_entry(&self, index: u64) -> bool {
        (self.entries.0..=self.entries.1).contains(&index)
    }
}

/// "entry 5", "entries 5–7".
pub fn entries_label(first: u64, last: u64) -> String {
    if first >= last {
        format!("entry {first}")
    } else {
        format!("entries {first}–{last}")
    }
}

fn raft_content(message: &RaftMessage) -> Content {
    use MessageKind::{Append, Heartbeat, Other, PreVote, Read, Vote};
    let (agrees, index) = (!message.reject, message.index);
    let request = |kind, label: &str| (kind, None, NO_ENTRIES, label.to_owned());
    let reply = |kind, yes: &str, no: &str| {
        (
            kind,
            Some(agrees),
            NO_ENTRIES,
            if agrees { yes } else { no }.to_owned(),
        )
    };
    match message.kind {
        RaftKind::RequestPreVote => request(PreVote, "could I win?"),
        RaftKind::RequestPreVoteResponse => reply(PreVote, "would vote", "no"),
        RaftKind::RequestVote => request(Vote, "vote for me?"),
        RaftKind::RequestVoteResponse => reply(Vote, "yes", "no"),
        RaftKind::Append => match (message.entries.first(), message.entries.last()) {
            (Some(first), Some(last)) => (
                Append,
                None,
                (first.index, last.index),
                entries_label(first.index, last.index),
            ),
            _ => request(Append, &format!("{} is committed", message.commit)),
        },
        // With an empty response, raft-rs tells a leader of an earlier term that it is out of date.
        RaftKind::AppendResponse if agrees && index == 0 => (
            Append,
            Some(false),
            NO_ENTRIES,
            format!("no, term {}", message.term),
        ),
        RaftKind::AppendResponse if agrees => (
            Append,
            Some(true),
            (index, index),
            format!("stored {index}"),
        ),
        RaftKind::AppendResponse => reply(Append, "", &format!("no match at {index}")),
        RaftKind::Heartbeat if !message.is_heartbeat() => request(Read, "still leader?"),
        RaftKind::HeartbeatResponse if !message.is_heartbeat() => {
            reply(Read, "yes, still leader", "no")
        }
        RaftKind::Heartbeat => request(Heartbeat, "heartbeat"),
        RaftKind::HeartbeatResponse => reply(Heartbeat, "heartbeat reply", "heartbeat reply"),
        RaftKind::Snapshot => request(Other, "snapshot"),
        RaftKind::ReadIndex => request(Other, "what is committed?"),
        RaftKind::ReadIndexResp => reply(Other, &format!("up to {index}"), "no"),
        RaftKind::TransferLeader => request(Other, "hand over"),
        RaftKind::TimeoutNow => request(Other, "take over"),
    }
}

fn request_content(requests: &[Request]) -> Option<Content> {
    let mut asks = requests
        .iter()
        .map(|request| &request.ask)
        .filter(|ask| Operation::of(ask).is_some());
    let with_key = |verb: &str, key: &str| {
        format!(
            "{verb} {}",
            crate::recording::command::key_end(key, KEY_MAX)
        )
    };
    let label = match (asks.next()?, asks.count()) {
        (_, more @ 1..) => format!("{} requests", more + 1),
        (
            Ask::Write {
                session, seq, op, ..
            },
            _,
        ) if crate::outcome::is_give_up(*session, *seq) => with_key("cancel write:", op.key()),
        (Ask::Write { op, .. }, _) => with_key(op.verb(), op.key()),
        (
            Ask::Get {
                key,
                read: Read::Stale,
            },
            _,
        ) => with_key("read", key) + ", stale",
        (Ask::Get { key, .. }, _) => with_key("read", key),
        (Ask::OpenSession, _) => "new client".to_owned(),
        _ => "change members".to_owned(),
    };
    Some((MessageKind::Client, None, NO_ENTRIES, label))
}

fn reply_content(replies: &[Reply]) -> Option<Content> {
    let mut answers = replies.iter().map(|reply| &reply.answer);
    let mut indices = answers.clone().filter_map(|answer| match answer {
        Answer::Applied(applied) => Some(applied.index),
        _ => None,
    });
    let done = match replies {
        [
            Reply {
                answer: Answer::Applied(applied),
                ..
            },
        ] => match applied.outcome {
            Outcome::Opened => "registered",
            Outcome::Swapped(false) => "not swapped",
            Outcome::Refused(_) => "refused",
            _ => "done",
        },
        _ => "done",
    };
    let (agrees, entries, label) = match indices.next() {
        Some(first) => (true, (first, indices.next_back().unwrap_or(first)), done),
        None => answers.find_map(|answer| match answer {
            Answer::Value(Some(_)) => Some((true, NO_ENTRIES, "value")),
            Answer::Value(None) => Some((true, NO_ENTRIES, "no value")),
            Answer::Refused(Refusal::ConfChangePending) => Some((false, NO_ENTRIES, "not yet")),
            Answer::Refused(_) => Some((false, NO_ENTRIES, "refused")),
            Answer::Retry => Some((false, NO_ENTRIES, "try again")),
            _ => None,
        })?,
    };
    Some((MessageKind::Client, Some(agrees), entries, label.to_owned()))
}

#[test]
fn a_failed_write_is_not_answered_with_done() {
    let outcomes = [
        Outcome::Swapped(true),
        Outcome::Swapped(false),
        Outcome::Refused(Refusal::SessionExpired),
    ];
    let labels = outcomes.map(|outcome| {
        let answer = Answer::Applied(tabraft::kv::Applied {
            index: 4,
            term: 2,
            outcome,
        });
        reply_content(&[Reply { id: 1, answer }]).unwrap().3
    });
    assert_eq!(labels, ["done", "not swapped", "refused"]);
}
