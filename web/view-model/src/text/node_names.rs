//! Names nodes. Most have only their id, but nodes of other programs' runs have names, or ids from
//! 0 on.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

/// The first id of a node with a name. No node of a cluster gets as far.
const NAMED: u64 = 1 << 48;
/// The most nodes of a run.
const NODES_MAX: u64 = 1 << 10;

thread_local! {
    static NAMES: RefCell<BTreeMap<u64, String>> = const { RefCell::new(BTreeMap::new()) };
    static RUNS: Cell<u64> = const { Cell::new(0) };
}

/// Begins the names of another run, and returns its first id. Runs never share ids, so a view never
/// shows an old name.
pub fn begin() -> u64 {
    RUNS.set(RUNS.get() + 1);
    NAMED + RUNS.get() * NODES_MAX
}

/// Names a node, and returns its id.
pub fn add(id: u64, name: &str) -> u64 {
    NAMES.with_borrow_mut(|all| all.insert(id, name.to_owned()));
    id
}

/// What people call a node.
pub fn name(id: u64) -> String {
    let named = (id >= NAMED).then(|| NAMES.with_borrow(|all| all.get(&id).cloned()));
    named.flatten().unwrap_or_else(|| id.to_string())
}

/// "node 1", "nodes 1 and 3", "nodes 1, 2 and 3".
pub fn nodes(ids: &[u64]) -> String {
    let words: Vec<String> = ids.iter().map(|id| name(*id)).collect();
    match words.as_slice() {
        [] => "no node".to_owned(),
        [one] => format!("node {one}"),
        [most @ .., last] => format!("nodes {} and {last}", most.join(", ")),
    }
}

/// The same at the beginning of a sentence.
pub fn subject(ids: &[u64]) -> String {
    let who = nodes(ids);
    format!("N{}", &who[1..])
}

/// "Node 1 is stopped", "Nodes 1 and 3 are stopped".
pub fn are(ids: &[u64], word: &str) -> String {
    let is = if ids.len() == 1 { "is" } else { "are" };
    format!("{} {is} {word}", subject(ids))
}

/// "Node 1 votes", "Nodes 1 and 3 vote".
pub fn with_verb(ids: &[u64], singular: &str, plural: &str) -> String {
    format!(
        "{} {}",
        subject(ids),
        if ids.len() == 1 { singular } else { plural }
    )
}
