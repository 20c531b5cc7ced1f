//! All entries that leaders have sent. An entry determines the log before it (Log Matching), so one entry stands for a
//! whole log.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use super::runs::{Rpc, Run};
use crate::check::trace::log::{Entry, NO_COMMAND};
use crate::check::trace::read::rpc::{Kind, Position};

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
    pub differences: Vec<(Position, Rpc<'a>, Rpc<'a>)>,
}

/// The entries of a term.
struct Term<'a> {
    /// The lowest known index.
    first: i64,
    /// The term of the entry before that, and the call that says so.
    before: Option<(u64, Rpc<'a>)>,
}

impl<'a> Entries<'a> {
    pub fn of(run: &Run<'a>) -> Self {
        let mut entries = Self::default();
        let (mut seen, mut told) = (HashSet::new(), HashSet::new());
        for rpc in run.calls.iter().filter(|it| !it.is_stale) {
            // Programs don't always fill in a heartbeat.
            let Kind::Append(append) = &rpc.request.kind else {
                continue;
            };
            let (Some(mut before), Some(end), false) = (
                append.previous,
                append.end(),
                append.list.entries.is_empty(),
            ) else {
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
        let first = if before.term == position.term {
            before.index
        } else {
            position.index
        };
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
        self.terms.get(&term).map(|it| it.first)
    }

    /// The term at an index in the log that has the entry `end`.
    pub fn term_at(&self, end: Position, index: i64) -> Option<u64> {
        let mut end = Some(end).filter(|it| it.index >= index)?;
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
        let command = known.map_or(NO_COMMAND, |it| it.0);
        Entry {
            term: position.term,
            command,
        }
    }
}
