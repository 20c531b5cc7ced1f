//! Turns what the nodes of any Raft have written about themselves into a [`Run`], so that all views can show it. Each line
//! is a moment of its own.

use std::collections::VecDeque;
use std::sync::Arc;

use tabraft::check::trace::{self, Place, Told, Trace};

use super::history::{History, Sample};
use super::marks::{Mark, MarkKind, Marks};
use super::node_names;
use super::run::{About, Run};
use browser::clock::{self, Times};
use shared::model::{Event, NodeStatus, Role, State};

/// The time between two lines with the same time, in milliseconds.
const MOMENT_MS: f64 = 0.001;
/// If a program writes no times, its lines are this far apart.
const LINE_MS: f64 = 1_000.0;
/// Times before this aren't Unix times, but begin with the program. In milliseconds.
const PROGRAM_MS: f64 = 1e11;
/// The most terms of a log that a status has.
const TERMS_MAX: usize = 32;
/// Nodes with names get ids after this many numbers.
const NUMBERS: u64 = 1 << 9;
/// How many messages to look back for one of the same kind.
const KINDS: usize = 16;
/// The longest part of a line to show, in characters.
const SHOWN_MAX: usize = 200;
const FROM_0: &str =
    "Your program and the findings count entries from 0. Logs and Nodes count them from 1";

/// What the checks say about a run.
#[derive(Debug, Default)]
pub struct Verdict {
    /// The most important first.
    pub findings: Vec<Found>,
    /// What went wrong before the first of them.
    pub beginning: Option<Found>,
    /// What isn't wrong, but good to know.
    pub remarks: Vec<String>,
    pub nodes: usize,
    pub reports: u64,
    /// Whether the logs were checked, too.
    pub has_logs: bool,
    pub times: Times,
}

#[derive(Debug)]
pub struct Found {
    pub what: String,
    pub demand: &'static str,
    pub causes: &'static str,
    pub at_ms: f64,
    /// The entry that it is about.
    pub index: Option<u64>,
}

/// A message that a line is about.
#[derive(Clone, Debug, PartialEq)]
pub struct Letter {
    pub at_ms: f64,
    pub from: u64,
    pub to: u64,
    /// In the program's words.
    pub kind: Arc<str>,
    pub fate: trace::Fate,
}

/// Reads a trace line by line.
pub struct Reader {
    name: String,
    trace: Trace,
    times: Option<Times>,
    at_ms: f64,
    /// The id of the first node.
    first_id: u64,
    nodes: Vec<Arc<NodeStatus>>,
    samples: VecDeque<Sample>,
    marks: Vec<Mark>,
    events: Vec<Arc<Event>>,
    letters: Vec<Letter>,
    /// When each line was written.
    moments: Vec<(Place, f64)>,
}

impl Reader {
    /// `files` are the names of the files.
    pub fn new(files: Vec<String>) -> Self {
        Self {
            name: files.join(", "),
            trace: Trace::new(files),
            times: None,
            at_ms: 0.0,
            first_id: node_names::begin(),
            nodes: Vec::new(),
            samples: VecDeque::new(),
            marks: Vec::new(),
            events: Vec::new(),
            letters: Vec::new(),
            moments: Vec::new(),
        }
    }

    pub fn read(&mut self, place: Place, line: &str) {
        let mut trace = std::mem::take(&mut self.trace);
        trace.read(place, line, &mut |trace, told| self.hear(trace, told, line));
        self.trace = trace;
    }

    fn hear(&mut self, trace: &Trace, told: Told, line: &str) {
        let times = *self.times.get_or_insert(match told.time_ms {
            None => Times::Lines,
            Some(ms) if ms < PROGRAM_MS => Times::SinceBeginning,
            Some(_) => Times::OfDayExactly,
        });
        // Lines of different nodes may be a little out of order.
        let next_ms = self.at_ms + MOMENT_MS;
        self.at_ms = match (times, told.time_ms) {
            (Times::Lines, _) => f64::from(told.place.line) * LINE_MS,
            (_, time_ms) => time_ms.unwrap_or(0.0),
        }
        .max(next_ms);
        self.moments.push((told.place, self.at_ms));
        self.look_at_node(trace, told.node);
        let text = told.event.as_deref().unwrap_or_else(|| line.trim());
        if let Some(message) = &told.message {
            self.letters.extend(self.letter(trace, told.node, message));
        }
        let message = told.message.as_ref().map_or_else(String::new, words);
        let text = text.chars().chain(message.chars());
        let text: String = text.take(SHOWN_MAX).collect();
        let node = &self.nodes[told.node];
        self.events.push(Arc::new(Event {
            seq: self.events.len() as u64 + 1,
            at_ms: self.at_ms,
            node: node.id,
            kind: "line".to_owned(),
            text: format!("{}: {text}", trace.line(told.place)),
            term: node.term,
            code: "",
            recovery: None,
        }));
    }

