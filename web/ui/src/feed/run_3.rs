//! Runs saved in version 3 of the format, in which a status had no error code yet.

use serde::Deserialize;

use model::{NodeStatus, Progress, Role, State};

pub const VERSION: u8 = 3;

/// A status in that version.
#[derive(Deserialize)]
pub struct Node(#[serde(with = "Fields")] NodeStatus);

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
    tab: String,
    #[serde(skip)]
    problem_code: String,
}

impl From<Node> for NodeStatus {
    fn from(node: Node) -> Self {
        with_code(node.0)
    }
}

/// Adds the error code of a lost disk. These versions of tabraft only stored its sentence.
pub fn with_code(mut node: NodeStatus) -> NodeStatus {
    let code = match &node.problem {
        problem if problem.contains("damaged") => "DAMAGED",
        problem if problem.contains("forgotten") => "FORGOTTEN",
        _ => "",
    };
    node.problem_code = code.to_owned();
    node
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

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
