//! Checks what the replays of the last election and of the last write claim.

use model::State;
use model::recording::point::Ending;
use tabraft::node::facts::CampaignCause;
use tabraft::wire::{RaftKind, Role};
use view_model::history::History;
use view_model::history::moment::PRESENT;
use view_model::replay::failover::Failover;
use view_model::replay::{Claim, Loss, Scene, election, write};

use crate::ensure;
use crate::kinds::check_kinds;
use crate::notes::is_true_refusal;
use crate::truth::{Fact, Truth, is_majority, term_at};

pub fn check(truth: &Truth, history: &History) -> Result<(), String> {
    let nodes = history.status_at(PRESENT, "").unwrap_or_default().nodes;
    let index = nodes.iter().map(|node| node.commit).max().unwrap_or(0);
    for scenes in [election::scenes(history), write::scenes(history, index)] {
        let mut claims = scenes.iter().flat_map(|scene| &scene.claims);
        let Some((leader, term)) = claims.find_map(|claim| match *claim {
            Claim::Wins { node, term } | Claim::Appends { node, term } => Some((node, term)),
            _ => None,
        }) else {
            ensure!(scenes.is_empty(), "a replay has no leader: {scenes:?}");
            continue;
        };
        let replay = Replay {
            truth,
            history,
            leader,
            term,
            index,
        };
        replay.check_failover(&scenes)?;
        for scene in &scenes {
            for claim in &scene.claims {
                ensure!(
                    replay.is_true(claim, scene),
                    "the replay of term {term} or entry {index} claims {claim:?}"
                );
            }
        }
    }
    Ok(())
}

pub struct Replay<'a> {
    pub truth: &'a Truth,
    pub history: &'a History,
    /// Who wins or writes in which term, and the index of the write.
    pub leader: u64,
    pub term: u64,
    pub index: u64,
}