    /// Nodes are shown in the order of their numbers. Those with other names follow.
    fn id_of(&self, name: &str, place: usize) -> u64 {
        let number = name.parse().ok().filter(|it| *it < NUMBERS);
        self.first_id + number.unwrap_or(NUMBERS + place as u64)
    }

    /// The id of a node that another one names. 0 if that is nobody.
    fn id_named(&self, trace: &Trace, name: &str) -> u64 {
        let place = trace.nodes.iter().position(|it| it.name == name);
        // It may not have written anything yet. For some programs, 0 means nobody.
        let is_number = name != "0" && name.parse().is_ok_and(|it: u64| it < NUMBERS);
        match place {
            None if !is_number => 0,
            place => node_names::add(self.id_of(name, place.unwrap_or(0)), name),
        }
    }

    /// The message that a line of node `who` is about, if it says between whom.
    fn letter(&self, trace: &Trace, who: usize, message: &trace::Message) -> Option<Letter> {
        let id = |name: &Option<String>| match name {
            Some(name) => self.id_named(trace, name),
            None => self.nodes[who].id,
        };
        let (from, to) = (id(&message.from), id(&message.to));
        // Most programs have few kinds of messages.
        let known = self.letters.iter().rev().take(KINDS);
        let known = known.map(|it| &it.kind).find(|it| ***it == message.kind);
        (from != to && from != 0 && to != 0).then(|| Letter {
            at_ms: self.at_ms,
            from,
            to,
            kind: known.map_or_else(|| message.kind.as_str().into(), Arc::clone),
            fate: message.fate,
        })
    }

    fn look_at_node(&mut self, trace: &Trace, who: usize) {
        // A new run in the same file begins with other nodes.
        let id = self.id_of(&trace.nodes[who].name, who);
        let is_other = self.nodes.get(who).is_some_and(|it| it.id != id);
        if is_other || self.nodes.len() > trace.nodes.len() {
            self.nodes.clear();
        }
        while self.nodes.len() < trace.nodes.len() {
            let name = &trace.nodes[self.nodes.len()].name;
            let id = node_names::add(self.id_of(name, self.nodes.len()), name);
            self.nodes.push(Arc::new(NodeStatus::unknown(id)));
        }
        let id_of = |name: &str| self.id_named(trace, name);
        let mut now = status(&trace.nodes[who], self.nodes[who].id, id_of);
        now.member = self.nodes[who].member;
        if *self.nodes[who] != now {
            let (was, is) = (self.nodes[who].state, now.state);
            if was == State::Running && is == State::Stopped {
                self.marks.push(Mark {
                    at_ms: self.at_ms,
                    node: now.id,
                    kind: MarkKind::Stopped,
                    text: format!("Node {} ended.", trace.nodes[who].name),
                });
            }
            self.nodes[who] = Arc::new(now);
        }
        let voters = self.mark_members(trace);
        let leads = |it: &&Arc<NodeStatus>| it.state == State::Running && it.role == Role::Leader;
        let leader = self.nodes.iter().filter(leads).max_by_key(|it| it.term);
        if let Some(last) = self.samples.back_mut() {
            last.until_ms = self.at_ms;
        }
        let mut nodes = self.nodes.clone();
        nodes.sort_unstable_by_key(|it| it.id);
        self.samples.push_back(Sample {
            at_ms: self.at_ms,
            until_ms: self.at_ms,
            quorum: voters as u64 / 2 + 1,
            leader: leader.map_or(0, |it| it.id),
            term: self.nodes.iter().map(|it| it.term).max().unwrap_or(0),
            nodes,
            faults: Arc::default(),
        });
    }

