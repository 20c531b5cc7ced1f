//! The prefixes of the keys that loads, speed tests and measurements write. All begin with `tabraft/`, which is reserved for
//! the page's own keys, so these activities never change or delete a visitor's key.

use tabraft::node::Node;

use crate::ApiError;

pub const RESERVED: &str = "tabraft/";
pub const LOAD: &str = "tabraft/load/";
/// The key that the faster rate of *Keep writing* writes.
pub const KEEP_WRITING: &str = "tabraft/load/keep-writing";
pub const BENCH: &str = "tabraft/bench/";
/// A measurement and a comparison with etcd delete their keys when they end.
pub const MEASURE: &str = "tabraft/measure/";
pub const BESIDE: &str = "tabraft/beside/";
/// How many other keys are looked for behind the test keys.
pub const OTHERS_MAX: usize = 24;

/// Fails with `BAD_ARGUMENT` for a key that a visitor must not write, because the page could overwrite or delete it.
pub fn check_unreserved(key: &str) -> Result<(), ApiError> {
    if key.starts_with(RESERVED) {
        return Err(ApiError::bad_argument(format!(
            "Keys that begin with “{RESERVED}” are reserved for loads and measurements, which overwrite and delete them. \
             Choose another key."
        )));
    }
    Ok(())
}

/// Whether a load or a speed test has left this key in the cluster.
pub fn is_test_key(key: &str) -> bool {
    key.starts_with(LOAD) || key.starts_with(BENCH)
}

/// Some of a node's other keys: the last written ones, and then the first by name.
pub fn others(node: &Node) -> Vec<String> {
    let store = node.store();
    let is_other = |(key, _): &(&String, _)| !is_test_key(key);
    // Going through 100,000 test keys would hold up the node. So this jumps over them: `0` is the character after `/`.
    let by_name = ["", "tabraft/bench0", "tabraft/load0"]
        .into_iter()
        .flat_map(|start| store.pairs_from(start).take_while(is_other));
    let newest = store.last_written_first().take(OTHERS_MAX).filter(is_other);
    let mut keys = Vec::new();
    for (key, _) in newest.chain(by_name) {
        if keys.len() == OTHERS_MAX {
            break;
        }
        if !keys.contains(key) {
            keys.push(key.clone());
        }
    }
    keys
}
