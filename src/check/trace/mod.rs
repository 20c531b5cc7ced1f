//! Checks the run of any Raft, from what its nodes write about themselves.
//!
//! A *trace* is a text with one JSON object per line. Each says which node it is about, and what has changed:
//!
//! ```text
//! {"id": 1, "state": "leader", "currentTerm": 2, "votedFor": 1, "log": [{"term": 1, "command": "x=1"}], "commitIndex": 1}
//! {"id": 2, "commitIndex": 1, "lastApplied": 1, "event": "applied x=1", "time": 0.25}
//! ```
//!
//! The names are those of the Raft paper's figure 2. Only `id` is required; what a line leaves out keeps its value.
//! Many other spellings are read, too, among them the traces of etcd's Raft and of Microsoft's CCF, and other text may
//! stand between and around the objects.
//!
//! - [`line`]: what a line says. [`clock`] reads its time, [`log`] its log
//! - this file: what is known of each node
//! - [`promises`]: checks Raft's promises after each line; [`finding`] explains them
//! - [`remarks`]: what isn't wrong, but worth a look

mod clock;
mod finding;
mod line;
mod log;
mod promises;
mod remarks;

use std::collections::BTreeSet;

pub use self::finding::{Finding, Promise};
use self::line::Report;
pub use self::line::{Fate, Message, Role, Vote};
pub use self::log::{Entry, Log};
use self::log::{Notation, Written};
use self::promises::{Before, Promises};
use self::remarks::Remarks;

/// The most nodes of a run. A file with more ids isn't a trace.
const NODES_MAX: usize = 500;
/// How many lines show what a text is.
const BEGINNING: usize = 2_000;

/// A line of a file. Lines are counted from 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    pub line: u32,
    pub file: u32,
}

/// The last known state of a node. What the trace hasn't said yet is `None`.
#[derive(Clone, Debug, Default)]
pub struct Node {
    pub name: String,
    pub role: Option<Role>,
    pub term: Option<u64>,
    pub vote: Option<Vote>,
    pub log: Option<Log>,
    /// The index of its last entry. Known without the entries if the program writes only that.
    pub last: Option<u64>,
    pub commit: Option<u64>,
    pub applied: Option<u64>,
    pub voters: Option<Vec<String>>,
    /// Its latest line.
    pub place: Place,
    /// The log as it was written, to recognize it.
    written: String,
    /// Where it began from nothing, and whether it had been in a later term before.
    fresh_since: Option<(Place, bool)>,
    /// Where it ended for the last time.
    ended: Place,
}

/// What a line said, besides the state of its node.
#[derive(Clone, Debug, PartialEq)]
pub struct Told {
    /// Which of the nodes it was about.
    pub node: usize,
    pub place: Place,
    /// In milliseconds.
    pub time_ms: Option<f64>,
    pub event: Option<String>,
    pub message: Option<Message>,
}

/// A run, as far as its trace has been read.
#[derive(Default)]
pub struct Trace {
    pub nodes: Vec<Node>,
    files: Vec<String>,
    notation: Notation,
    /// Whether the program's first entry has index 0, and -1 stands for none.
    counts_from_0: bool,
    promises: Promises,
    remarks: Remarks,
    /// Whether lines name their nodes.
    names_nodes: bool,
    /// What was assumed or left out.
    notes: Vec<String>,
    /// How many objects were read.
    pub reports: u64,
}

/// The nodes that the beginning of a text is about. It is empty if the text isn't a trace, and contains an empty name if
/// lines don't name their node.
pub fn nodes_in(text: &str) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for line in text.lines().take(BEGINNING) {
        line::reports(line, &mut |report| {
            if report.role.is_some() || report.term.is_some() {
                names.insert(report.node.clone().unwrap_or_default());
            }
        });
    }
    names
}

