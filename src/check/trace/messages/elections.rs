//! Checks that a term has one leader, that a majority has voted for it, and that nobody votes twice.

use std::collections::{HashMap, HashSet};

use super::runs::Rpc;
use super::{Checks, PARTIAL, Terms, leaders};
use crate::check::trace::finding::{Promise, Rule};
use crate::check::trace::read::rpc::Kind;

const PRE_VOTE: &str = "Its replies have an older term. If they answer a pre-vote, add `PreVote: true` to those requests.";

fn is_vote(rpc: &Rpc) -> bool {
    matches!(rpc.request.kind, Kind::Vote(_))
}

impl Checks<'_> {
    pub(super) fn check_elections(&mut self, terms: &Terms) {
        // The file may begin after an election.
        let mut has_elections = false;
        for (term, calls) in terms {
            has_elections |= calls.first().is_some_and(is_vote);
            let leaders = leaders(calls);
            if let [first, second, ..] = leaders[..] {
                let place = second.sent.place;
                let what = format!(
                    "two leaders in term {term}: {} from {}, {} from {}",
                    self.name(first.sender),
                    self.line(first.sent.place),
                    self.name(second.sender),
                    self.line(place)
                );
                self.findings.add(
                    Promise::ElectionSafety,
                    self.about(place, *term, None),
                    None,
                    what,
                );
            }
            self.check_one_vote(*term, calls, &leaders);
            for leader in leaders.iter().take(2) {
                self.check_votes_of(
                    leader,
                    calls,
                    self.gaps.or((!has_elections).then_some(PARTIAL)),
                );
            }
        }
    }

    fn check_votes_of(&mut self, leader: &Rpc, calls: &[Rpc], question: Option<&'static str>) {
        let is_for_it = |it: &&Rpc| is_vote(it) && it.sender == leader.sender;
        let is_in_time = |at| !self.run.precedes(leader.sent, at);
        let came_in_time = |it: &&Rpc| {
            let is_granted = it
                .handled
                .is_some_and(|(at, reply)| reply.agrees && is_in_time(at));
            is_granted
                && it
                    .returned
                    .is_none_or(|(at, has_arrived)| has_arrived && is_in_time(at))
        };
        let voters = calls
            .iter()
            .filter(is_for_it)
            .filter(came_in_time)
            .map(|it| it.receiver);
        let votes = voters.chain([leader.sender]).collect::<HashSet<_>>().len();
        if votes < self.run.majority() {
            let (term, place) = (leader.request.term, leader.sent.place);
            let votes = match votes {
                1 => "without any vote of that term but its own".to_owned(),
                _ => format!(
                    "with the votes of only {votes} of {} nodes",
                    self.run.names.len()
                ),
            };
            let what = format!(
                "{} leads term {term} ({}) {votes}",
                self.name(leader.sender),
                self.line(place)
            );
            self.findings.add(
                Rule::MajorityVotes,
                self.about(place, term, None),
                question,
                what,
            );
        }
    }

    /// A candidate that gives up may vote for another. Only a leader has used its own vote for sure.
    fn check_one_vote(&mut self, term: u64, calls: &[Rpc], leaders: &[Rpc]) {
        let mut votes: HashMap<usize, Rpc> = leaders.iter().map(|it| (it.sender, *it)).collect();
        for vote in calls
            .iter()
            .filter(|it| is_vote(it) && it.promise().is_some_and(|it| it.agrees))
        {
            let first = *votes.entry(vote.receiver).or_insert(*vote);
            if first.sender == vote.sender {
                continue;
            }
            let mut both = [
                (
                    if is_vote(&first) {
                        first.place()
                    } else {
                        first.sent.place
                    },
                    first.sender,
                ),
                (vote.place(), vote.sender),
            ];
            both.sort_unstable();
            let [(at, one), (place, other)] = both;
            let what = format!(
                "{} voted for both {} and {} in term {term} ({} and {})",
                self.name(vote.receiver),
                self.run.names[one],
                self.run.names[other],
                self.line(at),
                self.line(place)
            );
            let is_early = |it: &Rpc| {
                is_vote(it)
                    && it
                        .reply()
                        .and_then(|it| it.term)
                        .is_some_and(|it| it < term)
            };
            let question = (is_early(vote) || is_early(&first)).then_some(PRE_VOTE);
            self.findings.add(
                Promise::OneVote,
                self.about(place, term, None),
                question,
                what,
            );
        }
    }
}
