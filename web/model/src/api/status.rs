//! The last known state of a cluster and its nodes.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use tabraft::wire::Quorum;

use crate::recording::preview::Preview;
use crate::recording::turn::AsOf;
use crate::{Code, DiskFault, DiskFaultKind};

/// The most nodes with which a cluster can begin.
pub const NODES_MAX: u64 = 9;

/// The state of a node's host, independent of its Raft role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum State {
    /// A worker hosts the node and responds.
    Running,
    /// A worker hosts the node but was told not to respond, like a frozen tab.
    Paused,
    /// No worker hosts the node: it has crashed, was stopped, or hasn't started yet.
    Stopped,
    /// The host gave up because of a damaged disk, a lost epoch or full storage.
    /// `NodeStatus::problem` says why.
    Failed,
}

/// Raft's roles, with learners as a separate one. In raft-rs, a learner is a follower without a
/// vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    Leader,
    Follower,
    Candidate,
    Precandidate,
    Learner,
    /// The run of another program doesn't say it.
    Unknown,
}

/// The last known status of a node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NodeStatus {
    pub id: u64,
    pub state: State,
    /// Only meaningful while `state` is `running` or `paused`.
    pub role: Role,
    /// Whether this tab hosts it.
    pub here: bool,
    pub term: u64,
    /// The candidate that got its vote in `term`, or 0.
    pub vote: u64,
    /// The leader that it follows, or 0.
    pub leader: u64,
    pub first_index: u64,
    pub last_index: u64,
    pub commit: u64,
    pub applied: u64,
    pub snapshot_index: u64,
    pub snapshot_term: u64,
    pub wal_records: u64,
    pub wal_bytes: u64,
    pub keys: u64,
    /// A hash of the state machine at `applied`, as 16 hex digits.
    pub digest: String,
    /// The owner epoch: how many times a host has opened the node's database.
    pub epoch: u64,
    pub voters: Vec<u64>,
    pub learners: Vec<u64>,
    /// Whether it is a voter or learner of the cluster. A removed node is listed until it is wiped.
    pub member: bool,
    /// The first index of each term in its log, and the term. Contains the newest 32 terms.
    pub terms: Vec<(u64, u64)>,
    /// On a leader, the progress of each member. Otherwise empty.
    pub progress: Vec<Progress>,
    /// What a waiting node is waiting for, or why a failed one has failed. Otherwise empty.
    pub problem: String,
    /// The name of the tab that hosts it. Empty if there is none or it isn't known. The receivers
    /// of a status fill this in, not the node.
    #[serde(default)]
    pub tab: String,
    /// The code for `problem`, if it has one. Scripts and files have the empty string for none.
    #[serde(default, with = "crate::api::code::optional")]
    pub problem_code: Option<Code>,
    /// The old voters of a joint configuration. Otherwise empty.
    #[serde(default)]
    pub outgoing: Vec<u64>,
    /// Whether the cluster's record lists it as removed.
    #[serde(default)]
    pub removed: bool,
    /// Whether `tab` names a device in a room.
    #[serde(default)]
    pub on_device: bool,
    /// Scripts don't get this, so it is sent and saved beside the status.
    #[serde(skip)]
    pub as_of: AsOf,
    /// The last preview that came beside a status. It may be of an earlier state.
    #[serde(skip)]
    pub preview: Option<Arc<Preview>>,
    /// What was injected into its disk. It ends with its host, and is sent and saved beside the status.
    #[serde(skip)]
    pub disk_fault: DiskFault,
}

/// What a leader knows about a member's log (raft-rs's `Progress`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    pub id: u64,
    /// The newest entry known to be on the member's disk.
    #[serde(rename = "match")]
    pub matched: u64,
    /// The next entry to send to the member.
    pub next: u64,
}

impl NodeStatus {
    /// The status of a node that hasn't reported yet.
    pub fn unknown(id: u64) -> Self {
        Self {
            id,
            state: State::Stopped,
            role: Role::Follower,
            here: false,
            term: 0,
            vote: 0,
            leader: 0,
            first_index: 0,
            last_index: 0,
            commit: 0,
            applied: 0,
            snapshot_index: 0,
            snapshot_term: 0,
            wal_records: 0,
            wal_bytes: 0,
            keys: 0,
            digest: String::new(),
            epoch: 0,
            voters: Vec::new(),
            learners: Vec::new(),
            member: true,
            terms: Vec::new(),
            progress: Vec::new(),
            problem: String::new(),
            tab: String::new(),
            problem_code: None,
            outgoing: Vec::new(),
            removed: false,
            on_device: false,
            as_of: AsOf::default(),
            preview: None,
            disk_fault: DiskFault::default(),
        }
    }

