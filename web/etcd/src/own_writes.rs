//! Remembers what this client wrote, to recognize the values of other clients.

use std::collections::{BTreeSet, HashMap};

use model::{ApiError, Written};
use tabraft::check::journal::{Revisions, hash};

/// How many revisions are remembered, and how many keys that have writes with an unknown outcome.
/// Older ones count as written by others.
const OWN_MAX: usize = 20_000;

#[derive(Default)]
pub struct OwnWrites {
    revisions: BTreeSet<u64>,
    /// How many writes of a key have an unknown revision, or none yet, by the key's hash.
    unsure: HashMap<u64, u32>,
    /// The lowest revision at which a read or a write of a key may have begun.
    first: Option<u64>,
    known: Revisions,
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
                self.on_revision(written.index.saturating_sub(1));
                self.on_revision(written.index);
                if self.revisions.len() > OWN_MAX {
                    self.revisions.pop_first();
                }
            }
            Ok(written) => self.on_revision(written.index),
            Err(error) if !error.says_nothing_happened() => return,
            Err(_) => {}
        }
        if let Some(count) = self.unsure.get_mut(&hash(key)) {
            *count -= 1;
            if *count == 0 {
                self.unsure.remove(&hash(key));
            }
        }
    }

    /// Takes the revision in the answer to a read or a write of a key.
    pub fn on_revision(&mut self, revision: u64) {
        // The first answers may arrive in any order.
        if self.first.is_none_or(|first| revision < first) {
            self.first = Some(revision);
            self.known.own_up_to = revision;
        }
        self.known.seen = self.known.seen.max(revision);
        while self.revisions.contains(&(self.known.own_up_to + 1)) {
            self.known.own_up_to += 1;
        }
    }

    pub fn known(&self) -> Revisions {
        self.known
    }

    /// Whether a value certainly wasn't written by this client.
    pub fn is_foreign(&self, key: &str, revision: u64) -> bool {
        !self.revisions.contains(&revision) && !self.unsure.contains_key(&hash(key))
    }
}

#[test]
fn a_missing_revision_is_not_taken_for_an_own_one() {
    let mut own = OwnWrites::default();
    let mut write = |index| {
        let (term, effect) = (1, true);
        own.begin("k");
        own.end(
            "k",
            &Ok(Written {
                index,
                term,
                effect,
            }),
        );
        (own.known().own_up_to, own.known().seen)
    };
    assert_eq!(
        [7, 5, 6, 9, 10].map(&mut write),
        [(7, 7), (5, 7), (7, 7), (7, 9), (7, 10)]
    );
}
