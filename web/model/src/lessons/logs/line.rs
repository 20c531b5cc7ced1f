//! One line of typed logs: a name such as `S1:`, `(a)` or `2.`, and the cells after it.

use super::split::{begins_with_name, cells, is_blank, number, outside, unwrapped};

/// Beginnings of words, in lower case.
pub const NODE_WORDS: &str = "node server replica peer";
pub const INDEX_WORDS: &str = "ind idx logind slot entry pos #";
pub const ROLE_WORDS: &str = "lead follow cand";

pub struct Line<'a> {
    pub text: &'a str,
    /// Empty if it has none.
    pub name: &'a str,
    /// The text after the name.
    pub log: &'a str,
    pub cells: Vec<&'a str>,
}

impl<'a> Line<'a> {
    pub fn new(text: &'a str) -> Self {
        let inner = text.strip_prefix('|').unwrap_or(text);
        let inner = inner.trim_end_matches(['|', ',', ';', ' ']);
        let (name, log) = match inner.split_once("<-").or_else(|| inner.split_once('←')) {
            Some((indices, name)) if has_word(name, INDEX_WORDS) => (name, indices),
            _ => split_name(inner.trim_start(), text.starts_with('|')).unwrap_or(("", inner)),
        };
        let log = log.strip_suffix('.').unwrap_or(log);
        Self {
            text,
            name: name.trim(),
            log,
            cells: cells(log),
        }
    }

    /// Whether it could be a horizontal line of a table.
    pub fn is_rule(&self) -> bool {
        self.text.len() > 2
            && self.text.contains(['-', '=', '+'])
            && self.text.chars().all(|sign| "-=+|: ".contains(sign))
    }

    /// Without the blank cells at the end.
    pub fn entries(&self) -> &[&'a str] {
        let last = self.cells.iter().rposition(|cell| !is_blank(cell));
        &self.cells[..last.map_or(0, |last| last + 1)]
    }

    /// Makes the first cell the name.
    pub fn take_name(&mut self) {
        self.name = self.cells.remove(0);
        if let [log] = self.cells[..] {
            (self.log, self.cells) = (log, cells(log));
        }
    }
}

pub fn has_word(text: &str, beginnings: &str) -> bool {
    text.to_ascii_lowercase()
        .split([' ', '/', '_', '.'])
        .any(|word| {
            beginnings
                .split(' ')
                .any(|beginning| word.starts_with(beginning))
        })
}

/// The first number in a name, and what follows it. Remarks in brackets don't count.
pub fn numbered(name: &str) -> Option<(u64, String)> {
    let signs = outside(unwrapped(name)).map(|(_, sign)| sign);
    let from_number: String = signs.skip_while(|sign| !sign.is_ascii_digit()).collect();
    let rest = from_number.trim_start_matches(|sign: char| sign.is_ascii_digit());
    Some((number(from_number.strip_suffix(rest)?)?, rest.to_owned()))
}

/// A name must not swallow entries, as it would in `S1 1 2 x=3`.
fn is_name(text: &str) -> bool {
    let has_entries = |(_, rest): (u64, String)| {
        rest.contains(|sign: char| sign.is_ascii_digit())
            || rest.contains(char::is_alphabetic)
                && !has_word(&rest, "log")
                && !has_word(&rest, ROLE_WORDS)
    };
    !numbered(text).is_some_and(has_entries)
}

fn split_name(line: &str, is_in_table: bool) -> Option<(&str, &str)> {
    let has_letters =
        begins_with_name(line.trim_start_matches(['(', '[', '\''])) || line.starts_with('#');
    let first = |signs: &str| {
        outside(line)
            .find(|(_, sign)| signs.contains(*sign))
            .map(|(at, _)| at)
    };
    let marked = first(":=").filter(|at| has_letters || number(line[..*at].trim()).is_some());
    let column = first(if is_in_table { "|" } else { "\t" }).filter(|_| has_letters);
    let end = match [marked, column]
        .into_iter()
        .flatten()
        .find(|at| is_name(&line[..*at]))
    {
        Some(end) => end,
        None if has_letters => end_of_words(line),
        None => end_of_list_number(line)?,
    };
    let (name, log) = line.split_at(end);
    let log = log.trim_start_matches([':', '=', ' ']);
    Some((name, log.strip_prefix(['|', '\t', ',', ';']).unwrap_or(log)))
}

/// Where `S1`, `a)`, `Node 1` or `S1 (leader)` ends.
fn end_of_words(line: &str) -> usize {
    let end_of_word = |from: usize| {
        let rest = line[from..].trim_start_matches(' ');
        let length = if rest.starts_with(['(', '[']) {
            outside(rest).next().map(|(at, _)| at)
        } else {
            let end = rest.find(|sign: char| !sign.is_alphanumeric() && !"#_".contains(sign));
            end.map(|at| at + usize::from(rest[at..].starts_with([')', '.'])))
        };
        line.len() - rest.len() + length.unwrap_or(rest.len())
    };
    let mut end = end_of_word(0);
    loop {
        let (name, next) = (&line[..end], line[end..end_of_word(end)].trim());
        let lacks_id = has_word(name, NODE_WORDS) && name.chars().all(char::is_alphabetic);
        let is_remark = next.strip_prefix('(').is_some_and(begins_with_name);
        if next.is_empty() || !(lacks_id || is_remark || has_word(next, INDEX_WORDS)) {
            return end;
        }
        end = end_of_word(end);
    }
}

/// Where `1.`, `1)` or `(1)` ends.
fn end_of_list_number(line: &str) -> Option<usize> {
    let (word, rest) = line.split_once([' ', '\t']).unwrap_or((line, ""));
    let is_entry = word.starts_with('(') && (rest.is_empty() || rest.trim_start().starts_with('('));
    let digits = word.trim_start_matches('(').strip_suffix(['.', ')'])?;
    (digits.len() == 1 && number(digits).is_some() && !is_entry).then_some(word.len())
}
