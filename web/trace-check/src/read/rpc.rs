//! Reads the arguments and replies of Raft's calls. Every author spells their fields differently.

use std::sync::Arc;

use serde_json::value::RawValue;

use super::entries::{Entries, List};
use super::fields::{Fields, is_index, number_of, term_of};
use super::report::{is_nothing, words_of};

const NO_TERM: &str = "its arguments have no term. Print the fields of the paper's figure 2, or the state of the nodes instead";

/// The names under which a request may say who sent it.
const SENDERS: [&str; 14] = [
    "candidateid",
    "leaderid",
    "candidate",
    "leader",
    "candidateindex",
    "leaderindex",
    "from",
    "id",
    "me",
    "serverid",
    "server",
    "sender",
    "nodeid",
    "peerid",
];

/// The index of an entry as the program counts, and its term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    pub index: i64,
    pub term: u64,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Request {
    pub term: u64,
    /// Who it says that it is from. Some programs never set that.
    pub sender: Option<String>,
    pub kind: Kind,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Kind {
    /// RequestVote, with the candidate's last entry.
    Vote(Option<Position>),
    /// Asks for a vote that would change nothing.
    PreVote,
    Append(Append),
    /// InstallSnapshot, with the last entry in it.
    Snapshot(Option<Position>),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Append {
    /// The entry before the new ones. A heartbeat may have none.
    pub previous: Option<Position>,
    pub list: Arc<List>,
    pub commit: Option<i64>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Reply {
    pub term: Option<u64>,
    /// Whether the vote was granted, or the entries were accepted.
    pub agrees: bool,
    /// The last index that it accepts, if it says so. That can be less than the request has.
    pub matched: Option<i64>,
}

impl Append {
    /// The last entry that the receiver has if it agrees.
    pub fn end(&self) -> Option<Position> {
        self.positions().next_back().or(self.previous)
    }

    /// The last new entry that a successful reply covers. A match index before the request is a field that was never set.
    pub fn accepted_by(&self, reply: Reply) -> Option<Position> {
        let previous = self.previous?.index;
        let matched = reply.matched.filter(|index| *index >= previous);
        self.positions()
            .rfind(|entry| matched.is_none_or(|index| entry.index <= index))
    }

    /// Where the new entries belong.
    pub fn positions(&self) -> impl DoubleEndedIterator<Item = Position> {
        let entries = self.list.entries.iter().enumerate();
        entries.filter_map(|(at, entry)| {
            let index = self.previous?.index + 1 + i64::try_from(at).ok()?;
            Some(Position {
                index,
                term: entry.term,
            })
        })
    }
}

impl Request {
    /// `Ok(None)` if the call isn't one of Raft's, such as a client's. The error says what is missing.
    pub fn read(
        method: &str,
        fields: &Fields,
        entries: &mut Entries,
    ) -> Result<Option<Self>, &'static str> {
        let method = method.rsplit('.').next().unwrap_or_default();
        let method = method.replace(['_', '-'], "").to_ascii_lowercase();
        let is_own = |name: &str| {
            !["pre", "last", "log", "commit", "snap", "entr"]
                .iter()
                .any(|word| name.contains(word))
        };
        let term = fields.get(&["term"]);
        let term = term.or_else(|| fields.find(|name| name.ends_with("term") && is_own(name)));
        let previous = position(fields, "pre");
        let last = || position(fields, "last").or_else(|| position(fields, "log"));
        let is_raft = ["vote", "appendentr", "installsnap", "heartbeat"]
            .iter()
            .any(|word| method.contains(word));
        let Some(term) = term.and_then(term_of) else {
            return if is_raft { Err(NO_TERM) } else { Ok(None) };
        };
        let is_reply = ["res", "resp", "response", "reply", "ok", "result"]
            .iter()
            .any(|word| method.ends_with(word));
        if is_raft
            && (is_reply
                || fields
                    .get(&["success", "votegranted"])
                    .is_some_and(|flag| flag.get() == "true"))
        {
            return Err("it is a reply, but doesn't say to which request. Print `in_reply_to`");
        }
        let kind = if method.contains("vote") || method.contains("elect") {
            let mut flags = fields.iter().filter(|(_, value)| value.get() == "true");
            match method.contains("pre") || flags.any(|(name, _)| name.contains("pre")) {
                true => Kind::PreVote,
                false => Kind::Vote(last()),
            }
        } else if method.contains("snap") {
            Kind::Snapshot(last().or_else(|| position(fields, "snap")))
        } else if is_raft || method.contains("append") || previous.is_some() {
            Kind::Append(append(fields, previous.or_else(last), term, entries)?)
        } else {
            return Ok(None);
        };
        let sender = fields.get(&SENDERS).and_then(words_of);
        Ok(Some(Self { term, sender, kind }))
    }

    /// Whether only a leader sends it.
    pub fn leads(&self) -> bool {
        matches!(self.kind, Kind::Append(_) | Kind::Snapshot(_))
    }

    pub fn name(&self) -> &'static str {
        match self.kind {
            Kind::Vote(_) => "RequestVote",
            Kind::PreVote => "PreVote",
            Kind::Append(_) => "AppendEntries",
            Kind::Snapshot(_) => "InstallSnapshot",
        }
    }

    /// Reads the reply to this request.
    pub fn reply(&self, fields: &Fields) -> Result<Reply, &'static str> {
        let term = fields.get(&["term"]);
        let is_hint = |name: &str| {
            ["x", "conf", "last", "log", "pre", "first"]
                .iter()
                .any(|word| name.starts_with(word))
        };
        let term = term.or_else(|| fields.find(|name| name.ends_with("term") && !is_hint(name)));
        let term = term.and_then(term_of);
        let flags = || {
            fields.iter().filter(|(name, value)| {
                matches!(value.get(), "true" | "false") && !name.contains("pre")
            })
        };
        let flag = |words: &[&str]| {
            let mut found = words
                .iter()
                .filter_map(|word| flags().find(|(name, _)| name.contains(word)));
            found.next().map(|(_, value)| value.get() == "true")
        };
        let own = if self.leads() {
            None
        } else {
            flag(&["grant", "vote"])
        };
        let agrees = own.or_else(|| flag(&["succ", "accept", "agree", "ok", "result"]));
        let agrees = agrees.or_else(|| flag(&["reject", "refus"]).map(|refuses| !refuses));
        let agrees = match self.kind {
            Kind::Snapshot(_) => agrees.or(Some(term <= Some(self.term))),
            Kind::Append(Append { previous: None, .. }) | Kind::PreVote => agrees.or(Some(false)),
            _ => agrees,
        };
        let why = "its reply has no `Success` or `VoteGranted`. Print one, as true or false";
        let agrees = agrees.ok_or(why)?;
        let matched = fields.find(|name| name.contains("match") && is_index(name));
        Ok(Reply {
            term,
            agrees,
            matched: matched.and_then(number_of),
        })
    }
}

