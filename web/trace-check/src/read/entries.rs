//! Reads lists of entries, as programs write them: objects, pairs or bare terms.

use std::collections::HashMap;
use std::sync::Arc;

use serde_json::Value;
use serde_json::value::RawValue;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use super::fields::{Fields, is_index, number_of, term_of};
use crate::log::{Entry, NO_COMMAND};
use tabraft::text::shortened;

/// The longest part of a command to keep, in characters, and how many commands.
const SHOWN_MAX: usize = 80;
const COMMANDS_MAX: usize = 1 << 20;
/// Longer commands are compared as text, in bytes.
const PARSED_MAX: usize = 1 << 20;

/// A log or a part of one, as it is written.
#[derive(Debug, Default, PartialEq)]
pub struct List {
    /// The index of the first entry as the program counts, if entries have one.
    pub first: Option<i64>,
    /// Whether the entries have indices that don't count up. Then they mean something else.
    pub has_other_indices: bool,
    pub entries: Vec<Entry>,
}

/// All lists and commands of a recording.
#[derive(Debug, Default)]
pub struct Entries {
    /// By the hash of their text. Most lines repeat a list.
    lists: HashMap<u64, Arc<List>>,
    /// How many entries they have.
    pub count: usize,
    /// In pairs, whether the term comes second.
    term_is_second: Option<bool>,
    /// The beginnings of all commands, by their hash.
    commands: HashMap<u64, Box<str>>,
    /// The hashes of commands that are objects or lists, by the hash of their text.
    hashes: HashMap<u64, u64>,
}

impl Entries {
    /// Reads a list. Its entries have no later term than `term`. Returns `None` if they have no terms.
    pub fn read(&mut self, value: &RawValue, term: Option<u64>) -> Option<Arc<List>> {
        let seed = u64::from(self.term_is_second == Some(true));
        let hash = xxh3_64_with_seed(value.get().as_bytes(), seed);
        if let Some(list) = self.lists.get(&hash) {
            return Some(Arc::clone(list));
        }
        let items: Option<Vec<&RawValue>> = serde_json::from_str(value.get()).ok()?;
        let items = items.unwrap_or_default();
        self.look_at_pairs(&items, term.unwrap_or(u64::MAX));
        let mut list = List::default();
        list.entries.reserve_exact(items.len());
        for (place, item) in (0..).zip(items) {
            let (index, entry) = self.item(item)?;
            if place == 0 {
                list.first = index;
            }
            list.has_other_indices |= index != list.first.map(|first| first + place);
            list.entries.push(entry);
        }
        self.count += list.entries.len();
        Some(Arc::clone(self.lists.entry(hash).or_insert(list.into())))
    }

    /// The beginning of what an entry contains.
    pub fn command(&self, entry: &Entry) -> Option<&str> {
        self.commands.get(&entry.command).map(AsRef::as_ref)
    }

    /// An entry, and its index.
    fn item(&mut self, item: &RawValue) -> Option<(Option<i64>, Entry)> {
        if let Some(fields) = Fields::of(item) {
            let term = fields.get(&["term"]);
            let term = term.or_else(|| fields.find(|name| name.contains("term")));
            let index = fields.get(&["index", "logindex"]);
            let index = index.or_else(|| fields.find(is_index));
            let parts = fields.iter().filter(|(name, _)| is_command(name));
            let entry = Entry {
                term: term_of(term?)?,
                command: self.remember(parts.map(|(_, value)| value.get())),
            };
            return Some((index.and_then(number_of), entry));
        }
        let parts = serde_json::from_str(item.get()).unwrap_or_else(|_| vec![item]);
        let (term, command) = match (parts.as_slice(), self.term_is_second) {
            ([command, term], Some(true)) | ([term, command], _) => (term, command.get()),
            ([term], _) => (term, "null"),
            _ => return None,
        };
        let (term, command) = (term_of(term)?, self.remember([command].into_iter()));
        Some((None, Entry { term, command }))
    }

    /// The hash of a command, which may have several fields.
    fn remember<'a>(&mut self, parts: impl Iterator<Item = &'a str>) -> u64 {
        let parts: Vec<&str> = parts
            .filter(|part| *part != "null" && !is_address(part))
            .collect();
        let hashes = parts.iter().map(|part| self.hash(part));
        let Some(hash) = hashes.reduce(u64::wrapping_add) else {
            return NO_COMMAND;
        };
        if self.commands.len() < COMMANDS_MAX {
            let text = || shortened(&parts.join(" "), SHOWN_MAX).into();
            self.commands.entry(hash).or_insert_with(text);
        }
        hash
    }

    fn hash(&mut self, text: &str) -> u64 {
        let hash = xxh3_64(text.as_bytes());
        if !text.starts_with(['{', '[']) || text.len() > PARSED_MAX {
            return hash;
        }
        if self.hashes.len() == COMMANDS_MAX {
            self.hashes.clear();
        }
        let parse = || serde_json::from_str(text).map_or(hash, |value| hash_of(&value));
        *self.hashes.entry(hash).or_insert_with(parse)
    }

    /// Decides which part of a pair is the term, as soon as only one can be: terms never decrease along a log.
    fn look_at_pairs(&mut self, items: &[&RawValue], term: u64) {
        let has_pairs = items
            .first()
            .is_some_and(|item| item.get().starts_with('['));
        if self.term_is_second.is_some() || !has_pairs {
            return;
        }
        let can_be_terms = |part: usize| {
            let mut last = 0;
            items.iter().all(|item| {
                let parts = serde_json::from_str::<Vec<&RawValue>>(item.get()).unwrap_or_default();
                let found = parts.get(part).and_then(|part| term_of(part));
                found
                    .is_some_and(|next| (std::mem::replace(&mut last, next)..=term).contains(&next))
            })
        };
        self.term_is_second = match (can_be_terms(0), can_be_terms(1)) {
            (true, false) => Some(false),
            (false, true) => Some(true),
            _ => None,
        };
    }
}

/// How Java and Python print an object that has no text: `[B@1b6d3586`, `<Op object at 0x7f3a>`. It differs between nodes.
fn is_address(text: &str) -> bool {
    let Some(text) = text.strip_suffix('"') else {
        return false;
    };
    let before = text
        .trim_end_matches('>')
        .trim_end_matches(|c: char| c.is_ascii_hexdigit());
    text.len() > before.len() + 4 && (before.ends_with('@') || before.ends_with(" at 0x"))
}

fn is_command(name: &str) -> bool {
    let names = [
        "data",
        "value",
        "key",
        "op",
        "operation",
        "payload",
        "content",
        "entry",
    ];
    names.contains(&name) || name.ends_with("command") || name.ends_with("cmd")
}

/// The same for a value before and after it has crossed a network, which may change the order of its fields and how
/// empty ones are written.
fn hash_of(value: &Value) -> u64 {
    let within = |name: &[u8], value| match hash_of(value) {
        NO_COMMAND => 0,
        hash => xxh3_64_with_seed(name, hash),
    };
    let parts: Vec<u64> = match value {
        Value::Null => Vec::new(),
        Value::String(text) if text.is_empty() => Vec::new(),
        Value::Object(fields) => fields
            .iter()
            .map(|(name, value)| within(name.as_bytes(), value))
            .collect(),
        Value::Array(items) => (0_u64..)
            .zip(items)
            .map(|(at, item)| within(&at.to_le_bytes(), item))
            .collect(),
        other => return xxh3_64(other.to_string().as_bytes()),
    };
    parts.into_iter().fold(NO_COMMAND, u64::wrapping_add)
}
