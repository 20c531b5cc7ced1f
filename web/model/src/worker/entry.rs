//! Describes one entry of a node's log for the page.

use tabraft::kv::{NO_SESSION, Op};
use tabraft::node::Node;
use tabraft::node::capacity::is_placeholder;
use tabraft::node::entry::{Content, Slot};
use tabraft::wire::MemberChange;

use crate::EntryAt;
use crate::outcome::is_give_up;
use crate::recording::command::{
    Command, CommandAt, Skipped, Write, brief_key, brief_text, expectation,
};
use crate::worker::effect::skipped;
use crate::worker::steps::Steps;

/// The most characters of a key or value to show. A value can have a million.
const TOLD_MAX: usize = 120;
/// The most cells of a log that are asked for at once.
const COMMANDS_MAX: usize = 32;

pub fn told(node: &Node, steps: &Steps, index: u64) -> EntryAt {
    let slot = node.slot(index);
    let (key, value) = written(&slot);
    let skipped = key.as_ref().and_then(|_| skipped(node, index));
    let (kind, term, bytes, mut text) = words(slot);
    if skipped == Some(Skipped::Late) {
        text += ". It has no effect: its client had stopped waiting and sent a later write";
    } else if kind == "cas" && skipped.is_none() && node.store().had_no_effect(index) {
        text += ". It has changed nothing";
    }
    EntryAt {
        node: node.id(),
        kind: kind.to_owned(),
        term,
        bytes,
        text,
        key,
        value,
        ignored: skipped.is_some(),
        steps: steps.of(node.id(), index),
        earlier: steps.earlier(index),
    }
}

/// The commands of some entries, as far as the log has them.
pub fn commands(node: &Node, first: u64, last: u64) -> Vec<CommandAt> {
    let command = |index| match node.slot(index) {
        Slot::Entry { term, content, .. } => {
            let command = match brief(&content, skipped(node, index)) {
                Command::Write {
                    key,
                    write: Write::Cas { expected, value },
                    skipped: None,
                } if node.store().had_no_effect(index) => {
                    let expected = expectation(expected.as_deref(), str::to_owned);
                    Command::Text(format!("no change: {key}: {expected} → {value}"))
                }
                other => other,
            };
            Some((index, term, command))
        }
        _ => None,
    };
    (first..=last)
        .take(COMMANDS_MAX)
        .filter_map(command)
        .collect()
}

/// A command for a cell of the logs.
pub(crate) fn brief(content: &Content, skipped: Option<Skipped>) -> Command {
    match content {
        Content::Empty => Command::NoOp,
        Content::Open => Command::OpenSession,
        Content::Write { session, seq, op } if is_give_up(*session, *seq) => {
            Command::Text(format!("cancel write: {}", brief_key(op.key())))
        }
        Content::Write { op, .. } if is_placeholder(op) => {
            Command::Text("refused: cluster full".to_owned())
        }
        Content::Write { op, .. } => Command::Write {
            key: brief_key(op.key()),
            write: match op {
                Op::Put { value, .. } => Write::Put(brief_text(value)),
                Op::Delete { .. } => Write::Delete,
                Op::Cas {
                    expected, value, ..
                } => Write::Cas {
                    expected: expected.as_deref().map(brief_text),
                    value: brief_text(value),
                },
            },
            skipped,
        },
        Content::Membership(changes) => match changes[..] {
            [MemberChange::AddVoter(id)] => Command::AddVoter(id),
            [MemberChange::AddLearner(id)] => Command::AddLearner(id),
            [MemberChange::Remove(id)] => Command::Remove(id),
            _ => Command::ChangeMembers,
        },
        Content::Unknown => Command::Unknown,
    }
}

/// The whole key and the shortened value that an entry writes.
fn written(slot: &Slot) -> (Option<String>, Option<String>) {
    let Slot::Entry {
        content: Content::Write { session, seq, op },
        ..
    } = slot
    else {
        return (None, None);
    };
    if is_give_up(*session, *seq) || is_placeholder(op) {
        return (None, None);
    }
    let value = match op {
        Op::Put { value, .. } | Op::Cas { value, .. } => Some(beginning(value).0),
        Op::Delete { .. } => None,
    };
    (Some(op.key().to_owned()), value)
}

/// Returns kind, term, bytes and text.
fn words(slot: Slot) -> (&'static str, u64, u64, String) {
    match slot {
        Slot::Compacted { snapshot } => {
            let text = format!("compacted: the snapshot at {snapshot} includes it");
            ("compacted", 0, 0, text)
        }
        Slot::Beyond { last: 0 } => ("none", 0, 0, "an empty log".to_owned()),
        Slot::Beyond { last } => ("none", 0, 0, format!("the log ends at {last}")),
        Slot::Entry {
            term,
            bytes,
            content,
        } => {
            let (kind, text) = asks(&content);
            (kind, term, bytes, text)
        }
    }
}

