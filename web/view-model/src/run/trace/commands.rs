//! The commands in each node's log, at each moment of another program's run.

use std::collections::HashMap;
use std::sync::Arc;

use trace_check::{Log, Recording};

/// The most entries that are remembered. Later ones show only their terms.
const ENTRIES_MAX: usize = 1 << 22;

#[derive(Debug, Default)]
pub struct Commands {
    /// By node, oldest first.
    changes: HashMap<u64, Vec<Change>>,
    texts: HashMap<u64, Arc<str>>,
    count: usize,
}

/// From index `first` on, a log has these commands and no others.
#[derive(Debug)]
struct Change {
    at_ms: f64,
    first: u64,
    hashes: Vec<u64>,
}

impl Commands {
    /// Notes a log that has changed from index `first` on.
    pub fn note(&mut self, recording: &Recording, node: u64, at_ms: f64, log: &Log, first: u64) {
        let first = first.max(log.before + 1);
        if first > log.last() {
            return;
        }
        let mut hashes = Vec::new();
        for entry in (first..=log.last())
            .filter_map(|index| log.at(index))
            .take(ENTRIES_MAX - self.count)
        {
            hashes.push(entry.command);
            if let Some(text) = recording.command(entry) {
                self.texts
                    .entry(entry.command)
                    .or_insert_with(|| text.into());
            }
        }
        self.count += hashes.len();
        self.changes.entry(node).or_default().push(Change {
            at_ms,
            first,
            hashes,
        });
    }

    pub fn is_empty(&self) -> bool {
        self.texts.is_empty()
    }

    /// The command of an entry that a node has at a moment.
    pub fn get(&self, node: u64, at_ms: f64, index: u64) -> Option<Arc<str>> {
        let changes = self.changes.get(&node)?;
        let earlier = &changes[..changes.partition_point(|change| change.at_ms <= at_ms)];
        let change = earlier.iter().rfind(|change| change.first <= index)?;
        let hash = change
            .hashes
            .get(usize::try_from(index - change.first).ok()?)?;
        self.texts.get(hash).cloned()
    }
}

/// A command for a small space: `{"op": "put", "key": "x"}` is `put x`.
pub fn brief(command: &str) -> String {
    let is_object = command.starts_with('{');
    let fields = command.split(|c| is_object && c == ',');
    let values = fields.map(|field| {
        field
            .rsplit(|c| is_object && c == ':')
            .next()
            .unwrap_or(field)
    });
    let values: Vec<&str> = values
        .map(|value| value.trim_matches([' ', '"', '{', '}']))
        .collect();
    values.join(" ")
}
