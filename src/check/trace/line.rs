//! Finds what a line says about a node. Programs write the same things under many names.

use std::borrow::Cow;
use std::fmt;

use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;

use super::clock::time_ms;

/// How many braces of a line may turn out to begin no JSON object.
const ATTEMPTS_MAX: usize = 64;
/// How deep the objects may be nested that loggers put around what a program writes.
const DEPTH_MAX: usize = 4;

/// What a line says about a node. What it doesn't mention is `None`.
#[derive(Debug, Default)]
pub struct Report<'a> {
    pub node: Option<String>,
    pub role: Option<Role>,
    pub term: Option<u64>,
    pub vote: Option<Vote>,
    pub log: Option<&'a RawValue>,
    /// The index of the last entry, or of the one before the first that is left, as the program counts.
    pub last: Option<i64>,
    pub before: Option<i64>,
    /// -1 if there is none yet.
    pub commit: Option<i64>,
    pub applied: Option<i64>,
    /// Anything that stands for the state machine after `applied`.
    pub digest: Option<&'a RawValue>,
    pub voters: Option<Vec<String>>,
    /// In milliseconds.
    pub time_ms: Option<f64>,
    pub event: Option<String>,
    pub message: Option<Message>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Follower,
    PreCandidate,
    Candidate,
    Leader,
    Learner,
    /// It doesn't run. Some programs still print the state of such nodes.
    Down,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Vote {
    Nobody,
    Node(String),
}

/// A message between two nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Message {
    pub from: Option<String>,
    pub to: Option<String>,
    /// What it is, in the program's words.
    pub kind: String,
    pub fate: Fate,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Fate {
    #[default]
    Sent,
    Received,
    Lost,
}

/// Calls `hear` with each report in the line. Returns whether the line has the beginning of an object, but not its end.
pub fn reports(line: &str, hear: &mut dyn FnMut(&Report<'_>)) -> bool {
    search(line, DEPTH_MAX, hear)
}

fn search(line: &str, depth: usize, hear: &mut dyn FnMut(&Report<'_>)) -> bool {
    let mut rest = line;
    let mut is_cut = false;
    for _ in 0..ATTEMPTS_MAX {
        let Some(begin) = rest.find('{') else {
            break;
        };
        rest = &rest[begin..];
        let mut objects = serde_json::Deserializer::from_str(rest).into_iter::<Fields>();
        match objects.next() {
            Some(Ok(fields)) if fields.is_operation() => rest = &rest[objects.byte_offset()..],
            Some(Ok(fields)) => {
                let mut report = Report::default();
                report.take(&fields, depth);
                match report.says_something() {
                    true => hear(&report),
                    // A logger may have put the line into a string.
                    false if depth > 0 => {
                        let texts = fields.0.iter().filter(|(name, _)| is_wrapper(name));
                        for text in texts.filter_map(|(_, value)| text_of(value)) {
                            search(&text, depth - 1, hear);
                        }
                    }
                    false => {}
                }
                rest = &rest[objects.byte_offset()..];
            }
            Some(Err(error)) => {
                // The objects inside of a cut one aren't about a node.
                if error.is_eof() && rest.contains("\":") {
                    is_cut = true;
                    break;
                }
                rest = &rest[1..];
            }
            None => break,
        }
    }
    is_cut
}

/// Whether a logger may put a line into a field with this name.
fn is_wrapper(name: &str) -> bool {
    let names = ["output", "log", "message", "msg", "line", "text"];
    names.iter().any(|it| it.eq_ignore_ascii_case(name))
}

/// The fields of an object, without a look at their values.
pub struct Fields<'a>(pub Vec<(Cow<'a, str>, &'a RawValue)>);

impl Fields<'_> {
    /// Whether this is a line of a client's history. It may mention a term or a status, but isn't about a node.
    fn is_operation(&self) -> bool {
        let field = |name: &str| self.0.iter().find(|it| it.0 == name);
        let kind = field("type")
            .and_then(|it| text_of(it.1))
            .unwrap_or_default();
        let is_known = ["invoke", "ok", "fail", "info"].contains(&kind.trim_start_matches(':'));
        is_known && field("process").is_some() && field("f").is_some()
    }
}

impl<'de> Deserialize<'de> for Fields<'de> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        struct Collect;
        impl<'de> Visitor<'de> for Collect {
            type Value = Fields<'de>;

            fn expecting(&self, f: &mut fmt::Formatter) -> fmt::Result {
                f.write_str("an object")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
                let mut fields = Vec::with_capacity(8);
                while let Some((name, value)) = map.next_entry::<Name, &RawValue>()? {
                    fields.push((name.0, value));
                }
                Ok(Fields(fields))
            }
        }
        from.deserialize_map(Collect)
    }
}

