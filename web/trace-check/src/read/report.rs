//! Reads what a line says about a node. Programs write the same things under many names.

use std::sync::Arc;

use serde_json::value::RawValue;
use xxhash_rust::xxh3::xxh3_64;

use super::clock::time_ms;
use super::entries::{Entries, List};
use super::fields::{Fields, is_index, number_of, term_of, text_of};
use crate::Place;
use crate::node::{Fate, Message, Role, Vote};
use tabraft::text::shortened;

/// How deep the objects may be nested that loggers put around what a program writes.
pub const DEPTH_MAX: usize = 4;
/// The longest name and event to keep, in characters.
pub const WORDS_MAX: usize = 200;
/// An index that is `null`. Unlike -1, it doesn't suggest that the first entry has index 0.
const NONE: i64 = -2;
/// The most members that a line may list.
const VOTERS_MAX: usize = 1_000;
/// The names of the field that says which node a line is about, the surest first.
const NODE_NAMES: [&str; 12] = [
    "nodeid",
    "nid",
    "serverid",
    "replicaid",
    "raftid",
    "id",
    "node",
    "server",
    "replica",
    "me",
    "self",
    "name",
];

/// The first lines with a value that wasn't understood. Each may hide a mistake.
#[derive(Clone, Copy, Default)]
pub struct Unclear {
    pub role: Option<Place>,
    /// A term or an index.
    pub number: Option<Place>,
}

/// What a line says about a node. What it doesn't mention is `None`. Indices are as the program counts.
#[derive(Debug, Default)]
pub struct Report {
    pub place: Place,
    pub node: Option<String>,
    /// Which of [`NODE_NAMES`] names the node.
    named_by: usize,
    /// The hashes of what tells it from other nodes with its name: its cluster, and its process or object.
    pub group: Option<u64>,
    pub instance: Option<u64>,
    pub role: Option<Role>,
    /// A role that is written as a number.
    pub role_number: Option<u8>,
    /// Whether it has a state that is neither.
    pub has_other_role: bool,
    /// Whether a field that can only be its role, or its term, has a value.
    names_role: bool,
    names_term: bool,
    /// Whether it has an index that is no number.
    has_other_index: bool,
    pub term: Option<u64>,
    /// Whether the field with the term says that it is the node's own.
    pub has_current_term: bool,
    pub vote: Option<Vote>,
    pub log: Option<Arc<List>>,
    /// Whether it has a log whose entries have no terms.
    pub has_other_log: bool,
    /// The index of the last entry, and of the one before the first that is left.
    pub last: Option<i64>,
    pub before: Option<i64>,
    /// Negative if there is none yet.
    pub commit: Option<i64>,
    pub applied: Option<i64>,
    /// The hash of anything that stands for the state machine after `applied`.
    pub digest: Option<u64>,
    pub voters: Option<Vec<String>>,
    /// In milliseconds.
    pub time_ms: Option<f64>,
    pub event: Option<String>,
    pub message: Option<Box<Message>>,
}

impl Report {
    /// `None` if the object isn't about a node.
    pub fn read(
        place: Place,
        fields: &Fields,
        entries: &mut Entries,
        unclear: &mut Unclear,
    ) -> Option<Self> {
        let mut report = Self {
            place,
            named_by: usize::MAX,
            ..Self::default()
        };
        let mut log = None;
        report.take(fields, &mut log, DEPTH_MAX);
        if let Some(log) = log {
            report.log = entries.read(log, report.term);
            report.has_other_log = report.log.is_none();
        }
        let has_more = report.vote.is_some()
            || report.commit.or(report.applied).or(report.last).is_some()
            || report.event.is_some() && !report.has_only_a_name()
            || report.message.is_some();
        let is_report = report.has_state() || log.is_some() || report.node.is_some() && has_more;
        report.has_other_role &= !report.has_role();
        let has_id = report.node.is_some() && !report.has_only_a_name();
        if (is_report || has_id) && report.names_role && !report.has_role() {
            unclear.role.get_or_insert(place);
        }
        if is_report && (report.has_other_index || report.names_term && report.term.is_none()) {
            unclear.number.get_or_insert(place);
        }
        // An entry has a term, too, and so have a message and a logger's line about one.
        let others = [
            "command",
            "cmd",
            "op",
            "prevlogindex",
            "lastlogterm",
            "success",
            "votegranted",
            "level",
        ];
        let is_other = report.has_only_a_term() && fields.get(&others).is_some();
        (is_report && !is_other).then_some(report)
    }

