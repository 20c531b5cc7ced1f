//! Keeps a client's recent operations and checks whether they are linearizable. It works in small
//! steps and within fixed limits, so that it never slows down a page.
//!
//! The journal knows only one client, and only for a limited time. Its verdict must be right
//! anyway:
//!
//! - **A key may have any value before its first operation here.**
//! - **Old operations are forgotten at one moment for all keys.** Those that had returned by then
//!   are dropped. Those in progress then count as having an unknown outcome: if one took effect
//!   before that moment, it never does again, and if after, it does so after its invocation. If the
//!   full history had a valid order, the part after that moment is a valid order for the rest.
//! - **Keys that other clients write are left out.** Other clients announce the keys that they are
//!   about to write, as hashes ([`Journal::others_write`]). A contradiction is reported only if it is
//!   found again after [`SETTLED_US`], when all announcements have arrived.
//! - **A value that the journal has never seen proves no violation.** A client that ended before
//!   this one began may have left a write on its way. Such a value is reported as [`Unexplained`],
//!   and its key is left out from then on. An earlier value that returns is a violation.
//! - **Writes from before this client began may still be in the log, uncommitted.** Nobody may be
//!   left to announce them. They take effect before this client's first acknowledged write does, so
//!   a contradiction is reported only if it remains without the reads before that write.
//! - **etcd's other clients announce nothing.** There, a contradiction is reported only if the
//!   [`Revisions`] show that no other client had written by then.
//! - **A write with an unknown outcome is kept as long as there is room.** If it has to be dropped,
//!   its key is left out from then on.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet, VecDeque};
use std::fmt;

use bytes::Bytes;
use xxhash_rust::xxh3::xxh3_128;

use super::linear::{
    Call, Initial, Operation, Position, Return, Returned, Verdict, check, check_positions,
    fit_in_order,
};
use super::shared_keys::SharedKeys;
pub use super::shared_keys::hash;

/// Maximum number of operations kept.
pub const OPERATIONS_MAX: usize = 20_000;
/// Longer values are stored as a hash. In bytes.
pub const VALUE_BYTES_MAX: usize = 64;
/// How long to wait before a contradiction is checked again and reported, in microseconds.
pub const SETTLED_US: u64 = 1_500_000;
/// Maximum number of search steps for one check of a key.
const WORK_MAX: u64 = 200_000;

/// The current verdict.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Standing {
    /// Total number of operations checked.
    pub operations: u64,
    /// Operations that can't be checked, because others write their key or the search would take
    /// too long.
    pub left_out: u64,
    /// A contradiction. Once found, it is never removed.
    pub broken: Option<Broken>,
    /// The first value that no known client has written. Once found, it is never removed.
    pub unexplained: Option<Unexplained>,
}

impl Standing {
    /// `None` if there is no verdict, because nothing was checked or a value is unexplained.
    pub fn is_linearizable(&self) -> Option<bool> {
        if self.broken.is_some() {
            return Some(false);
        }
        (self.operations > 0 && self.unexplained.is_none()).then_some(true)
    }
}

/// A value that appeared although this client didn't write it, and no other client announced a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unexplained {
    pub key: String,
    pub value: Bytes,
}

impl fmt::Display for Unexplained {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(
            f,
            "key {:?} had the value {:?}, which no recorded operation wrote. It may come from a tab that was closed before \
             this one opened",
            self.key,
            String::from_utf8_lossy(&self.value)
        )
    }
}

/// A contradiction in the history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Broken {
    /// `None` if the answers contradict each other about the writes' positions in the log.
    pub key: Option<String>,
    pub reason: String,
}

impl fmt::Display for Broken {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match &self.key {
            Some(key) => write!(f, "key {key:?}: {}", self.reason),
            None => write!(f, "the log: {}", self.reason),
        }
    }
}

/// What a client knows about a store that gives each change the next revision.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Revisions {
    /// The highest revision in an answer to this client.
    pub seen: u64,
    /// From the client's first answer up to this revision, all changes were its own.
    pub own_up_to: u64,
}

/// A contradiction that isn't confirmed yet.
#[derive(Clone, Copy)]
struct Suspicion {
    /// When it was first found.
    since: u64,
    /// The highest revision that had been seen by then.
    revision: u64,
}

struct Noted {
    operation: Operation,
    counted: bool,
}