fn asks(content: &Content) -> (&'static str, String) {
    match content {
        Content::Empty => (
            "empty",
            "an empty entry, a no-op. Each new leader begins its term with one".to_owned(),
        ),
        Content::Open => (
            "session",
            "opens a client's session, whose number is this index".to_owned(),
        ),
        Content::Write { op, .. } if is_placeholder(op) => (
            "session",
            "stands for a write that the leader refused, because the cluster was full. This entry changes no data".to_owned(),
        ),
        Content::Write {
            session: NO_SESSION,
            op,
            ..
        } => (op.name(), op.description(quoted)),
        Content::Write { session, seq, op } if is_give_up(*session, *seq) => (
            "session",
            format!(
                "the client of session {session} no longer waits for its write to {}. The nodes ignore any later copy of that \
                 write. This entry changes no data",
                quoted(op.key().as_bytes())
            ),
        ),
        Content::Write { session, seq, op } => {
            let text = op.description(quoted);
            (op.name(), format!("{text}, write {seq} of session {session}"))
        }
        Content::Membership(changes) => {
            let text = match changes.as_slice() {
                [] => "leaves the joint configuration".to_owned(),
                some => some.iter().map(change).collect::<Vec<_>>().join(", "),
            };
            ("membership", text)
        }
        Content::Unknown => ("unknown", "bytes that this version cannot read".to_owned()),
    }
}

fn change(change: &MemberChange) -> String {
    match change {
        MemberChange::AddVoter(id) => format!("node {id} becomes a voter"),
        MemberChange::AddLearner(id) => format!("node {id} becomes a learner"),
        MemberChange::Remove(id) => format!("node {id} leaves"),
    }
}

/// Puts a text in quotation marks, and shortens it if it is long.
fn quoted(bytes: &[u8]) -> String {
    match beginning(bytes) {
        (text, true) => format!("“{text}” ({} bytes)", bytes.len()),
        (text, false) => format!("“{text}”"),
    }
}

/// A text of at most [`TOLD_MAX`] characters and an ellipsis, and whether it was cut.
pub(crate) fn beginning(bytes: &[u8]) -> (String, bool) {
    // A character has at most four bytes.
    let text = String::from_utf8_lossy(&bytes[..bytes.len().min(4 * TOLD_MAX + 4)]);
    match text.char_indices().nth(TOLD_MAX) {
        Some((end, _)) => (format!("{}…", &text[..end]), true),
        None => (text.into_owned(), false),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_entry_has_words() {
        let write = |op| Content::Write {
            session: 5,
            seq: 3,
            op,
        };
        let key = || "a".to_owned();
        let put = Op::Put {
            key: key(),
            value: "1".into(),
        };
        let cas = |expected: Option<&'static str>| Op::Cas {
            key: key(),
            expected: expected.map(Into::into),
            value: "2".into(),
        };
        let changes = vec![MemberChange::AddVoter(4), MemberChange::Remove(1)];
        for (content, kind, text) in [
            (write(put), "put", "put “a” = “1”, write 3 of session 5"),
            (
                write(Op::Delete { key: key() }),
                "delete",
                "delete “a”, write 3 of session 5",
            ),
            (
                write(cas(None)),
                "cas",
                "put “a” = “2” if the key doesn't exist, write 3 of session 5",
            ),
            (
                write(cas(Some("1"))),
                "cas",
                "put “a” = “2” if it is “1”, write 3 of session 5",
            ),
            (
                Content::Membership(changes),
                "membership",
                "node 4 becomes a voter, node 1 leaves",
            ),
        ] {
            assert_eq!(asks(&content), (kind, text.to_owned()));
        }
        let (kind, term, _, text) = words(Slot::Compacted { snapshot: 9 });
        assert_eq!((kind, term), ("compacted", 0));
        assert_eq!(text, "compacted: the snapshot at 9 includes it");
    }

    #[test]
    fn a_refusal_of_a_full_cluster_is_not_shown_as_a_delete() {
        let content = Content::Write {
            session: 5,
            seq: 3,
            op: Op::Delete { key: String::new() },
        };
        assert!(asks(&content).1.contains("the cluster was full"));
        assert!(matches!(brief(&content, None), Command::Text(text) if text.contains("full")));
    }

    #[test]
    fn a_long_key_is_shortened_only_in_the_text() {
        let long = "k".repeat(1_000);
        let slot = Slot::Entry {
            term: 1,
            bytes: 0,
            content: Content::Write {
                session: 5,
                seq: 3,
                op: Op::Delete { key: long.clone() },
            },
        };
        assert_eq!(written(&slot), (Some(long.clone()), None));
        assert!(!words(slot).3.contains(&long));
        assert_eq!(written(&Slot::Beyond { last: 4 }), (None, None));
    }

    #[test]
    fn a_long_value_is_cut_between_characters() {
        let long = "ü".repeat(1_000);
        let wanted = format!("“{}…” (2000 bytes)", "ü".repeat(TOLD_MAX));
        assert_eq!(quoted(long.as_bytes()), wanted);
        let just = "ü".repeat(TOLD_MAX);
        assert_eq!(quoted(just.as_bytes()), format!("“{just}”"));
        assert_eq!(quoted(&[0xff]), "“\u{fffd}”");
    }
}
