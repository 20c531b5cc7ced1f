//! The errors of the console API. Each has a code and a sentence.

use serde::{Deserialize, Serialize};
use tabraft::kv::Refusal;
use tabraft::wal::Damage;

use crate::Code;
use crate::worker::inside::RecordRow;

/// An error of the console API, with a `code` for programs and a sentence for users.
/// Workers and tabs send only these and `record`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(from = "Sent", into = "Sent")]
pub struct ApiError {
    pub code: Code,
    pub message: String,
    /// The node with which a repeated call would continue, if this call had begun to add one.
    pub node: Option<u64>,
    /// What to say instead of `message` once the cluster has changed. It gives no advice.
    pub past: Option<String>,
    /// The console call that does what `message` advises, such as `addNode(4)`. Only scripts are told of it.
    pub remedy: Option<Box<str>>,
    /// The record that a disk has refused with this error.
    pub record: Option<Box<RecordRow>>,
}

impl ApiError {
    pub fn new(code: Code, message: impl Into<String>) -> Self {
        Self {
            code,
            message: message.into(),
            node: None,
            past: None,
            remedy: None,
            record: None,
        }
    }

    pub(crate) fn with_past(self, past: impl Into<String>) -> Self {
        Self {
            past: Some(past.into()),
            ..self
        }
    }

    pub fn bad_argument(message: impl Into<String>) -> Self {
        Self::new(Code::BadArgument, message)
    }

    /// The error for data that a newer build has written. `what` names the data, such as "node 2's disk".
    pub fn newer_data(what: &str) -> Self {
        Self::new(
            Code::UnreadableCluster,
            format!(
                "A newer version of tabraft has written {what}. The data is intact, but this version can't read it. \
                 To update, close all tabs of this site and open it again."
            ),
        )
    }

    /// The error for a disk that can't be replayed.
    pub fn unreadable_disk(node: u64, damage: &Damage) -> Self {
        if matches!(damage, Damage::Newer { .. }) {
            return Self::newer_data(&format!("node {node}'s disk"));
        }
        Self::new(
            Code::Damaged,
            format!("Node {node}'s disk is damaged: {damage}."),
        )
    }

    pub fn no_such_node(id: u64) -> Self {
        Self::new(Code::NoSuchNode, format!("The cluster has no node {id}."))
    }

    pub fn not_running(id: u64) -> Self {
        Self::new(Code::NotRunning, format!("Node {id} is not running."))
            .with_past(format!("Node {id} was not running."))
    }

    pub fn closed() -> Self {
        Self::new(Code::Closed, "This page has not joined a cluster.")
    }

    /// For a node that was running when the call began.
    pub fn ended(id: u64) -> Self {
        Self::new(
            Code::NotRunning,
            format!("Node {id} stopped before it answered."),
        )
    }

    /// A node gave an answer of another kind than was asked for.
    pub fn wrong_answer() -> Self {
        Self::new(
            Code::Protocol,
            "A node sent an unexpected answer. Reload all tabs.",
        )
    }

    /// For a node that runs, but hasn't done what was asked.
    pub fn late(id: u64) -> Self {
        Self::new(
            Code::Timeout,
            format!("Node {id} did not answer in time. It may still carry out the request."),
        )
    }

    pub fn already_running(id: u64) -> Self {
        Self::new(
            Code::AlreadyRunning,
            format!("Node {id} is already running."),
        )
        .with_past(format!("Node {id} was already running."))
    }

    /// The notice for a node that this error has kept from starting.
    pub fn of_start(&self, id: u64) -> String {
        format!("Node {id} could not be started. {}", self.message)
    }

    pub fn not_member(id: u64) -> Self {
        Self::new(
            Code::NotMember,
            format!("Node {id} is not a member of the cluster."),
        )
    }

    pub fn removed(id: u64) -> Self {
        Self::new(
            Code::Removed,
            format!("Node {id} was removed from the cluster."),
        )
    }

    pub fn paused(id: u64) -> Self {
        Self::new(
            Code::Paused,
            format!("Node {id} is paused. Resume it first."),
        )
        .with_past(format!("Node {id} was paused."))
    }

    pub fn window_blocked() -> Self {
        Self::new(
            Code::PopupBlocked,
            "The browser blocked the window. Allow pop-ups for this page, then press again.",
        )
        .with_past("The browser blocked the window.")
    }

    /// A call of the browser's API has failed. `what` is the beginning of the sentence.
    pub fn browser(what: &str, reason: String) -> Self {
        Self::new(Code::Browser, format!("{what}: {reason}"))
    }

    /// Whether the call only stopped waiting. The browser reports a blocked window, but a blocked tab looks like a slow one.
    pub fn is_timeout(&self) -> bool {
        matches!(self.code, Code::Timeout | Code::PopupBlocked) && *self != Self::window_blocked()
    }

    /// Whether a write that failed with this error had no effect and never will.
    pub fn says_nothing_happened(&self) -> bool {
        matches!(
            self.code,
            Code::BadArgument
                | Code::Busy
                | Code::ClusterFull
                | Code::Denied
                | Code::KeyTooLarge
                | Code::NoLeader
                | Code::NoSuchNode
                | Code::NotRunning
                | Code::OldEtcd
                | Code::SignIn
                | Code::Unreachable
                | Code::Unsupported
                | Code::ValueTooLarge
        )
    }
}

#[derive(Serialize, Deserialize)]
struct Sent(Code, String, Option<Box<RecordRow>>);

impl From<Sent> for ApiError {
    fn from(Sent(code, message, record): Sent) -> Self {
        Self {
            record,
            ..Self::new(code, message)
        }
    }
}

impl From<ApiError> for Sent {
    fn from(error: ApiError) -> Self {
        Self(error.code, error.message, error.record)
    }
}

impl From<Refusal> for ApiError {
    fn from(refusal: Refusal) -> Self {
        let code = match refusal {
            Refusal::KeyEmpty | Refusal::Malformed => Code::BadArgument,
            Refusal::KeyTooLarge { .. } => Code::KeyTooLarge,
            Refusal::ValueTooLarge { .. } => Code::ValueTooLarge,
            Refusal::SessionExpired | Refusal::Answered => Code::SessionExpired,
            Refusal::WindowFull | Refusal::Busy => Code::Busy,
            Refusal::ConfChange | Refusal::ConfChangePending => Code::ConfChange,
            Refusal::LastVoter => Code::LastVoter,
            Refusal::NotMember(_) => Code::NotMember,
            Refusal::AlreadyMember(_) => Code::AlreadyMember,
            Refusal::LearnerBehind => Code::LearnerBehind,
            Refusal::Full => Code::ClusterFull,
        };
        let mut message = refusal.to_string();
        if let Some(first) = message.get_mut(..1) {
            first.make_ascii_uppercase();
        }
        Self::new(code, message + ".")
    }
}
