//! Compares logs: with those of other nodes, and with what the node had before.

use super::{Change, Checks, Stored};
use crate::finding::{Breach, Promise, Rule};
use crate::log::{Entry, Log};
use crate::node::{Node, Role};

const CUT: &str = "Does it cut its log for a late AppendEntries? The messages show whether it had acknowledged the entry.";

impl Checks<'_> {
    /// Leader Append-Only: between two lines as the leader of one term, an entry has changed or is gone.
    /// A false alarm if the node has restarted, already follows a later leader, or has put its log into a snapshot.
    pub(super) fn check_leader_append_only(&mut self, change: &Change, term: u64) {
        let node = self.node(change.who);
        let has_led = (change.role, change.term) == (node.role, node.term) && !change.restarts;
        let overlaps = matches!(&node.log, Some(log) if log.before < change.last);
        if has_led && change.acts_in.is_none() && overlaps && change.same < change.last {
            let ((name, line), index) = (self.latest(change.who), self.shown(change.same + 1));
            let what =
                format!("{name} leads term {term}, but its log changed at index {index} ({line})");
            let breach = self.breach(Promise::LeaderAppendOnly, change.who, term);
            self.findings.add(breach, what);
        }
    }

    /// Section 7: after a snapshot, all remaining entries are one index off. A false alarm if the printed list begins elsewhere than this
    /// reading assumes, so the other layout is tried too.
    pub(super) fn check_snapshot_keeps_indices(&mut self, change: &Change) {
        let Some((entry, from, to)) = change.moved else {
            return;
        };
        let ((name, line), earlier) = (self.latest(change.who), self.line(change.place));
        let entry = self.recording.quoted(&entry);
        let (old, new) = (self.shown(from), self.shown(to));
        let what = format!(
            "{name}'s snapshot has shifted its log: {entry} was at index {old} ({earlier}), and is now at index {new} ({line})"
        );
        let breach = self.breach(Rule::SnapshotKeepsIndices, change.who, 0);
        self.findings.add(breach.entry(from), what);
    }

    /// Figure 2, the log is persistent: a node lacks an entry that it has called committed. A false alarm if it ended before it stored the
    /// entry, or prints an empty log before it reads its disk.
    pub(super) fn check_committed_stays(&mut self, change: &Change, log: &Log) {
        let (who, node) = (change.who, self.node(change.who));
        if log.last() == 0 && node.role != Some(Role::Leader) {
            return;
        }
        let (had, at) = self.known.own.get(&who).copied().unwrap_or_default();
        let from = change.same.max(log.before) + 1;
        let changed = self.known.committed.range(from..from.max(had + 1));
        let mut lost = changed.filter(|(index, known)| log.at(**index) != Some(&known.entry));
        let commit = node.commit.unwrap_or(0).min(log.last());
        if let Some((&index, _)) = lost.next() {
            let ((name, line), shown, earlier) =
                (self.latest(who), self.shown(index), self.line(at));
            let what = format!(
                "{name} had committed index {shown} ({earlier}), but has lost it again ({line})"
            );
            self.known.own.remove(&who);
            let breach = Breach::new(Promise::CommittedStays, node.place, index).entry(index);
            self.findings.add(breach.unless(self.excuse(who, at)), what);
        } else if commit >= had {
            self.known.own.insert(who, (commit, node.place));
        }
    }

    /// Figure 2, AppendEntries: a follower deletes an entry that its leader has too. That is only a doubt, as it may append the
    /// entry again in the same step.
    pub(super) fn check_cuts_only_conflicts(&mut self, change: &Change, log: &Log) {
        let (who, node, index) = (change.who, self.node(change.who), change.same + 1);
        let is_cut = index > log.last() && !change.restarts && node.role != Some(Role::Leader);
        let (Some(entry), Some(term), true) = (change.removed, node.term, is_cut) else {
            return;
        };
        let leader = self.known.leaders.get(&term).and_then(|all| all.first());
        let leader = leader.map(|(leader, _)| self.node(*leader));
        let shares = |leader: &Node| leader.term == node.term && leader.entry(index) == Some(entry);
        if entry.term == term || leader.is_some_and(shares) {
            let ((name, line), old, new) = (self.latest(who), change.last, log.last());
            let (entry, shown) = (self.recording.quoted(&entry), self.shown(index));
            let what = format!(
                "{name} has cut its log from {old} to {new} entries without a conflict ({line}): its leader has {entry} at index {shown}, too"
            );
            let breach = self.breach(Rule::CutsOnlyConflicts, who, 0).entry(index);
            self.findings.add(breach.unless(Some(CUT)), what);
        }
    }

    /// Log Matching: two entries with the same index and term have different commands, or different terms before them. By
    /// induction, that covers the whole logs. A false alarm if nodes print the same command differently.
    pub(super) fn check_log_matching(&mut self, change: &Change, log: &Log) {
        let (who, mut difference) = (change.who, None);
        for index in change.same.max(log.before) + 1..=log.last() {
            let Some(entry) = log.at(index) else { continue };
            let term_before = log.at(index - 1).map(|before| before.term);
            let first = self.remember(who, index, *entry, term_before);
            if first.command != entry.command {
                difference.get_or_insert((index, index, entry.term, first));
            } else if term_before.is_some() && first.term_before != term_before {
                difference.get_or_insert((index, index - 1, entry.term, first));
            }
        }
        let Some((index, differs, term, first)) = difference else {
            return;
        };
        let lines = self.recording.lines(first.place, self.node(who).place);
        let both = self.both(first.node, who, "has had", "have");
        let (shown, before) = (self.shown(index), self.shown(differs));
        let what = match index == differs {
            true => format!("{both} different entries at index {shown} of term {term} ({lines})"),
            false => format!(
                "{both} the same entry at index {shown} (term {term}), but different ones at index {before} ({lines})"
            ),
        };
        let what = what + &self.odd_one(first.node, who, differs);
        let breach = self.breach(Promise::LogMatching, who, term);
        self.findings.add(breach.entry(differs), what);
    }

    /// Notes that a node has an entry. Returns the first one with that index and term.
    fn remember(&mut self, who: usize, index: u64, entry: Entry, before: Option<u64>) -> Stored {
        let new = Stored {
            command: entry.command,
            term_before: before,
            node: who,
            place: self.node(who).place,
            is_shared: false,
        };
        let held = self.known.held.entry((who, entry.term)).or_default();
        *held = index.max(*held);
        let first = self.known.entries.entry((index, entry.term)).or_insert(new);
        // What a node had just before it ended may not have been on its disk.
        if first.node == who && !first.is_shared && first.place < self.cluster.private[who].ended {
            *first = new;
        }
        first.is_shared |= first.node != who;
        first.term_before = first.term_before.or(before);
        *first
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
        let is_alone = |who: usize| {
            let (own, nodes) = (self.node(who).entry(index), self.cluster.nodes.iter());
            nodes.filter(|node| node.entry(index) == own).count() == 1
        };
        match (is_alone(one), is_alone(two)) {
            (true, false) => format!(". Only {} has this entry", self.name(one)),
            (false, true) => format!(". Only {} has this entry", self.name(two)),
            _ => String::new(),
        }
    }
}
