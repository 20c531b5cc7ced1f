//! Checks what is committed: that all nodes agree on it, that later leaders have it, and that a majority has stored it.

use super::{Change, Checks, Committed, WAITING_MAX, Waiting};
use crate::check::trace::finding::{About, Promise};
use crate::check::trace::log::{Entry, Log};
use crate::check::trace::node::Role;

impl Checks<'_> {
    /// Compares a leader with what was committed in earlier terms. The newest entry is enough, because two logs that
    /// share an entry are equal up to it.
    pub(super) fn check_completeness(&mut self, who: usize) {
        let node = self.node(who);
        let (Some(term), Some(log)) = (node.term, &node.log) else {
            return;
        };
        let lacks = |(index, it): &(&u64, &Committed)| {
            **index > log.before
                && it.by < term
                && log.at(**index).is_none_or(|own| own.term != it.entry.term)
        };
        let newest = self.known.newest.range(..term).next_back();
        let Some(newest) = newest
            .and_then(|it| self.known.committed.get_key_value(it.1))
            .filter(lacks)
        else {
            return;
        };
        // The first that it lacks says more than the newest.
        let earlier = self
            .known
            .committed
            .range(..=newest.0)
            .rev()
            .take(super::SEARCHED_MAX);
        let (index, committed) = earlier.take_while(lacks).last().unwrap_or(newest);
        let what = format!(
            "{} leads in term {term} ({}) without {} at index {}, which {} had committed ({})",
            self.name(who),
            self.line(node.place),
            self.recording.quoted(&committed.entry),
            self.shown(*index),
            self.name(committed.node),
            self.line(committed.place)
        );
        self.found(
            Promise::LeaderCompleteness,
            self.about(who, *index, Some(*index)),
            what,
        );
    }

    /// Compares what a node has committed with what others have.
    pub(super) fn check_committed(&mut self, change: &Change, log: &Log) {
        let (who, node) = (change.who, self.node(change.who));
        let (Some(commit), Some(term)) = (node.commit.map(|it| it.min(log.last())), node.term)
        else {
            return;
        };
        // It may have heard of a commit from the leader of its next term. Then that has committed it before.
        let is_heard = self
            .known
            .committed
            .get(&commit)
            .is_some_and(|it| it.by > term)
            || log.at(commit).is_some_and(|it| it.term > term);
        let term = change.acts_in.filter(|_| is_heard).unwrap_or(term);
        // After a restart, it commits again what it has been compared with.
        let compared = self.known.compared.entry(who).or_default();
        let from = (*compared).min(change.same).max(log.before) + 1;
        *compared = commit.max(from - 1);
        let mut is_new = false;
        for (index, entry) in (from..=commit).filter_map(|it| Some((it, *log.at(it)?))) {
            let committed = self.known.committed.entry(index).or_insert_with(|| {
                is_new = true;
                Committed {
                    entry,
                    by: term,
                    node: who,
                    place: node.place,
                }
            });
            if committed.entry != entry {
                let (other, at) = (committed.node, committed.place);
                let what = format!(
                    "{} committed different entries at index {} ({} and {})",
                    self.both(other, who, "has", "have"),
                    self.shown(index),
                    self.line(at),
                    self.line(node.place)
                );
                return self.found(
                    Promise::StateMachineSafety,
                    self.about(who, entry.term, Some(index)),
                    what,
                );
            }
            committed.by = committed.by.min(term);
        }
        if from <= commit {
            self.note_newest(term, commit);
        }
        if is_new {
            self.counted(change, commit, log);
            for (leader, node) in self.cluster.nodes.iter().enumerate() {
                if node.role == Some(Role::Leader) && node.term > Some(term) {
                    self.check_completeness(leader);
                }
            }
        }
    }

    fn note_newest(&mut self, term: u64, index: u64) {
        let newest = &mut self.known.newest;
        if newest
            .range(..=term)
            .next_back()
            .is_none_or(|it| *it.1 < index)
        {
            while let Some((&later, _)) = newest.range(term..).next().filter(|it| *it.1 <= index) {
                newest.remove(&later);
            }
            newest.insert(term, index);
        }
    }

    /// Whether a node has ever had an entry, or a snapshot with it.
    fn has_held(&self, who: usize, index: u64, term: u64) -> bool {
        let is_in_snapshot = self
            .node(who)
            .log
            .as_ref()
            .is_some_and(|it| it.before >= index);
        is_in_snapshot
            || self
                .known
                .held
                .get(&(who, term))
                .is_some_and(|it| *it >= index)
    }

    /// A leader has committed entries that nobody else had committed, so it has counted copies.
    fn counted(&mut self, change: &Change, index: u64, log: &Log) {
        let (who, node) = (change.who, self.node(change.who));
        let leads =
            node.role == Some(Role::Leader) && (change.role, change.term) == (node.role, node.term);
        let (Some(&Entry { term, .. }), true) = (
            log.at(index),
            leads && !change.changes_members && change.same >= change.last,
        ) else {
            return;
        };
        let voters = (0..self.cluster.nodes.len()).filter(|it| self.is_voter(*it, who));
        let (stored, open): (Vec<usize>, Vec<usize>) =
            voters.partition(|it| self.has_held(*it, index, term));
        // What all nodes have can't be lost. A leader may also go up to an entry of its own term step by step.
        let has_own = |it: &&usize| {
            self.known
                .held
                .contains_key(&(**it, node.term.unwrap_or(0)))
        };
        let is_safe = open.is_empty()
            || 2 * stored.iter().filter(has_own).count() > stored.len() + open.len();
        if Some(term) < node.term && !is_safe {
            let what = format!(
                "{} leads term {}, but committed up to index {}, which is of term {term} ({})",
                self.name(who),
                node.term.unwrap_or(0),
                self.shown(index),
                self.line(node.place)
            );
            self.found(
                Promise::OwnTermCounts,
                self.about(who, index, Some(index)),
                what,
            );
        }
        if self.known.waiting.len() == WAITING_MAX {
            self.known.waiting.pop_front();
        }
        if stored.len() <= open.len() {
            let (place, stored) = (node.place, stored.len());
            self.known.waiting.push_back(Waiting {
                index,
                term,
                leader: who,
                place,
                stored,
                missing: 0,
                silent: self.known.size.saturating_sub(self.cluster.nodes.len()),
                open,
            });
        }
    }

    /// Whether a node has stored what leaders counted. Nodes may write their line a little later than the leader, so only
    /// their next one counts.
    pub(super) fn check_majority(&mut self, who: usize, log: &Log) {
        // It may not have read its disk yet.
        if self.node(who).term == Some(0) && log.last() == 0 {
            return;
        }
        let mut waiting = std::mem::take(&mut self.known.waiting);
        waiting.retain_mut(|it| {
            let Some(place) = it.open.iter().position(|open| *open == who) else {
                return true;
            };
            it.open.swap_remove(place);
            match self.has_held(who, it.index, it.term) {
                true => it.stored += 1,
                false => it.missing += 1,
            }
            let all = it.stored + it.missing + it.open.len();
            // Unless the members are printed, some may not have printed anything.
            let is_broken = match self.node(it.leader).voters {
                Some(_) => it.stored + it.open.len() <= all / 2,
                None => it.missing > (all + it.silent) / 2,
            };
            if is_broken {
                let what = format!(
                    "{} has committed index {} ({}), but only {} of {all} nodes had stored it",
                    self.name(it.leader),
                    self.shown(it.index),
                    self.line(it.place),
                    it.stored
                );
                let about = About {
                    place: it.place,
                    fact: it.term,
                    index: Some(it.index),
                };
                self.findings
                    .add(Promise::MajorityStores, about, self.gaps, what);
            }
            !is_broken && it.stored <= all / 2
        });
        self.known.waiting = waiting;
    }
}
