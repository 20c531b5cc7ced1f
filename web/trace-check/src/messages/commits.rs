//! Checks what leaders announce as committed: that a majority has stored it, and that later leaders have it.

use std::collections::HashMap;

use super::runs::{Rpc, Run};
use super::{Checks, PARTIAL, Terms, leaders};
use crate::finding::{Breach, Promise, Question};
use crate::read::rpc::{Kind, Position};

/// An upper bound of a leader's `matchIndex`. For each node, in order of time: when it rose, and to which index.
struct MatchIndices(Vec<Vec<(f64, i64)>>);

impl MatchIndices {
    /// The leader has everything. Lost replies count too: the entries are stored all the same.
    fn of(run: &Run, leader: usize, calls: &[Rpc]) -> Self {
        let mut nodes = vec![vec![(f64::MIN, i64::MIN)]; run.names.len()];
        nodes[leader].push((f64::MIN, i64::MAX));
        for rpc in calls.iter().filter(|rpc| rpc.is_accepted()) {
            let end = match &rpc.request.kind {
                Kind::Append(append) => append.end(),
                Kind::Snapshot(end) => *end,
                _ => None,
            };
            let time = rpc.handled.and_then(|(at, _)| run.order(at));
            nodes[rpc.receiver].extend(end.map(|end| (time.unwrap_or(f64::MIN), end.index)));
        }
        for rises in &mut nodes {
            rises.sort_by(|(one, _), (other, _)| one.total_cmp(other));
            rises.dedup_by(|(_, later), (_, earlier)| later <= earlier);
        }
        Self(nodes)
    }

    /// The index of each node at a time, or else at the end. The highest comes first.
    fn at(&self, time: Option<f64>) -> Vec<i64> {
        let is_past = |(at, _): &(f64, i64)| time.is_none_or(|time| *at <= time);
        let latest = |rises: &Vec<_>| rises[rises.partition_point(is_past) - 1];
        let mut indices: Vec<i64> = self.0.iter().map(latest).map(|(_, index)| index).collect();
        indices.sort_unstable_by(|a, b| b.cmp(a));
        indices
    }
}

/// The first request of a term with a certain `leaderCommit`.
#[derive(Clone, Copy)]
struct Announcement<'a> {
    index: i64,
    rpc: Rpc<'a>,
}

impl<'a> Checks<'a> {
    pub(super) fn walk_commits(&mut self, terms: &Terms<'a>) {
        // Earlier leaders may have committed up to here, even without telling anybody. Only higher indices need proof.
        let mut inherited = self.run.base.max(0);
        // The last entry that an earlier leader has announced.
        let mut committed: Option<(Position, Rpc)> = None;
        let mut partial = Some(PARTIAL);
        let deposed = self.deposed(terms);
        for (&term, calls) in terms {
            let Some(&leader) = leaders(calls).first() else {
                continue;
            };
            if let Some((entry, announced)) = committed {
                self.check_leader_completeness(calls, entry, &announced);
            }
            // Whatever was committed before the file begins is in the log of the first leader whose election it shows.
            if let Some(last) = partial.and_then(|_| self.elected_with(&leader, calls)) {
                (inherited, partial) = (inherited.max(last), None);
            }
            let matched = MatchIndices::of(self.run, leader.sender, calls);
            for new @ Announcement { index, rpc } in self.announcements(calls, deposed[&term]) {
                if index > inherited {
                    let matched = matched.at(self.run.order(rpc.sent));
                    self.check_majority_stores(new, &matched, self.gaps.or(partial));
                    self.check_own_term(new, &matched, self.gaps.or(partial));
                    inherited = index;
                }
                if let Some(term @ 1..) = self.entries.term_in(term, index)
                    && committed.is_none_or(|(old, _)| index > old.index)
                {
                    committed = Some((Position { index, term }, rpc));
                }
            }
            inherited = inherited.max(self.committable(term, &matched.at(None)));
        }
    }

    /// The last index of a leader's log when it was a candidate, if it wins within the file.
    fn elected_with(&self, leader: &Rpc, calls: &[Rpc]) -> Option<i64> {
        let mut own = calls.iter().filter(|rpc| rpc.sender == leader.sender);
        own.find_map(|rpc| Some(self.run.last_of_candidate(rpc)?.index))
            .or(self.beginning.is_first_election.then_some(0))
            .filter(|_| self.beginning.precedes_win(leader, calls))
    }

    /// For each term, from when on its leader may have heard from a later leader, or leads a later term itself.
    fn deposed(&self, terms: &Terms) -> HashMap<u64, f64> {
        let mut heard = vec![f64::INFINITY; self.run.names.len()];
        let mut deposed = HashMap::new();
        for (&term, calls) in terms.iter().rev() {
            for rpc in calls.iter().filter(|rpc| rpc.request.leads()) {
                deposed.entry(term).or_insert(heard[rpc.sender]);
                let sent = self.run.order(rpc.sent).unwrap_or(f64::MIN);
                heard[rpc.sender] = heard[rpc.sender].min(sent);
                if rpc.is_accepted() || self.run.hides_lost_replies {
                    heard[rpc.receiver] = heard[rpc.receiver].min(sent);
                }
            }
        }
        deposed
    }

