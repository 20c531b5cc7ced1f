//! Which actions can work on a node now.

use super::verb::Verb;
use model::{Code, NodeStatus, Role, State, Status};

/// What this page may do with a node in this kind of cluster.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Access {
    pub has_tabs: bool,
    /// Whether the node's disk is in this browser.
    pub has_disk: bool,
    pub can_wipe: bool,
    pub can_change_members: bool,
}

/// What the verbs depend on. It is far smaller than a status, so it changes rarely.
#[derive(Clone, Debug, PartialEq)]
pub struct AllowedVerbs {
    pub id: u64,
    pub member: bool,
    pub learner: bool,
    /// The leader of the cluster, or 0 if there is none.
    pub leader: u64,
    /// The number of voters in the cluster.
    pub voters: usize,
    /// Whether the other voters that have their disks are too few for a majority.
    pub is_disk_needed: bool,
    /// The other voters whose disks were damaged, if the majority needs either this node's disk or some of theirs.
    pub damaged_others: Vec<u64>,
    /// Whether the node acts as leader, even if another node leads a later term.
    pub(super) acts_as_leader: bool,
    access: Access,
    pub(super) state: State,
    has_snapshot: bool,
    has_disk_fault: bool,
    /// Whether its stored data is unusable, so that it can't start.
    pub(super) is_lost: bool,
    is_wiped: bool,
    has_newer_disk: bool,
    /// Whether a leader and a majority run. A change of members needs them.
    can_commit: bool,
}

impl AllowedVerbs {
    pub fn new(status: &Status, id: u64, access: Access) -> Self {
        let unknown = NodeStatus::unknown(id);
        let (node, newest) = (status.node(id).unwrap_or(&unknown), status.newest());
        let quorum = status.newest_quorum();
        let other_disks = status.ids(|other| other.id != id && !other.has_lost_its_disk());
        let is_damaged =
            |other: &NodeStatus| other.as_of.is_damaged || other.as_of.has_unread_damage;
        let (mut damaged_others, sound): (Vec<u64>, Vec<u64>) = other_disks
            .iter()
            .filter(|other| quorum.contains(**other))
            .partition(|other| status.node(**other).is_some_and(is_damaged));
        if !quorum.contains(id) || quorum.is_majority(&sound) {
            damaged_others.clear();
        }
        Self {
            id,
            member: node.member,
            learner: newest.is_some_and(|node| node.learners.contains(&id)),
            leader: status.leader,
            voters: newest.map_or(status.nodes.len(), |node| node.voters.len()),
            is_disk_needed: quorum.contains(id) && !quorum.is_majority(&other_disks),
            damaged_others,
            acts_as_leader: node.is_hosted() && node.role == Role::Leader,
            access,
            state: node.state,
            has_snapshot: node.snapshot_index > 0,
            has_disk_fault: node.disk_fault.kind().is_some(),
            is_lost: node.has_lost_its_disk(),
            is_wiped: node.problem_code == Some(Code::Forgotten),
            has_newer_disk: node.has_newer_disk(),
            can_commit: status.leader != 0 && status.has_working_majority(),
        }
    }

    pub fn contains(&self, verb: Verb) -> bool {
        let access = self.access;
        let runs = self.state == State::Running;
        let is_hosted = runs || self.state == State::Paused;
        let can_change = self.can_commit && access.can_change_members;
        match verb {
            // Its data is intact, and a newer build can still start it.
            _ if self.has_newer_disk => verb == Verb::Start && self.member,
            // A node that was removed behind a cut link still runs.
            Verb::Crash => is_hosted,
            Verb::Pause => runs,
            Verb::Resume => self.state == State::Paused,
            // A failed node would start again by itself.
            Verb::Stop => is_hosted || self.state == State::Failed && self.member && !self.is_lost,
            Verb::Wipe => access.can_wipe && !(self.is_wiped && self.member),
            _ if !self.member => false,
            Verb::Remove => can_change && (self.voters > 1 || self.learner),
            Verb::Replace => can_change,
            // A damaged disk may still have a snapshot, and a part of its log.
            Verb::Save => access.has_tabs && !self.is_wiped,
            _ if self.is_lost => false,
            Verb::Start => !is_hosted,
            Verb::OpenTab => access.has_tabs && self.state != State::Failed,
            Verb::SlowDisk { .. } | Verb::HangDisk | Verb::FullDisk | Verb::FailNextWrite => {
                is_hosted
            }
            Verb::RepairDisk => is_hosted && self.has_disk_fault,
            Verb::Snapshot => runs,
            Verb::TransferLeader => runs && can_change && !self.learner && self.leader != self.id,
            Verb::Promote => runs && can_change && self.learner,
            Verb::DamageWalLast | Verb::DamageWalMiddle => access.has_disk,
            Verb::DamageSnapshot => access.has_disk && self.has_snapshot,
        }
    }
}

#[cfg(test)]
mod tests;