struct Name<'a>(Cow<'a, str>);

impl<'de> Deserialize<'de> for Name<'de> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        struct Borrow;
        impl<'de> Visitor<'de> for Borrow {
            type Value = Name<'de>;

            fn expecting(&self, f: &mut fmt::Formatter) -> fmt::Result {
                f.write_str("a name")
            }

            fn visit_borrowed_str<E>(self, text: &'de str) -> Result<Self::Value, E> {
                Ok(Name(Cow::Borrowed(text)))
            }

            fn visit_str<E>(self, text: &str) -> Result<Self::Value, E> {
                Ok(Name(Cow::Owned(text.to_owned())))
            }
        }
        from.deserialize_str(Borrow)
    }
}

impl<'a> Report<'a> {
    /// Whether this is about a node's state, and not just any object.
    fn says_something(&self) -> bool {
        let has_state = self.role.is_some() || self.term.is_some() || self.log.is_some();
        let has_more = self.vote.is_some()
            || self.commit.or(self.applied).or(self.last).is_some()
            || self.event.is_some()
            || self.message.is_some();
        has_state || self.node.is_some() && has_more
    }

    fn take(&mut self, fields: &Fields<'a>, depth: usize) {
        for (name, value) in &fields.0 {
            let name: String = name.chars().filter(|it| it.is_alphanumeric()).collect();
            let name = name.to_ascii_lowercase();
            if value.get().starts_with('{') && depth > 0 && self.enter(&name, value, depth) {
                continue;
            }
            let number = || number_of(value);
            match name.as_str() {
                "id" | "nodeid" | "nid" | "serverid" | "replicaid" | "raftid" => {
                    self.node = text_of(value);
                }
                "node" | "server" | "replica" | "me" | "self" => {
                    self.node = self.node.take().or_else(|| text_of(value));
                }
                "state" | "role" | "raftstate" | "nodestate" | "leadershipstate" | "status" => {
                    self.role = self.role.or_else(|| role_of(&text_of(value)?));
                }
                "isleader" => match value.get() {
                    "true" => self.role = Some(Role::Leader),
                    _ => self.role = self.role.or(Some(Role::Follower)),
                },
                "term" | "currentterm" | "currentview" | "raftterm" => {
                    self.term = number().and_then(|it| u64::try_from(it).ok());
                }
                "vote" | "votedfor" | "votefor" | "votedforid" => self.vote = Some(vote_of(value)),
                "log" | "logs" | "entries" | "logentries" => match number() {
                    Some(last) => self.last = Some(last),
                    // A text is what a logger puts around a line.
                    None if value.get().starts_with('"') => {}
                    None => self.log = Some(value),
                },
                "lastindex" | "lastlogindex" | "lastidx" => self.last = number(),
                "lastincludedindex" | "snapshotindex" | "snapshotlastindex"
                | "lastsnapshotindex" => {
                    self.before = number();
                }
                "firstindex" | "firstlogindex" => {
                    self.before = number().map(|it| it.saturating_sub(1))
                }
                "commit" | "commitindex" | "committed" | "commitidx" | "committedindex" => {
                    self.commit = number_or_none(value);
                }
                "applied" | "lastapplied" | "appliedindex" | "lastappliedindex" | "applyindex" => {
                    self.applied = number_or_none(value);
                }
                "statedigest" | "statehash" => self.digest = Some(value),
                "voters" | "members" | "conf" => self.voters = names_in(value),
                "time" | "ts" | "timestamp" | "at" => {
                    self.time_ms = time_ms(&text_of(value).unwrap_or_default())
                }
                // At the top, a name is the node's.
                "name" if depth == DEPTH_MAX => {
                    self.node = self.node.take().or_else(|| text_of(value));
                }
                "event" | "name" | "what" | "action" => self.event = text_of(value),
                "msg" | "message" | "info" | "note" | "function" => {
                    self.event = self.event.take().or_else(|| text_of(value));
                }
                _ => {}
            }
        }
        if let (Some(message), Some(event)) = (&mut self.message, &self.event) {
            // etcd's events are called SendAppendEntriesRequest, ReceiveRequestVoteResponse and so on.
            if event.starts_with("Receive") {
                message.fate = Fate::Received;
            }
        }
    }

