//! Checks elections: a node's terms and votes, and the leaders of each term.

use std::collections::{HashMap, HashSet};

use super::{Change, Checks};
use crate::check::trace::Place;
use crate::check::trace::finding::{About, Promise, Rule};
use crate::check::trace::log::Log;
use crate::check::trace::node::{Role, Vote, named};
use crate::check::trace::state::runs::Step;

const STEPPED_DOWN: &str = "That does no harm only if it never counts its own vote after that.";
const NO_VOTES: &str = "Does it count votes of an earlier term? Print a line for each vote to settle it, or check the messages.";
const NOT_GRANTED: &str = "Did it grant the vote, or only set votedFor? The messages settle it.";
const FORGOTTEN: &str = "Is votedFor written to disk, read from it, and reset only in a new term?";

/// How up to date a log is: the term and index of its last entry.
fn recency(log: &Log) -> Option<(u64, u64)> {
    let tip = log.tip().map(|(index, entry)| (entry.term, index));
    tip.or((log.last() == 0).then_some((0, 0)))
}

impl Checks<'_> {
    /// A restarted node may print term 0 before it reads its disk. That counts only if the node acts in it.
    pub(super) fn check_term(&mut self, change: &Change) {
        let (who, node) = (change.who, self.node(change.who));
        let (Some(term), place) = (node.term, node.place) else {
            return;
        };
        let highest = self.known.highest.entry(who).or_insert((term, place));
        if term > highest.0 {
            *highest = (term, place);
        }
        let (was, at) = *highest;
        let acts = term > 0 || node.role.is_some_and(|it| it != Role::Follower);
        if term < was && acts {
            let what = format!(
                "{} is in term {term} ({}), but was in term {was} before ({})",
                self.name(who),
                self.line(place),
                self.line(at)
            );
            self.known.highest.insert(who, (term, place));
            let about = self.about(who, who as u64, None);
            self.findings
                .add(Promise::TermsGrow, about, self.excuse(who, at), what);
        }
    }

    /// The node that a vote is for. For some programs, 0 means nobody.
    fn voted<'b>(&self, vote: Option<&'b Vote>) -> Option<&'b str> {
        match vote? {
            Vote::Node(name) if name != "0" || self.survey.knows("0") => Some(name),
            _ => None,
        }
    }

    fn leads(&self, name: &str, term: u64) -> bool {
        let mut leaders = self.known.leaders.get(&term).into_iter().flatten();
        leaders.any(|it| self.node(it.0).name == name)
    }

    pub(super) fn check_vote(&mut self, change: &Change) {
        let (who, node) = (change.who, self.node(change.who));
        let (Some(term @ 1..), place) = (node.term, node.place) else {
            return;
        };
        let (vote, before) = (
            self.voted(node.vote.as_ref()),
            self.voted(change.vote.as_ref()),
        );
        let before = before.filter(|_| change.term == node.term);
        if vote == before {
            return;
        }
        let about = self.about(who, term, None);
        // Many programs drop their vote when they hear from the term's leader. That does no harm.
        let has_leader = self.known.leaders.contains_key(&term);
        let is_dropped = node.vote.is_some() && (change.restarts || vote.is_none() && !has_leader);
        if let Some(before) = before.filter(|_| is_dropped) {
            let when = if change.restarts {
                "after its restart"
            } else {
                "in the same term"
            };
            let what = format!(
                "{} voted for {before} in term {term}, but has lost that vote {when} ({})",
                self.name(who),
                self.line(place)
            );
            return self
                .findings
                .add(Rule::VoteStays, about, Some(FORGOTTEN), what);
        }
        let Some(vote) = vote else { return };
        // Some programs note the leader as their vote.
        let is_late = self.leads(vote, term);
        let cast = self.known.votes.entry((who, term));
        let (first, at) = cast.or_insert_with(|| (vote.to_owned(), place)).clone();
        if first != vote && !is_late {
            let what = format!(
                "{} voted for both {first} and {vote} in term {term} ({} and {})",
                self.name(who),
                self.line(at),
                self.line(place)
            );
            let gave_up = (first == node.name && !self.leads(&first, term)).then_some(STEPPED_DOWN);
            self.findings.add(
                Promise::OneVote,
                about,
                self.excuse(who, at).or(gave_up),
                what,
            );
        }
        let Some(own) = node
            .log
            .as_ref()
            .and_then(recency)
            .filter(|it| it.0 < term && !has_leader && !change.is_midway)
        else {
            return;
        };
        if vote == node.name {
            self.known
                .candidates
                .insert((vote.to_owned(), term), (own, place));
        } else if let Some((theirs, at)) = self
            .known
            .candidates
            .get(&(vote.to_owned(), term))
            .filter(|it| it.0 < own)
        {
            let end = |(term, index)| format!("index {} of term {term}", self.shown(index));
            let what = format!(
                "{} voted in term {term} for {}, whose log is older: it ends with {} ({}), its own with {} ({})",
                self.name(who),
                named(vote),
                end(*theirs),
                self.line(*at),
                end(own),
                self.line(place)
            );
            self.findings
                .add(Rule::NoVoteForOlderLog, about, Some(NOT_GRANTED), what);
        }
    }

    pub(super) fn check_leader(&mut self, change: &Change) {
        let (who, node) = (change.who, self.node(change.who));
        let (Some(Role::Leader), Some(term), place) = (node.role, node.term, node.place) else {
            return;
        };
        let is_same = (change.role, change.term) == (node.role, node.term)
            && !change.restarts
            && change.acts_in.is_none();
        if is_same
            && change.same < change.last
            && node.log.as_ref().is_some_and(|it| it.before < change.last)
        {
            let index = change.same + 1;
            let what = format!(
                "{} leads term {term}, but its log changed at index {} ({})",
                self.name(who),
                self.shown(index),
                self.line(place)
            );
            self.found(Promise::LeaderAppendOnly, self.about(who, term, None), what);
        }
        let leaders = self.known.leaders.entry(term).or_default();
        if leaders.iter().any(|(leader, _)| *leader == who) {
            return;
        }
        leaders.push((who, place));
        if let [(first, at), _, ..] = leaders[..] {
            let what = format!(
                "two leaders in term {term}: {} from {}, {} from {}",
                self.name(first),
                self.line(at),
                self.name(who),
                self.line(place)
            );
            self.found(Promise::ElectionSafety, self.about(who, term, None), what);
        }
        self.check_completeness(who);
    }

    /// At the end of a run, counts the votes of each leader. Voters may print them later than the leader its victory.
    pub fn check_votes_of_leaders(&mut self, run: &[Step]) {
        let nodes = &self.cluster.nodes;
        // Members may have changed since a vote.
        if nodes
            .iter()
            .any(|it| it.voters.is_some() || it.role == Some(Role::Learner))
        {
            return;
        }
        // Every line counts for a leader, even one that this reading leaves out.
        let mut terms: HashMap<&str, u64> = HashMap::new();
        let mut voters: HashMap<(u64, &str), HashSet<&str>> = HashMap::new();
        for Step { report, .. } in run {
            let (voter, term) = (self.recording.author(report), report.term);
            let term = *terms
                .entry(voter)
                .and_modify(|it| *it = term.unwrap_or(*it))
                .or_insert(term.unwrap_or(0));
            if let Some(vote) = self.voted(report.vote.as_ref()).filter(|it| *it != voter) {
                voters.entry((term, vote)).or_default().insert(voter);
            }
        }
        let leaders = self
            .known
            .leaders
            .iter()
            .flat_map(|(term, all)| all.iter().map(move |it| (*term, *it)));
        let votes = |term, leader: usize| voters.get(&(term, nodes[leader].name.as_str()));
        let count = |term, leader| 1 + votes(term, leader).map_or(0, HashSet::len);
        let (short, elected): (Vec<_>, Vec<_>) =
            leaders.partition(|(term, it)| count(*term, it.0) <= nodes.len() / 2);
        // A node that has ended may have printed a vote that it never gave.
        let has_ended = |it: usize| {
            self.cluster.private[it].ended != Place::default() || self.cluster.may_be_killed(it)
        };
        for (term, (leader, place)) in short.iter().copied() {
            let is_for_it = |it: usize| {
                it == leader
                    || votes(term, leader).is_some_and(|all| all.contains(&*nodes[it].name))
            };
            let against = (0..nodes.len()).filter(|it| {
                !is_for_it(*it) && !has_ended(*it) && self.known.votes.contains_key(&(*it, term))
            });
            let is_proven = against.count() > nodes.len() / 2;
            // Otherwise, the program just doesn't print its votes.
            if is_proven || elected.len() > short.len() && self.gaps.is_none() {
                let what = format!(
                    "{} leads term {term} ({}) with the votes of only {} of {} nodes",
                    self.name(leader),
                    self.line(place),
                    count(term, leader),
                    nodes.len()
                );
                let about = About {
                    place,
                    fact: term,
                    index: None,
                };
                self.findings.add(
                    Rule::MajorityVotes,
                    about,
                    (!is_proven).then_some(NO_VOTES),
                    what,
                );
            }
        }
    }
}
