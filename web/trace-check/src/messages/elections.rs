//! Checks that a term has one leader, that a majority has voted for it, and that nobody votes twice.

use std::collections::{HashMap, HashSet};

use super::runs::Rpc;
use super::{Checks, PARTIAL, Terms, leaders};
use crate::finding::{Breach, Promise, Question, Rule};
use crate::read::rpc::Kind;

const PRE_VOTE: &str = "Its replies have an older term. If they answer a pre-vote, add `PreVote: true` to those requests.";

impl Checks<'_> {
    pub(super) fn walk_elections(&mut self, terms: &Terms) {
        let mut partial = Some(PARTIAL);
        for (&term, calls) in terms {
            let leaders = leaders(calls);
            let is_whole = |leader| self.beginning.unseen_votes(leader, calls) == 0;
            partial.take_if(|_| leaders.iter().any(is_whole));
            self.check_election_safety(term, &leaders);
            self.check_one_vote(term, calls, &leaders);
            for leader in leaders.iter().take(2) {
                self.check_majority_votes(leader, calls, self.gaps.or(partial));
            }
        }
    }

    /// Election Safety: two nodes send AppendEntries or InstallSnapshot in one term, which only its leader may do.
    /// A false alarm if the calls are from two clusters, so each test and network is a run of its own.
    fn check_election_safety(&mut self, term: u64, leaders: &[Rpc]) {
        let [first, second, ..] = leaders else { return };
        let ((one, earlier), (other, line)) = (self.sender(first), self.sender(second));
        let what = format!("two leaders in term {term}: {one} from {earlier}, {other} from {line}");
        let breach = Breach::new(Promise::ElectionSafety, second.sent.place, term);
        self.findings.add(breach, what);
    }

    /// Section 5.2: a node sends its first request as `leader` before a majority has voted for it in that term. Each vote counts
    /// unless it is known to be lost or late. A false alarm if calls are missing, which `gaps` says.
    fn check_majority_votes(&mut self, leader: &Rpc, calls: &[Rpc], gaps: Question) {
        let is_late = |at| self.run.precedes(leader.sent, at);
        let voters = calls
            .iter()
            .filter(|rpc| rpc.is_vote() && rpc.sender == leader.sender)
            .filter(|vote| vote.is_accepted() && !vote.is_dropped())
            .filter(|vote| !vote.handled.is_some_and(|(at, _)| is_late(at)))
            .filter(|vote| !vote.returned.is_some_and(|(at, _)| is_late(at)))
            .map(|vote| vote.receiver);
        let size = self.run.names.len();
        let votes = match voters.chain([leader.sender]).collect::<HashSet<_>>().len() {
            votes if votes >= self.run.majority() => return,
            1 => "without any vote of that term but its own".to_owned(),
            votes => format!("with the votes of only {votes} of {size} nodes"),
        };
        let ((name, line), term) = (self.sender(leader), leader.request.term);
        let what = format!("{name} leads term {term} ({line}) {votes}");
        let breach = Breach::new(Rule::MajorityVotes, leader.sent.place, term);
        self.findings.add(breach.unless(gaps), what);
    }

    /// Section 5.2: a node grants its vote to two candidates of a term. A leader has voted for itself; a mere candidate may give up
    /// and vote for another. A false alarm if one request was a pre-vote, which a reply with an older term suggests.
    fn check_one_vote(&mut self, term: u64, calls: &[Rpc], leaders: &[Rpc]) {
        let mut votes: HashMap<usize, &Rpc> = leaders.iter().map(|rpc| (rpc.sender, rpc)).collect();
        let is_granted = |rpc: &&Rpc| rpc.is_vote() && rpc.is_promised();
        for vote in calls.iter().filter(is_granted) {
            let first = *votes.entry(vote.receiver).or_insert(vote);
            if first.sender == vote.sender {
                continue;
            }
            let mut both = [first, vote].map(|rpc| match rpc.is_vote() {
                true => (rpc.place(), self.run.names[rpc.sender]),
                false => (rpc.sent.place, self.run.names[rpc.sender]),
            });
            both.sort_unstable();
            let [(at, one), (place, other)] = both;
            let (name, lines) = (self.name(vote.receiver), self.recording.lines(at, place));
            let what = format!("{name} voted for both {one} and {other} in term {term} ({lines})");
            let requests = [first, vote].into_iter().filter(|rpc| rpc.is_vote());
            let mut reply_terms = requests.filter_map(|rpc| rpc.reply()?.term);
            let question = reply_terms.any(|own| own < term).then_some(PRE_VOTE);
            let breach = Breach::new(Promise::OneVote, place, term);
            self.findings.add(breach.unless(question), what);
        }
    }

    /// Section 5.1: a node agrees to a request, and then to one of an older term. A false alarm if it handled them in the other order, so
    /// the first must be answered before the second is sent.
    pub(super) fn check_terms_grow(&mut self) {
        let calls = self.run.calls.iter().filter(|rpc| rpc.is_promised());
        let mut agreed: Vec<_> = calls
            .filter(|rpc| matches!(rpc.request.kind, Kind::Vote(_) | Kind::Append(_)))
            .filter_map(|rpc| Some((self.run.order(rpc.handled?.0)?, rpc)))
            .collect();
        agreed.sort_by(|(one, _), (other, _)| one.total_cmp(other));
        let mut newest: Vec<Option<&Rpc>> = vec![None; self.run.names.len()];
        for (_, rpc) in agreed {
            let known = *newest[rpc.receiver].get_or_insert(rpc);
            let (term, was) = (rpc.request.term, known.request.term);
            // An unmarked pre-vote leaves its receiver in the old term.
            let is_in_term = rpc.reply().is_some_and(|reply| reply.term == Some(term));
            if term > was && (rpc.request.leads() || is_in_term) {
                newest[rpc.receiver] = Some(rpc);
            } else if term < was && self.run.ends_before(known, rpc) {
                let ((name, line), earlier) = (self.receiver(rpc), self.line(known.place()));
                let what = format!(
                    "{name} agrees to a request of term {term} ({line}), but was in term {was} before ({earlier})"
                );
                let breach = Breach::new(Promise::TermsGrow, rpc.place(), rpc.receiver as u64);
                self.findings.add(breach, what);
            }
        }
    }
}
