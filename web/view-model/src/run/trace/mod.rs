//! Turns the run of any Raft into a [`Run`], so that all views can show it. Each line is a moment
//! of its own. [`words`] says what it has changed, [`messages`] makes its arrows, and [`commands`] has
//! the contents of the logs.

pub mod commands;
mod messages;
mod words;

use std::collections::VecDeque;
use std::sync::Arc;

use trace_check::{Place, Recording, Replay, Told, Violation};

use self::commands::Commands;
use crate::history::marks::{Mark, MarkKind, Marks};
use crate::history::points::Points;
use crate::history::{History, Sample};
use crate::run::{About, Run};
use crate::text::node_names;
use crate::text::time::Times;
use model::{Event, NodeStatus, Role, State};
use tabraft::wire::Quorum;

/// The most moments that are shown. Each takes about 1 kB.
const MOMENTS_MAX: usize = 400_000;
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
/// The longest part of a line to show, in characters.
const SHOWN_MAX: usize = 200;

/// What the checks say about a run.
#[derive(Debug, Default)]
pub struct Verdict {
    /// The most important first.
    pub findings: Vec<Found>,
    /// What went wrong before the first of them.
    pub beginning: Option<Found>,
    /// Why the run can't be called right.
    pub questions: Vec<String>,
    /// What the program's own test says.
    pub failures: Vec<String>,
    /// What isn't wrong, but good to know.
    pub remarks: Vec<String>,
    /// How many nodes and lines it has.
    pub size: String,
    /// Whether the logs were checked, too.
    pub has_logs: bool,
    pub commands: Commands,
    pub times: Times,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Found {
    pub what: String,
    pub demand: &'static str,
    pub causes: &'static str,
    pub at_ms: f64,
    /// The entry that it is about.
    pub index: Option<u64>,
}

/// Goes through a recording line by line.
pub struct Reader<'a> {
    recording: &'a Recording,
    verdict: &'a trace_check::Verdict,
    replay: Replay<'a>,
    /// How many moments the recording has, and how many of them come before those that are shown.
    count: usize,
    skipped: usize,
    /// The run that `nodes` belongs to.
    run: usize,
    times: Option<Times>,
    at_ms: f64,
    /// The id of the first node.
    first_id: u64,
    nodes: Vec<Arc<NodeStatus>>,
    samples: VecDeque<Sample>,
    events: Vec<Arc<Event>>,
    points: Points,
    commands: Commands,
    /// When each line was written.
    moments: Vec<(Place, f64)>,
}

impl<'a> Reader<'a> {
    /// `first_id` is from [`node_names::begin`]. Of a long run, it shows the time around the first
    /// finding, or else the end.
    pub fn new(recording: &'a Recording, verdict: &'a trace_check::Verdict, first_id: u64) -> Self {
        let first = verdict
            .violations
            .first()
            .map(|violation| violation.finding.place);
        let (mut count, mut found) = (0, None);
        for told in recording.replay(verdict) {
            count += 1;
            found = found.or((Some(told.place) == first).then_some(count));
        }
        let end: usize = found.map_or(count, |at| count.min(at + MOMENTS_MAX / 10));
        let skipped = end.saturating_sub(MOMENTS_MAX);
        let mut replay = recording.replay(verdict);
        replay.by_ref().take(skipped).for_each(drop);
        Self {
            recording,
            verdict,
            replay,
            count,
            skipped,
            run: 0,
            times: None,
            at_ms: 0.0,
            first_id,
            nodes: Vec::new(),
            samples: VecDeque::new(),
            events: Vec::new(),
            points: Points::default(),
            commands: Commands::default(),
            moments: Vec::new(),
        }
    }

    /// Takes the next line. Returns which part of the work is done, or `None` at the end.
    pub fn step(&mut self) -> Option<f64> {
        let told = self
            .replay
            .next()
            .filter(|_| self.moments.len() < MOMENTS_MAX)?;
        self.take(&told);
        Some(self.moments.len() as f64 / self.count.min(MOMENTS_MAX) as f64)
    }

