//! The words with which the page shows the command of a log entry.
//!
//! They differ from the command's `Display`, which scripts get from `tabraft.readDisk` and which therefore stays as it is.

use crate::text::invisible;
use model::recording::command::{Command, Skipped, Write, expectation};
use model::worker::inside::Entry;

const RETRY: &str = "retry: ";

/// The words for a cell of the logs, in two parts. If the cell is too narrow, the first part is shortened first.
/// A key like `experiment/before` loses its beginning.
pub fn cell_text(command: &Command) -> (String, String) {
    match command {
        Command::Write {
            key,
            write,
            skipped,
            ..
        } => {
            let path_end = key.trim_end_matches('/').rfind('/');
            let key = match path_end.filter(|at| *at > 2) {
                Some(at) => format!("…{}", &key[at..]),
                None => key.clone(),
            };
            let (start, end) = write_text(&invisible::plain(&key), write, invisible::plain);
            (prefix(*skipped).to_owned() + &start, end)
        }
        Command::AddVoter(id) => ("node".to_owned(), format!(" {id} may vote")),
        Command::AddLearner(id) => ("add learner".to_owned(), format!(" {id}")),
        Command::Remove(id) => ("remove node".to_owned(), format!(" {id}")),
        Command::ChangeMembers => (String::new(), "change members".to_owned()),
        other => (String::new(), other.words(invisible::plain)),
    }
}

/// The words for a tooltip or a sentence. Unlike a cell, they spell out a compare-and-swap.
pub fn description(command: &Command) -> String {
    match command {
        Command::Write {
            key,
            write,
            skipped,
            ..
        } => {
            let words = match write {
                Write::Cas { expected, value } => {
                    let expected = expectation(expected.as_deref(), str::to_owned);
                    format!("set {key} to {value} if it is {expected}")
                }
                _ => joined(write_text(key, write, str::to_owned)),
            };
            prefix(*skipped).to_owned() + &words
        }
        Command::Text(text) => text.clone(),
        other => joined(cell_text(other)),
    }
}

/// The words for an entry that was read from a node's memory or from a disk. Such an entry has only the text for scripts,
/// which is kept if it could be read in two ways.
pub fn entry_text(entry: &Entry) -> String {
    let reworded = match (&entry.key, &entry.value) {
        (Some(_), Some(_)) => None,
        (Some(key), None) => {
            swap_in(&entry.text, key).map(|swap| joined(write_text(key, &swap, str::to_owned)))
        }
        (None, _) => match entry.text.strip_prefix("again: ") {
            Some(write) => Some(RETRY.to_owned() + write),
            None => member_change_in(&entry.text).map(|change| description(&change)),
        },
    };
    reworded.unwrap_or_else(|| entry.text.clone())
}

fn write_text(key: &str, write: &Write, show: fn(&str) -> String) -> (String, String) {
    match write {
        Write::Put(value) => (key.to_owned(), format!(" = {}", show(value))),
        Write::Delete => (String::new(), format!("delete {key}")),
        Write::Cas { expected, value } => {
            let expected = expectation(expected.as_deref(), show);
            (format!("{key}: {expected}"), format!(" → {}", show(value)))
        }
    }
}

fn prefix(skipped: Option<Skipped>) -> &'static str {
    match skipped {
        None => "",
        Some(Skipped::Retry) => RETRY,
        Some(Skipped::Late) => "ignored: ",
    }
}

fn joined((start, end): (String, String)) -> String {
    start + &end
}

/// Reads a text like "count = 3 if 2".
fn swap_in(text: &str, key: &str) -> Option<Write> {
    let values = text.strip_prefix(key)?.strip_prefix(" = ")?;
    let (value, expected) = values.split_once(" if ")?;
    (values.rfind(" if ") == Some(value.len())).then(|| Write::Cas {
        expected: Some(expected.to_owned()),
        value: value.to_owned(),
    })
}

/// Reads a text like "voter 4".
fn member_change_in(text: &str) -> Option<Command> {
    match text.split_once(' ')? {
        ("voter", id) => id.parse().ok().map(Command::AddVoter),
        ("learner", id) => id.parse().ok().map(Command::AddLearner),
        (id, "leaves") => id.parse().ok().map(Command::Remove),
        ("new", "members") => Some(Command::ChangeMembers),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(key: &str, write: Write, skipped: Option<Skipped>) -> Command {
        Command::Write {
            key: key.to_owned(),
            write,
            skipped,
        }
    }

    fn put(key: &str, value: &str) -> Command {
        write(key, Write::Put(value.to_owned()), None)
    }

    fn swap(key: &str, expected: Option<&str>, value: &str) -> Command {
        let swap = Write::Cas {
            expected: expected.map(str::to_owned),
            value: value.to_owned(),
        };
        write(key, swap, None)
    }

    fn read_from_disk(command: Command) -> String {
        entry_text(&Entry::from((5, 2, command)))
    }

    #[test]
    fn the_logs_and_the_disks_use_the_same_words() {
        let retry = write("a", Write::Delete, Some(Skipped::Retry));
        let late = write("a", Write::Delete, Some(Skipped::Late));
        for (command, wanted) in [
            (put("a", "1 if 2"), "a = 1 if 2"),
            (swap("count", Some("2"), "3"), "count: 2 → 3"),
            (swap("count", None, "1"), "count: absent → 1"),
            (swap("count", Some(""), "1"), "count: empty → 1"),
            (retry, "retry: delete a"),
            (late, "ignored: delete a"),
            (Command::AddVoter(4), "node 4 may vote"),
            (Command::AddLearner(4), "add learner 4"),
            (Command::Remove(5), "remove node 5"),
            (Command::ChangeMembers, "change members"),
            (Command::OpenSession, "new client"),
        ] {
            assert_eq!(joined(cell_text(&command)), wanted);
            assert_eq!(read_from_disk(command), wanted);
        }
    }

    #[test]
    fn an_ambiguous_swap_from_a_disk_keeps_its_text() {
        for command in [swap("a", Some("1"), "2 if 3"), swap("a", Some("1"), "2 if")] {
            assert_eq!(read_from_disk(command.clone()), command.to_string());
        }
    }

    #[test]
    fn a_description_spells_out_a_swap() {
        assert_eq!(
            description(&swap("config/x", Some("2"), "3")),
            "set config/x to 3 if it is 2"
        );
    }

    #[test]
    fn a_cell_leaves_out_the_path_of_a_key_and_shows_its_spaces() {
        for (command, start, end) in [
            (put("experiment/x", "a/b"), "…/x", " = a/b"),
            (put("a/b", ""), "a/b", " = "),
            (put("a ", " "), "a␣", " = ␣"),
            (put("if a = b/c", "1"), "…/c", " = 1"),
            (write(" a", Write::Delete, None), "", "delete ␣a"),
            (swap("config/x", Some("some/9"), "1"), "…/x: some/9", " → 1"),
        ] {
            assert_eq!(cell_text(&command), (start.to_owned(), end.to_owned()));
        }
    }
}
