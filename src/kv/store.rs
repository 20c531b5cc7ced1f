//! The key-value pairs, in key order, and how committed entries change them.

use std::collections::BTreeMap;
use std::ops::Bound;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::command::{Command, Op, Outcome, Refusal};
use super::last_written::LastWritten;
use super::no_effect::NoEffect;
use super::session::{Admission, Sessions, WriteState};
use crate::planted::{self, Bug};

/// The position of a command in the log, and its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Applied {
    pub index: u64,
    pub term: u64,
    pub outcome: Outcome,
}

/// The state machine. It is equal on all nodes that have applied the same index.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Store {
    pairs: BTreeMap<String, Bytes>,
    /// Total length of all keys and values.
    bytes: u64,
    sessions: Sessions,
    /// Sum of a hash of each pair. A write updates it at a cost that doesn't depend on the number
    /// of keys.
    pairs_digest: u64,
    /// Hash chain over all applied commands. It differs between nodes that applied different
    /// commands, or the same ones in a different order, even if their pairs are equal.
    history_digest: u64,
    last_written: LastWritten,
    no_effect: NoEffect,
}

/// The state machine as stored in a snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreImage {
    pairs: Vec<(String, Bytes)>,
    sessions: Sessions,
    pairs_digest: u64,
    history_digest: u64,
}

impl Store {
    /// Applies the command of a committed entry. Call it once for each entry, in log order.
    ///
    /// Bytes that are not a valid command are refused and change nothing, in the same way on every
    /// node.
    pub fn apply(&mut self, index: u64, term: u64, data: &[u8]) -> Applied {
        self.history_digest = xxh3_64_with_seed(data, self.history_digest ^ index);
        let applied = |outcome| Applied {
            index,
            term,
            outcome,
        };
        let result = match Command::decode(data) {
            None => applied(Refusal::Malformed.into()),
            Some(Command::Open) => {
                self.sessions.open(index);
                applied(Outcome::Opened)
            }
            Some(Command::Write {
                session: super::NO_SESSION,
                op,
                ..
            }) => applied(self.write(op)),
            Some(Command::Write {
                session,
                seq,
                answered_below,
                op,
            }) => match self.sessions.admit(session, seq, answered_below, index) {
                Admission::Refused(refusal) => applied(refusal.into()),
                Admission::Again(_) if planted::is(Bug::NoDeduplication) => applied(self.write(op)),
                Admission::Again(before) => before,
                Admission::New => {
                    let result = applied(self.write(op));
                    self.sessions.keep(session, seq, result);
                    result
                }
            },
        };
        // A retry has the index of its first attempt.
        let is_idle = result.index != index
            || matches!(
                result.outcome,
                Outcome::Swapped(false) | Outcome::Deleted { existed: false } | Outcome::Refused(_)
            );
        self.no_effect.note(index, !is_idle);
        result
    }

    /// Whether the entry at this index is known to have been a compare-and-swap that didn't match, a delete of a missing key, a
    /// retry, or a refused write.
    pub fn had_no_effect(&self, index: u64) -> bool {
        self.had_effect(index) == Some(false)
    }

    /// Whether the write in an applied entry had an effect. `None` if the store was restored from a later snapshot, or has since
    /// applied more than 1,024 entries without an effect.
    pub fn had_effect(&self, index: u64) -> Option<bool> {
        self.no_effect.has(index).map(|has_none| !has_none)
    }

    fn write(&mut self, op: Op) -> Outcome {
        if let Err(refusal) = op.check() {
            return refusal.into();
        }
        match op {
            Op::Put { key, value } => {
                self.last_written.add(&key);
                self.insert(key, value);
                Outcome::Put
            }
            Op::Delete { key } => {
                let removed = self.pairs.remove_entry(&key);
                if let Some((key, value)) = &removed {
                    self.bytes -= (key.len() + value.len()) as u64;
                    self.pairs_digest = self.pairs_digest.wrapping_sub(hash(key, value));
                }
                debug_assert!(!self.is_empty() || (self.bytes, self.pairs_digest) == (0, 0));
                Outcome::Deleted {
                    existed: removed.is_some(),
                }
            }
            Op::Cas {
                key,
                expected,
                value,
            } => {
                let swap = self.pairs.get(&key) == expected.as_ref();
                if swap {
                    self.last_written.add(&key);
                    self.insert(key, value);
                }
                Outcome::Swapped(swap)
            }
        }
    }

