//! Checks that a node stands by its replies: it keeps what it has acknowledged, and votes accordingly.
//!
//! Two calls that overlap may have been handled in either order. So one is before another only if its term is lower, or if
//! it was answered before the other was sent.

use super::runs::Rpc;
use super::{Checks, Terms, leaders};
use crate::finding::{Breach, Rule};
use crate::read::rpc::{Kind, Position};

/// MIT's tester may restart a node without cutting off the instance before it.
const REPLACED: &str =
    "Has it lost entries, or does a replaced instance still send? Its state settles it.";

/// Replies are printed a little after they are made. This many later ones may have come first.
const OVERLAP_MAX: usize = 16;

/// An entry that a node has for sure, and the call that shows it.
#[derive(Clone, Copy)]
struct Held<'a> {
    entry: Position,
    rpc: Rpc<'a>,
}

impl<'a> Held<'a> {
    /// The last entry that a call's receiver has promised to keep. Heartbeats don't count: some programs accept any.
    fn acknowledged(rpc: Rpc<'a>) -> Option<Self> {
        let reply = rpc.promise().filter(|reply| reply.agrees)?;
        let entry = rpc.append()?.accepted_by(reply)?;
        (reply.term <= Some(rpc.request.term)).then_some(Self { entry, rpc })
    }

    /// "More up to date", as in section 5.4.1.
    fn is_newer(&self, other: Self) -> bool {
        (self.entry.term, self.entry.index) > (other.entry.term, other.entry.index)
    }

    fn raise(self, known: &mut Option<Self>) {
        if known.is_none_or(|known| self.is_newer(known)) {
            *known = Some(self);
        }
    }

    /// The entry, with the index that its line has.
    fn quoted(&self) -> String {
        let Position { index, term } = self.entry;
        match self.rpc.request.kind {
            Kind::Vote(Some(last)) if last.index != index => {
                format!("index {} (read as {index}) of term {term}", last.index)
            }
            _ => format!("index {index} of term {term}"),
        }
    }
}

/// The index that a request says is committed.
fn commit_of(rpc: &Rpc) -> Option<i64> {
    match &rpc.request.kind {
        Kind::Snapshot(end) => Some(end.map_or(i64::MAX, |end| end.index)),
        _ => rpc.append()?.commit,
    }
}

fn end_of(rpc: &Rpc) -> Option<i64> {
    Some(rpc.append()?.end()?.index)
}

impl<'a> Checks<'a> {
    pub(super) fn walk_followers(&mut self, terms: &Terms<'a>) {
        // For each node, from earlier terms: its newest entry, and the highest index that it may know as committed.
        let mut held: Vec<Option<Held>> = vec![None; self.run.names.len()];
        let mut commits = vec![None; held.len()];
        for (&term, calls) in terms {
            self.walk_candidates(term, calls, &mut held);
            self.walk_replies(calls, &commits);
            for rpc in calls {
                if let Some(entry) = Held::acknowledged(*rpc) {
                    entry.raise(&mut held[rpc.receiver]);
                }
                // A leader may commit what it has sent, and never tell anybody.
                commits[rpc.sender] = commits[rpc.sender].max(commit_of(rpc)).max(end_of(rpc));
                commits[rpc.receiver] = commits[rpc.receiver].max(commit_of(rpc));
            }
        }
    }

    /// Checks a term's requests for votes, and drops from `held` what the term's leader may have replaced.
    fn walk_candidates(&mut self, term: u64, calls: &[Rpc<'a>], held: &mut [Option<Held<'a>>]) {
        let (run, leaders, before) = (self.run, leaders(calls), held.to_vec());
        let mut is_led = vec![false; held.len()];
        for rpc in calls.iter().filter(|rpc| rpc.request.leads()) {
            // A node may store a request and crash before it replies.
            is_led[rpc.receiver] = true;
            if rpc.reply().is_none_or(|reply| reply.term <= Some(term)) {
                held[rpc.receiver].take_if(|Held { entry, .. }| {
                    let of_leader = self.entries.term_in(term, entry.index);
                    rpc.append().is_none() || of_leader != Some(entry.term)
                });
            }
        }
        let after = held.to_vec();
        // The requests of a killed node reach nobody.
        for &rpc in calls.iter().filter(|rpc| rpc.handled.is_some()) {
            let Some(entry) = run.last_of_candidate(&rpc) else {
                continue;
            };
            let is_early = leaders.iter().all(|leader| run.ends_before(&rpc, leader));
            let (last, known) = (Held { entry, rpc }, if is_early { &before } else { &after });
            if self.check_candidate_keeps(last, known[rpc.sender]) {
                self.check_election_restriction(last, known[rpc.receiver]);
            }
            if !is_led[rpc.sender] && entry.term > 0 {
                last.raise(&mut held[rpc.sender]);
            }
        }
    }