    /// Looks into an object. Returns `false` if it isn't one that belongs to the node's state.
    fn enter(&mut self, name: &str, value: &'a RawValue, depth: usize) -> bool {
        let Ok(fields) = serde_json::from_str::<Fields>(value.get()) else {
            return false;
        };
        let fate = match name {
            "sent" | "send" => Fate::Sent,
            "received" | "receive" => Fate::Received,
            "lost" | "dropped" => Fate::Lost,
            "msg" | "message" if depth < DEPTH_MAX => Fate::Sent,
            "event" | "state" | "msg" | "message" | "fields" | "data" | "raft" | "hardstate"
            | "node" => {
                self.take(&fields, depth - 1);
                return true;
            }
            _ => return false,
        };
        let found = |names: &[&str]| {
            let mut fields = fields.0.iter();
            let field =
                fields.find(|(name, _)| names.iter().any(|it| it.eq_ignore_ascii_case(name)));
            field.and_then(|(_, value)| text_of(value))
        };
        self.message = Some(Message {
            from: found(&["from"]),
            to: found(&["to"]),
            kind: found(&["type", "kind", "name"]).unwrap_or_default(),
            fate,
        });
        true
    }
}

/// The content of a string, or how anything else but `null` is written.
pub fn text_of(value: &RawValue) -> Option<String> {
    match value.get() {
        "null" => None,
        text if text.starts_with('"') => serde_json::from_str(text).ok(),
        text => Some(text.to_owned()),
    }
}

/// Programs without negative numbers use the largest one for "none".
pub fn number_of(value: &RawValue) -> Option<i64> {
    let text = value.get().trim_matches('"');
    let number = text.parse().ok().or_else(|| {
        let number = text.parse::<f64>().ok()?;
        (number.fract() == 0.0).then_some(number as i64)
    })?;
    let is_none = text == u64::MAX.to_string() || text == u32::MAX.to_string();
    Some(if is_none { -1 } else { number })
}

fn number_or_none(value: &RawValue) -> Option<i64> {
    match value.get() {
        "null" => Some(-1),
        _ => number_of(value),
    }
}

fn vote_of(value: &RawValue) -> Vote {
    let text = text_of(value).unwrap_or_default();
    let is_nobody = ["", "none", "nil", "null", "nobody"]
        .iter()
        .any(|it| it.eq_ignore_ascii_case(&text));
    match is_nobody || number_of(value).is_some_and(|it| it < 0) {
        true => Vote::Nobody,
        false => Vote::Node(text),
    }
}

/// Names in a list, or in its first list: etcd lists the members before a change after those that it leads to.
fn names_in(value: &RawValue) -> Option<Vec<String>> {
    let items = list_in(value)?;
    let inner = items.first().and_then(|it| list_in(it));
    inner.unwrap_or(items).into_iter().map(text_of).collect()
}

fn list_in(value: &RawValue) -> Option<Vec<&RawValue>> {
    serde_json::from_str(value.get()).ok()
}

fn role_of(text: &str) -> Option<Role> {
    let text = text.to_ascii_lowercase();
    let has = |word: &str| text.contains(word);
    Some(match text.as_str() {
        "0" | "f" => Role::Follower,
        "1" | "c" => Role::Candidate,
        "2" | "l" => Role::Leader,
        _ if has("pre") && has("candidate") => Role::PreCandidate,
        _ if has("candidate") => Role::Candidate,
        _ if has("leader") => Role::Leader,
        _ if has("follower") => Role::Follower,
        _ if has("learner") || has("nonvoter") || has("observer") => Role::Learner,
        "dead" | "down" | "stopped" | "crashed" | "killed" | "shutdown" | "offline" => Role::Down,
        _ => return None,
    })
}
