//! Checks that nodes apply only what is committed, and have the same state after the same entry.

use super::{Change, Checks};
use crate::check::trace::finding::Promise;
use crate::check::trace::read::report::Report;

impl Checks<'_> {
    /// A node may get its state from a snapshot before it raises its commit index. So it is enough that any node has
    /// committed the entry.
    pub(super) fn check_applied(&mut self, change: &Change) {
        let (who, node) = (change.who, self.node(change.who));
        let (Some(applied), Some(commit)) = (node.applied, node.commit) else {
            return;
        };
        let snapshot = node.log.as_ref().map_or(0, |it| it.before);
        self.known.commit = self.known.commit.max(commit).max(snapshot);
        let has_started = change.restarts || change.term.is_none();
        if has_started {
            self.known.commit = self.known.commit.max(applied);
        }
        if applied > self.known.commit + u64::from(self.survey.applied_is_ahead)
            && node.applied != change.applied
        {
            let what = format!(
                "{} has applied index {}, but committed only up to {} ({})",
                self.name(who),
                self.shown(applied),
                self.shown(commit),
                self.line(node.place)
            );
            let about = self.about(who, 0, Some(applied));
            self.findings
                .add(Promise::AppliedIsCommitted, about, self.gaps, what);
        }
    }

    /// A digest counts only with `lastApplied` in the same line, because an earlier one may be out of date.
    pub(super) fn check_state(&mut self, who: usize, report: &Report) {
        let node = self.node(who);
        let (Some(applied), Some(hash)) = (report.applied.and(node.applied), report.digest) else {
            return;
        };
        let (first, other, at) = *self
            .known
            .states
            .entry(applied)
            .or_insert((hash, who, node.place));
        if first != hash {
            let other = if other == who {
                "it".to_owned()
            } else {
                self.name(other)
            };
            let what = format!(
                "after index {}, {} has another state ({}) than {other} had ({})",
                self.shown(applied),
                self.name(who),
                self.line(node.place),
                self.line(at)
            );
            self.found(
                Promise::EqualStates,
                self.about(who, who as u64, Some(applied)),
                what,
            );
        }
    }
}
