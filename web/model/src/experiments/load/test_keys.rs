//! The keys that loads and speed tests leave in the cluster.

use tabraft::node::Node;

/// Each is followed by a number.
pub const LOAD: &str = "load/";
pub const BENCH: &str = "bench/";
/// How many other keys are looked for behind them.
pub const OTHERS_MAX: usize = 24;

pub fn is_test_key(key: &str) -> bool {
    let number = key.strip_prefix(LOAD).or(key.strip_prefix(BENCH));
    number.is_some_and(|number| {
        !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit())
    })
}

/// Some of a node's other keys. A scan has no way to skip the test keys.
pub fn others(node: &Node) -> Vec<String> {
    node.store()
        .last_written_first()
        .map(|(key, _)| key)
        .filter(|key| !is_test_key(key))
        .take(OTHERS_MAX)
        .cloned()
        .collect()
}