    fn insert(&mut self, key: String, value: Bytes) {
        let added = hash(&key, &value);
        self.bytes += value.len() as u64;
        let removed = match self.pairs.get_mut(&key) {
            Some(old) => {
                self.bytes -= old.len() as u64;
                let removed = hash(&key, old);
                *old = value;
                removed
            }
            None => {
                self.bytes += key.len() as u64;
                self.pairs.insert(key, value);
                0
            }
        };
        self.pairs_digest = self.pairs_digest.wrapping_add(added).wrapping_sub(removed);
    }

    /// Looks up write `seq` of a session in the session table.
    pub fn write_state(&self, session: u64, seq: u64) -> WriteState {
        self.sessions.write_state(session, seq)
    }

    pub fn get(&self, key: &str) -> Option<&Bytes> {
        self.pairs.get(key)
    }

    /// Returns up to `limit` pairs whose keys begin with `prefix`, in key order.
    pub fn scan(&self, prefix: &str, limit: usize) -> Vec<(String, Bytes)> {
        self.pairs_from(prefix)
            .take_while(|(key, _)| key.starts_with(prefix))
            .take(limit)
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect()
    }

    /// The pairs from the key `start` on, in key order.
    pub fn pairs_from(&self, start: &str) -> impl Iterator<Item = (&String, &Bytes)> + use<'_> {
        self.pairs
            .range::<str, _>((Bound::Included(start), Bound::Unbounded))
    }

    /// All pairs. The last few that were written since the store was restored come first, newest
    /// first. The others follow in key order.
    pub fn last_written_first(&self) -> impl Iterator<Item = (&String, &Bytes)> {
        let last = self.last_written.keys();
        let others = self.pairs.iter().filter(|(key, _)| !last.contains(key));
        last.iter()
            .filter_map(|key| self.pairs.get_key_value(key))
            .chain(others)
    }

    /// Number of keys.
    pub fn len(&self) -> usize {
        self.pairs.len()
    }

    pub fn is_empty(&self) -> bool {
        self.pairs.is_empty()
    }

    /// Total length of all keys and values, in bytes.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Hash of the pairs and of all commands that produced them. This covers the sessions, which
    /// depend on the same commands.
    pub fn digest(&self) -> u64 {
        self.pairs_digest ^ self.history_digest
    }

    pub fn image(&self) -> StoreImage {
        debug_assert_eq!(
            self.bytes,
            self.pairs
                .iter()
                .map(|(key, value)| (key.len() + value.len()) as u64)
                .sum::<u64>()
        );
        debug_assert_eq!(
            self.pairs_digest,
            self.pairs
                .iter()
                .map(|(key, value)| hash(key, value))
                .fold(0, u64::wrapping_add),
            "this image couldn't be restored"
        );
        StoreImage {
            pairs: self
                .pairs
                .iter()
                .map(|(key, value)| (key.clone(), value.clone()))
                .collect(),
            sessions: self.sessions.clone(),
            pairs_digest: self.pairs_digest,
            history_digest: self.history_digest,
        }
    }

    /// Returns a copy without sessions, for use in another cluster.
    pub fn without_sessions(&self) -> Self {
        Self {
            sessions: Sessions::default(),
            no_effect: NoEffect::default(),
            ..self.clone()
        }
    }

    /// Restores a state machine. Returns `None` if the pairs don't match the digest in the image.
    pub fn restore(image: StoreImage) -> Option<Self> {
        let mut store = Store {
            sessions: image.sessions,
            history_digest: image.history_digest,
            ..Store::default()
        };
        for (key, value) in image.pairs {
            store.insert(key, value);
        }
        (store.pairs_digest == image.pairs_digest).then_some(store)
    }
}

fn hash(key: &str, value: &[u8]) -> u64 {
    xxh3_64_with_seed(value, xxh3_64_with_seed(key.as_bytes(), key.len() as u64))
}

