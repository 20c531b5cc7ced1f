//! The prefixes of the keys that loads, speed tests and measurements write. All begin with `tabraft/`, which is reserved for
//! the page's own keys, so these activities never change or delete a visitor's key.

use tabraft::node::Node;

pub const LOAD: &str = "tabraft/load/";
pub const BENCH: &str = "tabraft/bench/";
/// A measurement and a comparison with etcd delete their keys when they end.
pub const MEASURE: &str = "tabraft/measure/";
pub const BESIDE: &str = "tabraft/beside/";
/// How many other keys are looked for behind the test keys.
pub const OTHERS_MAX: usize = 24;

/// Whether a load or a speed test has left this key in the cluster.
pub fn is_test_key(key: &str) -> bool {
    key.starts_with(LOAD) || key.starts_with(BENCH)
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
