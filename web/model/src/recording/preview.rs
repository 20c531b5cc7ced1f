//! A few pairs of a node's data, for its card on the map. Saved runs contain this type.

use serde::{Deserialize, Serialize};
use tabraft::kv::Store;

use crate::recording::command::{BRIEF_MAX, brief_key, brief_text};

pub const PAIRS_MAX: usize = 3;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Preview {
    /// The digest of the state that it shows, as in a status.
    pub digest: String,
    /// The number of all keys.
    pub keys: u64,
    /// Shortened keys and values, the last written first.
    pub pairs: Vec<(String, String)>,
}

impl Preview {
    pub fn new(store: &Store) -> Self {
        let pairs = store.last_written_first().take(PAIRS_MAX);
        Self {
            digest: format!("{:016x}", store.digest()),
            keys: store.len() as u64,
            pairs: pairs
                .map(|(key, value)| (brief_key(key), brief_text(value)))
                .collect(),
        }
    }

    /// Files and other tabs may contain anything.
    pub fn is_within_limits(&self) -> bool {
        let is_brief = |text: &str| text.chars().count() <= BRIEF_MAX + 1;
        is_brief(&self.digest)
            && self.pairs.len() as u64 == self.keys.min(PAIRS_MAX as u64)
            && self
                .pairs
                .iter()
                .all(|(key, value)| is_brief(key) && is_brief(value))
    }
}
