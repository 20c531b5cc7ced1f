//! Checks what leaders announce as committed: that a majority has stored it, and that later leaders have it.

use super::runs::Rpc;
use super::{Checks, PARTIAL, Terms, leaders};
use crate::check::trace::finding::Promise;
use crate::check::trace::read::rpc::{Append, Kind, Position};

/// How far each node has accepted a leader's log.
struct Accepted {
    /// By node, in order of time: when, and the highest index until then.
    by_node: Vec<Vec<(f64, i64)>>,
}

pub(super) fn append_of<'a>(rpc: &'a Rpc) -> Option<&'a Append> {
    match &rpc.request.kind {
        Kind::Append(append) => Some(append),
        _ => None,
    }
}

impl Accepted {
    /// The highest index of each node at a time, the highest first. The leader has everything.
    fn at(&self, time: f64) -> Vec<i64> {
        let until = |all: &Vec<(f64, i64)>| {
            all[..all.partition_point(|it| it.0 <= time)]
                .last()
                .map_or(i64::MIN, |it| it.1)
        };
        let mut indices: Vec<i64> = self.by_node.iter().map(until).collect();
        indices.sort_unstable_by(|a, b| b.cmp(a));
        indices
    }
}

impl<'a> Checks<'a> {
    pub(super) fn check_commits(&mut self, terms: &Terms<'a>) {
        for (position, one, other) in std::mem::take(&mut self.entries.differences) {
            let senders = match one.sender == other.sender {
                true => format!("{} has", self.name(one.sender)),
                false => format!(
                    "{} and {} have",
                    self.name(one.sender),
                    self.name(other.sender)
                ),
            };
            let (Position { index, term }, place) = (position, other.sent.place);
            let what = format!(
                "{senders} sent different logs up to index {index} of term {term} ({} and {})",
                self.line(one.sent.place),
                self.line(place)
            );
            self.findings.add(
                Promise::LogMatching,
                self.about(place, term, Some(index)),
                None,
                what,
            );
        }
        // The highest index that earlier leaders may have committed, and the last entry that one has announced.
        let mut possible = self.run.base.max(0);
        let mut committed: Option<(Position, Rpc)> = None;
        let first = self.run.calls.iter().map(|it| it.request.term).min();
        let gaps = self.gaps.or((first > Some(1)).then_some(PARTIAL));
        for (term, calls) in terms {
            if let Some((entry, announced)) = committed {
                self.check_completeness(calls, entry, announced);
            }
            let Some(leader) = leaders(calls).first().map(|it| it.sender) else {
                continue;
            };
            let accepted = self.accepted(leader, calls);
            let mut announcements: Vec<_> = calls
                .iter()
                .filter_map(|it| Some((append_of(it)?.commit?, *it)))
                .collect();
            // Only the first announcement of an index matters.
            announcements.sort_by(|a, b| {
                a.0.cmp(&b.0).then(
                    self.run
                        .order(a.1.sent)
                        .partial_cmp(&self.run.order(b.1.sent))
                        .unwrap_or(std::cmp::Ordering::Equal),
                )
            });
            announcements.dedup_by_key(|it| it.0);
            for (index, rpc) in announcements.iter().filter(|it| it.0 > possible) {
                self.check_announcement(*index, rpc, &accepted, gaps);
            }
            let end = accepted.at(f64::INFINITY);
            let counted = Some(end[self.run.majority() - 1]).filter(|it| {
                self.entries
                    .first_of(*term)
                    .is_some_and(|first| first <= *it)
            });
            let announced = announcements.last().map(|it| it.0);
            possible = [counted, end.last().copied(), announced]
                .into_iter()
                .flatten()
                .fold(possible, i64::max);
            let newest = announcements.iter().rev().find_map(|(index, rpc)| {
                let term = self.entries.term_in(*term, *index).filter(|it| *it > 0)?;
                Some((
                    Position {
                        index: *index,
                        term,
                    },
                    *rpc,
                ))
            });
            committed = newest
                .filter(|new| committed.is_none_or(|old| new.0.index > old.0.index))
                .or(committed);
        }
    }