/// The recent operations of one client.
pub struct Journal {
    client: u64,
    room: usize,
    noted: BTreeMap<u64, Noted>,
    next: u64,
    /// The numbers of each key's operations, in order.
    keys: HashMap<String, VecDeque<u64>>,
    /// Keys with operations that have not been checked yet.
    news: BTreeSet<String>,
    /// Operations that had returned by this time are forgotten.
    forgotten_until: u64,
    shared: SharedKeys,
    suspicions: BTreeMap<String, Suspicion>,
    /// When the first write was acknowledged.
    first_write_at: u64,
    revisions: Revisions,
    standing: Standing,
}

impl Journal {
    /// Creates a journal for up to `room` operations.
    pub fn new(client: u64, room: usize) -> Self {
        Self {
            client,
            room,
            noted: BTreeMap::new(),
            next: 1,
            keys: HashMap::new(),
            news: BTreeSet::new(),
            forgotten_until: 0,
            shared: SharedKeys::default(),
            suspicions: BTreeMap::new(),
            first_write_at: u64::MAX,
            revisions: Revisions::default(),
            standing: Standing::default(),
        }
    }

    /// Forgets everything, except which numbers were given out.
    pub fn restart(&mut self) {
        *self = Self {
            next: self.next,
            ..Self::new(self.client, self.room)
        };
    }

    /// Adds a call that the client is about to make. Returns its number for [`Journal::returned`],
    /// or `None` if there is no room.
    pub fn invoked(&mut self, at: u64, key: &str, call: Call) -> Option<u64> {
        if self.noted.len() >= self.room {
            self.make_room();
        }
        if self.noted.len() >= self.room {
            // All operations are still in progress. The effect of this one won't be known here.
            self.shared.add(hash(key));
            self.standing.left_out += 1;
            return None;
        }
        let number = self.next;
        self.next += 1;
        let operation = Operation {
            client: self.client,
            key: key.to_owned(),
            call: short_call(call),
            invoked: at,
            returned: None,
        };
        self.keys
            .entry(key.to_owned())
            .or_default()
            .push_back(number);
        let noted = Noted {
            operation,
            counted: false,
        };
        self.noted.insert(number, noted);
        Some(number)
    }

    /// Adds the answer to a call. A call without an answer has an unknown outcome.
    pub fn returned(&mut self, number: u64, at: u64, answer: Return, position: Option<Position>) {
        let Some(noted) = self.noted.get_mut(&number) else {
            return;
        };
        let answer = match answer {
            Return::Value(value) => Return::Value(value.map(short)),
            written => {
                self.first_write_at = self.first_write_at.min(at);
                written
            }
        };
        noted.operation.returned = Some(Returned {
            at,
            answer,
            position,
        });
        self.news.insert(noted.operation.key.clone());
    }

    /// Removes a call that had no effect and never will.
    pub fn did_nothing(&mut self, number: u64) {
        self.forget(number);
    }

    /// Leaves out keys that other clients write. The hashes are those of [`hash`].
    pub fn others_write(&mut self, hashes: impl IntoIterator<Item = u64>) {
        for hash in hashes {
            self.shared.add(hash);
        }
    }

    /// Call this with each answer of a store that has revisions.
    pub fn set_revisions(&mut self, revisions: Revisions) {
        self.revisions = revisions;
    }

    /// The hashes of keys with writes that may still take effect.
    pub fn open_writes(&self) -> Vec<u64> {
        self.writes_since(u64::MAX)
    }

    /// The same, and those with writes that returned at this time or later.
    pub fn writes_since(&self, at: u64) -> Vec<u64> {
        let all = self.noted.values().map(|noted| &noted.operation);
        let recent = all.filter(|it| {
            let ended = it.returned.as_ref().is_some_and(|it| it.at < at);
            !ended && it.call != Call::Get
        });
        recent.map(|operation| hash(&operation.key)).collect()
    }

    /// The operations that are kept, in the order in which they were invoked.
    pub fn operations(&self) -> impl Iterator<Item = &Operation> {
        self.noted.values().map(|noted| &noted.operation)
    }

    /// The keys of these operations that other clients write too.
    pub fn shared_keys(&self) -> BTreeSet<&str> {
        let keys = self.operations().map(|it| &*it.key);
        keys.filter(|key| self.shared.has(hash(key))).collect()
    }

    pub fn standing(&self) -> &Standing {
        &self.standing
    }

