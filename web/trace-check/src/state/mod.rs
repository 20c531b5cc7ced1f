//! Judges what nodes print about themselves. A run is accused only if it is wrong in every reading that its lines allow.
//!
//! - [`runs`]: which lines belong together, in which order
//! - [`reading`]: what the lines may mean
//! - [`cluster`]: the nodes after each line, in one reading. [`lists`] places their logs, and [`killed`] leaves out the
//!   lines of killed nodes
//! - [`promises`]: checks Raft's promises after each line
//! - [`remarks`]: what isn't wrong, but worth a look

pub mod cluster;
mod killed;
mod lists;
mod promises;
pub mod reading;
mod remarks;
pub mod runs;

use std::collections::HashSet;

use self::cluster::Cluster;
use self::promises::{Checks, Known};
use self::reading::{Layout, Reading, Survey};
use self::remarks::Remarks;
use self::runs::{Runs, Step};
use super::finding::{Findings, Promise, Rule};
use super::node::Role;
use super::read::Recording;
use super::read::report::Report;
use super::verdict::{Verdict, counted};

/// The most nodes of a run. A file with more ids isn't a trace.
pub const NODES_MAX: usize = 500;
/// How many remarks on progress are kept.
const REMARKS_MAX: usize = 5;

pub const UNREAD: &str = "Lines that weren't read may explain it.";
const LEARNERS: &str =
    "All nodes were counted as voters. Are some of them learners? Then print `voters`.";
const UNORDERED: &str =
    "The lines aren't in the order in which they were printed, so this may be a matter of clocks.";

/// What came of one reading.
struct Trial {
    cluster: Cluster,
    findings: Findings,
    remarks: Vec<String>,
    nodes: usize,
    has_logs: bool,
}

impl Recording {
    /// The node that a report is about.
    pub(super) fn author<'a>(&'a self, report: &'a Report) -> &'a str {
        let file = self.files.get(report.place.file as usize);
        report.node.as_ref().or(file).map_or("", String::as_str)
    }
}

/// Judges the reports, adds what there is to say to the verdict, and returns what was found.
pub fn judge(recording: &Recording, verdict: &mut Verdict) -> Findings {
    let runs = Runs::of(recording);
    let mut survey = Survey::default();
    runs.steps.iter().for_each(|step| survey.look(step.report));
    let tests = runs.steps.iter().filter(|step| step.begins).count();
    let try_it = |reading, most| Trial::of(recording, &runs, &survey, reading, most);
    let likely = try_it(survey.readings()[0], u64::MAX);
    let first = likely.findings.violations.first();
    let accusation = first.map(|violation| violation.finding.what.clone());
    let likely_reading = likely.cluster.reading;
    let mut best = mildest(likely, &survey, try_it);
    (verdict.reports, verdict.tests) = (runs.steps.len() as u64, tests);
    (verdict.nodes, verdict.has_logs) = (best.nodes, best.has_logs);
    verdict.reading = best.cluster.reading;
    let majorities = [Rule::MajorityVotes, Promise::MajorityStores.into()];
    let mut found = best.findings.violations.iter();
    if found.any(|found| majorities.contains(&found.rule)) && !best.cluster.names_members() {
        verdict.remarks.push(LEARNERS.to_owned());
    }
    verdict.remarks.append(&mut best.remarks);
    if let Some(first) = runs.guessed {
        let at = recording.line(first.place);
        verdict.notes.push(format!(
            "At {at}, all nodes begin from nothing, so this counts as a new run"
        ));
    }
    if runs.replaced > 0 {
        let lines = counted(runs.replaced, "line");
        verdict.notes.push(format!(
            "Left out {lines} of instances that had been replaced"
        ));
    }
    // What is left are objects that have a term, but are about no node.
    verdict.other_lines += recording.reports.len() as u64 - verdict.reports - runs.replaced;
    best.explain(recording, likely_reading, accusation, verdict);
    ask_for_fields(recording, &runs, verdict);
    best.findings
}

