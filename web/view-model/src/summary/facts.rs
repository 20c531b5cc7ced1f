//! Who runs, who reaches whom, and who can commit or be elected.

use tabraft::wire::Quorum;

use super::{Absence, Faults};
use model::archive::ArchiveStatus;
use model::recording::point::Ending;
use model::{Code, FaultyLink, NodeStatus, Role, State, Status};

pub(crate) struct Facts<'a> {
    pub status: &'a Status,
    pub archive: Option<&'a ArchiveStatus>,
    pub quorum: Quorum,
    /// The faulty links between nodes on the map.
    pub links: Vec<FaultyLink>,
    /// The voters that run.
    pub running: Vec<&'a NodeStatus>,
    /// The voters and learners that don't.
    pub absent: Vec<(Absence, u64)>,
}

impl<'a> Facts<'a> {
    pub fn new(status: &'a Status, faults: &Faults<'a>) -> Self {
        let quorum = status.newest_quorum();
        let drawn = status.ids(|node| node.member || node.is_hosted());
        let mut links = faults.links.to_vec();
        links.retain(|link| drawn.contains(&link.from) && drawn.contains(&link.to));
        let learners = status.newest().map_or(&[][..], |node| &node.learners);
        let members = status
            .nodes
            .iter()
            .filter(|node| quorum.contains(node.id) || learners.contains(&node.id));
        let absence = |node: &NodeStatus| Some((absence(node, faults)?, node.id));
        let mut absent = Vec::from_iter(members.clone().filter_map(absence));
        absent.sort_unstable();
        let running = members
            .filter(|node| node.state == State::Running && quorum.contains(node.id))
            .collect();
        Self {
            status,
            archive: faults.archive,
            quorum,
            links,
            running,
            absent,
        }
    }

    /// The running nodes that meet a condition.
    pub fn running_ids(&self, is_wanted: impl Fn(&NodeStatus) -> bool) -> Vec<u64> {
        self.status
            .ids(|node| node.state == State::Running && is_wanted(node))
    }

    fn hears(&self, receiver: u64, sender: u64) -> bool {
        receiver == sender || !FaultyLink::in_force(&self.links, sender, receiver).is_cut()
    }

    /// Whether either direction between two nodes flaps.
    pub fn flaps(&self, a: u64, b: u64) -> bool {
        [(a, b), (b, a)]
            .into_iter()
            .any(|(from, to)| FaultyLink::in_force(&self.links, from, to).flaps())
    }

    /// Raft doesn't relay messages, and responses need the way back. A flapping link counts, because it comes back by itself.
    pub fn connected(&self, a: u64, b: u64) -> bool {
        self.hears(a, b) && self.hears(b, a)
    }

    /// The running voters that a node reaches, including itself.
    pub fn reached(&self, id: u64) -> Vec<u64> {
        self.running_ids(|node| self.quorum.contains(node.id) && self.connected(id, node.id))
    }

    pub fn reaches_majority(&self, node: &NodeStatus) -> bool {
        self.quorum.is_majority(&self.reached(node.id))
    }

    /// Whether it reaches a majority whose logs aren't known to be more up-to-date (section 5.4.1).
    pub fn can_win(&self, candidate: &NodeStatus) -> bool {
        let last = |node: &NodeStatus| Some((node.term_at(node.last_index)?, node.last_index));
        self.quorum.is_majority(&self.running_ids(|voter| {
            self.connected(candidate.id, voter.id)
                && last(candidate).is_none_or(|own| last(voter) <= Some(own))
        }))
    }

    /// All nodes that run and think that they lead.
    pub fn leaders(&self) -> impl Iterator<Item = &'a NodeStatus> {
        self.status
            .nodes
            .iter()
            .filter(|node| (node.state, node.role) == (State::Running, Role::Leader))
    }

    /// Whether a leader reaches a majority of its own voters that would accept its entries.
    pub fn can_commit(&self, leader: &NodeStatus) -> bool {
        self.status
            .quorum_of(leader.id)
            .is_majority(&self.accepting(leader))
    }

    /// Whether it has that majority without any flapping link.
    pub fn can_commit_steadily(&self, leader: &NodeStatus) -> bool {
        let mut accepting = self.accepting(leader);
        accepting.retain(|id| !self.flaps(leader.id, *id));
        self.status.quorum_of(leader.id).is_majority(&accepting)
    }

    fn accepting(&self, leader: &NodeStatus) -> Vec<u64> {
        self.running_ids(|node| node.term <= leader.term && self.connected(leader.id, node.id))
    }

    /// The leader that can commit, and that no voter within its reach is about to depose.
    pub fn leader(&self) -> Option<&'a NodeStatus> {
        let is_stable = |leader: &&NodeStatus| {
            let deposes = |voter: &&NodeStatus| {
                // Behind a flapping link, a voter has its later term for as long as the link is down.
                voter.term > leader.term
                    && self.connected(leader.id, voter.id)
                    && !self.flaps(leader.id, voter.id)
            };
            self.can_commit(leader)
                && self.reaches_majority(leader)
                && !self.running.iter().any(deposes)
        };
        self.leaders()
            .filter(is_stable)
            .max_by_key(|node| node.term)
    }

    /// Whether all nodes that could win still hear and follow this leader, and hear no candidate.
    pub fn prevents_election(&self, leader: &NodeStatus) -> bool {
        let rivals =
            self.running_ids(|node| node.role == Role::Candidate && node.term > leader.term);
        let follows = |node: &NodeStatus| {
            (node.role, node.leader, node.term) == (Role::Follower, leader.id, leader.term)
                && self.hears(node.id, leader.id)
                && !FaultyLink::in_force(&self.links, leader.id, node.id).flaps()
                && !rivals.iter().any(|rival| self.hears(node.id, *rival))
        };
        self.running.iter().any(|node| follows(node))
            && self
                .running
                .iter()
                .all(|node| !self.can_win(node) || follows(node))
    }
}

fn absence(node: &NodeStatus, faults: &Faults<'_>) -> Option<Absence> {
    Some(match node.state {
        State::Running => return None,
        State::Paused if node.problem_code == Some(Code::TabAsleep) => Absence::TabAsleep,
        State::Paused => Absence::Paused,
        State::Failed if node.has_lost_its_disk() => Absence::LostData,
        State::Failed => Absence::Failed(node.problem_code.unwrap_or(Code::Failed)),
        State::Stopped if faults.starting.contains(&node.id) => Absence::Starting,
        State::Stopped => match (faults.ending)(node.id) {
            Ending::Crashed => Absence::Crashed,
            Ending::TabClosed => Absence::TabClosed,
            Ending::Stopped => Absence::Stopped,
            Ending::Unknown => Absence::Down,
        },
    })
}
