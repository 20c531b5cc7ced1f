//! Finds out which writes in a log have an effect. The state machine doesn't remember that.

use std::collections::{BTreeMap, BTreeSet};

use tabraft::kv::{Command, NO_SESSION, Op};
use tabraft::node::Node;

use crate::recording::command::Skipped;

/// How many entries and bytes are searched for an earlier attempt of a write.
const RETRY_ENTRIES: usize = 4_096;
const RETRY_BYTES: usize = 2 << 20;
/// The search ends after this many writes that were answered before this one was sent. Only their own late retries can
/// come after its first attempt.
const RETRY_ANSWERED: usize = 8;

/// How many entries [`newest_keys`] reads at most, and after how many bytes it stops.
const NEWEST_ENTRIES: usize = 128;
const NEWEST_BYTES: usize = 2 << 20;

pub fn skipped(node: &Node, index: u64) -> Option<Skipped> {
    first_skipped(commands_before(node, index, RETRY_BYTES).take(RETRY_ENTRIES))
}

/// The keys that the last applied entries have written, newest first and each once.
pub fn newest_keys(node: &Node) -> Vec<String> {
    let commands = commands_before(node, node.applied(), NEWEST_BYTES).take(NEWEST_ENTRIES);
    let commands = Vec::from_iter(commands.flatten());
    written_keys(&commands, |key| {
        node.store().get(key).map(|value| &value[..])
    })
}

/// The commands from an index back, until `bytes` have been read. `None` stands for an entry without one.
fn commands_before(node: &Node, index: u64, bytes: usize) -> impl Iterator<Item = Option<Command>> {
    let (log, mut read_bytes) = (node.log(), 0);
    (log.first()..=index).rev().map_while(move |index| {
        let entry = log.iter_from(index).next().filter(|_| read_bytes < bytes)?;
        read_bytes += entry.data.len();
        Some(Command::decode(&entry.data))
    })
}

/// A write's session, its number, and the first number that its client still waited for.
fn numbers(command: &Command) -> Option<(u64, u64, u64)> {
    match *command {
        Command::Write {
            session,
            seq,
            answered_below,
            ..
        } if session != NO_SESSION => Some((session, seq, answered_below)),
        _ => None,
    }
}

/// Whether the first command is skipped because of the others.
fn first_skipped(newest_first: impl Iterator<Item = Option<Command>>) -> Option<Skipped> {
    let mut writes = newest_first.map(|command| numbers(&command?));
    let (session, seq, answered_below) = writes.next()??;
    let (mut answered, mut is_late) = (0, false);
    for (_, other, awaited) in writes.flatten().filter(|write| write.0 == session) {
        if other == seq {
            return Some(Skipped::Retry);
        }
        is_late |= seq < awaited;
        answered += usize::from(other < answered_below);
        if answered == RETRY_ANSWERED {
            break;
        }
    }
    is_late.then_some(Skipped::Late)
}

/// The keys to which these commands have given their `current` values, newest first.
fn written_keys<'a>(
    newest_first: &[Command],
    current: impl Fn(&str) -> Option<&'a [u8]>,
) -> Vec<String> {
    let (mut seen, mut awaited) = (BTreeSet::new(), BTreeMap::new());
    let (mut values, mut keys) = (BTreeMap::new(), Vec::new());
    for command in newest_first.iter().rev() {
        let Command::Write { op, .. } = command else {
            continue;
        };
        if let Some((session, seq, answered_below)) = numbers(command) {
            let first = awaited.entry(session).or_insert(0);
            *first = answered_below.max(*first);
            if seq < *first || !seen.insert((session, seq)) {
                continue;
            }
        }
        let key = op.key();
        let (value, is_certain) = match (op, values.get(key)) {
            (Op::Cas { expected, .. }, Some(old)) if expected.as_deref() != *old => continue,
            (Op::Cas { value, .. }, old) => (Some(&value[..]), old.is_some()),
            (Op::Put { value, .. }, _) => (Some(&value[..]), true),
            (Op::Delete { .. }, _) => (None, true),
        };
        if is_certain {
            values.insert(key, value);
        }
        if current(key) == value {
            keys.retain(|other| *other != key);
            keys.push(key);
        }
    }
    keys.into_iter().rev().map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(session: u64, seq: u64, answered_below: u64, op: Op) -> Command {
        Command::Write {
            session,
            seq,
            answered_below,
            op,
        }
    }

    fn put(key: &str) -> Op {
        Op::Put {
            key: key.to_owned(),
            value: "1".into(),
        }
    }

    #[test]
    fn a_retry_is_found_among_many_writes_in_flight() {
        let skipped = |last| {
            let log = (1..=90).chain(20..50).map(|seq| (7, seq)).chain([last]);
            first_skipped(
                log.rev()
                    .map(|(session, seq)| Some(write(session, seq, 20, put("k")))),
            )
        };
        assert_eq!(
            [(7, 50), (7, 91), (8, 50)].map(skipped),
            [Some(Skipped::Retry), None, None]
        );
    }

    #[test]
    fn an_overtaken_write_is_late_only_if_its_client_has_given_up() {
        let skipped = |awaited| {
            let log = [write(7, 2, 2, put("a")), write(7, 3, awaited, put("b"))];
            first_skipped(log.into_iter().map(Some))
        };
        assert_eq!([2, 3].map(skipped), [None, Some(Skipped::Late)]);
    }

    #[test]
    fn a_write_without_an_effect_makes_no_key_the_newest() {
        let swap = |expected: &'static str| Op::Cas {
            key: "a".to_owned(),
            expected: Some(expected.into()),
            value: "1".into(),
        };
        for (last, keys) in [
            (write(7, 4, 2, swap("1")), ["a", "b"]),
            (write(7, 4, 2, swap("other")), ["b", "a"]),
            (write(7, 2, 2, put("a")), ["b", "a"]),
            (write(7, 1, 1, put("a")), ["b", "a"]),
        ] {
            let log = [last, write(7, 3, 2, put("b")), write(7, 2, 2, put("a"))];
            assert_eq!(written_keys(&log, |_| Some(b"1")), keys);
        }
    }
}