#[cfg(test)]
mod tests {
    use super::super::KEY_BYTES_MAX;
    use super::*;

    #[test]
    fn only_swaps_that_changed_nothing_had_no_effect() {
        let mut store = Store::default();
        store.apply(2, 1, &Command::Open.encode());
        // An unknown session, a success, its retry, and a swap that finds the key.
        for (index, (session, seq)) in (3..).zip([(9, 1), (2, 1), (2, 1), (2, 2)]) {
            let op = Op::Cas {
                key: "n".to_owned(),
                expected: None,
                value: "1".into(),
            };
            let command = Command::Write {
                session,
                seq,
                answered_below: 1,
                op,
            };
            store.apply(index, 1, &command.encode());
        }
        assert_eq!(
            Vec::from_iter((1..9).filter(|index| store.had_no_effect(*index))),
            [3, 5, 6]
        );
        assert_eq!(Store::restore(store.image()), Some(store));
    }

    #[test]
    fn an_effect_is_unknown_once_the_store_may_have_forgotten_it() {
        let mut log = Log::new();
        let delete = || Op::Delete {
            key: "a".to_owned(),
        };
        let (key, value) = ("a".to_owned(), "1".into());
        log.write(1, 1, Op::Put { key, value });
        log.write(2, 2, delete());
        log.write(3, 3, delete());
        let effects = |store: &Store| [4, 5].map(|index| store.had_effect(index));
        assert_eq!(effects(&log.store), [Some(true), Some(false)]);
        assert_eq!(
            effects(&Store::restore(log.store.image()).unwrap()),
            [None; 2]
        );
        (4..2_000).for_each(|seq| _ = log.write(seq, seq, delete()));
        assert_eq!(effects(&log.store), [None; 2]);
    }

    /// A store with one session, and the index of the next entry.
    struct Log {
        store: Store,
        index: u64,
        session: u64,
    }

    impl Log {
        fn new() -> Self {
            let mut log = Self {
                store: Store::default(),
                index: 1,
                session: 0,
            };
            log.session = log.commit(&Command::Open).index;
            log
        }

        fn commit(&mut self, command: &Command) -> Applied {
            self.index += 1;
            self.store.apply(self.index, 1, &command.encode())
        }

        fn write(&mut self, seq: u64, answered_below: u64, op: Op) -> Outcome {
            let session = self.session;
            let write = Command::Write {
                session,
                seq,
                answered_below,
                op,
            };
            self.commit(&write).outcome
        }
    }

    fn put(key: &str, value: &str) -> Op {
        let (key, value) = (key.to_owned(), Bytes::from(value.to_owned()));
        Op::Put { key, value }
    }

    fn cas(key: &str, expected: Option<&str>, value: &str) -> Op {
        let bytes = |text: &str| Bytes::from(text.to_owned());
        Op::Cas {
            key: key.to_owned(),
            expected: expected.map(bytes),
            value: bytes(value),
        }
    }

    #[test]
    fn the_size_is_that_of_all_pairs() {
        let mut log = Log::new();
        let delete = |key: &str| Op::Delete { key: key.into() };
        let ops = [
            put("a", "1234"),
            put("é", ""),
            cas("a", Some("1234"), "12345678"),
            cas("a", Some("other"), "1"),
            put("a", "12"),
            delete("é"),
            delete("é"),
        ];
        let sizes: Vec<u64> = (1..)
            .zip(ops)
            .map(|(seq, op)| {
                log.write(seq, 0, op);
                log.store.bytes()
            })
            .collect();
        assert_eq!(sizes, [5, 7, 11, 11, 5, 3, 3]);
        let restored = Store::restore(log.store.image());
        assert_eq!(restored.expect("the digest matches"), log.store);
    }

    #[test]
    fn only_a_write_with_an_effect_moves_its_key_to_the_front() {
        let mut log = Log::new();
        for (seq, key) in (1..).zip(["b", "a", "c", "d", "e", "f", "d"]) {
            log.write(seq, 1, put(key, "1"));
        }
        log.write(1, 1, put("b", "1"));
        log.write(8, 1, cas("a", None, "2"));
        log.write(9, 1, Op::Delete { key: "f".into() });
        let keys = log.store.last_written_first().map(|(key, _)| key.as_str());
        assert_eq!(String::from_iter(keys), "decab");
    }