/// The lines of all files of a run. If there are several, they are in order of the times in them.
pub fn lines<'a>(texts: &[&'a str]) -> impl Iterator<Item = (Place, &'a str)> + use<'a> {
    let of_file = |(file, text): (u32, &'a str)| {
        let lines = (1..).zip(text.lines());
        lines
            .map(move |(line, text)| (Place { line, file }, text))
            .peekable()
    };
    let mut files: Vec<_> = (0..).zip(texts.iter().copied()).map(of_file).collect();
    // The time of each file's next line. A line without a time belongs to the one before it.
    let mut next_ms = vec![f64::MIN; if files.len() > 1 { files.len() } else { 0 }];
    std::iter::from_fn(move || {
        let first = next_ms.iter().enumerate().min_by(|a, b| a.1.total_cmp(b.1));
        let file = first.map_or(0, |it| it.0);
        let found = files.get_mut(file)?.next();
        if let Some(next) = next_ms.get_mut(file) {
            match files[file].peek() {
                Some((_, line)) => {
                    line::reports(line, &mut |report| *next = report.time_ms.unwrap_or(*next));
                }
                None => *next = f64::INFINITY,
            }
        }
        found
    })
}

impl Trace {
    /// `files` are the names of the files. If their lines name no nodes, each file is about the node with its name.
    pub fn new(files: Vec<String>) -> Self {
        Self {
            files,
            ..Self::default()
        }
    }

    /// Reads the next line, and calls `tell` after each object in it.
    pub fn read(&mut self, place: Place, text: &str, tell: &mut dyn FnMut(&Self, Told)) {
        // `go test` begins another test.
        if text.trim_start().starts_with("=== RUN") {
            return self.begin_again();
        }
        let is_cut = line::reports(text, &mut |report| {
            if let Some(told) = self.hear(place, report) {
                tell(self, told);
            }
        });
        if is_cut {
            let at = self.line(place);
            self.note(format!("{at} ends in the middle of an object"));
        }
    }

    /// What is wrong, the most important first: broken guarantees in order of the lines, then broken rules.
    pub fn findings(&self) -> Vec<&Finding> {
        let mut findings: Vec<_> = self.promises.findings.iter().collect();
        findings.sort_by_key(|it| (!it.promise.is_guarantee(), it.place.line));
        findings
    }

    /// What went wrong before the most important finding. Often, that is the cause.
    pub fn beginning(&self) -> Option<&Finding> {
        let first = *self.findings().first()?;
        let all = self.promises.findings.iter().chain(&self.promises.doubts);
        let earlier = all.filter(|it| it.place <= first.place && *it != first);
        earlier.min_by_key(|it| it.place)
    }

    /// What isn't wrong, but worth a look.
    pub fn remarks(&self) -> Vec<String> {
        let doubts = self.promises.doubts.iter().map(|it| it.what.clone());
        doubts.chain(self.remarks.all(self)).collect()
    }

    /// What was assumed or left out.
    pub fn notes(&self) -> &[String] {
        &self.notes
    }

    /// Whether the entries of logs are known. Otherwise, only elections were checked.
    pub fn has_logs(&self) -> bool {
        self.nodes.iter().any(|it| it.log.is_some())
    }

    /// "Node 1".
    pub fn name(&self, node: usize) -> String {
        let name = &self.nodes[node].name;
        let is_word = name.to_ascii_lowercase().starts_with("node");
        if is_word {
            name.clone()
        } else {
            format!("node {name}")
        }
    }

    /// "Line 28", with the file if there are several.
    pub fn line(&self, place: Place) -> String {
        match self.files.get(place.file as usize) {
            Some(file) if self.files.len() > 1 => format!("{file} line {}", place.line),
            _ => format!("line {}", place.line),
        }
    }

    /// An index as the program counts.
    pub fn shown(&self, index: u64) -> i64 {
        i64::try_from(index).unwrap_or(i64::MAX) - self.shift()
    }

    /// The beginning of an entry's command.
    pub fn command(&self, entry: &Entry) -> Option<&str> {
        self.notation.command(entry)
    }

    fn shift(&self) -> i64 {
        i64::from(self.counts_from_0 && !self.notation.has_dummy)
    }

    /// Converts an index of the program to one that begins at 1. 0 if there is none.
    fn index(&self, written: i64) -> u64 {
        u64::try_from(written.saturating_add(self.shift())).unwrap_or(0)
    }

    fn note(&mut self, what: String) {
        if self.notes.len() < 20 && !self.notes.contains(&what) {
            self.notes.push(what);
        }
    }

    /// Begins a new run in the same file. What was found stays.
    fn begin_again(&mut self) {
        self.nodes.clear();
        self.forget_promises();
    }

    fn forget_promises(&mut self) {
        let findings = std::mem::take(&mut self.promises).findings;
        self.promises.findings = findings;
        self.remarks = Remarks::default();
    }

    fn hear(&mut self, place: Place, report: &Report) -> Option<Told> {
        self.names_nodes |= report.node.is_some();
        let name = match &report.node {
            Some(name) => name.clone(),
            None if self.names_nodes => return None,
            None => self.files.get(place.file as usize)?.clone(),
        };
        let known = self.nodes.iter().position(|it| it.name == name);
        let who = known.unwrap_or_else(|| {
            self.nodes.push(Node {
                name,
                ..Node::default()
            });
            self.nodes.len() - 1
        });
        if who >= NODES_MAX {
            self.nodes.truncate(NODES_MAX);
            return None;
        }
        self.reports += 1;
        // Before the first entry, such programs write -1.
        let mut indices = report.commit.into_iter().chain(report.applied);
        self.counts_from_0 |= indices.any(|it| it < 0);
        let before = self.adopt(who, place, report);
        self.look_for_new_run(who, &before);
        self.check(who, &before);
        self.check_state(who, report);
        Remarks::look(self, who);
        Some(Told {
            node: who,
            place,
            time_ms: report.time_ms,
            event: report.event.clone(),
            message: report.message.clone(),
        })
    }

    /// Takes over what a line says about a node, and returns what was known before.
    fn adopt(&mut self, who: usize, place: Place, report: &Report) -> Before {
        let commit = report.commit.map(|it| self.index(it));
        let applied = report.applied.map(|it| self.index(it));
        let node = &mut self.nodes[who];
        let last = node.log.as_ref().map_or(0, Log::last);
        let before = Before {
            role: node.role,
            term: node.term,
            commit: node.commit,
            last,
            same: last,
            changes_members: report.voters.is_some() && report.voters != node.voters,
        };
        // In a new term it has voted for nobody yet, and it can't lead any more.
        if report.term.is_some() && report.term != node.term {
            (node.role, node.vote) = (None, None);
        }
        node.place = place;
        if report.role == Some(Role::Down) {
            node.ended = place;
        }
        node.role = report.role.or(node.role);
        node.term = report.term.or(node.term);
        node.vote = report.vote.clone().or_else(|| node.vote.take());
        node.commit = commit.or(node.commit);
        node.applied = applied.or(node.applied);
        node.voters = report.voters.clone().or_else(|| node.voters.take());
        let same = self.adopt_log(who, report);
        Before {
            same: same.unwrap_or(last),
            ..before
        }
    }

    /// Returns the index up to which the log is the same as before, if the line has a log.
    fn adopt_log(&mut self, who: usize, report: &Report) -> Option<u64> {
        if let Some(last) = report.last {
            self.nodes[who].last = Some(self.index(last));
        }
        let before = report.before.map(|it| self.index(it));
        let Some(value) = report.log else {
            let log = self.nodes[who].log.as_mut()?;
            log.forget_until(before?);
            return None;
        };
        let node = &mut self.nodes[who];
        if node.written == value.get() && node.log.is_some() {
            return None;
        }
        node.written.clear();
        node.written.push_str(value.get());
        let Some((first, mut entries)) = self.notation.read(value, node.term.unwrap_or(u64::MAX))
        else {
            let at = node.place;
            node.log = None;
            let at = self.line(at);
            if !self
                .notes
                .iter()
                .any(|it| it.starts_with("Logs were left out"))
            {
                self.note(format!(
                    "Logs were left out, because their entries have no terms ({at}). Write them as a list of objects with term \
                     and command"
                ));
            }
            return None;
        };
        let mut first = first.map(|it| self.index(it));
        if self.notation.has_dummy && !entries.is_empty() {
            entries.remove(0);
            first = first.map(|it| it + 1);
        }
        let first = first.or(before.map(|it| it + 1));
        let node = &mut self.nodes[who];
        let committed = node.commit.unwrap_or(0);
        let log = node.log.get_or_insert_default();
        let same = log.update(Written { first, entries }, committed);
        log.forget_until(before.unwrap_or(0));
        node.last = Some(log.last());
        Some(same)
    }

    /// Some files have several runs, one after the other. A new one begins when all nodes have begun from nothing.
    fn look_for_new_run(&mut self, who: usize, before: &Before) {
        let node = &mut self.nodes[who];
        let is_empty =
            node.log.as_ref().is_none_or(|it| it.last() == 0) && node.commit.unwrap_or(0) == 0;
        let has_no_vote = !matches!(node.vote, Some(Vote::Node(_)));
        let is_follower = node.role.is_none_or(|it| it == Role::Follower);
        node.fresh_since = match node.fresh_since {
            _ if node.term > Some(1) || !is_empty || !has_no_vote || !is_follower => None,
            _ if node.term < before.term => Some((node.place, true)),
            since => since.or(Some((node.place, false))),
        };
        let since: Option<Vec<(Place, bool)>> =
            self.nodes.iter().map(|it| it.fresh_since).collect();
        let fallen = since
            .into_iter()
            .flatten()
            .filter(|(_, has_fallen)| *has_fallen);
        let Some((since, _)) = fallen.min() else {
            return;
        };
        let at = self.line(since);
        self.note(format!(
            "At {at}, all nodes begin from nothing, so this counts as a new run"
        ));
        self.promises.findings.retain(|it| it.place < since);
        self.forget_promises();
        for node in &mut self.nodes {
            node.fresh_since = node.fresh_since.map(|(since, _)| (since, false));
        }
    }
}