/// Tries the other readings, and returns that with the fewest violations.
fn mildest(mut best: Trial, survey: &Survey, try_it: impl Fn(Reading, u64) -> Trial) -> Trial {
    for reading in survey.readings().into_iter().skip(1) {
        if best.findings.count == 0 {
            break;
        }
        let trial = try_it(reading, best.findings.count);
        best = std::cmp::min_by_key(best, trial, |trial| trial.findings.count);
    }
    // The same habits explain many doubts, too.
    for (has_half_steps, killed_print) in [(true, false), (false, true), (true, true)] {
        let reading = Reading {
            has_half_steps,
            killed_print: killed_print && survey.killed_may_print(),
            ..best.cluster.reading
        };
        if best.findings.count == 0 && best.doubts() > 0 && reading != best.cluster.reading {
            let trial = try_it(reading, 1);
            best =
                std::cmp::min_by_key(best, trial, |trial| (trial.findings.count, trial.doubts()));
        }
    }
    best
}

/// Asks for names, roles and terms of entries if the lines lack them.
fn ask_for_fields(recording: &Recording, runs: &Runs, verdict: &mut Verdict) {
    let ask = "Print the node's number or name as `id`";
    let is_nameless = |line: &&Report| {
        line.node.is_none()
            && (line.role.is_some() || line.role_number.is_some() && line.term.is_some())
    };
    let is_left_out = runs
        .steps
        .first()
        .is_none_or(|step| step.report.node.is_some());
    let is_one = verdict.nodes == 1
        && runs
            .steps
            .iter()
            .all(|step| step.report.node.is_none() || step.report.has_only_a_name());
    let nameless = recording
        .reports
        .iter()
        .find(is_nameless)
        .filter(|_| is_left_out);
    if let Some(report) = nameless.or(runs
        .steps
        .first()
        .map(|step| step.report)
        .filter(|_| is_one))
    {
        let at = recording.line(report.place);
        verdict.questions.push(format!(
            "{at} doesn't say which node it is about. {ask}, or name a file for each node"
        ));
    }
    let reports = || runs.steps.iter().map(|step| step.report);
    let has_leader = reports().any(|line| verdict.reading.roles.of(line) == Some(Role::Leader))
        || !recording.calls.all.is_empty();
    let other = reports().find(|line| line.has_other_role).or(reports()
        .next()
        .filter(|_| !reports().any(Report::has_role)));
    let unclear = recording.unclear;
    if let Some(place) = unclear.role.or(other.map(|report| report.place)) {
        let at = recording.line(place);
        let text = format!(
            "{at} has no state that is understood. Print `state` as `follower`, `candidate` or `leader`"
        );
        match unclear.role.is_some() || !has_leader {
            true => verdict.questions.push(text),
            false => verdict.notes.push(text),
        }
    }
    if let Some(at) = unclear.number.map(|place| recording.line(place)) {
        verdict.questions.push(format!(
            "{at} has a term or an index that isn't understood. Print it as a number"
        ));
    }
    if let Some(report) = recording.reports.iter().find(|line| line.has_other_log) {
        let at = recording.line(report.place);
        verdict.notes.push(format!(
            "Logs were left out, because their entries have no terms ({at}). Write them as a list of objects with term and command"
        ));
    }
}

