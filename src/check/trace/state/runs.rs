//! Puts reports in order, and splits them into runs: one for each test and group.

use std::collections::{HashMap, HashSet};

use crate::check::trace::node::{Role, Vote};
use crate::check::trace::read::Recording;
use crate::check::trace::read::report::Report;
use crate::check::trace::read::runner::Boundary;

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

        let names_nodes =
            recording.reports.iter().any(|it| it.node.is_some()) || !recording.calls.all.is_empty();
        let files_name_nodes = !names_nodes && recording.reports.iter().any(Report::has_role);
        let mut marks = recording.runner.marks.iter().peekable();
        let (mut said, mut latest) = (None, None);
        let mut marked: Vec<Marked> = Vec::new();
        for (at, report) in recording.reports.iter().enumerate() {
            while let Some(mark) = marks.next_if(|it| it.reports <= at) {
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
        if marked.iter().all(|it| it.0.group.is_none()) {
            runs.split(&marked);
            return runs;
        }
        // Each group has to hear what the runner said.
        let mut tests = 0;
        let count = |it: &Marked<'a>| {
            tests += usize::from(it.1.is_some());
            (it.0, tests)
        };
        let mut counted: Vec<_> = marked.iter().map(count).collect();
        let groups: HashMap<_, _> = counted
            .iter()
            .rev()
            .map(|it| (it.0.group, it.0.place))
            .collect();
        counted.sort_by_key(|it| groups[&it.0.group]);
        for group in counted.chunk_by(|a, b| a.0.group == b.0.group) {
            let before = std::iter::once(0).chain(group.iter().map(|it| it.1));
            let marked = group
                .iter()
                .zip(before)
                .map(|(it, before)| (it.0, (it.1 > before).then_some(Boundary::Ended)));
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
            let instance = |it: &'a Report| it.instance.map(|instance| (it.name(), instance));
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
            if instance(report).is_some_and(|it| replaced.contains(&it)) {
                self.replaced += 1;
                continue;
            }
            let latest = nodes.get(report.name()).map(|it| it.0);
            let goes_back = latest.is_some_and(|it| it.is_down() || it.term > report.term);
            let is_new = goes_back
                || latest.is_none_or(|it| it.instance != report.instance)
                || report.starts();
            let campaigns =
                report.term == Some(1) && report.role != Some(Role::Leader) && is_empty(report);
            let is_other = latest.is_none_or(|it| {
                (it.role, it.role_number, &it.vote)
                    != (report.role, report.role_number, &report.vote)
            });
            begins |= has_ended
                && (is_empty(report) && report.instance.is_some() && is_new && !report.is_down()
                    || is_blank(report) && (is_new || report.term == Some(0))
                    || campaigns && is_other);
            was_guessed &=
                is_blank(report) || !nodes.contains_key(report.name()) || report.is_down();
            if !begins && !was_guessed && goes_back && is_blank(report) {
                let next = |mut at: Option<usize>| {
                    while let Some(down) = at.filter(|it| marked[*it].0.is_down()) {
                        at = next_of_node[down];
                    }
                    at.map(|it| marked[it].0)
                };
                let others = nodes.iter().filter(|it| *it.0 != report.name());
                let mut others = others.filter_map(|(_, (_, at))| next(*at)).peekable();
                begins = (others.peek().is_some() || nodes.len() == 1) && others.all(is_blank);
                was_guessed = begins;
                self.guessed = self.guessed.or(begins.then_some(report));
            }
            let ended = match begins {
                true => nodes.drain().map(|it| it.1.0).collect(),
                false => Vec::from_iter(latest),
            };
            let ended = ended.into_iter().filter_map(instance);
            replaced.extend(
                ended.filter(|it| Some(*it) != instance(report) && report.instance.is_some()),
            );
            if nodes.len() < super::NODES_MAX || nodes.contains_key(report.name()) {
                nodes.insert(report.name(), (report, next_of_node[at]));
            }
            has_ended &= !begins;
            let mut later = std::iter::successors(next_of_node[at], |it| next_of_node[*it])
                .take(2)
                .map(|it| marked[it].0);
            let precedes_snapshot =
                later.any(|it| report.before.is_some() && it.before > report.before);
            let next = next_of_node[at].map(|it| marked[it].0);
            let next_term = next
                .filter(|it| it.instance == report.instance && !it.starts())
                .and_then(|it| it.term);
            self.steps.push(Step {
                report,
                begins: std::mem::take(&mut begins),
                precedes_snapshot,
                next_term,
            });
        }
    }
}

fn is_empty(report: &Report) -> bool {
    let has_entries = report
        .log
        .as_ref()
        .is_some_and(|it| it.entries.iter().any(|it| it.term > 0));
    !has_entries && report.before <= Some(1) && report.last <= Some(1) && report.commit <= Some(1)
}

/// Whether a node says that it knows nothing yet.
fn is_blank(report: &Report) -> bool {
    let waits = report.role == Some(Role::Follower) && report.vote == Some(Vote::Nobody);
    is_empty(report)
        && (report.term == Some(0) || report.term == Some(1) && waits && report.starts())
}

/// For each report, where the next one of its node is. Repeated `down` lines count once.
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
        is_late |= report.time_ms.is_some_and(|it| it < newest_ms - LATE_MS);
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
