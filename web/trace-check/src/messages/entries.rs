//! All entries that leaders have sent. An entry determines the log before it (Log Matching), so one entry stands for a
//! whole log.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use super::Checks;
use super::runs::{Rpc, Run};
use crate::finding::{Breach, Promise, Rule};
use crate::log::{Entry, NO_COMMAND};
use crate::read::rpc::Position;

/// How many terms of a log are searched for an index.
const TERMS_MAX: usize = 256;

#[derive(Default)]
pub struct Entries<'a> {
    /// By index and term: the command, and the first call with it.
    commands: HashMap<(i64, u64), (u64, Rpc<'a>)>,
    terms: HashMap<u64, Term<'a>>,
    /// The last entry that the leader of each term has sent or pointed to.
    ends: HashMap<u64, Position>,
    /// The first index and term with which two calls of each term disagree about the log.
    differences: Vec<(Position, Rpc<'a>, Rpc<'a>)>,
}

/// The entries of a term.
struct Term<'a> {
    /// The lowest known index.
    first: i64,
    /// The term of the entry before that, and the call that says so.
    before: Option<(u64, Rpc<'a>)>,
}

impl Checks<'_> {
    /// Log Matching: two requests have an entry with the same index and term, but another command or another term before it.
    /// A false alarm if a request is printed after its entries have changed in memory, so requests that are printed late don't count.
    pub(super) fn check_log_matching(&mut self) {
        for (Position { index, term }, one, other) in std::mem::take(&mut self.entries.differences)
        {
            let ((first, earlier), (second, line)) = (self.sender(&one), self.sender(&other));
            let senders = match first == second {
                true => format!("{first} has"),
                false => format!("{first} and {second} have"),
            };
            let rule = match first == second && one.request.term == other.request.term {
                true => Rule::LeaderSendsOneLog,
                false => Promise::LogMatching.into(),
            };
            let what = format!(
                "{senders} sent different logs up to index {index} of term {term} ({earlier} and {line})"
            );
            let breach = Breach::new(rule, other.sent.place, term);
            self.findings.add(breach.entry(self.run.index(index)), what);
        }
    }
}

impl<'a> Entries<'a> {
    pub fn of(run: &Run<'a>) -> Self {
        let mut entries = Self::default();
        let (mut seen, mut told) = (HashSet::new(), HashSet::new());
        for rpc in run.calls.iter().filter(|rpc| !rpc.is_stale) {
            // Programs don't always fill in a heartbeat.
            let Some(append) = rpc.append() else { continue };
            let Some((mut before, end)) = append.previous.zip(append.positions().next_back())
            else {
                continue;
            };
            let known = entries.ends.entry(rpc.request.term).or_insert(end);
            if end.index > known.index {
                *known = end;
            }
            if !seen.insert((Arc::as_ptr(&append.list), before.index, before.term)) {
                continue;
            }
            for (position, entry) in append.positions().zip(&append.list.entries) {
                let other = entries.add(*rpc, before, position, entry.command, run.base);
                if let Some(other) = other.filter(|_| told.insert(position.term)) {
                    entries.differences.push((position, other, *rpc));
                }
                before = position;
            }
        }
        entries
    }

    /// Returns an earlier call that contradicts this one.
    fn add(
        &mut self,
        rpc: Rpc<'a>,
        before: Position,
        position: Position,
        command: u64,
        base: i64,
    ) -> Option<Rpc<'a>> {
        let (known, other) = *self
            .commands
            .entry((position.index, position.term))
            .or_insert((command, rpc));
        let first = position.index - i64::from(before.term == position.term);
        // Some programs don't know the term of a snapshot's last entry, and write 0.
        let begins = before.term != position.term && (before.term > 0 || before.index <= base);
        let term = self.terms.entry(position.term).or_insert(Term {
            first,
            before: None,
        });
        let contradicted = match term.before {
            Some((parent, other)) => (first < term.first
                || begins && (first, before.term) != (term.first, parent))
                .then_some(other),
            None if first <= term.first => {
                *term = Term {
                    first,
                    before: begins.then_some((before.term, rpc)),
                };
                None
            }
            None => None,
        };
        (known != command).then_some(other).or(contradicted)
    }

    /// The index of a term's first entry, if one was sent.
    pub fn first_of(&self, term: u64) -> Option<i64> {
        self.terms.get(&term).map(|known| known.first)
    }

    /// The term at an index in the log that has the entry `end`.
    pub fn term_at(&self, end: Position, index: i64) -> Option<u64> {
        let mut end = Some(end).filter(|end| end.index >= index)?;
        for _ in 0..TERMS_MAX {
            let known = self.terms.get(&end.term);
            if index == end.index || known?.first <= index {
                return Some(end.term);
            }
            end = Position {
                index: known?.first - 1,
                term: known?.before?.0,
            };
        }
        None
    }

    /// The term at an index in the log of a term's leader.
    pub fn term_in(&self, term: u64, index: i64) -> Option<u64> {
        self.term_at(*self.ends.get(&term)?, index)
    }

    /// An entry. Its command may never have been sent.
    pub fn get(&self, position: Position) -> Entry {
        let known = self.commands.get(&(position.index, position.term));
        let command = known.map_or(NO_COMMAND, |&(command, _)| command);
        Entry {
            term: position.term,
            command,
        }
    }
}
