//! What a node is shown as: its role or, if it doesn't run, its state.

use crate::text::figures::grouped;
use model::{Code, DiskFaultKind, NodeStatus, Role, State, Status};

/// Whether a node still acts as leader, although a later term has or had one.
pub fn is_deposed(status: &Status, id: u64) -> bool {
    let led_term = |node: &NodeStatus| match node.role {
        Role::Leader => Some(node.term),
        _ => node.term_at(node.last_index),
    };
    status.node(id).is_some_and(|node| {
        Look::from_node(node) == Look::Leader
            && status
                .nodes
                .iter()
                .any(|other| led_term(other) > Some(node.term))
    })
}

/// For the card of a node whose disk was damaged since it last started. It only reads its disk when it starts.
pub const UNNOTICED_DAMAGE: &str = "unnoticed damage";

/// Why a node has failed, short enough for its card.
pub fn failure(code: Code) -> &'static str {
    match code {
        Code::StorageFull => "disk is full",
        Code::StorageMiscounted => "restart the browser",
        Code::Damaged => "disk is damaged",
        Code::Forgotten => "disk is wiped",
        Code::StorageClosed => "disk was closed",
        Code::StorageBlocked => "disk is blocked",
        Code::StorageError | Code::NoStorage => "disk error",
        Code::LostEpoch | Code::LockLost => "taken over",
        Code::ForeignData => "wrong disk",
        Code::UnreadableCluster => "data is too new",
        Code::Protocol => "wrong version",
        Code::Unreachable => "device is offline",
        _ => "worker error",
    }
}

/// What people have done to the disk of a node that runs, for its card.
pub fn disk_fault(node: &NodeStatus) -> Option<String> {
    Some(match node.disk_fault.kind() {
        Some(DiskFaultKind::Hung) => "disk hangs".to_owned(),
        Some(DiskFaultKind::Full) => "disk is full".to_owned(),
        Some(DiskFaultKind::Slow) => format!(
            "slow disk: {} ms",
            grouped(node.disk_fault.delay_ms.ceil() as u64)
        ),
        Some(DiskFaultKind::FailsNext) => "next write fails".to_owned(),
        None if node.as_of.has_unread_damage => UNNOTICED_DAMAGE.to_owned(),
        None => return None,
    })
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Look {
    Leader,
    Follower,
    Candidate,
    Precandidate,
    Learner,
    Unknown,
    /// It is on its way to running. No status says that.
    Starting,
    Paused,
    Stopped,
    Failed,
    /// No longer a member, but not wiped yet.
    Removed,
}

impl Look {
    pub fn from_node(node: &NodeStatus) -> Self {
        // Behind a cut link, it may still run without knowing that it was removed.
        let idle = matches!(node.state, State::Stopped | State::Failed);
        if node.was_removed() && idle {
            return Self::Removed;
        }
        match (node.state, node.role) {
            (State::Paused, _) => Self::Paused,
            (State::Stopped, _) => Self::Stopped,
            (State::Failed, _) => Self::Failed,
            (State::Running, role) => Self::from_role(role),
        }
    }

    /// The look of a running node.
    pub fn from_role(role: Role) -> Self {
        match role {
            Role::Leader => Self::Leader,
            Role::Follower => Self::Follower,
            Role::Candidate => Self::Candidate,
            Role::Precandidate => Self::Precandidate,
            Role::Learner => Self::Learner,
            Role::Unknown => Self::Unknown,
        }
    }

    /// What `word` says, or "crashed". A status doesn't tell a crashed node from a stopped one, but
    /// events do.
    pub fn or_crashed(
        self,
        word: fn(Self) -> &'static str,
        has_crashed: impl Fn() -> bool,
    ) -> &'static str {
        if self == Self::Stopped && has_crashed() {
            "crashed"
        } else {
            word(self)
        }
    }

    /// The word that people read.
    pub fn word(self) -> &'static str {
        match self {
            Self::Precandidate => "pre-vote",
            other => other.class(),
        }
    }

    /// The CSS class that sets the colour.
    pub fn class(self) -> &'static str {
        match self {
            Self::Leader => "leader",
            Self::Follower => "follower",
            Self::Candidate => "candidate",
            Self::Precandidate => "precandidate",
            Self::Learner => "learner",
            Self::Unknown => "unknown",
            Self::Starting => "starting",
            Self::Paused => "paused",
            Self::Stopped => "stopped",
            Self::Failed => "failed",
            Self::Removed => "removed",
        }
    }
}

#[test]
fn only_the_winner_of_a_later_term_deposes_a_leader() {
    let deposed = |role, term| {
        let node = |id, role, term| NodeStatus {
            state: State::Running,
            role,
            term,
            ..NodeStatus::unknown(id)
        };
        let status = Status {
            nodes: vec![
                node(1, Role::Leader, 3),
                node(2, role, term),
                node(3, Role::Follower, 3),
            ],
            ..Status::default()
        };
        Vec::from_iter((1..=3).filter(|id| is_deposed(&status, *id)))
    };
    assert_eq!(deposed(Role::Leader, 4), [1]);
    assert!(deposed(Role::Leader, 3).is_empty());
    assert!(deposed(Role::Candidate, 4).is_empty());
}
