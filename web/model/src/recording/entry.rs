//! One entry of the log.

use serde::{Deserialize, Serialize};

/// What a node's log has at an index, and when that entry went through which step.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct EntryAt {
    pub node: u64,
    /// `put`, `delete`, `cas`, `session`, `empty`, `membership` or `unknown`. If the log has no
    /// entry there, `compacted` or `none`.
    pub kind: String,
    /// 0 if there is no entry.
    pub term: u64,
    /// Its size in memory.
    pub bytes: u64,
    /// A description for users, without a full stop: "put “a” = “1”". Long keys and values are
    /// shortened.
    pub text: String,
    /// The whole key, if the entry writes one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The value of a put or a swap. After 120 characters, `…` stands for the rest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// Whether earlier entries show that this write has no effect: it is a retry, or its client had given up.
    #[serde(default)]
    pub ignored: bool,
    pub steps: Vec<Step>,
    /// Steps that the entry had completed before the node's oldest record of them.
    pub earlier: Vec<String>,
}

/// One step of a write at one node, on its way from the client and back.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Step {
    pub node: u64,
    /// `proposed`, `sent`, `received`, `persisted`, `committed`, `applied` or `replied`.
    pub step: String,
    /// Unix milliseconds, with fractions.
    pub at_ms: f64,
}