    #[test]
    fn every_operation_says_what_it_did() {
        let mut log = Log::new();
        let key = || "a".to_owned();
        let cases = [
            (
                Op::Delete { key: key() },
                Outcome::Deleted { existed: false },
            ),
            (cas("a", Some("x"), "y"), Outcome::Swapped(false)),
            (cas("a", None, "x"), Outcome::Swapped(true)),
            (cas("a", None, "y"), Outcome::Swapped(false)),
            (cas("a", Some("x"), "y"), Outcome::Swapped(true)),
            (put("a", "z"), Outcome::Put),
            (
                Op::Delete { key: key() },
                Outcome::Deleted { existed: true },
            ),
            (put("", "z"), Refusal::KeyEmpty.into()),
        ];
        for ((op, outcome), seq) in cases.into_iter().zip(1..) {
            assert_eq!(log.write(seq, 1, op.clone()), outcome, "{op:?}");
        }
        assert!(log.store.is_empty());
        let long = "k".repeat(KEY_BYTES_MAX + 1);
        let bytes = long.len();
        let refused = Refusal::KeyTooLarge { bytes };
        assert_eq!(log.write(99, 1, put(&long, "")), refused.into());
    }

    #[test]
    fn a_retry_gets_the_first_answer_and_changes_nothing() {
        let mut log = Log::new();
        let first = log.write(1, 1, cas("a", None, "x"));
        log.write(2, 1, put("a", "y"));
        assert_eq!(log.write(1, 1, cas("a", None, "x")), first);
        assert_eq!(log.store.get("a"), Some(&Bytes::from("y")));
        // After the client has confirmed the answer, it is no longer stored.
        log.write(3, 3, put("b", ""));
        let again = log.write(1, 1, put("a", "z"));
        assert_eq!(again, Refusal::Answered.into());
        assert_eq!(log.store.get("a"), Some(&Bytes::from("y")));
    }

    #[test]
    fn a_session_keeps_a_limited_number_of_answers() {
        let mut log = Log::new();
        for seq in 1..=4_096 {
            assert_eq!(log.write(seq, 1, put("a", "")), Outcome::Put);
        }
        let next = 4_097;
        let refused = log.write(next, 1, put("a", "x"));
        assert_eq!(refused, Refusal::WindowFull.into());
        assert_eq!(log.write(next, 2, put("a", "x")), Outcome::Put);
    }

    #[test]
    fn the_longest_unused_session_is_dropped_first() {
        let mut log = Log::new();
        let idle = log.commit(&Command::Open).index;
        for _ in 2..1_024 {
            log.commit(&Command::Open);
        }
        assert_eq!(log.write(1, 1, put("a", "x")), Outcome::Put);
        log.commit(&Command::Open);
        assert_eq!(log.write(2, 1, put("a", "y")), Outcome::Put);
        log.session = idle;
        let expired = log.write(1, 1, put("a", "z"));
        assert_eq!(expired, Refusal::SessionExpired.into());
    }

    #[test]
    fn an_image_is_the_whole_state() {
        let mut log = Log::new();
        log.write(1, 1, put("a", "x"));
        let restored = Store::restore(log.store.image()).expect("its own image");
        assert_eq!(restored, log.store);
        let mut image = log.store.image();
        image.pairs[0].1 = Bytes::from("forged");
        assert_eq!(Store::restore(image), None);
    }

    #[test]
    fn the_digest_depends_on_the_history() {
        let mut one = Log::new();
        one.write(1, 1, put("a", "x"));
        let mut other = Log::new();
        other.write(1, 1, cas("a", None, "x"));
        assert_eq!(one.store.scan("", 9), other.store.scan("", 9));
        assert_ne!(one.store.digest(), other.store.digest());
    }

    #[test]
    fn invalid_commands_are_refused() {
        let mut store = Store::default();
        let applied = store.apply(2, 1, b"\xff\xff\xff");
        assert_eq!(applied.outcome, Refusal::Malformed.into());
    }
}
