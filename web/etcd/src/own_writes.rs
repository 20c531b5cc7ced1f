//! Remembers what this client wrote, to recognize the values of other clients.

use std::collections::{BTreeSet, HashMap};

use model::{ApiError, Written};
use tabraft::check::journal::hash;

/// How many revisions are remembered, and how many keys that have writes with an unknown outcome.
/// Older ones count as written by others.
const OWN_MAX: usize = 20_000;

#[derive(Default)]
pub struct OwnWrites {
    revisions: BTreeSet<u64>,
    /// How many writes of a key have an unknown revision, or none yet, by the key's hash.
    unsure: HashMap<u64, u32>,
}

impl OwnWrites {
    pub fn begin(&mut self, key: &str) {
        if self.unsure.len() == OWN_MAX {
            self.unsure.clear();
        }
        *self.unsure.entry(hash(key)).or_default() += 1;
    }

    pub fn end(&mut self, key: &str, result: &Result<Written, ApiError>) {
        match result {
            Ok(written) if written.effect => {
                self.revisions.insert(written.index);
                if self.revisions.len() > OWN_MAX {
                    self.revisions.pop_first();
                }
            }
            Err(error) if !error.says_nothing_happened() => return,
            _ => {}
        }
        if let Some(count) = self.unsure.get_mut(&hash(key)) {
            *count -= 1;
            if *count == 0 {
                self.unsure.remove(&hash(key));
            }
        }
    }

    /// Whether a value certainly wasn't written by this client.
    pub fn is_foreign(&self, key: &str, revision: u64) -> bool {
        !self.revisions.contains(&revision) && !self.unsure.contains_key(&hash(key))
    }
}
