//! What the checks say about a recording.

use super::finding::{Findings, Violation};
use super::read::Recording;
use super::state::UNREAD;
use super::state::reading::Reading;
use super::{messages, state};

const EMPTY: &str =
    "no line has a report or a message of a Raft. Print `id`, `state` and `currentTerm` as JSON";

#[derive(Clone, Debug, Default)]
pub struct Verdict {
    /// What the lines prove, the most important first: broken guarantees in order of the lines, then broken rules.
    pub violations: Vec<Violation>,
    /// What went wrong before the first of them. Often, that is the cause.
    pub beginning: Option<Violation>,
    /// Why the run can't be called right, even if there is no violation. Each says what to print.
    pub questions: Vec<String>,
    /// What is only suspicious.
    pub remarks: Vec<String>,
    /// How the lines were read.
    pub notes: Vec<String>,
    /// What the test runner says about failures.
    pub failures: Vec<String>,
    /// The test with the first violation, if there are several.
    pub test: Option<String>,
    /// How many tests there are, and the most nodes that one has.
    pub tests: usize,
    pub nodes: usize,
    pub reports: u64,
    pub calls: u64,
    /// How many lines are other text.
    pub other_lines: u64,
    /// Whether the entries of logs are known. Otherwise, only elections were checked.
    pub has_logs: bool,
    pub(super) reading: Reading,
}

impl Recording {
    /// Checks what has been read so far.
    pub fn judge(&self) -> Verdict {
        let mut verdict = Verdict {
            other_lines: self.other_lines,
            ..Verdict::default()
        };
        for (why, first, count) in &self.unread {
            let at = self.line(*first);
            verdict.questions.push(match count {
                1 => format!("{at} looks like a report or a message, but wasn't read: {why}"),
                _ => format!("{count} lines look like reports or messages, but weren't read, from {at} on: {why}"),
            });
        }
        let found = [
            state::judge(self, &mut verdict),
            messages::judge(self, &mut verdict),
        ];
        verdict.rank(found);
        for at in self.cut_lines().into_iter().map(|place| self.line(place)) {
            let note = format!("The last line ends in the middle of an object ({at})");
            verdict.notes.push(note);
        }
        let is_empty = verdict.reports + verdict.calls == 0 && verdict.questions.is_empty();
        match self.calls.first_foreign.map(|place| self.line(place)) {
            Some(at) if is_empty => verdict.questions.push(format!(
                "{at} seems to be a message of a Raft, but is no RequestVote or AppendEntries as in the paper's figure 2. \
                 Print the state of the nodes instead"
            )),
            Some(at) => verdict.notes.push(format!(
                "Calls that the Raft paper doesn't have were left out, from {at} on"
            )),
            None if is_empty => verdict.questions.push(EMPTY.to_owned()),
            None => {}
        }
        if self.operations > 0 {
            verdict.notes.push(
                "The operations of clients in it weren't checked. Check their history by itself"
                    .to_owned(),
            );
        }
        let failures = self.runner.failures.iter();
        verdict.failures = failures
            .map(|(place, text)| format!("{text} ({})", self.line(*place)))
            .collect();
        let first = verdict.violations.first();
        verdict.test = first
            .and_then(|first| self.runner.name_at(first.finding.place))
            .map(str::to_owned);
        verdict
    }
}

impl Verdict {
    /// An index as the program counts.
    pub fn shown(&self, index: u64) -> i64 {
        self.reading.shown(index)
    }

    /// "5 nodes, 820 calls".
    pub fn size(&self) -> String {
        let tests = (self.tests > 1).then(|| format!("{} tests, up to ", self.tests));
        let counts = [(self.reports, "report"), (self.calls, "call")]
            .into_iter()
            .filter(|&(count, _)| count > 0);
        let counts: String = counts
            .map(|(count, word)| format!(", {}", counted(count, word)))
            .collect();
        let other = (self.other_lines > 0)
            .then(|| format!(", {} of other text", counted(self.other_lines, "line")));
        let nodes = counted(self.nodes as u64, "node");
        format!(
            "{}{nodes}{counts}{}",
            tests.unwrap_or_default(),
            other.unwrap_or_default()
        )
    }

    fn rank(&mut self, found: [Findings; 2]) {
        let mut doubts = Vec::new();
        for mut findings in found {
            self.violations.append(&mut findings.violations);
            doubts.append(&mut findings.doubts);
        }
        self.violations
            .sort_by_key(|found| (!found.rule.is_guarantee(), found.finding.place));
        // Each of many unread lines leads to a doubt.
        doubts.retain(|doubt| doubt.question != UNREAD || doubt.count <= 10);
        let is_proven = |rule| self.violations.iter().any(|proven| proven.rule == rule);
        doubts.retain(|doubt| !is_proven(doubt.first.rule));
        if let Some(first) = self.violations.first() {
            let suspected = doubts.iter().map(|doubt| &doubt.first);
            let all = self.violations.iter().chain(suspected);
            let earlier = all.filter(|found| {
                (first.run..=first.finding.place).contains(&found.finding.place)
                    && found.rule.demand() != first.rule.demand()
            });
            // A mistake with the same entry is a likelier cause than the first.
            let is_other = |found: &Violation| {
                found.finding.index.is_none() || found.finding.index != first.finding.index
            };
            // A broken rule is a cause itself.
            let earlier = earlier.filter(|found| first.rule.is_guarantee() || !is_other(found));
            self.beginning = earlier
                .min_by_key(|found| (is_other(found), found.finding.place))
                .cloned();
        }
        let doubts = doubts.iter().map(|doubt| {
            let (what, question) = (&doubt.first.finding.what, doubt.question);
            let more = counted(doubt.count - 1, "more case");
            match doubt.count {
                1 => format!("{what}. {question}"),
                _ => format!("{what}, and {more} like it. {question}"),
            }
        });
        self.remarks.splice(..0, doubts);
    }
}

/// "1 node", "2 nodes".
pub(super) fn counted(count: u64, word: &str) -> String {
    format!("{count} {word}{}", if count == 1 { "" } else { "s" })
}