fn append(
    fields: &Fields,
    previous: Option<Position>,
    term: u64,
    entries: &mut Entries,
) -> Result<Append, &'static str> {
    let is_list = |(name, value): &(&str, &RawValue)| {
        value.get().starts_with('[') && (name.contains("entr") || name.contains("log"))
    };
    let list = match fields.iter().find(is_list) {
        Some((_, list)) => entries
            .read(list, Some(term))
            .ok_or("its entries have no terms. Print each as a JSON object with `term`")?,
        None if fields
            .iter()
            .any(|(_, value)| value.get().starts_with("[{")) =>
        {
            return Err("its list has an unknown name. Print it as `Entries`");
        }
        None => Arc::default(),
    };
    if previous.is_none() && !list.entries.is_empty() {
        return Err("it has entries, but no `PrevLogIndex` and `PrevLogTerm`. Print both");
    }
    let commit = fields.get(&["leadercommit"]);
    if commit.is_some_and(|index| number_of(index).is_none() && !is_nothing(index)) {
        return Err("print `LeaderCommit` as a number");
    }
    let commit =
        commit.or_else(|| fields.find(|name| name.contains("commit") && !name.contains("term")));
    Ok(Append {
        previous,
        list,
        commit: commit.and_then(number_of),
    })
}

/// The index and the term whose names have this word.
fn position(fields: &Fields, word: &str) -> Option<Position> {
    let named = |name: &str| name.contains(word) && !name.contains("commit");
    let index = fields.find(|name| named(name) && (is_index(name) || name.ends_with("logid")));
    let index = index.or_else(|| fields.find(|name| named(name) && name.ends_with("logentry")));
    let term = fields.find(|name| named(name) && name.contains("term"));
    Some(Position {
        index: number_of(index?)?,
        term: term_of(term?)?,
    })
}