    /// Whether there is anything to check.
    pub fn has_news(&self) -> bool {
        self.standing.broken.is_none() && (!self.news.is_empty() || !self.suspicions.is_empty())
    }

    /// Whether there is a contradiction that may still be explained by another client's writes.
    pub fn is_suspicious(&self) -> bool {
        self.standing.broken.is_none() && !self.suspicions.is_empty()
    }

    /// Checks keys with new operations, until `operations_max` operations are done or no such keys
    /// are left. `now` is in microseconds. Returns whether there is more to check right away.
    pub fn judge(&mut self, now: u64, operations_max: usize) -> bool {
        if self.standing.broken.is_some() {
            return false;
        }
        let mut through = 0;
        while through < operations_max
            && let Some(key) = self.news.pop_first()
        {
            through += self.judge_key(now, &key);
        }
        if !self.news.is_empty() {
            return true;
        }
        let is_settled = |_: &String, it: &mut Suspicion| now >= it.since + SETTLED_US;
        for (key, suspicion) in Vec::from_iter(self.suspicions.extract_if(.., is_settled)) {
            self.judge_again(&key, suspicion);
        }
        if self.standing.broken.is_none() {
            let positions = check_positions(self.operations());
            if let Err(reason) = positions {
                self.standing.broken = Some(Broken { key: None, reason });
            }
        }
        false
    }

    fn judge_key(&mut self, now: u64, key: &str) -> usize {
        if self.shared.has(hash(key)) {
            self.count(key, false);
            return 1;
        }
        if fit_in_order(self.answers(key), Initial::Unknown) {
            self.count(key, true);
            return self.keys.get(key).map_or(1, VecDeque::len);
        }
        let window = self.window(key);
        match check(&window, Initial::Unknown, WORK_MAX) {
            Verdict::Linearizable { .. } => self.count(key, true),
            Verdict::TooHard { .. } => self.count(key, false),
            Verdict::NotLinearizable { .. } => {
                let suspicion = Suspicion {
                    since: now,
                    revision: self.revisions.seen,
                };
                self.suspicions.entry(key.to_owned()).or_insert(suspicion);
            }
        }
        window.len().max(1)
    }

    /// Checks a suspicious key again, now that the announcements of other clients have arrived.
    fn judge_again(&mut self, key: &str, suspicion: Suspicion) {
        let is_alone =
            !self.shared.has(hash(key)) && suspicion.revision <= self.revisions.own_up_to;
        let mut window = self.window(key);
        // With revisions, it is known that no other client has written.
        let unknown = unknown_value(&window).filter(|_| suspicion.revision == 0);
        window.retain(|it| it.call != Call::Get || it.invoked >= self.first_write_at);
        if is_alone
            && let Verdict::NotLinearizable { key, reason, .. } =
                check(&window, Initial::Unknown, WORK_MAX)
        {
            let Some(value) = unknown else {
                let key = Some(key);
                self.standing.broken = Some(Broken { key, reason });
                return;
            };
            self.standing
                .unexplained
                .get_or_insert(Unexplained { key, value });
        }
        self.shared.add(hash(key));
        self.count(key, false);
    }

    /// The operations on a key, with their answers. The answers of those that were in progress when
    /// older ones were forgotten are left out.
    fn answers(&self, key: &str) -> impl Iterator<Item = (&Operation, Option<&Returned>)> {
        let numbers = self.keys.get(key).into_iter().flatten();
        let noted = numbers.filter_map(|number| self.noted.get(number));
        noted.map(|Noted { operation, .. }| {
            let is_kept = operation.invoked > self.forgotten_until;
            let returned = operation.returned.as_ref();
            (operation, returned.filter(|_| is_kept))
        })
    }

    fn window(&self, key: &str) -> Vec<Operation> {
        let answers = self.answers(key);
        answers
            .map(|(operation, returned)| Operation {
                returned: returned.cloned(),
                ..operation.clone()
            })
            .collect()
    }

    fn count(&mut self, key: &str, judged: bool) {
        for number in self.keys.get(key).into_iter().flatten() {
            if let Some(noted) = self.noted.get_mut(number)
                && noted.operation.returned.is_some()
                && !std::mem::replace(&mut noted.counted, true)
            {
                match judged {
                    true => self.standing.operations += 1,
                    false => self.standing.left_out += 1,
                }
            }
        }
    }

