//! Reads logs as people type or paste them: `112-11`, a line for each node such as `S1: [1, 1, 2]`, or a table.
//! Each word becomes a name, an index or a term, or the text is refused. Raft's rules are not checked here.

use tabraft::text::shortened;

use super::header::take_header;
use super::line::{Line, NODE_WORDS, ROLE_WORDS, has_word, numbered};
use super::split::{self, is_blank, number, unwrapped};
use crate::api::status::NODES_MAX;

const TEXT_MAX: usize = 4_000;
const ENTRIES_MAX: usize = 40;
const TERM_MAX: u64 = 99;

/// Logs as they were understood, for nodes 1, 2 and so on. They may break Raft's rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table {
    /// What the text calls each node, if anything.
    pub names: Vec<String>,
    pub terms: Vec<Vec<u64>>,
    /// How many entries come before these, according to a line of indices.
    pub omitted: usize,
}

impl Table {
    /// # Errors
    /// Sentences that say what wasn't understood.
    pub fn read(text: &str) -> Result<Self, String> {
        if text.chars().count() > TEXT_MAX {
            return Err(format!(
                "The logs are too large: the limit is {TEXT_MAX} characters."
            ));
        }
        let text = split::plain(text);
        let mut lines = Vec::from_iter(split::lines(&text).into_iter().map(Line::new));
        let omitted = take_header(&mut lines)?;
        let count = lines.len();
        if count == 0 {
            return Err(
                "There are no logs. Give the term of each entry, such as 112-112-11.".to_owned(),
            );
        }
        if count as u64 > NODES_MAX {
            return Err(format!(
                "There are {count} logs, but a cluster can begin with at most {NODES_MAX} nodes."
            ));
        }
        order_by_name(&mut lines)?;
        let entries = terms_of_pairs(&lines, omitted)
            .unwrap_or_else(|| lines.iter().map(|line| entries(line, &lines)).collect());
        let terms = (1..)
            .zip(entries)
            .map(|(node, cells)| log(node, &cells, omitted));
        let table = Self {
            names: lines.iter().map(|line| line.name.to_owned()).collect(),
            terms: terms.collect::<Result<_, _>>()?,
            omitted,
        };
        // By Log Matching, logs that share an entry also share those before it. Of other logs, these are unknown.
        let agrees = |log: &Vec<u64>| !log.is_empty() && log.first() == table.terms[0].first();
        if omitted > 0 && !table.terms.iter().all(agrees) {
            return Err("Begin at index 1, or with an entry that all logs have.".to_owned());
        }
        for (node, log) in (1..).zip(&table.terms) {
            let length = table.padding() + log.len();
            if length > ENTRIES_MAX {
                return Err(format!(
                    "Node {node}'s log is too long: it needs {length} entries, and the limit is {ENTRIES_MAX}."
                ));
            }
        }
        Ok(table)
    }

    /// How many entries of term 1 each log needs in front, because a cluster begins with one at index 1.
    pub fn padding(&self) -> usize {
        let lacks_first = self.terms.iter().any(|log| log.first() != Some(&1));
        self.omitted.max(usize::from(lacks_first))
    }

    /// The logs with their [padding](Self::padding).
    pub fn padded(&self) -> Vec<Vec<u64>> {
        let padding = vec![1; self.padding()];
        self.terms
            .iter()
            .map(|log| [&padding[..], log].concat())
            .collect()
    }
}

/// Whether the first line is like `(a)` or `Q4:` above `S1: 1 1`, and so is no node with an empty log.
fn begins_with_heading(lines: &[Line]) -> bool {
    let initial = |line: &Line| line.name.bytes().next();
    matches!(lines, [first, second, third, ..] if first.log.is_empty()
        && numbered(second.name).is_some()
        && initial(second) == initial(third)
        && initial(first) != initial(second))
}

