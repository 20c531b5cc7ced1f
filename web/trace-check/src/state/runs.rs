//! Puts reports in order, and splits them into runs: one for each test and group.

use std::collections::{HashMap, HashSet};

use crate::node::{Role, Vote};
use crate::read::Recording;
use crate::read::report::Report;
use crate::read::runner::Boundary;

/// Times from this one on are Unix times, which all nodes share. In milliseconds.
const UNIX_MS: f64 = 1e11;
/// By how many milliseconds lines may be out of order although they were printed in order.
const LATE_MS: f64 = 100.0;

#[derive(Clone, Copy)]
pub struct Step<'a> {
    pub report: &'a Report,
    /// Whether it is the first of a run.
    pub begins: bool,
    /// Whether one of the node's next two lines has another snapshot. It may have begun to change its log already.
    pub precedes_snapshot: bool,
    /// The term of the same instance's next line. It may act in that term already.
    pub next_term: Option<u64>,
}

impl<'a> Step<'a> {
    fn new(report: &'a Report, begins: bool, mut later: impl Iterator<Item = &'a Report>) -> Self {
        let (next, second) = (later.next(), later.next());
        let has_snapshot = |later: &Report| report.before.is_some() && later.before > report.before;
        let own = next.filter(|next| next.instance == report.instance && !next.starts());
        Self {
            report,
            begins,
            precedes_snapshot: next.into_iter().chain(second).any(has_snapshot),
            next_term: own.and_then(|next| next.term),
        }
    }
}

pub struct Runs<'a> {
    pub steps: Vec<Step<'a>>,
    /// Whether the lines are in the order in which things happened. The clocks of different machines can't promise that.
    pub is_ordered: bool,
    /// The first run that only the reports show.
    pub guessed: Option<&'a Report>,
    /// How many reports were left out because their instance has been replaced.
    pub replaced: u64,
}

/// A report, and what the test runner said just before it.
type Marked<'a> = (&'a Report, Option<Boundary>);

impl<'a> Runs<'a> {
    pub fn of(recording: &'a Recording) -> Self {
        // Lines without a name are about the node of their file, if nothing else names a node and they have roles.

        let names_nodes = recording.reports.iter().any(|line| line.node.is_some())
            || !recording.calls.all.is_empty();
        let files_name_nodes = !names_nodes && recording.reports.iter().any(Report::has_role);
        let mut marks = recording.runner.marks.iter().peekable();
        let (mut said, mut latest) = (None, None);
        let mut marked: Vec<Marked> = Vec::new();
        for (at, report) in recording.reports.iter().enumerate() {
            while let Some(mark) = marks.next_if(|mark| mark.reports <= at) {
                // MIT's tester names a test after it has started its nodes, which is after `=== RUN`.
                let is_named = mark.boundary == Boundary::Began && latest != Some(Boundary::Ended);
                if !is_named && said != Some(Boundary::Run) {
                    said = Some(mark.boundary);
                }
                latest = Some(mark.boundary);
            }
            if report.node.is_some() || files_name_nodes {
                marked.push((report, said.take()));
            }
        }
        let mut is_ordered = recording.files.len() <= 1;
        for test in marked.chunk_by_mut(|_, next| next.1.is_none()) {
            is_ordered &= !sort(test);
        }
        let mut runs = Self {
            steps: Vec::with_capacity(marked.len()),
            is_ordered,
            guessed: None,
            replaced: 0,
        };
        if marked.iter().all(|(report, _)| report.group.is_none()) {
            runs.split(&marked);
            return runs;
        }
        // Each group has to hear what the runner said.
        let mut tests = 0;
        let count = |&(report, said): &Marked<'a>| {
            tests += usize::from(said.is_some());
            (report, tests)
        };
        let mut counted: Vec<_> = marked.iter().map(count).collect();
        let groups: HashMap<_, _> = counted
            .iter()
            .rev()
            .map(|(report, _)| (report.group, report.place))
            .collect();
        counted.sort_by_key(|(report, _)| groups[&report.group]);
        for group in counted.chunk_by(|a, b| a.0.group == b.0.group) {
            let before = std::iter::once(0).chain(group.iter().map(|&(_, test)| test));
            let marked = group.iter().zip(before).map(|(&(report, test), before)| {
                (report, (test > before).then_some(Boundary::Ended))
            });
            runs.split(&marked.collect::<Vec<_>>());
        }
        runs
    }

    /// Adds the reports of one group, without those of instances that have been replaced.
    fn split(&mut self, marked: &[Marked<'a>]) {
        let next_of_node = next_of_node(marked);
        // For each node of the run: its latest report, and where its next one is.
        let mut nodes: HashMap<&str, (&Report, Option<usize>)> = HashMap::new();
        let mut replaced = HashSet::new();
        let (mut has_ended, mut was_guessed) = (false, false);
        let mut begins = true;
        for (at, (report, said)) in marked.iter().copied().enumerate() {
            let instance = |line: &'a Report| line.instance.map(|instance| (line.name(), instance));
            // Another object may get the address of one that is gone.
            if let Some(instance) = instance(report).filter(|_| report.starts() || is_blank(report))
            {
                replaced.remove(&instance);
            }
            match said {
                Some(Boundary::Ended) => has_ended = true,
                Some(Boundary::Began) => begins |= has_ended,
                Some(Boundary::Run) => begins = true,
                None => {}
            }
            if instance(report).is_some_and(|key| replaced.contains(&key)) {
                self.replaced += 1;
                continue;
            }
            let latest = nodes.get(report.name()).map(|&(report, _)| report);
            begins |= has_ended && begins_test(latest, report);
            was_guessed &=
                is_blank(report) || !nodes.contains_key(report.name()) || report.is_down();
            if !begins && !was_guessed && goes_back(latest, report) && is_blank(report) {
                let others = nodes.iter().filter(|&(name, _)| *name != report.name());
                let mut others = others
                    .filter_map(|(_, (_, at))| Some(marked[(*at)?].0))
                    .peekable();
                begins = (others.peek().is_some() || nodes.len() == 1) && others.all(is_blank);
                was_guessed = begins;
                self.guessed = self.guessed.or(begins.then_some(report));
            }
            let ended = match begins {
                true => nodes.drain().map(|(_, (report, _))| report).collect(),
                false => Vec::from_iter(latest),
            };
            let ended = ended.into_iter().filter_map(instance);
            replaced.extend(
                ended.filter(|key| Some(*key) != instance(report) && report.instance.is_some()),
            );
            if nodes.len() < super::NODES_MAX || nodes.contains_key(report.name()) {
                nodes.insert(report.name(), (report, next_of_node[at]));
            }
            has_ended &= !begins;
            let later = std::iter::successors(next_of_node[at], |at| next_of_node[*at]);
            let step = Step::new(report, begins, later.map(|at| marked[at].0));
            self.steps.push(step);
            begins = false;
        }
    }
}

