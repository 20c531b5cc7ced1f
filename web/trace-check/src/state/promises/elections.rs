//! Checks elections: a node's terms and votes, and the leaders of each term.

use std::collections::{HashMap, HashSet};

use super::{Change, Checks};
use crate::Place;
use crate::finding::{Breach, Promise, Rule};
use crate::log::Log;
use crate::node::{Role, Vote, named};
use crate::state::runs::Step;

const STEPPED_DOWN: &str = "That does no harm only if it never counts its own vote after that.";
const NO_VOTES: &str = "Does it count votes of an earlier term? Print a line for each vote to settle it, or check the messages.";
const NOT_GRANTED: &str = "Did it grant the vote, or only set votedFor? The messages settle it.";
const FORGOTTEN: &str = "Is votedFor written to disk, read from it, and reset only in a new term?";

/// How up to date a log is: the term and index of its last entry.
fn recency(log: &Log) -> Option<(u64, u64)> {
    let tip = log.tip().map(|(index, entry)| (entry.term, index));
    tip.or((log.last() == 0).then_some((0, 0)))
}

impl<'a> Checks<'a> {
    /// Election Safety: two nodes say that they lead one term. A false alarm if one has printed its new term with its old role; the reading
    /// with half steps leaves such a role out.
    pub(super) fn check_election_safety(&mut self, term: u64) {
        let [(first, at), .., (who, _)] = self.known.leaders[&term][..] else {
            return;
        };
        let (one, earlier, (other, line)) = (self.name(first), self.line(at), self.latest(who));
        let what = format!("two leaders in term {term}: {one} from {earlier}, {other} from {line}");
        let breach = self.breach(Promise::ElectionSafety, who, term);
        self.findings.add(breach, what);
    }

    /// Section 5.1: a node prints a lower term than before. A false alarm if it ended before it stored the higher one, or if it is a
    /// follower in term 0 that hasn't read its disk yet.
    pub(super) fn check_terms_grow(&mut self, who: usize) {
        let node = self.node(who);
        let Some(term) = node.term else { return };
        let (was, at) = *self.known.highest.entry(who).or_insert((term, node.place));
        if term == was || term == 0 && node.role.is_none_or(|role| role == Role::Follower) {
            return;
        }
        self.known.highest.insert(who, (term, node.place));
        if term < was {
            let ((name, line), earlier) = (self.latest(who), self.line(at));
            let what = format!(
                "{name} is in term {term} ({line}), but was in term {was} before ({earlier})"
            );
            let breach = self.breach(Promise::TermsGrow, who, who as u64);
            self.findings.add(breach.unless(self.excuse(who, at)), what);
        }
    }

