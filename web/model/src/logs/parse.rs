//! Reads logs as people type them: `112-11`, or a line for each node, such as `S1: [1, 1, 2]`.

use crate::message::shortened;
use crate::settings::NODES_MAX;

const TEXT_MAX: usize = 4_000;
const ENTRIES_MAX: usize = 40;
const TERM_MAX: u64 = 99;

pub fn parse(text: &str) -> Result<Vec<Vec<u64>>, String> {
    if text.len() > TEXT_MAX {
        return Err(format!(
            "The logs are too large: the limit is {TEXT_MAX} characters."
        ));
    }
    let text = text.trim();
    let has_lines = text.contains(['\n', '\r']);
    let between_nodes = if has_lines { "\n\r" } else { "-–—;/|]" };
    let rows = text
        .split(|sign| between_nodes.contains(sign))
        .filter(|row| !words(row).is_empty());
    let mut rows = Vec::from_iter(rows.map(|row| words(without_name(row))));
    // In `112 11`, each word is a log.
    if let [only] = &rows[..]
        && has_digits_joined(only)
        && only.iter().all(|word| word.starts_with('1'))
    {
        rows = only.iter().map(|word| vec![*word]).collect();
    }
    match rows.len() as u64 {
        0 => Err("There are no logs. Give the term of each entry, such as 112-112-11.".to_owned()),
        1..=NODES_MAX => (1..)
            .zip(rows)
            .map(|(node, words)| log(node, &words))
            .collect(),
        count => Err(format!(
            "There are {count} logs, but a cluster can begin with at most {NODES_MAX} nodes."
        )),
    }
}

/// Leaves out `S1:`, `(a)` or `leader`.
fn without_name(row: &str) -> &str {
    let row = row.trim_matches(is_separator);
    let marked = row.split_once([':', '=', ')']);
    let word = row
        .split_once(is_separator)
        .filter(|(name, _)| name.starts_with(char::is_alphabetic) && term(name).is_none());
    marked.or(word).map_or(row, |(_, rest)| rest)
}

fn is_separator(sign: char) -> bool {
    sign.is_whitespace() || ",.;|-[]()\"\u{feff}".contains(sign)
}

fn words(row: &str) -> Vec<&str> {
    row.split(is_separator)
        .filter(|word| !word.is_empty())
        .collect()
}

/// A log begins with a low term, so a first word of several digits is several entries.
fn has_digits_joined(words: &[&str]) -> bool {
    words
        .first()
        .is_some_and(|word| word.len() > 1 && word.starts_with(|sign: char| sign.is_ascii_digit()))
}

/// The page writes term 2 as `t2`.
fn term(word: &str) -> Option<u64> {
    word.trim_start_matches(['t', 'T']).parse().ok()
}

fn log(node: u64, words: &[&str]) -> Result<Vec<u64>, String> {
    let is_joined = has_digits_joined(words);
    let words = Vec::from_iter(
        words
            .iter()
            .flat_map(|word| word.split_inclusive(move |_| is_joined)),
    );
    if words.len() > ENTRIES_MAX {
        return Err(format!(
            "Node {node}'s log is too long: it has {} entries, and the limit is {ENTRIES_MAX}.",
            words.len()
        ));
    }
    let entry = |(index, word): (u64, &str)| match term(word) {
        Some(term @ 1..=TERM_MAX) => Ok(term),
        _ if word == "_" => Err(format!(
            "Node {node}'s log can't occur: it has a hole at index {index}. A follower only accepts an entry if it has the one before (section 5.3)."
        )),
        _ => Err(format!(
            "Node {node}'s log has “{}” at index {index}. That must be a term from 1 to {TERM_MAX}.",
            shortened(word, 12)
        )),
    };
    (1..).zip(words).map(entry).collect()
}