fn goes_back(latest: Option<&Report>, report: &Report) -> bool {
    latest.is_some_and(|old| old.is_down() || old.term > report.term)
}

/// After a test has ended, whether a line is from the next one. `latest` is the node's line before.
fn begins_test(latest: Option<&Report>, report: &Report) -> bool {
    let is_other_instance = latest.is_none_or(|old| old.instance != report.instance);
    let is_new = goes_back(latest, report) || is_other_instance || report.starts();
    let campaigns = report.term == Some(1) && report.role != Some(Role::Leader) && is_empty(report);
    let state = |line: &Report| (line.role, line.role_number, line.vote.clone());
    is_empty(report) && report.instance.is_some() && is_new && !report.is_down()
        || is_blank(report) && (is_new || report.term == Some(0))
        || campaigns && latest.map(state) != Some(state(report))
}

fn is_empty(report: &Report) -> bool {
    let has_entries = report
        .log
        .as_ref()
        .is_some_and(|list| list.entries.iter().any(|entry| entry.term > 0));
    !has_entries && report.before <= Some(1) && report.last <= Some(1) && report.commit <= Some(1)
}

/// Whether a node says that it knows nothing yet.
fn is_blank(report: &Report) -> bool {
    let waits = report.role == Some(Role::Follower) && report.vote == Some(Vote::Nobody);
    is_empty(report)
        && (report.term == Some(0) || report.term == Some(1) && waits && report.starts())
}

/// For each report, where the next one of its node is. `down` lines don't count.
fn next_of_node(marked: &[Marked]) -> Vec<Option<usize>> {
    let mut later: HashMap<&str, usize> = HashMap::new();
    let mut next = vec![None; marked.len()];
    for (at, (report, _)) in marked.iter().enumerate().rev() {
        next[at] = later.get(report.name()).copied();
        if !report.is_down() {
            later.insert(report.name(), at);
        }
    }
    next
}

/// Sorts lines by their times if they are grouped by node, as `docker compose logs` has them. Returns whether they were
/// out of order.
fn sort(lines: &mut [Marked]) -> bool {
    let mut latest_ms: HashMap<&str, f64> = HashMap::new();
    let (mut turns, mut newest_ms) = (0, f64::MIN);
    let (mut is_late, mut has_clock) = (false, true);
    let mut timed = Vec::with_capacity(lines.len());
    for (at, (report, _)) in lines.iter().enumerate() {
        turns += usize::from(at > 0 && lines[at - 1].0.node != report.node);
        let own_ms = latest_ms.entry(report.name()).or_insert(f64::MIN);
        // A line without a time belongs to the one before it.
        let time_ms = report.time_ms.unwrap_or(*own_ms);
        is_late |= report.time_ms.is_some_and(|ms| ms < newest_ms - LATE_MS);
        has_clock &= time_ms >= *own_ms - LATE_MS || *own_ms == f64::MIN;
        *own_ms = time_ms.max(*own_ms);
        newest_ms = newest_ms.max(time_ms);
        timed.push((*own_ms, *report));
    }
    let is_grouped = turns + 1 == latest_ms.len() && turns > 0 && lines.len() > 2 * latest_ms.len();
    if has_clock && (is_grouped || is_late && newest_ms >= UNIX_MS) {
        timed.sort_by(|a, b| a.0.total_cmp(&b.0));
        lines
            .iter_mut()
            .zip(timed)
            .for_each(|(line, (_, report))| line.0 = report);
    }
    is_grouped || has_clock && is_late
}