    /// The node that a vote is for. For some programs, 0 means nobody.
    fn voted<'b>(&self, vote: &'b Option<Vote>) -> Option<&'b str> {
        match vote {
            Some(Vote::Node(name)) if name != "0" || self.survey.knows("0") => Some(name),
            _ => None,
        }
    }

    fn leads(&self, name: &str, term: u64) -> bool {
        let mut leaders = self.known.leaders.get(&term).into_iter().flatten();
        leaders.any(|(leader, _)| self.node(*leader).name == name)
    }

    pub(super) fn walk_vote(&mut self, change: &Change) {
        let node = self.node(change.who);
        let Some(term @ 1..) = node.term else { return };
        let (vote, before) = (self.voted(&node.vote), self.voted(&change.vote));
        let before = before.filter(|_| change.term == node.term);
        if vote != before
            && before.is_none_or(|before| self.check_vote_stays(change, term, before))
            && let Some(vote) = vote
        {
            self.check_one_vote(change.who, term, vote);
            self.check_election_restriction(change, term, vote);
        }
    }

    /// Figure 2, votedFor is persistent: a node's vote is gone within its term. That is only a doubt, as it may never have sent the
    /// vote. Dropping it once the term has a leader does no harm. Returns whether the rule holds.
    fn check_vote_stays(&mut self, change: &Change, term: u64, before: &str) -> bool {
        let vote = &self.node(change.who).vote;
        let has_leader = self.known.leaders.contains_key(&term);
        let when = match vote {
            Some(_) if change.restarts => "after its restart",
            Some(_) if self.voted(vote).is_none() && !has_leader => "in the same term",
            _ => return true,
        };
        let (name, line) = self.latest(change.who);
        let what = format!(
            "{name} voted for {before} in term {term}, but has lost that vote {when} ({line})"
        );
        let breach = self.breach(Rule::VoteStays, change.who, term);
        self.findings.add(breach.unless(Some(FORGOTTEN)), what);
        false
    }

    /// Section 5.2: a node prints two different votes in a term. A false alarm if it only notes the elected leader as its vote, if it gave
    /// up its own campaign, or if it ended before it stored the first vote.
    fn check_one_vote(&mut self, who: usize, term: u64, vote: &str) {
        let (node, cast) = (self.node(who), self.known.votes.entry((who, term)));
        let (first, at) = cast.or_insert((vote.to_owned(), node.place)).clone();
        if first != vote && !self.leads(vote, term) {
            let (name, lines) = (self.name(who), self.recording.lines(at, node.place));
            let what = format!("{name} voted for both {first} and {vote} in term {term} ({lines})");
            let gave_up = first == node.name && !self.leads(&first, term);
            let question = self.excuse(who, at).or(gave_up.then_some(STEPPED_DOWN));
            let breach = self.breach(Promise::OneVote, who, term);
            self.findings.add(breach.unless(question), what);
        }
    }

    /// Section 5.4.1: a voter's log is more up to date than that with which the candidate began. That is only a doubt, as setting
    /// votedFor isn't granting the vote. Once the term has a leader, the logs may have changed.
    fn check_election_restriction(&mut self, change: &Change, term: u64, vote: &str) {
        let (node, candidate) = (self.node(change.who), (vote.to_owned(), term));
        let Some(own @ (last_term, _)) = node.log.as_ref().and_then(recency) else {
            return;
        };
        if last_term >= term || self.known.leaders.contains_key(&term) || change.is_midway {
            return;
        }
        if vote == node.name {
            self.known.candidates.insert(candidate, (own, node.place));
        } else if let Some(&(theirs, at)) = self.known.candidates.get(&candidate)
            && theirs < own
        {
            let end = |(term, index)| format!("index {} of term {term}", self.shown(index));
            let ((name, line), earlier) = (self.latest(change.who), self.line(at));
            let (vote, theirs, own) = (named(vote), end(theirs), end(own));
            let what = format!(
                "{name} voted in term {term} for {vote}, whose log is older: it ends with {theirs} ({earlier}), its own with {own} ({line})"
            );
            let breach = self.breach(Rule::NoVoteForOlderLog, change.who, term);
            self.findings.add(breach.unless(Some(NOT_GRANTED)), what);
        }
    }

    /// Who has voted for whom, by term and candidate. Every line counts, even one that this reading leaves out.
    fn ballots(&self, run: &[Step<'a>]) -> HashMap<(u64, &'a str), HashSet<&'a str>> {
        let mut terms: HashMap<&str, u64> = HashMap::new();
        let mut ballots: HashMap<_, HashSet<_>> = HashMap::new();
        for Step { report, .. } in run {
            let voter = self.recording.author(report);
            let term = terms.entry(voter).or_default();
            *term = report.term.unwrap_or(*term);
            if let Some(vote) = self.voted(&report.vote) {
                ballots.entry((*term, vote)).or_default().insert(voter);
            }
        }
        ballots
    }

    /// Section 5.2: by the end of the run, no majority has printed a vote for a leader. That is proof only if a majority has voted
    /// for others, and none of them has ended and so may have lost that vote. A false alarm if the members change; then it isn't checked.
    pub fn check_majority_votes(&mut self, run: &[Step<'a>]) {
        let (nodes, size) = (&self.cluster.nodes, self.cluster.nodes.len());
        if self.cluster.names_members() {
            return;
        }
        let (mut ballots, mut elected, mut short) = (self.ballots(run), 0, Vec::new());
        for (&term, leaders) in &self.known.leaders {
            for &(leader, place) in leaders {
                let name = nodes[leader].name.as_str();
                let mut voters = ballots.remove(&(term, name)).unwrap_or_default();
                voters.insert(name);
                match voters.len() > size / 2 {
                    true => elected += 1,
                    false => short.push((term, name, place, voters)),
                }
            }
        }
        let prints_votes = elected > short.len() && self.gaps.is_none();
        for (term, leader, place, voters) in short {
            let against = (0..size)
                .filter(|&who| self.known.votes.contains_key(&(who, term)))
                .filter(|&who| !voters.contains(&*nodes[who].name))
                .filter(|&who| self.excuse(who, Place::default()).is_none());
            let question = (against.count() <= size / 2).then_some(NO_VOTES);
            if question.is_none() || prints_votes {
                let (name, line, votes) = (named(leader), self.line(place), voters.len());
                let what = format!(
                    "{name} leads term {term} ({line}) with the votes of only {votes} of {size} nodes"
                );
                let breach = Breach::new(Rule::MajorityVotes, place, term);
                self.findings.add(breach.unless(question), what);
            }
        }
    }
}