    /// Notes who is a member, according to the node that has committed most. Returns the number of voters.
    fn mark_members(&mut self, trace: &Trace) -> usize {
        let has_voters = |it: &&trace::Node| it.voters.as_ref().is_some_and(|it| !it.is_empty());
        let newest = trace
            .nodes
            .iter()
            .filter(has_voters)
            .max_by_key(|it| it.commit);
        let Some(voters) = newest.and_then(|it| it.voters.as_ref()) else {
            return trace.nodes.len();
        };
        for (status, node) in self.nodes.iter_mut().zip(&trace.nodes) {
            let is_member = voters.contains(&node.name) || status.role == Role::Learner;
            if status.member != is_member {
                Arc::make_mut(status).member = is_member;
            }
        }
        voters.len()
    }

    /// The run so far. `None` if no line was about a node.
    pub fn run(&self) -> Option<Run> {
        let times = self.times?;
        let moment = |place: Place| {
            let found = self.moments.iter().find(|(at, _)| *at == place);
            found.map_or(self.at_ms, |(_, at_ms)| *at_ms)
        };
        let found = |it: &trace::Finding| Found {
            what: it.what.clone(),
            demand: it.promise.demand(),
            causes: it.promise.causes(),
            at_ms: moment(it.place),
            index: it.index,
        };
        let findings: Vec<Found> = self.trace.findings().into_iter().map(&found).collect();
        let mut marks = self.marks.clone();
        marks.extend(findings.iter().map(|it| Mark {
            at_ms: it.at_ms,
            node: 0,
            kind: MarkKind::Contradiction,
            text: format!("Broken promise: {}.", it.what),
        }));
        marks.sort_by(|a, b| a.at_ms.total_cmp(&b.at_ms));
        Some(Run {
            about: About {
                cluster: self.name.clone(),
                saved_ms: clock::wall_ms(),
                ..About::default()
            },
            history: History {
                is_over: true,
                samples: self.samples.clone(),
                marks: marks.into_iter().collect::<Marks>(),
                ..History::default()
            },
            events: self.events.clone(),
            letters: self.letters.clone(),
            verdict: Some(Verdict {
                findings,
                beginning: self.trace.beginning().map(found),
                remarks: self
                    .trace
                    .remarks()
                    .into_iter()
                    .chain(self.trace.notes().iter().cloned())
                    .chain((self.trace.shown(1) == 0).then(|| FROM_0.to_owned()))
                    .collect(),
                nodes: self.trace.nodes.len(),
                reports: self.trace.reports,
                has_logs: self.trace.has_logs(),
                times,
            }),
        })
    }
}

/// ", MsgApp to node 2".
fn words(message: &trace::Message) -> String {
    let whom = |name: &Option<String>| name.as_deref().unwrap_or("?").to_owned();
    let kind = &message.kind;
    match message.fate {
        trace::Fate::Sent => format!(", {kind} to node {}", whom(&message.to)),
        trace::Fate::Received => format!(", {kind} from node {}", whom(&message.from)),
        trace::Fate::Lost => format!(", {kind} to node {}, lost", whom(&message.to)),
    }
}

/// A node's status, as far as the trace tells. Numbers that it hasn't told are 0, which the views show as unknown.
fn status(node: &trace::Node, id: u64, id_of: impl Fn(&str) -> u64) -> NodeStatus {
    let mut status = NodeStatus::unknown(id);
    let (state, role) = match node.role {
        Some(trace::Role::Down) => (State::Stopped, Role::Follower),
        Some(trace::Role::Leader) => (State::Running, Role::Leader),
        Some(trace::Role::Candidate) => (State::Running, Role::Candidate),
        Some(trace::Role::PreCandidate) => (State::Running, Role::Precandidate),
        Some(trace::Role::Learner) => (State::Running, Role::Learner),
        Some(trace::Role::Follower) => (State::Running, Role::Follower),
        None => (State::Running, Role::Unknown),
    };
    (status.state, status.role) = (state, role);
    status.term = node.term.unwrap_or(0);
    if let Some(trace::Vote::Node(name)) = &node.vote {
        status.vote = id_of(name);
    }
    status.commit = node.commit.unwrap_or(0);
    status.applied = node.applied.unwrap_or(0);
    status.last_index = node.last.unwrap_or(0);
    if let Some(log) = &node.log {
        status.snapshot_index = log.before;
        status.first_index = log.before + 1;
        let terms = log.terms();
        status.terms = terms[terms.len().saturating_sub(TERMS_MAX)..].to_vec();
    }
    status
}