    /// Figure 2, the log is persistent: a candidate's `last` entry is older than one that it had, and that no leader can have
    /// replaced. A false alarm if calls are missing, or if a replaced instance sent the request. Returns whether the rule holds.
    fn check_candidate_keeps(&mut self, last: Held, had: Option<Held>) -> bool {
        let Some(had) = had.filter(|had| had.is_newer(last)) else {
            return true;
        };
        let (rpc, term) = (last.rpc, last.rpc.request.term);
        let ((name, line), earlier) = (self.sender(&rpc), self.line(had.rpc.place()));
        let (lost, last) = (had.quoted(), last.quoted());
        let what = format!(
            "{name} had {lost} ({earlier}), but campaigns in term {term} with a log that ends with {last} ({line})"
        );
        let breach = Breach::new(Rule::AcknowledgedStays, rpc.sent.place, rpc.sender as u64)
            .entry(self.run.index(had.entry.index))
            .unless(self.gaps.or(rpc.is_labrpc.then_some(REPLACED)));
        self.findings.add(breach, what);
        false
    }

    /// Section 5.4.1: a node votes for a candidate whose `last` entry is older than one of its `own`.
    /// A false alarm if the call is missing with which a leader has replaced that entry.
    fn check_election_restriction(&mut self, last: Held, own: Option<Held>) {
        let (rpc, term) = (last.rpc, last.rpc.request.term);
        if let Some(own) = own.filter(|own| own.is_newer(last) && rpc.is_promised()) {
            let ((name, line), earlier) = (self.receiver(&rpc), self.line(own.rpc.place()));
            let (candidate, last, own) = (self.name(rpc.sender), last.quoted(), own.quoted());
            let what = format!(
                "{name} voted in term {term} for {candidate} ({line}), whose log is older: it ends with {last}, its own has {own} ({earlier})"
            );
            let breach = Breach::new(Rule::NoVoteForOlderLog, rpc.place(), term);
            self.findings.add(breach.unless(self.gaps), what);
        }
    }

    /// Goes through each follower's replies to the leader of a term, in order of time.
    fn walk_replies(&mut self, calls: &[Rpc<'a>], commits: &[Option<i64>]) {
        let run = self.run;
        let time = |rpc: &Rpc| match rpc.handled {
            Some((at, _)) => run.order(at),
            None => run.order(rpc.sent).filter(|_| run.hides_lost_replies),
        };
        let calls = calls.iter().filter(|rpc| rpc.request.leads());
        let mut timed: Vec<_> = calls.filter_map(|rpc| Some((rpc, time(rpc)?))).collect();
        timed
            .sort_by(|(a, one), (b, other)| a.receiver.cmp(&b.receiver).then(one.total_cmp(other)));
        for calls in timed.chunk_by(|(a, _), (b, _)| a.receiver == b.receiver) {
            let (mut promised, mut accepted, mut commit) = (None, None, None);
            for (at, &(rpc, _)) in calls.iter().enumerate() {
                if rpc.is_accepted() || rpc.append().is_none() || rpc.handled.is_none() {
                    (accepted, commit) = (accepted.max(end_of(rpc)), commit.max(commit_of(rpc)));
                    if let Some(entry) = Held::acknowledged(*rpc) {
                        entry.raise(&mut promised);
                    }
                // Some programs refuse a request that ends before one that they have accepted.
                } else if let Some(promised) = promised.filter(|_| end_of(rpc) >= accepted) {
                    let commit = calls[at + 1..]
                        .iter()
                        .take(OVERLAP_MAX)
                        .filter(|(next, _)| next.is_accepted() && !run.ends_before(rpc, next))
                        .map(|(next, _)| commit_of(next))
                        .fold(commit.max(commits[rpc.receiver]), Option::max);
                    self.check_follower_keeps(rpc, promised, commit);
                }
            }
        }
    }

    /// Figure 2, AppendEntries: a follower refuses a request whose previous entry it has `promised` to the same leader before, so
    /// it has lost that entry. A false alarm if the entry is in its snapshot, which can reach up to `commit`.
    fn check_follower_keeps(&mut self, rpc: &Rpc, promised: Held, commit: Option<i64>) {
        let term = rpc.request.term;
        if let Some(previous) = rpc.append().and_then(|append| append.previous)
            && rpc.promise().is_some_and(|reply| reply.term == Some(term))
            && self.run.ends_before(&promised.rpc, rpc)
            && self.entries.term_at(promised.entry, previous.index) == Some(previous.term)
            && Some(previous.index) > commit
        {
            let ((name, line), earlier) = (self.receiver(rpc), self.line(promised.rpc.place()));
            let (had, index) = (promised.entry.index, previous.index);
            let what = format!(
                "{name} acknowledged index {had} in term {term} ({earlier}), but then refuses entries after index {index} ({line})"
            );
            let breach = Breach::new(Rule::AcknowledgedStays, rpc.place(), rpc.receiver as u64);
            let breach = breach.entry(self.run.index(index)).unless(self.gaps);
            self.findings.add(breach, what);
        }
    }
}