    /// In order of their indices. Once `deposed`, a leader may send its old term with the commit index of a later
    /// one. Such a request proves no commit, and does no harm unless it is accepted.
    fn announcements(&self, calls: &[Rpc<'a>], deposed: f64) -> Vec<Announcement<'a>> {
        let sent = |rpc: &Rpc| self.run.order(rpc.sent).unwrap_or(0.0);
        let mut all: Vec<_> = calls
            .iter()
            .filter(|rpc| sent(rpc) < deposed || rpc.is_accepted())
            .filter_map(|&rpc| Some((rpc.append()?.commit?, rpc)))
            .map(|(index, rpc)| Announcement { index, rpc })
            .collect();
        all.sort_by(|a, b| sent(&a.rpc).total_cmp(&sent(&b.rpc)));
        all.sort_by_key(|announcement| announcement.index);
        all.dedup_by_key(|announcement| announcement.index);
        all
    }

    /// How far a leader may commit (section 5.4.2): what a majority has, if that is of its own term, or else what all nodes have.
    fn committable(&self, term: u64, matched: &[i64]) -> i64 {
        let of_majority = matched[self.run.majority() - 1];
        match self.entries.first_of(term) {
            Some(first) if first <= of_majority => of_majority,
            _ => matched[matched.len() - 1],
        }
    }

    /// Section 5.3: a leader announces a new commit index before a majority has accepted its log up to there.
    /// A false alarm if replies are missing, which `gaps` says, or if the members change.
    fn check_majority_stores(&mut self, new: Announcement, matched: &[i64], gaps: Question) {
        let (index, term, size) = (new.index, new.rpc.request.term, matched.len());
        let stored = matched.iter().filter(|last| **last >= index).count();
        if stored < self.run.majority() {
            let (name, line) = self.sender(&new.rpc);
            let what = format!(
                "{name} announces commit index {index} in term {term} ({line}), but only {stored} of {size} nodes had stored it"
            );
            let breach =
                Breach::new(Promise::MajorityStores, new.rpc.sent.place, term).unless(gaps);
            self.findings.add(breach.entry(self.run.index(index)), what);
        }
    }

    /// Section 5.4.2, figure 8: a majority has the announced entry, but no entry of the leader's own term, so a later leader can
    /// still replace it. A false alarm if replies are missing, which `gaps` says.
    fn check_own_term(&mut self, new: Announcement, matched: &[i64], gaps: Question) {
        let (index, term, place) = (new.index, new.rpc.request.term, new.rpc.sent.place);
        if index <= matched[self.run.majority() - 1] && index > self.committable(term, matched) {
            let ((name, line), old) = (self.sender(&new.rpc), self.entries.term_in(term, index));
            let old = old.map_or("an earlier term".to_owned(), |old| format!("term {old}"));
            let what = format!(
                "{name} leads term {term}, but announces commit index {index}, which is of {old} ({line})"
            );
            let breach = Breach::new(Promise::OwnTermCounts, place, index as u64).unless(gaps);
            self.findings.add(breach.entry(self.run.index(index)), what);
        }
    }

    /// Leader Completeness: a leader sends an entry of another term in place of one that an earlier leader has `announced` as
    /// committed. Missing calls can't make that wrong. Requests that are printed late could, so they don't count.
    fn check_leader_completeness(&mut self, calls: &[Rpc], committed: Position, announced: &Rpc) {
        let replaced = |sent: Position| {
            let term = self.entries.term_at(committed, sent.index)?;
            (term != sent.term).then_some(Position { term, ..sent })
        };
        let found = calls.iter().filter(|rpc| !rpc.is_stale).find_map(|rpc| {
            // If the last one is right, so are those before it.
            let mut entries = rpc.append()?.positions();
            let last = replaced(entries.rfind(|sent| sent.index <= committed.index)?)?;
            Some((rpc, entries.find_map(replaced).unwrap_or(last)))
        });
        let Some((rpc, lost)) = found else { return };
        let ((name, line), (other, earlier)) = (self.sender(rpc), self.sender(announced));
        let (term, index) = (rpc.request.term, lost.index);
        let entry = self.recording.quoted(&self.entries.get(lost));
        let what = format!(
            "{name} leads in term {term} ({line}) without {entry} at index {index}, which {other} had committed ({earlier})"
        );
        let breach = Breach::new(Promise::LeaderCompleteness, rpc.sent.place, index as u64);
        self.findings.add(breach.entry(self.run.index(index)), what);
    }
}
