//! The pictures of a step. They contain only what the step makes visible.

use serde::{Deserialize, Serialize};
use tabraft::wire::Address;

use super::Script;
use crate::Role;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Scene {
    /// What was played.
    pub script: Script,
    /// They are shown one after the other, and the last one stays.
    pub frames: Vec<Frame>,
    /// The last frame in words, for screen readers.
    pub description: String,
    /// For a reader who has taken over: their last move, its result, and what is possible now.
    pub remark: String,
    pub result: String,
    pub choices: Vec<Choice>,
    /// Why a move could not be played.
    pub error: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Choice {
    /// 0 for the whole cluster.
    pub node: u64,
    pub label: String,
    /// As in a link.
    pub name: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Frame {
    /// How long it is shown.
    pub ms: u32,
    /// Whether the election timers run down meanwhile.
    pub time_passes: bool,
    /// Nodes 1, 2 and so on.
    pub nodes: Vec<NodeView>,
    pub clients: Vec<ClientView>,
    /// The pairs of nodes that know each other, and whether their link is cut.
    pub links: Vec<(u64, u64, bool)>,
    pub messages: Vec<MessageView>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct NodeView {
    /// `None` if it is down.
    pub role: Option<Role>,
    /// Whether it leads, but another node leads a later term.
    pub is_deposed: bool,
    pub word: String,
    /// At most two, below the word.
    pub lines: Vec<String>,
    pub data: String,
    pub has_data: bool,
    /// The time until it starts an election, from 0 to 1.
    pub timer: Option<f64>,

    /// The data of the snapshot that its log begins with.
    pub snapshot: Option<String>,
    pub log: Vec<EntryView>,
    /// How many nodes have a leader's last entry, or vote for a candidate, and whether they are enough. For a follower, which
    /// of its entries was replaced.
    pub count: Option<(String, bool)>,
    /// Below the log.
    pub notes: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct EntryView {
    pub index: u64,
    pub term: u64,
    pub text: String,
    /// Which of the terms' colours it has.
    pub colour: usize,
    pub is_committed: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ClientView {
    pub id: u64,
    /// The nodes that it talks to.
    pub nodes: Vec<u64>,
    /// Its last request, and what has become of it.
    pub request: String,
    pub outcome: String,
    pub tone: Tone,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Tone {
    Request,
    Reply,
    Good,
    Bad,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MessageView {
    pub from: Address,
    pub to: Address,
    /// Empty for a heartbeat.
    pub label: String,
    pub tone: Tone,
    pub fate: Fate,
    /// Whether it is on the screen already.
    pub has_waited: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Fate {
    Waits,
    Arrives,
    IsLost,
}
