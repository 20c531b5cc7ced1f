//! What messages say, in words that the story has explained by then.

use tabraft::kv::{Command, Op};
use tabraft::node::{Node, Reason};
use tabraft::wire::{Address, Answer, Ask, Body, RaftKind, RaftMessage};

use super::player::{Pending, Player};
use model::lessons::story::scene::Tone;
use model::word;

pub type Label = (String, Tone);

pub const QUESTION: &str = "x?";
/// The index of the first leader's no-op. Most scenes begin after it, and it would fill one of a card's three places.
const FIRST_NO_OP: u64 = 2;

pub fn assignment(value: &[u8]) -> String {
    format!("x = {}", String::from_utf8_lossy(value))
}

/// `None` if the entry is no write.
pub fn write_of(data: &[u8]) -> Option<String> {
    match Command::decode(data)? {
        Command::Write {
            op: Op::Put { value, .. },
            ..
        } => Some(assignment(&value)),
        _ => None,
    }
}

pub fn answer(answer: &Answer, was_logged: bool) -> Label {
    match answer {
        Answer::Applied(_) => (word!("saved"), Tone::Good),
        Answer::Value(Some(value)) => (assignment(value), Tone::Reply),
        Answer::Value(None) => (word!("no value"), Tone::Reply),
        _ if was_logged => (word!("unknown"), Tone::Bad),
        _ => (word!("try again"), Tone::Bad),
    }
}

impl Player {
    /// `None` for a no-op that isn't visible. One that conflicts with another entry is always visible: without it, the
    /// other entry would seem to be deleted because the leader's log is shorter.
    pub fn entry_text(&self, index: u64, data: &[u8]) -> Option<String> {
        let rivals = self.first_entries.range((index, 0)..(index + 1, 0));
        let terms = rivals.map(|(_, (term, _))| term);
        let is_visible = self.parts.rows
            || self.parts.no_ops && index > FIRST_NO_OP
            || self.parts.log && terms.clone().min() != terms.max();
        write_of(data).or_else(|| is_visible.then(|| word!("no-op")))
    }

    /// Names the first conflict that a node's log has lost.
    pub fn replacement(&self, node: &Node) -> Option<String> {
        node.log().iter().find_map(|entry| {
            let (term, data) = self
                .first_entries
                .get(&(entry.index, node.id()))
                .filter(|(term, _)| self.parts.log && *term != entry.term)?;
            let (new, old) = if self.parts.rows {
                let place = word!("entry {index}", index = entry.index);
                let [new, old] = [entry.term, *term].map(|term| word!("term {term}", term = term));
                (format!("{place}: {new}"), old)
            } else {
                let text = |data| self.entry_text(entry.index, data);
                (text(&entry.data)?, text(data)?)
            };
            Some(word!("{new} replaced {old}", new = new, old = old))
        })
    }

    /// `None` if the message isn't drawn, and an empty text for a dot.
    pub fn label(&self, message: &Pending) -> Option<Label> {
        match &message.envelope.body {
            _ if matches!(message.to, Address::Client(id) if !self.clients.contains_key(&id)) => {
                None
            }
            Body::Snapshot { .. } if self.parts.snapshots => {
                Some((word!("snapshot"), Tone::Request))
            }
            Body::Requests(requests) => Some(match &requests.first()?.ask {
                Ask::Write {
                    op: Op::Put { value, .. },
                    ..
                } => (assignment(value), Tone::Request),
                _ => (QUESTION.to_owned(), Tone::Request),
            }),
            Body::Replies { replies, .. } => {
                let reply = replies.last()?;
                Some(answer(
                    &reply.answer,
                    self.clients
                        .values()
                        .any(|client| client.request == reply.id && client.was_logged),
                ))
            }
            Body::Raft(all) => {
                let requests = all.iter().filter_map(|request| self.request_text(request));
                let request = requests
                    .max_by_key(String::len)
                    .map(|text| (text, Tone::Request));
                request.or_else(|| self.replies.get(&message.id).cloned())
            }
            _ => None,
        }
    }

