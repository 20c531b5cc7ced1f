//! Says in what state nodes are.

use crate::text::node_names::subject;

/// "Node 1 has crashed", "Nodes 1 and 3 have crashed".
pub fn have_crashed(ids: &[u64]) -> String {
    let has = if ids.len() == 1 { "has" } else { "have" };
    format!("{} {has} crashed", subject(ids))
}

/// "Node 2 failed; see Nodes. Its data is intact". The last part is there so that no one gives up a
/// node that can come back.
pub fn have_failed(ids: &[u64]) -> String {
    let their = if ids.len() == 1 { "Its" } else { "Their" };
    format!("{} failed; see Nodes. {their} data is intact", subject(ids))
}

/// The same for nodes whose disks are unusable.
pub fn have_lost(ids: &[u64]) -> String {
    let their = if ids.len() == 1 { "its" } else { "their" };
    format!("{} lost {their} data; see Nodes", subject(ids))
}
