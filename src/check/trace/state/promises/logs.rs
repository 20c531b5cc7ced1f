//! Compares logs: with those of other nodes, and with what the node had before.

use super::{Change, Checks, Stored};
use crate::check::trace::finding::{Promise, Rule};
use crate::check::trace::log::Log;
use crate::check::trace::node::{Node, Role};

const CUT: &str = "Does it cut its log for a late AppendEntries? The messages show whether it had acknowledged the entry.";

impl Checks<'_> {
    pub(super) fn check_snapshot(&mut self, change: &Change) {
        let (who, Some((entry, from, to))) = (change.who, change.moved) else {
            return;
        };
        let what = format!(
            "{}'s snapshot has shifted its log: {} was at index {} ({}), and is now at index {} ({})",
            self.name(who),
            self.recording.quoted(&entry),
            self.shown(from),
            self.line(change.place),
            self.shown(to),
            self.line(self.node(who).place)
        );
        self.found(
            Rule::SnapshotKeepsIndices,
            self.about(who, 0, Some(from)),
            what,
        );
    }

    /// Whether a node still has what it has called committed. A restarted node may print an empty log before it reads its
    /// disk.
    pub(super) fn check_own(&mut self, change: &Change, log: &Log) {
        let (who, node) = (change.who, self.node(change.who));
        if log.last() == 0 && node.role != Some(Role::Leader) {
            return;
        }
        let (known, at) = self.known.own.get(&who).copied().unwrap_or_default();
        let from = change.same.max(log.before) + 1;
        let mut committed = self
            .known
            .committed
            .range(from..)
            .take_while(|it| *it.0 <= known);
        let lost = committed
            .find(|(index, it)| log.at(**index) != Some(&it.entry))
            .map(|it| *it.0);
        let commit = node.commit.unwrap_or(0).min(log.last());
        if let Some(index) = lost {
            let what = format!(
                "{} had committed index {} ({}), but has lost it again ({})",
                self.name(who),
                self.shown(index),
                self.line(at),
                self.line(node.place)
            );
            self.known.own.remove(&who);
            let about = self.about(who, index, Some(index));
            self.findings
                .add(Promise::CommittedStays, about, self.excuse(who, at), what);
        } else if commit >= known {
            self.known.own.insert(who, (commit, node.place));
        }
    }

    /// Whether a follower has deleted an entry that its leader has, too. A node that deletes entries and appends them
    /// again may print both steps, so this is only suspicious.
    pub(super) fn check_cut(&mut self, change: &Change, log: &Log) {
        let (who, node) = (change.who, self.node(change.who));
        let index = change.same + 1;
        let is_cut = index > log.last() && !change.restarts && node.role != Some(Role::Leader);
        let (Some(entry), Some(term), true) = (change.removed, node.term, is_cut) else {
            return;
        };
        let leader = self.known.leaders.get(&term).and_then(|it| it.first());
        let leader = leader
            .map(|it| self.node(it.0))
            .filter(|it| it.term == node.term);
        if entry.term == term
            || leader
                .is_some_and(|it| it.log.as_ref().and_then(|log| log.at(index)) == Some(&entry))
        {
            let what = format!(
                "{} has cut its log from {} to {} entries without a conflict ({}): its leader has {} at index {}, too",
                self.name(who),
                change.last,
                log.last(),
                self.line(node.place),
                self.recording.quoted(&entry),
                self.shown(index)
            );
            self.findings.add(
                Rule::CutsOnlyConflicts,
                self.about(who, 0, Some(index)),
                Some(CUT),
                what,
            );
        }
    }

    /// Compares new entries with those of other nodes.
    pub(super) fn check_entries(&mut self, change: &Change, log: &Log) {
        let (who, place) = (change.who, self.node(change.who).place);
        let mut difference = None;
        for index in change.same.max(log.before) + 1..=log.last() {
            let Some(entry) = log.at(index) else { continue };
            let term_before = log.at(index - 1).map(|it| it.term);
            let new = || Stored {
                command: entry.command,
                term_before,
                node: who,
                place,
                is_shared: false,
            };
            let held = self.known.held.entry((who, entry.term)).or_default();
            *held = index.max(*held);
            let known = self
                .known
                .entries
                .entry((index, entry.term))
                .or_insert_with(new);
            // What a node had just before it ended may not have been on its disk.
            if known.node == who
                && !known.is_shared
                && known.place < self.cluster.private[who].ended
            {
                *known = new();
            }
            known.is_shared |= known.node != who;
            known.term_before = known.term_before.or(term_before);
            let differs = match known.command == entry.command {
                true => (known.term_before != term_before.or(known.term_before)).then(|| index - 1),
                false => Some(index),
            };
            difference =
                difference.or(differs.map(|it| (index, it, entry.term, known.node, known.place)));
        }
        let Some((index, differs, term, other, at)) = difference else {
            return;
        };
        let lines = format!("{} and {}", self.line(at), self.line(place));
        let (shown, both) = (self.shown(index), self.both(other, who, "has had", "have"));
        let what = match index == differs {
            true => format!("{both} different entries at index {shown} of term {term} ({lines})"),
            false => format!(
                "{both} the same entry at index {shown} (term {term}), but different ones at index {} ({lines})",
                self.shown(differs)
            ),
        };
        let what = what + &self.odd_one(other, who, differs);
        self.found(
            Promise::LogMatching,
            self.about(who, term, Some(differs)),
            what,
        );
    }

    /// "Node 1 and node 2 have", or "node 1 has" if they are the same.
    pub(super) fn both(&self, one: usize, two: usize, has: &str, have: &str) -> String {
        match one == two {
            true => format!("{} {has}", self.name(one)),
            false => format!("{} and {} {have}", self.name(one), self.name(two)),
        }
    }

    /// Says which of two nodes has an entry that nobody else has, if only one does.
    fn odd_one(&self, one: usize, two: usize, index: u64) -> String {
        let entry = |it: &Node| it.log.as_ref().and_then(|log| log.at(index)).copied();
        let is_alone = |who: usize| {
            let mine = entry(self.node(who));
            self.cluster
                .nodes
                .iter()
                .filter(|it| entry(it) == mine)
                .count()
                == 1
        };
        match (is_alone(one), is_alone(two)) {
            (true, false) => format!(". Only {} has this entry", self.name(one)),
            (false, true) => format!(". Only {} has this entry", self.name(two)),
            _ => String::new(),
        }
    }
}