    /// Whether it has a role or a term.
    pub fn has_state(&self) -> bool {
        self.has_role() || self.term.is_some()
    }

    pub fn has_role(&self) -> bool {
        self.role.is_some() || self.role_number.is_some()
    }

    /// Whether it has a `term` and no other state. That may be the term of a request or an entry.
    pub fn has_only_a_term(&self) -> bool {
        let has_more =
            self.has_role() || self.vote.is_some() || self.log.is_some() || self.commit.is_some();
        self.term.is_some() && !self.has_current_term && !has_more
    }

    /// Loggers have a `name`, too.
    pub fn has_only_a_name(&self) -> bool {
        NODE_NAMES.get(self.named_by) == Some(&"name")
    }

    /// Whether its event says that the node has just started.
    pub fn starts(&self) -> bool {
        let words = [
            "start",
            "started",
            "restart",
            "restarted",
            "init",
            "initstate",
            "make",
            "boot",
        ];
        let event = self.event.as_deref().unwrap_or_default();
        words.iter().any(|word| word.eq_ignore_ascii_case(event))
    }

    pub fn is_down(&self) -> bool {
        self.role == Some(Role::Down)
    }

    pub fn name(&self) -> &str {
        self.node.as_deref().unwrap_or_default()
    }

    fn take<'a>(&mut self, fields: &Fields<'a>, log: &mut Option<&'a RawValue>, depth: usize) {
        for (name, value) in fields.iter() {
            if depth > 0 && self.enter(name, value, log, depth) {
                continue;
            }
            let mut number = || {
                let number = number_of(value);
                // Other names are ambiguous: `committed` may be a flag, and `log` a list.
                self.has_other_index |= number.is_none()
                    && (is_index(name) || name == "lastapplied")
                    && !is_nothing(value);
                number
            };
            let null = (value.get() == "null").then_some(NONE);
            let hash = || text_of(value).map(|text| xxh3_64(text.as_bytes()));
            match name {
                "name" if depth < DEPTH_MAX => self.event = words_of(value),
                "group" | "gid" | "groupid" => self.group = hash(),
                "instance" => self.instance = hash(),
                "state" | "role" | "raftstate" | "nodestate" | "leadershipstate" | "status" => {
                    let text = words_of(value).unwrap_or_default();
                    self.role = self.role.or_else(|| role_of(&text));
                    self.role_number = self.role_number.or(text.parse().ok().filter(|n| *n < 16));
                    self.has_other_role = true;
                    // A request has a `status`, too.
                    self.names_role |= name != "status" && !is_nothing(value);
                }
                "isleader" => match value.get().trim_matches('"') {
                    "true" | "True" | "1" => self.role = Some(Role::Leader),
                    "false" | "False" | "0" | "null" => {
                        self.role = self.role.or(Some(Role::Follower))
                    }
                    _ => self.names_role = true,
                },
                "term" if !self.has_current_term => {
                    self.term = term_of(value);
                    self.names_term = !is_nothing(value);
                }
                "currentterm" | "curterm" | "currterm" | "currentview" | "raftterm" => {
                    (self.term, self.has_current_term) = (term_of(value), true);
                    self.names_term = !is_nothing(value);
                }
                "vote" | "votedfor" | "votefor" | "votedforid" => self.vote = Some(vote_of(value)),
                "log" | "logs" | "entries" | "logentries" => match number() {
                    Some(last) => self.last = Some(last),
                    // A text is what a logger puts around a line.
                    None if value.get().starts_with('"') => {}
                    None => *log = Some(value),
                },
                "lastindex" | "lastlogindex" | "lastidx" => self.last = number(),
                "lastincludedindex" | "lastincludeindex" | "snapshotindex"
                | "snapshotlastindex" | "lastsnapshotindex" => {
                    self.before = number();
                }
                "firstindex" | "firstlogindex" => self.before = number().map(|first| first - 1),
                "commit" | "commitindex" | "committed" | "commitidx" | "committedindex" => {
                    self.commit = number().or(null);
                }
                "applied" | "lastapplied" | "appliedindex" | "lastappliedindex" | "applyindex" => {
                    self.applied = number().or(null);
                }
                "statedigest" | "statehash" => self.digest = hash(),
                "voters" | "members" | "conf" => self.voters = names_in(value),
                "time" | "ts" | "timestamp" | "at" => {
                    self.time_ms = time_ms(&words_of(value).unwrap_or_default())
                }
                "event" | "what" | "action" => self.event = words_of(value),
                "msg" | "message" | "info" | "note" | "function" => {
                    self.event = self.event.take().or_else(|| words_of(value));
                }
                _ => {
                    let rank = NODE_NAMES.iter().position(|known| *known == name);
                    if let (Some(rank), Some(node)) = (
                        rank.filter(|rank| *rank < self.named_by),
                        rank.and(words_of(value)),
                    ) {
                        (self.named_by, self.node) = (rank, Some(node));
                    }
                }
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
    fn enter<'a>(
        &mut self,
        name: &str,
        value: &'a RawValue,
        log: &mut Option<&'a RawValue>,
        depth: usize,
    ) -> bool {
        let Some(fields) = Fields::of(value) else {
            return false;
        };
        // Rust's enums with fields are written as `{"Leader": {…}}`.
        let variant = fields
            .iter()
            .map(|(name, _)| name)
            .next()
            .filter(|name| ["leader", "candidate", "follower"].contains(name));
        if let (Some(variant), 1, "state" | "role") = (variant, fields.iter().count(), name) {
            self.role = role_of(variant);
            return true;
        }
        let fate = match name {
            "sent" | "send" => Fate::Sent,
            "received" | "receive" => Fate::Received,
            "lost" | "dropped" => Fate::Lost,
            "msg" | "message" if depth < DEPTH_MAX => Fate::Sent,
            "event" | "state" | "msg" | "message" | "fields" | "data" | "raft" | "hardstate"
            | "node" => {
                self.take(&fields, log, depth - 1);
                return true;
            }
            _ => return false,
        };
        let found = |names: &[&str]| words_of(fields.get(names)?);
        self.message = Some(Box::new(Message {
            from: found(&["from"]),
            to: found(&["to"]),
            kind: found(&["type", "kind", "name"]).unwrap_or_default(),
            fate,
        }));
        true
    }
}

/// The beginning of a value's text.
pub fn words_of(value: &RawValue) -> Option<String> {
    let text = text_of(value)?;
    Some(if text.len() > WORDS_MAX {
        shortened(&text, WORDS_MAX)
    } else {
        text
    })
}

/// Whether a value says that there is none.
pub fn is_nothing(value: &RawValue) -> bool {
    let text = value.get().trim_matches('"');
    ["", "none", "nil", "null", "nobody"]
        .iter()
        .any(|word| word.eq_ignore_ascii_case(text))
}

fn vote_of(value: &RawValue) -> Vote {
    let text = words_of(value).unwrap_or_default();
    match is_nothing(value) || number_of(value).is_some_and(|id| id < 0) {
        true => Vote::Nobody,
        false => Vote::Node(text),
    }
}

/// Names in a list, or in its first list: etcd lists the members before a change after those that it leads to.
fn names_in(value: &RawValue) -> Option<Vec<String>> {
    let items = list_in(value)?;
    let inner = items.first().and_then(|item| list_in(item));
    inner
        .unwrap_or(items)
        .into_iter()
        .take(VOTERS_MAX)
        .map(words_of)
        .collect()
}

fn list_in(value: &RawValue) -> Option<Vec<&RawValue>> {
    serde_json::from_str(value.get()).ok()
}

/// The role that a text names first: `Follower { leader: None }` is a follower.
fn role_of(text: &str) -> Option<Role> {
    let text = text.to_ascii_lowercase().replace(['_', '-'], "");
    let words = [
        ("precandidate", Role::PreCandidate),
        ("candidate", Role::Candidate),
        ("lead", Role::Leader),
        ("follow", Role::Follower),
        ("learner", Role::Learner),
        ("nonvoter", Role::Learner),
        ("observer", Role::Learner),
    ];
    let named = words
        .into_iter()
        .filter_map(|(word, role)| Some((text.find(word)?, role)));
    match text.as_str() {
        "f" => Some(Role::Follower),
        "c" => Some(Role::Candidate),
        "l" => Some(Role::Leader),
        "dead" | "down" | "stopped" | "crashed" | "killed" | "shutdown" | "offline" => {
            Some(Role::Down)
        }
        _ => named.min_by_key(|&(at, _)| at).map(|(_, role)| role),
    }
}
