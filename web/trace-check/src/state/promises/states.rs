//! Checks that nodes apply only what is committed, and have the same state after the same entry.

use super::{Change, Checks};
use crate::finding::Promise;
use crate::read::report::Report;

impl Checks<'_> {
    /// Figure 2, lastApplied: a node applies an index that no node has committed. Its own commit index would prove nothing, because
    /// a snapshot or its disk can be ahead of that. A false alarm if lines are missing or out of order.
    pub(super) fn check_applied_is_committed(&mut self, change: &Change) {
        let (who, node) = (change.who, self.node(change.who));
        let (Some(applied), Some(commit)) = (node.applied, node.commit) else {
            return;
        };
        let snapshot = node.log.as_ref().map_or(0, |log| log.before);
        self.known.commit = self.known.commit.max(commit).max(snapshot);
        if change.restarts || change.term.is_none() {
            self.known.commit = self.known.commit.max(applied);
        }
        let allowed = self.known.commit + u64::from(self.survey.applied_is_ahead);
        if applied > allowed && node.applied != change.applied {
            let (name, line) = self.latest(who);
            let (index, commit) = (self.shown(applied), self.shown(commit));
            let what = format!(
                "{name} has applied index {index}, but committed only up to {commit} ({line})"
            );
            let breach = self.breach(Promise::AppliedIsCommitted, who, 0);
            self.findings
                .add(breach.entry(applied).unless(self.gaps), what);
        }
    }

    /// Section 2, state machines are deterministic: two lines have the same `lastApplied`, but different digests.
    /// A false alarm if one of the two values is out of date, so they count only in the same line.
    pub(super) fn check_equal_states(&mut self, who: usize, report: &Report) {
        let (node, states) = (self.node(who), &mut self.known.states);
        let (Some(applied), Some(hash)) = (report.applied.and(node.applied), report.digest) else {
            return;
        };
        let (first, other, at) = *states.entry(applied).or_insert((hash, who, node.place));
        if first != hash {
            let ((name, line), other) = (self.latest(who), self.name(other));
            let other = if other == name { "it" } else { &other };
            let (index, earlier) = (self.shown(applied), self.line(at));
            let what = format!(
                "after index {index}, {name} has another state ({line}) than {other} had ({earlier})"
            );
            let breach = self.breach(Promise::EqualStates, who, who as u64);
            self.findings.add(breach.entry(applied), what);
        }
    }
}
