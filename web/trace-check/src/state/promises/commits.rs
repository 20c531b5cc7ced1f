//! Checks what is committed: that all nodes agree on it, that later leaders have it, and that a majority has stored it.

use super::{Change, Checks, Committed, SEARCHED_MAX, WAITING_MAX, Waiting};
use crate::finding::{Breach, Promise};
use crate::log::{Entry, Log};
use crate::node::Role;

impl Checks<'_> {
    /// Goes through the entries that a node has newly committed.
    pub(super) fn walk_commits(&mut self, change: &Change, log: &Log) {
        let (who, node) = (change.who, self.node(change.who));
        let (Some(commit), Some(term)) = (node.commit.min(Some(log.last())), node.term) else {
            return;
        };
        // It may have heard of a commit from the leader of its next term. Then that has committed it before.
        let is_heard = matches!(self.known.committed.get(&commit), Some(known) if known.by > term)
            || log.at(commit).is_some_and(|entry| entry.term > term);
        let term = change.acts_in.filter(|_| is_heard).unwrap_or(term);
        // After a restart, it commits again what it has been compared with.
        let compared = self.known.compared.entry(who).or_default();
        let from = (*compared).min(change.same).max(log.before) + 1;
        *compared = commit.max(from - 1);
        let known = self.known.committed.len();
        let mut new = (from..=commit).filter_map(|index| Some((index, *log.at(index)?)));
        if from > commit || !new.all(|entry| self.check_state_machine_safety(who, term, entry)) {
            return;
        }
        self.note_newest(term, commit);
        if self.known.committed.len() > known {
            self.count_copies(change, commit);
            for (leader, node) in self.cluster.nodes.iter().enumerate() {
                if node.role == Some(Role::Leader) && node.term > Some(term) {
                    self.check_leader_completeness(leader);
                }
            }
        }
    }

    /// State Machine Safety: two lines call different entries at one index committed. A false alarm if the commit index counts otherwise
    /// than the log, so each possible shift is a reading. Returns whether the rule holds.
    fn check_state_machine_safety(&mut self, who: usize, term: u64, new: (u64, Entry)) -> bool {
        let ((index, entry), place) = (new, self.node(who).place);
        let first = self.known.committed.entry(index).or_insert(Committed {
            entry,
            by: term,
            node: who,
            place,
        });
        if first.entry == entry {
            first.by = first.by.min(term);
            return true;
        }
        let (other, lines) = (first.node, self.recording.lines(first.place, place));
        let (both, shown) = (self.both(other, who, "has", "have"), self.shown(index));
        let what = format!("{both} committed different entries at index {shown} ({lines})");
        let breach = self.breach(Promise::StateMachineSafety, who, entry.term);
        self.findings.add(breach.entry(index), what);
        false
    }

    /// Leader Completeness: a leader lacks an entry that a node in an earlier term has called committed. By Log Matching, the
    /// newest such entry is enough. A false alarm if the entry is in the leader's snapshot, so those count as there.
    pub(super) fn check_leader_completeness(&mut self, who: usize) {
        let (Some(term), Some(log)) = (self.node(who).term, &self.node(who).log) else {
            return;
        };
        let lacks = |&(&index, known): &(&u64, &Committed)| {
            let differs = log.at(index).is_none_or(|own| own.term != known.entry.term);
            differs && index > log.before && known.by < term
        };
        let newest = self.known.newest.range(..term).next_back();
        let newest = newest.map_or(0, |(_, index)| *index);
        // The first that it lacks says more than the newest.
        let committed = self.known.committed.range(..=newest).rev();
        if let Some((&index, lost)) = committed.take(SEARCHED_MAX).take_while(lacks).last() {
            let ((name, line), entry) = (self.latest(who), self.recording.quoted(&lost.entry));
            let (other, earlier) = (self.name(lost.node), self.line(lost.place));
            let shown = self.shown(index);
            let what = format!(
                "{name} leads in term {term} ({line}) without {entry} at index {shown}, which {other} had committed ({earlier})"
            );
            let breach = self.breach(Promise::LeaderCompleteness, who, index);
            self.findings.add(breach.entry(index), what);
        }
    }

    fn note_newest(&mut self, term: u64, index: u64) {
        let newest = &mut self.known.newest;
        let known = newest.range(..=term).next_back();
        if known.is_none_or(|(_, known)| *known < index) {
            while let Some((&later, &known)) = newest.range(term..).next()
                && known <= index
            {
                newest.remove(&later);
            }
            newest.insert(term, index);
        }
    }

    /// Whether a node has ever had an entry, or a snapshot with it.
    fn has_held(&self, who: usize, index: u64, term: u64) -> bool {
        matches!(&self.node(who).log, Some(log) if log.before >= index)
            || self.known.held.get(&(who, term)) >= Some(&index)
    }

    /// A leader that is the first to commit an entry must have counted its copies. This counts them too.
    fn count_copies(&mut self, change: &Change, index: u64) {
        let (leader, node) = (change.who, self.node(change.who));
        let leads =
            node.role == Some(Role::Leader) && (change.role, change.term) == (node.role, node.term);
        let has_counted = leads && !change.changes_members && change.same >= change.last;
        let Some(Entry { term, .. }) = node.entry(index).filter(|_| has_counted) else {
            return;
        };
        let voters = (0..self.cluster.nodes.len()).filter(|who| self.is_voter(*who, leader));
        let (stored, open): (Vec<_>, _) = voters.partition(|who| self.has_held(*who, index, term));
        let commit = Waiting {
            index,
            term,
            leader,
            place: node.place,
            stored: stored.len(),
            missing: 0,
            silent: self.known.size.saturating_sub(self.cluster.nodes.len()),
            open,
        };
        self.check_own_term(&commit, &stored);
        if self.known.waiting.len() == WAITING_MAX {
            self.known.waiting.pop_front();
        }
        if commit.stored <= commit.open.len() {
            self.known.waiting.push_back(commit);
        }
    }

    /// Section 5.4.2, figure 8: a leader is the first to commit an entry of an earlier term. A false alarm if all nodes have the entry, or if
    /// a majority also has one of the leader's own term, and the leader only goes there step by step.
    fn check_own_term(&mut self, commit: &Waiting, holders: &[usize]) {
        let (leader, index, old) = (commit.leader, commit.index, commit.term);
        let term = self.node(leader).term.unwrap_or(0);
        let has_own = |who: &&usize| self.known.held.contains_key(&(**who, term));
        let size = holders.len() + commit.open.len();
        let is_safe = holders.len() == size || holders.iter().filter(has_own).count() > size / 2;
        if old < term && !is_safe {
            let ((name, line), shown) = (self.latest(leader), self.shown(index));
            let what = format!(
                "{name} leads term {term}, but committed up to index {shown}, which is of term {old} ({line})"
            );
            let breach = self.breach(Promise::OwnTermCounts, leader, index);
            self.findings.add(breach.entry(index), what);
        }
    }

    /// Counts a node for or against each commit that waits for its next line.
    pub(super) fn walk_waiting(&mut self, who: usize, log: &Log) {
        // It may not have read its disk yet.
        if self.node(who).term == Some(0) && log.last() == 0 {
            return;
        }
        let mut waiting = std::mem::take(&mut self.known.waiting);
        waiting.retain_mut(|commit| {
            let Some(at) = commit.open.iter().position(|open| *open == who) else {
                return true;
            };
            commit.open.swap_remove(at);
            match self.has_held(who, commit.index, commit.term) {
                true => commit.stored += 1,
                false => commit.missing += 1,
            }
            self.check_majority_stores(commit)
        });
        self.known.waiting = waiting;
    }

    /// Section 5.3: too many nodes have never had a committed entry, even in their first line after the commit. A false alarm if lines are
    /// missing or out of order, or if learners pass for voters. Returns whether the count is still undecided.
    fn check_majority_stores(&mut self, commit: &Waiting) -> bool {
        let (stored, place) = (commit.stored, commit.place);
        let size = stored + commit.missing + commit.open.len();
        // Unless the members are printed, some may not have printed anything.
        let is_broken = match self.node(commit.leader).voters {
            Some(_) => stored + commit.open.len() <= size / 2,
            None => commit.missing > (size + commit.silent) / 2,
        };
        if is_broken {
            let (name, line) = (self.name(commit.leader), self.line(place));
            let index = self.shown(commit.index);
            let what = format!(
                "{name} has committed index {index} ({line}), but only {stored} of {size} nodes had stored it"
            );
            let breach = Breach::new(Promise::MajorityStores, place, commit.term).unless(self.gaps);
            self.findings.add(breach.entry(commit.index), what);
        }
        !is_broken && stored <= size / 2
    }
}
