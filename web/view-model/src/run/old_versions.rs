//! The status of a node in runs that older builds saved.

use serde::Deserialize;

use model::{NodeStatus, Progress, Role, State};

pub const VERSION_3: u8 = 3;
/// Version 4 has neither points nor commands. Up to this version, the diagram therefore has no arrows, and the page
/// infers each node's lane from its statuses.
pub const VERSION_4: u8 = 4;
/// Version 5 has [points without turns](super::old_points). They stay in the order in which they were saved.
pub const VERSION_5: u8 = 5;
/// Version 6 has [facts in sentences](super::old_facts). Up to this version, replays can't say why an election began
/// or which request a response answers, and the nodes' cards have no previews of their data.
pub const VERSION_6: u8 = 6;
/// Up to version 7, only the list of events shows injected disk faults.
pub const VERSION_7: u8 = 7;
/// Up to version 8, [links don't flap](super::old_links), and nodes don't say which message raised their term. The timeline
/// has no writes, and the list has only the rows that follow from the points.
pub const VERSION_8: u8 = 8;
/// Version 9 has [the writes of only one tab](super::old_writes), and no list of actions.
pub const VERSION_9: u8 = 9;

/// Version 3 has no error code. The string is the node's tab: postcard writes fields one after another, however they are nested.
#[derive(Deserialize)]
pub struct NodeV3(#[serde(with = "Fields")] NodeStatus, String);

/// Versions 4 to 6 add the error code.
#[derive(Deserialize)]
pub struct NodeV4(
    NodeV3,
    #[serde(with = "model::api::code::optional")] Option<model::Code>,
);

#[derive(Deserialize)]
#[serde(remote = "NodeStatus")]
struct Fields {
    id: u64,
    state: State,
    role: Role,
    here: bool,
    term: u64,
    vote: u64,
    leader: u64,
    first_index: u64,
    last_index: u64,
    commit: u64,
    applied: u64,
    snapshot_index: u64,
    snapshot_term: u64,
    wal_records: u64,
    wal_bytes: u64,
    keys: u64,
    digest: String,
    epoch: u64,
    voters: Vec<u64>,
    learners: Vec<u64>,
    member: bool,
    terms: Vec<(u64, u64)>,
    progress: Vec<Progress>,
    problem: String,
    #[serde(skip)]
    tab: String,
    #[serde(skip)]
    problem_code: Option<model::Code>,
    #[serde(skip)]
    outgoing: Vec<u64>,
    #[serde(skip)]
    removed: bool,
    #[serde(skip)]
    on_device: bool,
    #[serde(skip)]
    as_of: model::recording::turn::AsOf,
    #[serde(skip)]
    preview: Option<std::sync::Arc<model::recording::preview::Preview>>,
    #[serde(skip)]
    disk_fault: model::DiskFault,
}

impl From<NodeV3> for NodeStatus {
    fn from(NodeV3(node, tab): NodeV3) -> Self {
        Self {
            on_device: tab.starts_with("device "),
            tab,
            removed: node.problem.contains("was removed"),
            ..with_code(node)
        }
    }
}

impl From<NodeV4> for NodeStatus {
    fn from(NodeV4(node, problem_code): NodeV4) -> Self {
        Self {
            problem_code,
            ..node.into()
        }
    }
}

/// Adds the error code of a lost disk. These versions of tabraft only stored its sentence.
fn with_code(mut node: NodeStatus) -> NodeStatus {
    let code = match &node.problem {
        problem if problem.contains("damaged") => Some(model::Code::Damaged),
        problem if problem.contains("forgotten") => Some(model::Code::Forgotten),
        _ => None,
    };
    node.problem_code = code;
    node
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lost_disk_is_known_by_its_sentence() {
        let lost = |problem: &str| {
            let mut node = NodeStatus::unknown(1);
            (node.state, node.problem) = (State::Failed, problem.to_owned());
            with_code(node).has_lost_its_disk()
        };
        assert!(lost("Node 1's disk is damaged: WAL record 7 is missing."));
        assert!(lost("It has forgotten its vote."));
        assert!(!lost("The browser's storage is full."));
    }
}