    fn take(&mut self, told: &Told) {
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
        let (arrivals, departure) = self.message_points(told);
        arrivals
            .into_iter()
            .for_each(|point| self.points.push(point));
        let changes = self.look_at_node(told.node).join(", ");
        departure
            .into_iter()
            .for_each(|point| self.points.push(point));
        // The line's moment includes all of its points.
        self.at_ms = self.points.last_ms().max(self.at_ms);
        self.moments.push((told.place, self.at_ms));
        self.add_sample();
        let event = told.event.as_deref().unwrap_or_default();
        let name = &self.replay.nodes()[told.node].name;
        let message = told
            .message
            .as_ref()
            .map(|message| words::message(message, name));
        let parts = [event, message.as_deref().unwrap_or_default(), &changes];
        let text = parts
            .into_iter()
            .filter(|part| !part.is_empty())
            .collect::<Vec<_>>()
            .join("; ");
        let text = if text.is_empty() {
            "no change".to_owned()
        } else {
            text.chars().take(SHOWN_MAX).collect()
        };
        let node = &self.nodes[told.node];
        self.events.push(Arc::new(Event {
            seq: self.events.len() as u64 + 1,
            at_ms: self.at_ms,
            node: node.id,
            kind: model::recording::event::EventKind::Line,
            text: format!("{}: {text}", self.recording.line(told.place)),
            term: node.term,
            code: None,
            recovery: None,
            problem_code: None,
            what: None,
            fault: None,
        }));
    }

    /// Nodes are shown in the order of their numbers. Those with other names follow.
    fn id_of(&self, name: &str, place: usize) -> u64 {
        let number = name.parse().ok().filter(|number| *number < NUMBERS);
        self.first_id + number.unwrap_or(NUMBERS + place as u64)
    }

    /// The id of a node that another one names. 0 if that is nobody.
    fn id_named(&self, name: &str) -> u64 {
        let place = self
            .replay
            .nodes()
            .iter()
            .position(|node| node.name == name);
        // It may not have written anything yet. For some programs, 0 means nobody.
        let is_number = name != "0" && name.parse().is_ok_and(|number: u64| number < NUMBERS);
        match place {
            None if !is_number => 0,
            place => node_names::add(self.id_of(name, place.unwrap_or(0)), name),
        }
    }

    /// Takes over the state of a node, and returns what has changed.
    fn look_at_node(&mut self, who: usize) -> Vec<String> {
        // A new run in the same file begins with other nodes.
        if std::mem::replace(&mut self.run, self.replay.run) != self.run {
            self.nodes.clear();
        }
        let mut first = self.replay.unchanged() + 1;
        for new in self.nodes.len()..self.replay.nodes().len() {
            let name = &self.replay.nodes()[new].name;
            let id = node_names::add(self.id_of(name, new), name);
            self.nodes.push(Arc::new(NodeStatus::unknown(id)));
            if new == who {
                first = 1;
            } else if self.replay.nodes()[new].term.is_some() {
                self.update(new, 1);
            }
        }
        let was = self.update(who, first);
        let is = &self.nodes[who];
        // Without entries, only the length of the log is known.
        if self.replay.nodes()[who].log.is_none() {
            first = was.last_index.min(is.last_index) + 1;
        }
        self.points.infer(
            self.at_ms,
            &was,
            is,
            first.min(is.last_index.saturating_add(1)),
        );
        words::changes(&was, is, first, |index| self.verdict.shown(index))
    }

    /// Returns the node's status before. Its log has changed from index `first` on.
    fn update(&mut self, who: usize, first: u64) -> Arc<NodeStatus> {
        let (node, was) = (&self.replay.nodes()[who], Arc::clone(&self.nodes[who]));
        let mut now = status(node, was.id, |name| self.id_named(name));
        now.member = was.member;
        if let Some(log) = &node.log {
            self.commands
                .note(self.recording, now.id, self.at_ms, log, first);
        }
        if *was != now {
            self.nodes[who] = Arc::new(now);
        }
        was
    }

    fn add_sample(&mut self) {
        let voters = self.mark_members();
        let leads =
            |node: &&Arc<NodeStatus>| node.state == State::Running && node.role == Role::Leader;
        let leader = self.nodes.iter().filter(leads).max_by_key(|node| node.term);
        if let Some(last) = self.samples.back_mut() {
            last.until_ms = self.at_ms;
        }
        let mut nodes = self.nodes.clone();
        nodes.sort_unstable_by_key(|node| node.id);
        self.samples.push_back(Sample {
            at_ms: self.at_ms,
            until_ms: self.at_ms,
            quorum: Quorum::majority_of(voters) as u64,
            leader: leader.map_or(0, |node| node.id),
            term: self.nodes.iter().map(|node| node.term).max().unwrap_or(0),
            nodes,
            faults: Arc::default(),
        });
    }

