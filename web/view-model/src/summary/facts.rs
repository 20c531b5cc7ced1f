//! The facts about the cluster, before they are put into words.

use super::Faults;
use crate::map::ways::Ways;
use crate::nodes::allowed_verbs::newest;
use model::{FaultyLink, NodeStatus, Role, State, Status};

/// A learner that is at most this many entries behind counts as up to date.
const FAR_BEHIND: u64 = 500;

/// The facts that the sentence is made from.
pub(crate) struct Facts<'a> {
    pub status: &'a Status,
    /// The one-way links that don't work properly.
    pub faults: &'a [FaultyLink],
    /// The nodes that don't run because they have crashed.
    pub crashed: &'a [u64],
    pub closed: &'a [u64],
    pub quorum: u64,
    pub voters: Vec<&'a NodeStatus>,
    /// Voters that are running.
    pub running: Vec<&'a NodeStatus>,
    /// Voters and learners that aren't running.
    pub down: Vec<&'a NodeStatus>,
}

/// The nodes that have lost their disks and can't come back.
pub fn lost(nodes: &[&NodeStatus]) -> Vec<u64> {
    let lost = nodes.iter().filter(|n| n.has_lost_its_disk());
    lost.map(|n| n.id).collect()
}

/// The nodes whose host failed, but whose disks are intact: they can start again.
pub fn failed(nodes: &[&NodeStatus]) -> Vec<u64> {
    let failed = nodes.iter().filter(|n| n.state == State::Failed);
    let sound = failed.filter(|n| !n.has_lost_its_disk());
    sound.map(|n| n.id).collect()
}

impl<'a> Facts<'a> {
    pub fn new(status: &'a Status, faults: &Faults<'a>) -> Self {
        // Until the first membership is known, every node counts as a voter.
        let newest = newest(status);
        let is_voter = |id: u64| newest.is_none_or(|n| n.voters.contains(&id));
        let is_learner = |id: u64| newest.is_some_and(|n| n.learners.contains(&id));
        let members = || status.nodes.iter().filter(|n| n.member);
        let voters: Vec<_> = status
            .nodes
            .iter()
            .filter(|n| is_voter(n.id) && (n.member || newest.is_some()))
            .collect();
        let running = voters
            .iter()
            .copied()
            .filter(|n| n.state == State::Running)
            .collect();
        let down = members()
            .filter(|n| (is_voter(n.id) || is_learner(n.id)) && n.state != State::Running)
            .collect();
        // A status without a quorum has no membership yet. Use a majority of the known voters.
        let quorum = if let Some(newest) = newest {
            newest.voters.len() as u64 / 2 + 1
        } else if status.quorum > 0 {
            status.quorum
        } else {
            voters.len() as u64 / 2 + 1
        };
        Self {
            status,
            faults: faults.links,
            crashed: faults.crashed,
            closed: faults.closed,
            quorum,
            voters,
            running,
            down,
        }
    }

    /// Whether two nodes can talk to each other directly. Raft doesn't relay messages, and answers
    /// need the way back.
    pub fn connected(&self, a: u64, b: u64) -> bool {
        a == b || !Ways::new((a, b), self.faults).is_cut()
    }

    /// How many running voters `id` can reach, including itself.
    pub fn reach(&self, id: u64) -> u64 {
        self.running
            .iter()
            .filter(|n| self.connected(id, n.id))
            .count() as u64
    }

    /// How many running voters a candidate reaches whose logs aren't known to be newer (section 5.4.1).
    fn possible_votes(&self, candidate: &NodeStatus) -> u64 {
        let last = |node: &NodeStatus| Some((node.term_at(node.last_index)?, node.last_index));
        let voters = self.running.iter().filter(|voter| {
            self.connected(candidate.id, voter.id)
                && last(candidate).is_none_or(|own| last(voter) <= Some(own))
        });
        voters.count() as u64
    }

    /// Whether any voter reaches a majority that might vote for it.
    pub fn can_elect(&self) -> bool {
        self.running
            .iter()
            .any(|node| self.possible_votes(node) >= self.quorum)
    }

    pub fn widest_group(&self) -> u64 {
        self.running
            .iter()
            .map(|n| self.reach(n.id))
            .max()
            .unwrap_or(0)
    }