impl Replay<'_> {
    /// What a node was after its last point before a moment.
    pub fn fact_at(&self, id: u64, at_ms: f64) -> &Fact {
        let known = self.history.points.lanes.at(id, at_ms);
        let fact = self.truth.facts[&id]
            .iter()
            .rfind(|fact| known.is_none_or(|known| fact.turn <= known.position));
        fact.expect("it has started")
    }

    /// Whether one of these nodes ran and reached a majority of its voters. `None` if the record doesn't place each node at
    /// that moment, or if the nodes disagree about the voters.
    pub fn has_majority(&self, is_wanted: impl Fn(u64) -> bool, at_ms: f64) -> Option<bool> {
        let members = &self.fact_at(self.leader, at_ms).node.membership;
        let mut running = Vec::new();
        for &id in members.voters.iter().chain(&members.voters_outgoing) {
            let known = self.history.points.lanes.at(id, at_ms)?;
            let fact = self.fact_at(id, at_ms);
            if known.is_gap || fact.node.membership.quorum() != members.quorum() {
                return None;
            }
            running.extend((known.ending.is_none() && fact.state == State::Running).then_some(id));
        }
        let reaches = |a, b| {
            running.contains(&b)
                && !self.history.is_cut((a, b), at_ms)
                && !self.history.is_cut((b, a), at_ms)
        };
        Some(
            running
                .iter()
                .any(|id| is_wanted(*id) && is_majority(members, |other| reaches(*id, other))),
        )
    }

    /// Checks the time and the explanation in the result of a failover.
    fn check_failover(&self, scenes: &[Scene]) -> Result<(), String> {
        let loss = scenes.iter().find_map(|scene| match scene.claims[0] {
            Claim::LeaderLost { node, .. } => Some((node, scene.at_ms)),
            _ => None,
        });
        let Some((result, (old, lost_ms))) = Failover::new(scenes).zip(loss) else {
            return Ok(());
        };
        // The nodes of a tab end one after the other.
        let mut just_before = self
            .history
            .points
            .until(lost_ms)
            .take_while(|point| point.at_ms >= lost_ms - 50.0);
        ensure!(
            just_before.any(
                |point| self.has_majority(|id| id == old, point.at_ms.next_down()) != Some(false)
            ),
            "the outage began before the cause of {result:?}"
        );
        // Votes that are on their way can elect a node after its majority is gone.
        ensure!(
            self.has_majority(|_| true, result.won_ms) != Some(true)
                || self.has_majority(|_| true, lost_ms.midpoint(result.won_ms)) != Some(false)
                || result.lacked_majority(),
            "halfway through {result:?}, there was no majority"
        );
        Ok(())
    }

    fn is_true(&self, claim: &Claim, scene: &Scene) -> bool {
        let truth = self.truth;
        let then = |id| self.fact_at(id, scene.at_ms);
        let has_led = |id, epoch| {
            truth.facts[&id]
                .iter()
                .any(|fact| fact.turn.epoch == epoch && fact.node.role == Role::Leader)
        };
        // Only a campaign without a timeout tells the voters to ignore their leader.
        let ignores_leader = |node, term, wanted| {
            let mut requests = truth.sent_by(node, RaftKind::RequestVote, term).peekable();
            // After a crash, it can campaign for the same term again.
            let candidacies = truth.facts[&node]
                .iter()
                .filter(|fact| (fact.node.role, fact.node.term) == (Role::Candidate, term));
            let epochs =
                std::collections::BTreeSet::from_iter(candidacies.map(|fact| fact.turn.epoch));
            epochs.len() > 1
                || requests.peek().is_none()
                || requests.any(|request| request.is_handover() == wanted)
        };
        let lose = |rivals: &[u64], term| {
            rivals.iter().all(|id| {
                scene.votes.contains_key(id)
                    && truth.was(*id, Role::Candidate, term)
                    && !truth.was(*id, Role::Leader, term)
            })
        };
        check_kinds!("replay": match claim {
            &Claim::LeaderLost { node, how: Loss::Ended(ending) } => {
                let epoch = then(node).turn.epoch;
                has_led(node, epoch) && truth.ended.get(&(node, epoch)).is_some_and(|real| [*real, Ending::Unknown].contains(&ending))
            },
            &Claim::LeaderLost { node, how: Loss::Paused } => (then(node).state, then(node).node.role) == (State::Paused, Role::Leader),
            &Claim::LeaderLost { node, how: Loss::CutFrom(ref others) } =>
                has_led(node, then(node).turn.epoch) && !others.is_empty()
                    && others.iter().all(|other| truth.cuts.iter().any(|cuts| cuts.contains(&(node, *other)) || cuts.contains(&(*other, node)))
                        || truth.flaps.iter().any(|flaps| flaps.contains_key(&(node, *other)))),
            &Claim::LeaderLost { node, how: Loss::NoMajority } => {
                let follows = |fact: &Fact| fact.node.term <= then(node).node.term;
                has_led(node, then(node).turn.epoch)
                    && (self.has_majority(|id| id == node, scene.at_ms) != Some(true) || !truth.facts.keys().all(|id| follows(then(*id))))
            },
            Claim::MajorityReturns =>
                self.has_majority(|_| true, scene.at_ms.next_down()) != Some(true) && self.has_majority(|_| true, scene.at_ms) != Some(false),
            &Claim::Cause { node, term, cause: CampaignCause::Timeout } => truth.timeouts.contains(&(node, term - 1)) && ignores_leader(node, term, false),
            &Claim::Cause { node, term, cause: CampaignCause::Host } => truth.asked.contains(&(node, term - 1)) && ignores_leader(node, term, false),
            &Claim::Cause { node, term, cause: CampaignCause::Transfer(old) } =>
                truth.sent_by(old, RaftKind::TimeoutNow, term - 1).any(|request| request.to == node) && ignores_leader(node, term, true),
            &Claim::Cause { node, term, cause: CampaignCause::Succession(old) } =>
                truth.successions.contains(&(node, term)) && truth.ended.keys().any(|(dead, _)| *dead == old) && ignores_leader(node, term, true),
            &Claim::SkipsFrom(term) => term < self.term && truth.facts.keys().any(|id| truth.was(*id, Role::Candidate, term)),
            &Claim::Returns(node) => then(node).state == State::Running,
            Claim::AlsoAsking(ids) => ids.iter().all(|id| then(*id).node.role == Role::PreCandidate),
            &Claim::Salvages { node, leader } => truth.salvages.contains(&(node, leader)),
            &Claim::PreVote { node, term } => truth.was(node, Role::PreCandidate, term - 1),
            &Claim::Campaigns { node, term } => (then(node).node.term, then(node).node.vote) == (term, node),
            &Claim::RequestsVotes { node, term } => truth.sent_by(node, RaftKind::RequestVote, term).next().is_some(),
            Claim::Votes { voters, node, term } => voters.iter().all(|voter| self.has_voted(*voter, *node, *term)),
            Claim::Refuses { node, refused } => refused.from == self.leader && is_true_refusal(truth, *node, refused),
            Claim::Loses { rivals, term } => lose(rivals, *term),
            Claim::SplitVote { rivals, term } => rivals.len() > 1 && lose(rivals, *term),
            Claim::Majority { ids, voters } => {
                let counts = |id: &u64| match scene.write {
                    Some(_) => self.has_stored(*id),
                    None => *id == self.leader || self.has_voted(*id, self.leader, self.term),
                };
                let members = &then(self.leader).node.membership;
                ids.iter().all(counts) && members.voters.len() == *voters && is_majority(members, |id| ids.contains(&id))
            },
            &Claim::Wins { node, term } => (then(node).node.role, then(node).node.term) == (Role::Leader, term),
            &Claim::Appends { node, term } => {
                let real = &then(node).node;
                real.role == Role::Leader && term_at(real, self.index) == Some(term) && real.commit < self.index
            },
            Claim::Sends { node, index, to } =>
                (*node, *index) == (self.leader, self.index) && !to.is_empty() && to.iter().all(|id| self.was_sent(*id, false) || self.was_sent(*id, true)),
            Claim::MessageLost { to } => to.iter().all(|id| self.was_sent(*id, true)),
            Claim::SendsLater { to } => to.iter().all(|id| self.has_stored(*id)),
            Claim::Stored { ids } => ids.iter().all(|id| {
                let mut matched = truth.reports(self.leader).flat_map(|leader| &leader.progress);
                self.is_stored(then(*id)) && matched.any(|progress| progress.id == *id && progress.matched >= self.index)
            }),
            Claim::Committed => then(self.leader).node.commit >= self.index,
            &Claim::Replies { node } => truth.replies.contains(&(node, self.index)),
            Claim::LearnCommit { ids } => ids.iter().all(|id| truth.reports(*id).any(|node| node.commit >= self.index)),
        })
    }

    fn has_voted(&self, voter: u64, candidate: u64, term: u64) -> bool {
        let mut responses = self
            .truth
            .sent_by(voter, RaftKind::RequestVoteResponse, term);
        responses.any(|response| response.to == candidate && !response.reject)
    }

    fn is_stored(&self, fact: &Fact) -> bool {
        fact.durable >= self.index
            && term_at(&fact.node, self.index).is_none_or(|term| term == self.term)
    }

    fn has_stored(&self, id: u64) -> bool {
        self.truth.facts[&id]
            .iter()
            .any(|fact| self.is_stored(fact))
    }

    fn was_sent(&self, to: u64, is_lost: bool) -> bool {
        self.truth.sent.iter().rev().any(|(message, lost)| {
            (message.to, message.term, *lost) == (to, self.term, is_lost)
                && message
                    .entries
                    .iter()
                    .any(|entry| entry.index == self.index)
        })
    }
}
