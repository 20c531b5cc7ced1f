//! Logs that people give a simulated cluster to begin with.
//!
//! `parse.rs` reads them, with `split.rs`, `line.rs` and `header.rs`.
//! `check.rs` refuses those that Raft can't produce, and `outlook.rs` says what may become of them.

mod check;
mod header;
mod line;
#[cfg(test)]
mod notations;
mod outlook;
mod parse;
mod split;
#[cfg(test)]
mod tests;

use std::fmt;
use std::str::FromStr;

pub use self::parse::Table;

/// For nodes 1, 2 and so on, the term of each entry. They have passed all checks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Logs(Vec<Vec<u64>>);

impl Logs {
    /// # Errors
    /// Sentences that name the rule that they break.
    pub fn new(terms: Vec<Vec<u64>>) -> Result<Self, String> {
        check::check(&terms)?;
        Ok(Self(terms))
    }

    pub fn terms(&self) -> &[Vec<u64>] {
        &self.0
    }
}

impl FromStr for Logs {
    /// Sentences that name the cause.
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        // Only the form pads logs, because it can show that. A link's question may refer to their indices.
        let table = Table::read(text)?;
        if table.omitted > 0 {
            return Err(check::lacks_first_entry(1));
        }
        Self::new(table.terms)
    }
}

/// As in the URL: `112-11`, or `1.1.12-1.1` if a term has two digits.
impl fmt::Display for Logs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let between = if self.0.iter().flatten().any(|term| *term > 9) {
            "."
        } else {
            ""
        };
        let log = |log: &Vec<u64>| Vec::from_iter(log.iter().map(u64::to_string)).join(between);
        f.write_str(&Vec::from_iter(self.0.iter().map(log)).join("-"))
    }
}

/// Of two logs, the one with the greater value is more up-to-date (Raft paper, section 5.4.1).
fn recency(log: &[u64]) -> (Option<u64>, usize) {
    (log.last().copied(), log.len())
}

/// How many entries two logs share at their beginning.
fn shared(one: &[u64], other: &[u64]) -> usize {
    one.iter().zip(other).take_while(|(a, b)| a == b).count()
}
