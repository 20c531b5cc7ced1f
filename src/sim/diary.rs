//! Writes a run as a trace, the format that `web/trace-check` reads.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use xxhash_rust::xxh3::xxh3_64;

use super::narrate;
use crate::node::Node;
use crate::wire::{LogEntry, NodeId};

#[derive(Default)]
pub struct Diary {
    nodes: BTreeMap<NodeId, Noted>,
    lines: Vec<String>,
}

/// What was written about a node.
#[derive(Default)]
struct Noted {
    /// How often its disk was emptied. After that, it is another node.
    wiped: u32,
    fields: BTreeMap<&'static str, Value>,
    /// The index and term of each entry.
    log: Vec<(u64, u64)>,
}

impl Diary {
    /// Notes what has changed in a node.
    pub fn note(&mut self, now_ms: u64, id: NodeId, node: &Node) {
        let noted = self.nodes.entry(id).or_default();
        let log = node.log();
        let mut fields = BTreeMap::from([
            ("state", json!(format!("{:?}", node.role()).to_lowercase())),
            ("currentTerm", node.term().into()),
            ("votedFor", node.report().vote.into()),
            ("commitIndex", node.commit().into()),
            ("lastApplied", node.applied().into()),
            ("firstIndex", log.first().into()),
            ("voters", node.membership().voters.into()),
        ]);
        fields.retain(|name, value| noted.fields.get(name) != Some(value));
        noted.fields.extend(fields.clone());
        if fields.contains_key("lastApplied") {
            // Members change when an entry is applied, so they belong to the state.
            let members = xxh3_64(format!("{:?}", node.membership()).as_bytes());
            let digest = node.store().digest() ^ members;
            fields.insert("stateDigest", format!("{digest:016x}").into());
        }
        let now: Vec<(u64, u64)> = log.iter().map(|it| (it.index, it.term)).collect();
        let known = noted.log.iter().position(|it| now.first() == Some(it));
        let known = known.map_or(&[][..], |begin| &noted.log[begin..]);
        let same = known.iter().zip(&now).take_while(|(a, b)| a == b).count();
        if same < now.len() || known.len() > same {
            let entry = |it: LogEntry| json!({"index": it.index, "term": it.term, "command": narrate::contents(&it)});
            // An entry that others replaced is gone even if nothing came after it.
            let from = same.min(now.len().saturating_sub(1));
            let new = log.iter().skip(from).cloned();
            fields.insert("log", new.map(LogEntry::from).map(entry).collect());
        }
        noted.log = now;
        self.write(now_ms, id, fields);
    }

    /// Notes that a node no longer runs.
    pub fn ended(&mut self, now_ms: u64, id: NodeId) {
        if let Some(noted) = self.nodes.get_mut(&id) {
            noted.fields.clear();
            self.write(now_ms, id, BTreeMap::from([("state", "down".into())]));
        }
    }

    pub fn wiped(&mut self, id: NodeId) {
        let noted = self.nodes.entry(id).or_default();
        *noted = Noted {
            wiped: noted.wiped + 1,
            ..Noted::default()
        };
    }

    fn write(&mut self, now_ms: u64, id: NodeId, mut fields: BTreeMap<&'static str, Value>) {
        if fields.is_empty() {
            return;
        }
        let name = match self.nodes.get(&id).map_or(0, |it| it.wiped) {
            0 => json!(id),
            wiped => json!(format!("{id} ({})", wiped + 1)),
        };
        fields.insert("id", name);
        fields.insert("time", json!(now_ms as f64 / 1_000.0));
        self.lines.push(json!(fields).to_string());
    }

    pub fn take_lines(&mut self) -> Vec<String> {
        std::mem::take(&mut self.lines)
    }
}