    /// Notes who is a member, according to the node that has committed most. Returns the number of
    /// voters.
    fn mark_members(&mut self) -> usize {
        let nodes = self.replay.nodes();
        let has_voters =
            |node: &&trace_check::Node| node.voters.as_ref().is_some_and(|ids| !ids.is_empty());
        let newest = nodes
            .iter()
            .filter(has_voters)
            .max_by_key(|node| node.commit);
        let Some(voters) = newest.and_then(|node| node.voters.as_ref()) else {
            return nodes.len();
        };
        for (status, node) in self.nodes.iter_mut().zip(nodes) {
            let is_member = voters.contains(&node.name) || status.role == Role::Learner;
            if status.member != is_member {
                Arc::make_mut(status).member = is_member;
            }
        }
        voters.len()
    }

    /// `None` if no line was about a node.
    pub fn finish(self, name: String) -> Option<Run> {
        let (times, verdict) = (self.times?, self.verdict);
        let moment = |place: Place| {
            let nearest = self
                .moments
                .iter()
                .filter(|moment| moment.0 <= place)
                .max_by_key(|moment| moment.0);
            // A line about a whole call has several moments.
            nearest
                .or(self.moments.first())
                .map_or(self.at_ms, |moment| moment.1)
        };
        let found = |violation: &Violation| Found {
            what: violation.finding.what.clone(),
            demand: violation.rule.demand(),
            causes: violation.rule.causes(),
            at_ms: moment(violation.finding.place),
            index: violation.finding.index,
        };
        let findings: Vec<Found> = verdict.violations.iter().map(&found).collect();
        let beginning = verdict.beginning.as_ref().map(found);
        let mut marks = Vec::from_iter(findings.iter().map(|found| Mark {
            at_ms: found.at_ms,
            node: 0,
            kind: MarkKind::Contradiction,
            text: format!("Broken promise: {}.", found.what),
        }));
        marks.sort_by(|a, b| a.at_ms.total_cmp(&b.at_ms));
        let notes = verdict
            .notes
            .iter()
            .cloned()
            .chain(self.notes())
            .map(|note| note + ".");
        let remarks = verdict.remarks.iter().cloned().chain(notes).collect();
        Some(Run {
            rows: None,
            about: About {
                cluster: name,
                ..About::default()
            },
            history: History {
                is_over: true,
                infers_points: true,
                points: self.points,
                samples: self.samples,
                marks: Marks(marks.into()),
                ..History::default()
            },
            events: self.events,

            verdict: Some(Verdict {
                findings,
                beginning,
                questions: verdict.questions.clone(),
                failures: verdict.failures.clone(),
                remarks,
                size: verdict.size(),
                has_logs: verdict.has_logs,
                commands: self.commands,
                times,
            }),
        })
    }

    /// Where the page shows less than the lines say, or something else.
    fn notes(&self) -> impl Iterator<Item = String> {
        let first = self.verdict.shown(1);
        let counts = format!(
            "Your program, the findings and Events count entries from {first}. Logs and Nodes count them from 1"
        );
        let part = format!(
            "All lines were checked, but the page shows only {MOMENTS_MAX} of {} moments, after the first {}",
            self.count, self.skipped
        );
        let inferred = "The nodes are shown as their messages reveal them. They may know more, or have crashed".to_owned();
        let notes = [
            (first != 1, counts),
            (self.count > MOMENTS_MAX, part),
            (self.verdict.reports == 0, inferred),
        ];
        notes.into_iter().filter(|note| note.0).map(|note| note.1)
    }
}

/// A node's status, as far as the trace tells. Numbers that it hasn't told are 0, which the views
/// show as unknown.
fn status(node: &trace_check::Node, id: u64, id_of: impl Fn(&str) -> u64) -> NodeStatus {
    let mut status = NodeStatus::unknown(id);
    let (state, role) = match node.role {
        Some(trace_check::Role::Down) => (State::Stopped, Role::Follower),
        Some(trace_check::Role::Leader) => (State::Running, Role::Leader),
        Some(trace_check::Role::Candidate) => (State::Running, Role::Candidate),
        Some(trace_check::Role::PreCandidate) => (State::Running, Role::Precandidate),
        Some(trace_check::Role::Learner) => (State::Running, Role::Learner),
        Some(trace_check::Role::Follower) => (State::Running, Role::Follower),
        None => (State::Running, Role::Unknown),
    };
    (status.state, status.role) = (state, role);
    status.term = node.term.unwrap_or(0);
    if let Some(trace_check::Vote::Node(name)) = &node.vote {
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