impl Trial {
    /// Checks all runs in one reading, and gives up when `most` checks have failed.
    fn of(
        recording: &Recording,
        runs: &Runs,
        survey: &Survey,
        reading: Reading,
        most: u64,
    ) -> Self {
        let unread = (!recording.unread.is_empty()).then_some(UNREAD);
        let gaps = unread.or((!runs.is_ordered).then_some(UNORDERED));
        let mut trial = Self {
            cluster: Cluster::new(reading),
            findings: Findings::default(),
            remarks: Vec::new(),
            nodes: 0,
            has_logs: false,
        };
        for run in runs.steps.chunk_by(|_, next| !next.begins) {
            let (cluster, findings) = (&mut trial.cluster, &mut trial.findings);
            let names: HashSet<&str> = run
                .iter()
                .map(|step| recording.author(step.report))
                .collect();
            let (known, mut remarks) = (&mut Known::new(names.len()), Remarks::default());
            cluster.begin_run();
            findings.run = run[0].report.place;
            for step @ Step { report, .. } in run {
                if let Some(change) = cluster.adopt(recording.author(report), step) {
                    Checks {
                        recording,
                        survey,
                        cluster,
                        gaps,
                        known,
                        findings,
                    }
                    .check(report, &change);
                    remarks.look(&cluster.nodes, change.who);
                    trial.has_logs |= cluster.nodes[change.who].log.is_some();
                }
                if findings.count >= most {
                    return trial;
                }
            }
            Checks {
                recording,
                survey,
                cluster,
                gaps,
                known,
                findings,
            }
            .check_majority_votes(run);
            // Tests cut the network on purpose, so slow progress matters only if one fails.
            if !recording.runner.has_passed(findings.run) {
                trial.remarks.extend(remarks.all(recording, cluster));
            }
            trial.remarks.truncate(REMARKS_MAX);
            trial.nodes = trial.nodes.max(cluster.nodes.len());
        }
        trial
    }

    fn doubts(&self) -> u64 {
        self.findings.doubts.iter().map(|doubt| doubt.count).sum()
    }

    /// Says how the lines were read, and what would leave nothing open. `accusation` is what the `likely` reading found.
    fn explain(
        &self,
        recording: &Recording,
        likely: Reading,
        accusation: Option<String>,
        verdict: &mut Verdict,
    ) {
        let Verdict {
            notes, questions, ..
        } = verdict;
        let reading = self.cluster.reading;
        let is_accused = self.findings.count > 0;
        match (reading.roles.follower, reading.roles.leader) {
            _ if reading.roles != likely.roles => questions.push(format!(
                "no line shows which number stands for the leader. If it is {}, then {}. Print the state as `follower`, `candidate` or `leader`",
                likely.roles.leader.unwrap_or(0),
                accusation.unwrap_or_default()
            )),
            (None | Some(0), None | Some(2)) => {}
            (_, leader) => notes.extend(leader.map(|n| format!("State {n} was read as leader"))),
        }
        if reading.shift < 0 {
            notes.push("The empty first entry was read as index 1".to_owned());
        }
        match reading.layout {
            Layout::KeepsLast if is_accused => notes
                .push("Logs were read as beginning with the entry at lastIncludedIndex".to_owned()),
            Layout::AfterSnapshot if is_accused => {
                notes.push("Logs were read as beginning after lastIncludedIndex".to_owned())
            }
            _ => {}
        }
        if let Some(since) = self.cluster.blind_since {
            let at = recording.line(since);
            questions.push(format!("from {at} on, logs seem to begin after a snapshot, but nothing says where. Print `lastIncludedIndex`"));
        }
        if reading.has_half_steps {
            notes.push(
                "Lines may be printed in the middle of a step. So a role or vote that stays the same in a new term was left out, \
                 and so was a log just before a snapshot"
                    .to_owned(),
            );
        }
        if let Some((first, count)) = self.cluster.left_out {
            let (lines, at) = (counted(count, "line"), recording.line(first));
            notes.push(format!("Left out {lines} that a killed node may have printed, from {at} on. Print `instance` to tell them apart"));
        }
        if let Some(at) = self.cluster.disorder.map(|at| recording.line(at)) {
            questions.push(format!(
                "the terms in the log of {at} decrease. Either the node keeps entries after a conflict, which is a bug, or the list \
                 goes on after the log's end. Then print it only up to there"
            ));
        }
        if let Some(place) = self.cluster.overflow {
            questions.push(format!(
                "{} is about one node too many: a run has at most {NODES_MAX}",
                recording.line(place)
            ));
        }
    }
}