    /// Counts replies that were lost, too: the entries are stored all the same.
    fn accepted(&self, leader: usize, calls: &[Rpc]) -> Accepted {
        let mut by_node = vec![Vec::new(); self.run.names.len()];
        by_node[leader].push((f64::MIN, i64::MAX));
        for rpc in calls {
            let end = match &rpc.request.kind {
                Kind::Append(append) => append.end(),
                Kind::Snapshot(end) => *end,
                _ => None,
            };
            if let (Some(end), Some((at, _))) = (end, rpc.handled.filter(|it| it.1.agrees)) {
                by_node[rpc.receiver].push((self.run.order(at).unwrap_or(f64::MIN), end.index));
            }
        }
        for all in &mut by_node {
            all.sort_by(|a, b| a.0.total_cmp(&b.0));
            all.dedup_by(|later, earlier| later.1 <= earlier.1);
        }
        Accepted { by_node }
    }

    fn check_announcement(
        &mut self,
        index: i64,
        rpc: &Rpc,
        accepted: &Accepted,
        gaps: Option<&'static str>,
    ) {
        let (term, place) = (rpc.request.term, rpc.sent.place);
        let indices = accepted.at(self.run.order(rpc.sent).unwrap_or(f64::INFINITY));
        let stored = indices.iter().filter(|it| **it >= index).count();
        let of_majority = indices[self.run.majority() - 1];
        let (name, line, about) = (self.name(rpc.sender), self.line(place), |fact| {
            self.about(place, fact, Some(index))
        });
        if stored < self.run.majority() {
            let what = format!(
                "{name} announces commit index {index} in term {term} ({line}), but only {stored} of {} nodes had stored it",
                indices.len()
            );
            self.findings
                .add(Promise::MajorityStores, about(term), gaps, what);
        // What all nodes have can't be lost.
        } else if self
            .entries
            .first_of(term)
            .is_none_or(|it| it > of_majority)
            && stored < indices.len()
        {
            let of = self
                .entries
                .term_in(term, index)
                .map_or("an earlier term".to_owned(), |it| format!("term {it}"));
            let what = format!(
                "{name} leads term {term}, but announces commit index {index}, which is of {of} ({line})"
            );
            self.findings.add(
                Promise::OwnTermCounts,
                about(index.unsigned_abs()),
                gaps,
                what,
            );
        }
    }

    /// Compares what a leader sends with the last entry that an earlier one has committed.
    fn check_completeness(&mut self, calls: &[Rpc], committed: Position, announced: Rpc) {
        let differs = |it: &Position| {
            self.entries
                .term_at(committed, it.index)
                .is_some_and(|term| term != it.term)
        };
        let found = calls.iter().filter(|it| !it.is_stale).find_map(|rpc| {
            let append = append_of(rpc)?;
            let mut shared = append
                .positions()
                .take_while(|it| it.index <= committed.index);
            // If the last one is right, so are those before it.
            let count = usize::try_from(committed.index - append.previous?.index)
                .ok()?
                .min(append.list.entries.len());
            let index = append.previous?.index + i64::try_from(count).ok()?;
            Some(Position {
                index,
                term: append.list.entries.get(count.checked_sub(1)?)?.term,
            })
            .filter(differs)?;
            Some((rpc, shared.find(differs)?.index))
        });
        let Some((rpc, index)) = found else { return };
        let term = self.entries.term_at(committed, index).unwrap_or(0);
        let entry = self.entries.get(Position { index, term });
        let what = format!(
            "{} leads in term {} ({}) without {} at index {index}, which {} had committed ({})",
            self.name(rpc.sender),
            rpc.request.term,
            self.line(rpc.sent.place),
            self.recording.quoted(&entry),
            self.name(announced.sender),
            self.line(announced.sent.place)
        );
        let about = self.about(rpc.sent.place, index.unsigned_abs(), Some(index));
        self.findings
            .add(Promise::LeaderCompleteness, about, None, what);
    }
}
