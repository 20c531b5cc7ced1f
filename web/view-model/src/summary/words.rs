//! Says in what state nodes are.

use crate::text::node_names::{are, nodes, subject};
use std::collections::BTreeSet;

/// "Node 1 has crashed", "Nodes 1 and 3 have crashed".
pub fn have_crashed(ids: &[u64]) -> String {
    let has = if ids.len() == 1 { "has" } else { "have" };
    format!("{} {has} crashed", subject(ids))
}

/// "Node 1's tab was closed, reloaded or left". A new tab may have its name by now.
pub fn were_closed(ids: &[u64]) -> String {
    match ids {
        [id] => format!("Node {id}'s tab was closed, reloaded or left"),
        _ => format!(
            "{} ended when a tab was closed, reloaded or left",
            subject(ids)
        ),
    }
}

/// "Node 2 is in tab B, which does not answer". A tab that has never answered has no name here.
pub fn are_asleep(tabs: BTreeSet<&str>, ids: &[u64]) -> String {
    let names: Vec<&str> = tabs.into_iter().collect();
    match names[..] {
        [""] if ids.len() == 1 => are(ids, "in a tab that does not answer"),
        [] | ["", ..] => format!("No tab answers for {}", nodes(ids)),
        [name] => are(ids, &format!("in tab {name}, which does not answer")),
        [ref others @ .., last] => {
            let others = others.join(", ");
            are(
                ids,
                &format!("in tabs {others} and {last}, which do not answer"),
            )
        }
    }
}

/// "Node 2 failed; see Tools. That did no harm to its data". The last part is there so that no one gives up a
/// node that can come back. Whether something else has damaged the data shows only at its next start.
pub fn have_failed(ids: &[u64]) -> String {
    let (who, their) = (subject(ids), if ids.len() == 1 { "its" } else { "their" });
    format!("{who} failed; see Tools. That did no harm to {their} data")
}

/// The same for nodes whose disks are unusable.
pub fn have_lost(ids: &[u64]) -> String {
    let their = if ids.len() == 1 { "its" } else { "their" };
    format!("{} lost {their} data; see Tools", subject(ids))
}
