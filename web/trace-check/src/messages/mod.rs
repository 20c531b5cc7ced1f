//! Judges a run by its messages alone. Requests show terms and logs; replies show what a node has promised.
//!
//! - [`runs`]: which calls belong together, and who sent them
//! - [`beginning`]: what may have happened before the first line
//! - [`entries`]: the logs of the leaders, and Log Matching
//! - [`elections`]: leaders and their votes
//! - [`commits`]: what leaders announce as committed
//! - [`followers`]: what a node has acknowledged, and whether it stands by that
//! - [`nodes`]: the state of each node, as far as it can be inferred. It is only shown, not judged

mod beginning;
mod commits;
mod elections;
mod entries;
mod followers;
pub mod nodes;
pub mod runs;

use std::collections::{BTreeMap, HashSet};

use self::beginning::Beginning;
use self::entries::Entries;
use self::runs::{Rpc, Run};
use super::Place;
use super::finding::{Findings, Question};
use super::node::named;
use super::read::Recording;
use super::read::rpc::Kind;
use super::state::UNREAD;
use super::verdict::{Verdict, counted};

const PARTIAL: &str = "Are the messages of all nodes there, from the beginning?";

/// The calls of each term, in order of their lines.
type Terms<'a> = BTreeMap<u64, Vec<Rpc<'a>>>;

/// Everything that the checks of a run look at, and where they put what they find.
struct Checks<'a> {
    recording: &'a Recording,
    run: &'a Run<'a>,
    entries: Entries<'a>,
    beginning: Beginning,
    /// Why a message that isn't there proves nothing, if it doesn't.
    gaps: Question,
    findings: &'a mut Findings,
}

/// Judges the calls, adds what there is to say to the verdict, and returns what was found.
pub fn judge(recording: &Recording, verdict: &mut Verdict) -> Findings {
    let mut findings = Findings::default();
    let runs = Run::all(recording);
    let question = question(recording, &runs);
    let unread = (!recording.unread.is_empty()).then_some(UNREAD);
    let gaps = unread.or(question.as_ref().map(|_| PARTIAL));
    verdict.questions.extend(question);
    for run in &runs {
        let mut terms = Terms::new();
        for rpc in &run.calls {
            if rpc.request.kind != Kind::PreVote {
                terms.entry(rpc.request.term).or_default().push(*rpc);
            }
        }
        let first = run.calls.first();
        findings.run = first.map(|rpc| rpc.sent.place).unwrap_or_default();
        let mut checks = Checks {
            recording,
            run,
            entries: Entries::of(run),
            beginning: Beginning::of(recording, run),
            gaps,
            findings: &mut findings,
        };
        checks.walk_elections(&terms);
        checks.check_log_matching();
        checks.walk_commits(&terms);
        checks.walk_followers(&terms);
        checks.check_terms_grow();
        verdict.nodes = verdict.nodes.max(run.names.len());
        verdict.has_logs |= run.calls.iter().any(|rpc| rpc.request.leads());
    }
    verdict.calls = recording.calls.all.len() as u64;
    verdict.tests = verdict.tests.max(runs.len());
    if let (0, Some(run)) = (verdict.reports, runs.iter().find(|run| run.base != 0)) {
        verdict.reading.shift = -run.base;
    }
    findings
}

/// What is missing to judge the calls.
fn question(recording: &Recording, runs: &[Run]) -> Option<String> {
    let calls = &recording.calls;
    if let Some(place) = runs.iter().find_map(|run| run.unknown) {
        return Some(format!(
            "{} doesn't say which node sent it. Set `CandidateId` and `LeaderId`",
            recording.line(place)
        ));
    }
    if let Some((first, count)) = calls.unanswered() {
        let (messages, at) = (counted(count as u64, "message"), recording.line(first));
        return Some(format!(
            "{messages} answer requests that are missing, from {at} on. Name the logs of all nodes"
        ));
    }
    if !calls.all.is_empty() && calls.all.iter().all(|call| call.handled.is_none()) {
        return Some("no request has a reply. Print the replies, too".to_owned());
    }
    // Each node's log has only its own calls.
    let started = &calls.started;
    let mut names = runs.iter().flat_map(|run| &run.names);
    let missing = names.find(|name| !started.is_empty() && !started.contains(**name))?;
    Some(format!(
        "the messages of {} are missing. Name the logs of all nodes",
        named(missing)
    ))
}

impl Checks<'_> {
    fn name(&self, node: usize) -> String {
        named(self.run.names[node])
    }

    fn line(&self, place: Place) -> String {
        self.recording.line(place)
    }

    /// The name of a call's sender, and the line with its request.
    fn sender(&self, rpc: &Rpc) -> (String, String) {
        (self.name(rpc.sender), self.line(rpc.sent.place))
    }

    /// The name of a call's receiver, and the line with its reply.
    fn receiver(&self, rpc: &Rpc) -> (String, String) {
        (self.name(rpc.receiver), self.line(rpc.place()))
    }
}

/// The first call of each node that leads a term.
fn leaders<'a>(calls: &[Rpc<'a>]) -> Vec<Rpc<'a>> {
    let mut known = HashSet::new();
    let leading = calls.iter().filter(|rpc| rpc.request.leads());
    leading
        .filter(|rpc| known.insert(rpc.sender))
        .copied()
        .collect()
}