    /// Forgets the oldest quarter of the operations.
    fn make_room(&mut self) {
        let Some(noted) = self.noted.values().nth(self.room / 4) else {
            return;
        };
        let until = noted.operation.invoked;
        self.forgotten_until = until;
        let returned_by = |operation: &Operation| {
            let returned = operation.returned.as_ref();
            returned.is_some_and(|returned| returned.at <= until)
        };
        let gone = self.numbers(returned_by);
        for number in gone {
            self.forget(number);
        }
        if self.noted.len() <= self.room - self.room / 8 {
            return;
        }
        // Few of the oldest operations have returned. Drop the others too, and leave out their
        // keys.
        let oldest = self.numbers(|operation| operation.invoked <= until);
        for number in oldest {
            if let Some(noted) = self.noted.get(&number) {
                self.shared.add(hash(&noted.operation.key));
                self.standing.left_out += u64::from(!noted.counted);
            }
            self.forget(number);
        }
    }

    fn numbers(&self, which: impl Fn(&Operation) -> bool) -> Vec<u64> {
        let matching = self.noted.iter().filter(|(_, it)| which(&it.operation));
        matching.map(|(number, _)| *number).collect()
    }

    fn forget(&mut self, number: u64) {
        let Some(noted) = self.noted.remove(&number) else {
            return;
        };
        let key = noted.operation.key;
        if let Some(numbers) = self.keys.get_mut(&key)
            && let Ok(at) = numbers.binary_search(&number)
        {
            numbers.remove(at);
            if numbers.is_empty() {
                self.keys.remove(&key);
                self.news.remove(&key);
            }
        }
    }
}

/// A value that was found although these operations didn't write it, and the key didn't begin with it.
fn unknown_value(window: &[Operation]) -> Option<Bytes> {
    let written = window.iter().filter_map(|operation| match &operation.call {
        Call::Put { value } | Call::Cas { value, .. } => Some(value),
        Call::Delete | Call::Get => None,
    });
    let written: HashSet<&Bytes> = written.collect();
    let answered = window
        .iter()
        .filter_map(|operation| Some((operation, operation.returned.as_ref()?)));
    let first_write_at = answered
        .clone()
        .filter(|(_, returned)| {
            matches!(
                returned.answer,
                Return::Put | Return::Deleted { .. } | Return::Swapped(true)
            )
        })
        .map(|(_, returned)| returned.at)
        .min()
        .unwrap_or(u64::MAX);
    // When each operation began, and what it found. `None` is an absent key.
    let found =
        answered.filter_map(
            |(operation, returned)| match (&operation.call, &returned.answer) {
                (Call::Get, Return::Value(value))
                | (
                    Call::Cas {
                        expected: value, ..
                    },
                    Return::Swapped(true),
                ) => Some((operation.invoked, value.as_ref())),
                _ => None,
            },
        );
    let unwritten = found.filter(|(_, value)| value.is_none_or(|value| !written.contains(value)));
    let initial = unwritten
        .clone()
        .find(|(invoked, _)| *invoked <= first_write_at)
        .and_then(|(_, value)| value);
    let mut values = unwritten.filter_map(|(_, value)| value);
    values.find(|value| Some(*value) != initial).cloned()
}

fn short_call(call: Call) -> Call {
    match call {
        Call::Put { value } => Call::Put {
            value: short(value),
        },
        Call::Cas { expected, value } => Call::Cas {
            expected: expected.map(short),
            value: short(value),
        },
        other => other,
    }
}

/// Shortens a long value. Equal values stay equal, and different ones stay different.
fn short(value: Bytes) -> Bytes {
    if value.len() <= VALUE_BYTES_MAX {
        // The value may be a slice of a large message. Copying it lets the message be freed.
        return Bytes::copy_from_slice(&value);
    }
    // Every long put comes here, and formatting 128 bits takes longer than hashing.
    let digits = xxh3_128(&value)
        .to_be_bytes()
        .map(|byte| [byte >> 4, byte & 15].map(|digit| b"0123456789abcdef"[usize::from(digit)]));
    let length = value.len().to_string();
    [length.as_bytes(), b" bytes, xxh3 ", digits.as_flattened()]
        .concat()
        .into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_value_becomes_its_length_and_hash() {
        for length in VALUE_BYTES_MAX + 1..300 {
            let value = Bytes::from(vec![7; length]);
            let expected = format!("{length} bytes, xxh3 {:032x}", xxh3_128(&value));
            assert_eq!(short(value), expected);
        }
    }
}