    /// The last leader if its host is gone and no later term has a leader.
    pub fn dead_leader(&self) -> Option<&'a NodeStatus> {
        let gone = |n: &&&NodeStatus| n.state == State::Stopped && n.role == Role::Leader;
        let dead = self.voters.iter().filter(gone).max_by_key(|n| n.term)?;

        let knows_successor = |n: &NodeStatus| {
            n.term > dead.term && (n.role == Role::Leader || ![0, dead.id].contains(&n.leader))
        };
        // A candidate is one term ahead of the leader that it wants to replace.
        (dead.term + 1 >= self.status.term && !self.status.nodes.iter().any(knows_successor))
            .then_some(*dead)
    }

    /// Running learners that are still far from the end of the leader's log.
    pub fn catching_up(&self, leader: &NodeStatus) -> Vec<u64> {
        let far = |id: u64| {
            let progress = leader.progress.iter().find(|p| p.id == id);
            progress.is_some_and(|p| leader.last_index.saturating_sub(p.matched) > FAR_BEHIND)
        };
        self.learners(leader).filter(|id| far(*id)).collect()
    }

    /// Running learners.
    pub fn learners<'b>(&'b self, leader: &'b NodeStatus) -> impl Iterator<Item = u64> + 'b {
        let runs = |id: &u64| {
            let mut nodes = self.status.nodes.iter();
            nodes.any(|n| n.id == *id && n.state == State::Running)
        };
        leader.learners.iter().copied().filter(runs)
    }

    /// Nodes that were removed and haven't been wiped yet.
    pub fn removed(&self) -> Vec<u64> {
        let removed = self.status.nodes.iter().filter(|n| n.was_removed());
        removed.map(|n| n.id).collect()
    }

    /// Whether a leader reaches a majority that would accept its entries. While the members change, it may count other
    /// voters than the rest of the cluster.
    pub fn has_own_majority(&self, leader: &NodeStatus) -> bool {
        let reached = self.status.nodes.iter().filter(|node| {
            leader.voters.contains(&node.id)
                && node.state == State::Running
                && node.term <= leader.term
                && self.connected(leader.id, node.id)
        });
        leader.voters.is_empty() || 2 * reached.count() > leader.voters.len()
    }

    /// Any leader that can still commit, even one that is about to step down.
    pub fn committer(&self) -> Option<&'a NodeStatus> {
        self.status.nodes.iter().find(|node| {
            (node.state, node.role) == (State::Running, Role::Leader)
                && !node.voters.is_empty()
                && self.has_own_majority(node)
        })
    }

    /// Whether a voter that a leader reaches is in a later term. The leader steps down when it
    /// hears that.
    pub fn is_outdated(&self, leader: &NodeStatus) -> bool {
        let mut reached = self
            .running
            .iter()
            .filter(|voter| self.connected(leader.id, voter.id));
        reached.any(|voter| voter.term > leader.term)
    }

    /// Whether a leader lacks a majority, while all nodes that could get one still hear and follow it, and hear no candidate.
    pub fn prevents_election(&self, leader: &NodeStatus) -> bool {
        let hears_rival = |id| {
            let mut rivals = self
                .running
                .iter()
                .filter(|other| other.role == Role::Candidate && other.term > leader.term);
            rivals.any(|rival| !Ways::new((rival.id, id), self.faults).there.is_cut())
        };
        let follows = |node: &NodeStatus| {
            !hears_rival(node.id)
                && (node.role, node.leader, node.term) == (Role::Follower, leader.id, leader.term)
                && !Ways::new((leader.id, node.id), self.faults).there.is_cut()
        };
        self.running.iter().any(|node| follows(node))
            && self
                .running
                .iter()
                .all(|node| self.possible_votes(node) < self.quorum || follows(node))
    }

    /// The leader that can commit. If two nodes claim to lead, it is the one with the higher term.
    pub fn leader(&self) -> Option<&'a NodeStatus> {
        let claims = self
            .running
            .iter()
            .copied()
            .filter(|n| n.role == Role::Leader);
        claims
            .filter(|n| {
                self.reach(n.id) >= self.quorum && self.has_own_majority(n) && !self.is_outdated(n)
            })
            .max_by_key(|n| n.term)
    }
}