/// Puts `S3` in the third place. Refuses lines that may be no logs, such as `commit: 2` below `S1: 1 1`.
fn order_by_name(lines: &mut [Line]) -> Result<(), String> {
    let id = |line: &Line| numbered(line.name).map(|(id, _)| id);
    let is_node = |line: &Line| {
        let word = line.name.split(' ').next().unwrap_or_default();
        id(line).is_some()
            || word.matches(char::is_alphabetic).count() == 1
            || has_word(line.name, ROLE_WORDS)
            || has_word(line.name, NODE_WORDS)
    };
    let has_names = lines.iter().any(|line| !line.name.is_empty());
    let has_nodes = lines.iter().any(is_node);
    for (at, line) in lines.iter().enumerate() {
        let is_twin =
            |other: &Line| other.name == line.name || id(line).is_some() && id(other) == id(line);
        let is_prose = !is_node(line) && (has_nodes || line.name.is_empty() || line.log.is_empty());
        if has_names
            && (is_prose
                || at == 0 && begins_with_heading(lines)
                || lines[..at].iter().any(is_twin))
        {
            return Err(format!(
                "Whose log is “{}”? Give each line its own name, such as “S1:”.",
                shortened(line.text.trim(), 24)
            ));
        }
    }
    if lines.iter().all(|line| id(line).is_some()) {
        let first = u64::from(lines.iter().all(|line| id(line) != Some(0)));
        for (at, wanted) in (0..lines.len()).zip(first..) {
            let found = lines.iter().position(|line| id(line) == Some(wanted));
            lines.swap(
                at,
                found.ok_or_else(|| format!("Node {wanted}'s log is missing."))?,
            );
        }
    }
    Ok(())
}

/// The terms, if each entry is a term with its index: `2.3`, `(2, 3)` or `(3, 2)`.
fn terms_of_pairs<'a>(lines: &[Line<'a>], omitted: usize) -> Option<Vec<Vec<&'a str>>> {
    let is_pair = |cell: &&str| cell.contains([',', '.']);
    lines
        .iter()
        .flat_map(|line| &line.cells)
        .copied()
        .find(is_pair)?;
    [('.', false), (',', false), (',', true)]
        .into_iter()
        .find_map(|(separator, is_index_first)| {
            let term = |(wanted, cell): (u64, &&'a str)| {
                let (left, right) = cell.split_once(separator)?;
                let (index, term) = if is_index_first {
                    (left, right)
                } else {
                    (right, left)
                };
                (index.trim().parse() == Ok(wanted)).then_some(term.trim())
            };
            let log = |line: &Line<'a>| {
                // A single pair was split like two entries.
                let whole = [unwrapped(line.log)];
                let cells = if line.entries().iter().all(is_pair) {
                    line.entries()
                } else {
                    &whole
                };
                (omitted as u64 + 1..).zip(cells).map(term).collect()
            };
            lines.iter().map(log).collect()
        })
}

/// A cell for each entry. In `112` and `111 44 5`, each digit is one.
fn entries<'a>(line: &Line<'a>, all: &[Line]) -> Vec<&'a str> {
    let cells = line.entries();
    let is_joined = match line.cells[..] {
        [only] => {
            let is_term_in = |other: &Line| other.cells.len() > 1 && other.cells.contains(&only);
            only.starts_with(|sign: char| sign.is_ascii_digit())
                && only
                    .chars()
                    .all(|sign| sign.is_alphanumeric() || sign == '_')
                && (only.len() > 2 || !all.iter().any(is_term_in))
        }
        [] => false,
        [first, ..] => {
            first.starts_with('1')
                && first.len() > 2
                && line
                    .log
                    .chars()
                    .all(|sign| sign == ' ' || sign.is_ascii_digit())
        }
    };
    if !is_joined {
        return cells.to_vec();
    }
    let digits = cells
        .iter()
        .flat_map(|cell| cell.trim_end_matches('_').split_inclusive(|_| true));
    digits.collect()
}

fn log(node: u64, cells: &[&str], omitted: usize) -> Result<Vec<u64>, String> {
    let entry = |(index, cell): (usize, &&str)| match number(cell) {
        Some(term @ 1..=TERM_MAX) => Ok(term),
        _ if is_blank(cell) => Err(format!(
            "Node {node}'s log has a hole at index {index}. Only its end can be empty."
        )),
        _ => Err(format!(
            "Node {node}'s log has “{}” at index {index}. That must be a term from 1 to {TERM_MAX}.",
            shortened(cell, 12)
        )),
    };
    (omitted + 1..).zip(cells).map(entry).collect()
}