    fn entries_text(&self, request: &RaftMessage) -> Option<String> {
        let entries = Vec::from_iter(
            request
                .entries
                .iter()
                .filter_map(|entry| self.text_in_log(request.from, entry)),
        );
        match entries.len() {
            0 => None,
            1 if self.parts.rows => Some(word!("entry {index}", index = request.index + 1)),
            count if self.parts.rows => Some(word!(
                "entries {first}–{last}",
                first = request.index + 1,
                last = request.index + count as u64
            )),
            1 | 2 => Some(entries.join(", ")),
            count => Some(word!("{count} entries", count = count)),
        }
    }

    /// Whether it tells its receiver that a visible entry is committed.
    fn commits(&self, request: &RaftMessage) -> bool {
        let receiver = self
            .node(request.to)
            .filter(|node| self.parts.log && node.would_refuse(request).is_none());
        receiver.is_some_and(|node| {
            let mut open = node
                .log()
                .iter()
                .filter(|entry| entry.index > node.commit());
            open.any(|entry| {
                entry.index <= request.commit
                    && self.committed.contains(&(entry.index, entry.term))
                    && self.entry_text(entry.index, &entry.data).is_some()
            })
        })
    }

    fn confirms_read(&self, request: &RaftMessage) -> bool {
        self.parts.roles && request.kind == RaftKind::Heartbeat && !request.context.is_empty()
    }

    fn request_text(&self, request: &RaftMessage) -> Option<String> {
        let text = match request.kind {
            RaftKind::Append if self.entries_text(request).is_some() => {
                return self.entries_text(request);
            }
            RaftKind::Heartbeat if self.confirms_read(request) => word!("still leader?"),
            RaftKind::Append | RaftKind::Heartbeat if self.commits(request) => word!("committed"),
            RaftKind::Append | RaftKind::Heartbeat if self.parts.heartbeats => String::new(),
            RaftKind::Append if self.parts.rows => {
                word!("same entry {index}?", index = request.index)
            }
            RaftKind::RequestVote => word!("vote?"),
            RaftKind::RequestPreVote => word!("pre-vote?"),
            RaftKind::ReadIndex => word!("how far?"),
            RaftKind::ReadIndexResp => word!("up to entry {index}", index = request.index),
            _ => return None,
        };
        Some(text)
    }

    /// What the receiver's reply will say. Replies to plain heartbeats aren't drawn.
    pub fn label_of_reply(&self, message: &Pending) -> Option<Label> {
        let (Address::Node(to), Body::Raft(all)) = (message.to, &message.envelope.body) else {
            return None;
        };
        all.iter().find_map(|request| {
            let text = self.request_text(request)?;
            if let Some(refused) = self.node(to)?.would_refuse(request) {
                return Some((self.refusal(refused.reason, request), Tone::Bad));
            }
            let reply = match request.kind {
                RaftKind::RequestVote | RaftKind::RequestPreVote => word!("yes"),
                _ if self.confirms_read(request) => word!("yes"),
                _ if self.entries_text(request) == Some(text) => word!("got it"),
                RaftKind::Append if self.parts.rows && !self.commits(request) => word!("yes"),
                _ => return None,
            };
            Some((reply, Tone::Reply))
        })
    }

    fn refusal(&self, reason: Reason, request: &RaftMessage) -> String {
        let [sender, receiver] = [request.from, request.to].map(|id| {
            let entries = self.node(id).into_iter().flat_map(|node| node.log().iter());
            Vec::from_iter(entries.filter_map(|entry| self.entry_text(entry.index, &entry.data)))
        });
        match reason {
            Reason::LaterTerm(term) if self.parts.terms => word!("no: term {term}", term = term),
            Reason::VotedFor(_) => word!("no: voted"),
            // The difference is not on the screen.
            _ if sender == receiver && !self.parts.rows && !self.parts.snapshots => word!("no"),
            Reason::NewerLog { .. } => word!("no: behind"),
            Reason::MissingEntry => word!("I missed some"),
            Reason::OtherTerm(_) => word!("logs differ"),
            _ => word!("no"),
        }
    }
}
