//! Checks that nodes have the same state after the same entry.

use xxhash_rust::xxh3::xxh3_64;

use super::super::Trace;
use super::super::finding::Promise;
use super::super::line::{Report, Role, text_of};

impl Trace {
    /// A digest counts only with `lastApplied` in the same line, because an earlier one may be out of date.
    pub(in super::super) fn check_state(&mut self, who: usize, report: &Report) {
        let node = &self.nodes[who];
        let digest = report.digest.and_then(text_of);
        let (Some(applied), Some(digest)) = (report.applied.and(node.applied), digest) else {
            return;
        };
        if node.role == Some(Role::Down) {
            return;
        }
        let (hash, place) = (xxh3_64(digest.as_bytes()), node.place);
        let known = self.promises.states.entry(applied);
        let (first, other, at) = *known.or_insert((hash, who, place));
        if first != hash {
            let what = format!(
                "after index {}, {} has another state ({}) than {} had ({})",
                self.shown(applied),
                self.name(who),
                self.line(place),
                self.name(other),
                self.line(at)
            );
            self.found_at(
                Some(applied),
                Promise::EqualStates,
                (who as u64, 0),
                what,
                place,
            );
        }
    }
}
