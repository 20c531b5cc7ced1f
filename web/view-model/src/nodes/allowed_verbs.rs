//! Which actions apply to a node, and why the others don't. This depends on its state within the
//! cluster.

use super::verb::Verb;
use model::{NodeStatus, Role, State, Status};

/// What the verbs depend on. It is far smaller than a status, so it changes rarely.
#[derive(Clone, Debug, PartialEq)]
pub struct AllowedVerbs {
    pub id: u64,
    pub state: State,
    pub role: Role,
    pub member: bool,
    pub learner: bool,
    /// Whether it has a snapshot on its disk.
    pub snapshot: bool,
    /// Whether its stored data is unusable, so that it can't start.
    pub lost: bool,
    /// The leader of the cluster, or 0 if there is none.
    pub leader: u64,
    /// The number of voters in the cluster.
    pub voters: usize,
}

impl AllowedVerbs {
    pub fn new(status: &Status, id: u64) -> Self {
        let unknown = NodeStatus::unknown(id);
        let node = status.nodes.iter().find(|n| n.id == id);
        let node = node.unwrap_or(&unknown);
        let newest = status.newest();
        let learner = newest.is_some_and(|n| n.learners.contains(&id));
        Self {
            id,
            state: node.state,
            role: node.role,
            member: node.member,
            learner,
            snapshot: node.snapshot_index > 0,
            lost: node.has_lost_its_disk(),
            leader: status.leader,
            voters: newest.map_or(status.nodes.len(), |n| n.voters.len()),
        }
    }

    /// The verb next to the node's problem: the only one that helps.
    pub fn remedy(&self) -> Option<Verb> {
        let idle = matches!(self.state, State::Stopped | State::Failed);
        match (self.member, self.lost) {
            (false, _) if idle => Some(Verb::Wipe),
            (true, true) => Some(Verb::Replace),
            _ => None,
        }
    }

    /// Why a verb doesn't apply. Continues "Node N".
    pub fn obstacle(&self, verb: Verb) -> Option<&'static str> {
        if !self.member {
            return self.obstacle_removed(verb);
        }
        match verb {
            Verb::Start | Verb::Wipe => match self.state {
                State::Running if verb == Verb::Wipe => Some("is running: stop it first"),
                State::Paused if verb == Verb::Wipe => Some("is paused: stop it first"),
                State::Running => Some("is running"),
                State::Paused => Some("is paused: resume it"),
                State::Stopped | State::Failed => None,
            },
            Verb::OpenTab if self.state == State::Stopped => None,
            // Otherwise, it would start again by itself.
            Verb::Stop if self.state == State::Failed && !self.lost => None,
            Verb::Crash
            | Verb::Stop
            | Verb::Pause
            | Verb::Resume
            | Verb::OpenTab
            | Verb::SlowDisk
            | Verb::FullDisk
            | Verb::FailNextWrite
            | Verb::MendDisk => self.idle(),
            Verb::Snapshot => self.idle().or_else(|| self.paused()),
            Verb::TransferLeader if self.leader == self.id => Some("already leads"),
            Verb::TransferLeader if self.learner => Some("is a learner: promote it first"),
            Verb::TransferLeader if self.leader == 0 => {
                Some("cannot take over: there is no leader")
            }
            Verb::TransferLeader => self.idle().or_else(|| self.paused()),
            Verb::Promote if !self.learner => Some("is already a voter"),
            Verb::Promote => self.idle().or_else(|| self.paused()),
            Verb::Remove if self.voters == 1 && !self.learner => {
                Some("is the only voter: add another first")
            }
            Verb::DamageSnapshot if !self.snapshot => Some("has no snapshot yet"),
            Verb::Remove
            | Verb::Replace
            | Verb::Save
            | Verb::DamageWalLast
            | Verb::DamageWalMiddle
            | Verb::DamageSnapshot => None,
        }
    }

    /// For a removed node. It may still run, because a node that was removed behind a cut link
    /// doesn't know about it.
    fn obstacle_removed(&self, verb: Verb) -> Option<&'static str> {
        let idle = self.idle().is_some();
        match verb {
            Verb::Wipe if idle => None,
            Verb::Wipe => Some("is running: stop it first"),
            Verb::Crash | Verb::Stop | Verb::Pause | Verb::Resume if !idle => None,
            _ => Some("was removed from the cluster: you can only wipe it"),
        }
    }

    fn idle(&self) -> Option<&'static str> {
        match self.state {
            State::Stopped => Some("is not running"),
            State::Failed => Some("failed and is not running"),
            State::Running | State::Paused => None,
        }
    }

    fn paused(&self) -> Option<&'static str> {
        (self.state == State::Paused).then_some("is paused: resume it")
    }
}

#[cfg(test)]
mod tests;