    /// The voters that it counts. While the members change, other nodes count different ones.
    pub fn quorum(&self) -> Quorum {
        Quorum::joint(&self.voters, &self.outgoing)
    }

    /// The term of an entry in its log, if it has that entry and the status tells.
    pub fn term_at(&self, index: u64) -> Option<u64> {
        let begun = self.terms.iter().rev().find(|(first, _)| *first <= index);
        begun
            .filter(|_| (self.first_index..=self.last_index).contains(&index))
            .map(|(_, term)| *term)
    }

    /// Whether its stored data can't be used any more, so that it can't come back under its id.
    /// After any other failure, the data is intact.
    pub fn has_lost_its_disk(&self) -> bool {
        self.state == State::Failed && self.problem_code.is_some_and(Code::is_lost_disk)
    }

    /// Whether it can't start because a newer build has written its disk.
    pub fn has_newer_disk(&self) -> bool {
        self.state == State::Failed && self.problem_code == Some(Code::UnreadableCluster)
    }

    /// Whether it was a member and no longer is. A node that has yet to join has no log.
    pub fn was_removed(&self) -> bool {
        !self.member && (self.last_index > 0 || self.removed)
    }

    /// Whether a worker hosts it.
    pub fn is_hosted(&self) -> bool {
        matches!(self.state, State::Running | State::Paused)
    }

    pub fn set_preview(&mut self, preview: Preview) {
        self.preview = preview.is_within_limits().then(|| preview.into());
    }

    pub fn set_problem(&mut self, code: Code, sentence: String) {
        (self.problem_code, self.problem) = (Some(code), sentence);
    }
}

/// The cluster as this tab sees it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    pub cluster: String,
    /// The number of votes that make a majority.
    pub quorum: u64,
    /// The leader of the highest known term, or 0 if there is none.
    pub leader: u64,
    pub term: u64,
    pub nodes: Vec<NodeStatus>,
}

impl Status {
    pub fn node(&self, id: u64) -> Option<&NodeStatus> {
        self.nodes.iter().find(|node| node.id == id)
    }

    /// The ids of the nodes that meet a condition.
    pub fn ids(&self, is_wanted: impl Fn(&NodeStatus) -> bool) -> Vec<u64> {
        self.nodes
            .iter()
            .filter(|node| is_wanted(node))
            .map(|node| node.id)
            .collect()
    }

    /// The member that knows the newest configuration.
    pub fn newest(&self) -> Option<&NodeStatus> {
        let informed = self
            .nodes
            .iter()
            .filter(|node| node.member && !node.voters.is_empty());
        informed.max_by_key(|node| (node.applied, node.id == self.leader))
    }

    /// The voters of the newest configuration. Until one is known, all members but learners count.
    pub fn newest_quorum(&self) -> Quorum {
        let members = || Quorum::new(&self.ids(|node| node.member && node.role != Role::Learner));
        self.newest().map_or_else(members, NodeStatus::quorum)
    }

    /// Whether a majority runs with disks that don't hang.
    pub fn has_working_majority(&self) -> bool {
        let works = |node: &NodeStatus| {
            node.state == State::Running && node.disk_fault.kind() != Some(DiskFaultKind::Hung)
        };
        self.newest_quorum().is_majority(&self.ids(works))
    }

    /// Returns the voters that still have their data, if they are too few for a majority.
    /// This alone decides whether new nodes may take the place of all.
    pub fn survivors(&self) -> Option<Vec<u64>> {
        let quorum = self.newest_quorum();
        let (lost, intact): (Vec<_>, Vec<_>) = quorum
            .voters()
            .into_iter()
            .partition(|id| self.node(*id).is_some_and(NodeStatus::has_lost_its_disk));
        (!lost.is_empty() && !quorum.is_majority(&intact)).then_some(intact)
    }

    /// The members whose disks are wiped become failed nodes, as they will when they try to start.
    pub fn mark_wiped(&mut self, is_wiped: impl Fn(u64) -> bool) {
        for node in &mut self.nodes {
            if node.member && !node.is_hosted() && is_wiped(node.id) {
                (node.state, node.problem_code) = (State::Failed, Some(Code::Forgotten));
            }
        }
    }

    /// The voters that a node counts, or the newest if it hasn't reported any.
    pub fn quorum_of(&self, id: u64) -> Quorum {
        let node = self.node(id).filter(|node| !node.voters.is_empty());
        node.map_or_else(|| self.newest_quorum(), NodeStatus::quorum)
    }
}

/// Counts this tab's requests to the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Traffic {
    /// Requests that were sent and not answered yet.
    pub under_way: u64,
    /// Requests that weren't sent yet, because there is no node to ask or too many are in flight.
    pub waiting: u64,
    /// How many times a request was sent again since the page was opened.
    pub repeated: u64,
    /// Sessions that were opened for this tab's writes.
    pub sessions: u64,
}
