//! What a node is shown as: its role or, if it doesn't run, its state.

use model::{NodeStatus, Role, State};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Look {
    Leader,
    Follower,
    Candidate,
    Precandidate,
    Learner,
    Unknown,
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
            // Raft's term, and what it does.
            Self::Learner => "learner",
            other => other.class(),
        }
    }

    /// The same in one word, for small spaces. It is also the CSS class that sets the colour.
    pub fn class(self) -> &'static str {
        match self {
            Self::Leader => "leader",
            Self::Follower => "follower",
            Self::Candidate => "candidate",
            Self::Precandidate => "precandidate",
            Self::Learner => "learner",
            Self::Unknown => "unknown",
            Self::Paused => "paused",
            Self::Stopped => "stopped",
            Self::Failed => "failed",
            Self::Removed => "removed",
        }
    }
}
