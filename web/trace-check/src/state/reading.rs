//! The ordinary ways to read what nodes print about themselves. A [`Survey`] of the lines rules most of them out.

use std::collections::HashMap;

use crate::node::{Role, Vote};
use crate::read::report::Report;

/// From this many lists with indices on, it shows whether they are whole logs.
const LISTS_MIN: u64 = 20;

/// One meaning for everything that lines leave open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Reading {
    pub roles: Roles,
    /// What turns an index of the program into one that begins at 1.
    pub shift: i64,
    /// Whether the indices in entries begin at 0. The commit index may still be a count.
    pub entries_from_0: bool,
    pub layout: Layout,
    /// Whether lines are printed in the middle of a step: with a new term but the role or vote of the old one, or with
    /// a log that is trimmed before the snapshot has its index.
    pub has_half_steps: bool,
    /// Whether nodes go on printing after they were killed.
    pub killed_print: bool,
    /// Whether lists go on after the log's end, with entries that it has deleted.
    pub has_unused_rest: bool,
}

/// The roles that numbers stand for. Other numbers are candidates.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Roles {
    pub follower: Option<u8>,
    pub leader: Option<u8>,
}

/// Where in the log a list belongs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Layout {
    /// Entries have indices, and a list has only the new ones.
    Changes,
    /// Entries have indices, and a list is the whole log.
    Whole,
    /// A list begins after `lastIncludedIndex`.
    AfterSnapshot,
    /// A list begins with the entry at `lastIncludedIndex`.
    KeepsLast,
    /// Nothing says where a list begins, but it continues the one before.
    #[default]
    Continues,
    /// Nothing says where a list begins, so logs are unknown from the first snapshot on.
    Unknown,
}

impl Roles {
    pub fn of(self, report: &Report) -> Option<Role> {
        report.role.or_else(|| {
            Some(match Some(report.role_number?) {
                it if it == self.follower => Role::Follower,
                it if it == self.leader => Role::Leader,
                _ => Role::Candidate,
            })
        })
    }
}

impl Reading {
    /// Converts an index of the program to one that begins at 1. 0 if there is none.
    pub fn index(self, written: i64) -> u64 {
        u64::try_from(written + self.shift).unwrap_or(0)
    }

    /// An index as the program counts.
    pub fn shown(self, index: u64) -> i64 {
        i64::try_from(index).unwrap_or(i64::MAX / 2) - self.shift
    }
}

/// What the lines show about the program's habits.
#[derive(Debug, Default)]
pub struct Survey {
    numbers: [Number; 16],
    latest: HashMap<String, Latest>,
    /// Whether a list begins with an entry of term 0, which only holds a place.
    has_dummy: bool,
    /// Whether a commit index is -1.
    has_minus_one: bool,
    /// Whether an entry that isn't a dummy has index 0.
    has_index_0: bool,
    /// Signs for and against a dummy at index 1.
    begins_at_1: bool,
    commits_1: bool,
    has_before: bool,
    has_other_indices: bool,
    /// How many lists have indices, and how many of them begin like the one before.
    indexed: u64,
    overlapping: u64,
    /// Whether there are steps of several parts: new terms or snapshots.
    has_half_step: bool,
    has_instances: bool,
    /// How many lines have a term and a role, less those that don't.
    complete: i64,
    /// Whether the terms in a list decrease.
    has_disorder: bool,
    /// Whether `lastApplied` is the next entry to apply, as it is ahead before anything has happened.
    pub applied_is_ahead: bool,
}

/// What was seen with a role's number.
#[derive(Clone, Copy, Debug, Default)]
struct Number {
    lines: u64,
    /// Lines in term 0, or with a vote for somebody else.
    follows: u64,
    /// How often it came after each other number, within a term.
    after: [u64; 16],
    /// How often a node that voted for itself had an entry of its term.
    appends: u64,
}

#[derive(Clone, Copy, Debug, Default)]
struct Latest {
    term: Option<u64>,
    number: Option<u8>,
    commit: Option<i64>,
    applied: Option<i64>,
    first: Option<i64>,
}

impl Survey {
    pub fn look(&mut self, report: &Report) {
        let before = self.latest.get(report.name()).copied().unwrap_or_default();
        let list = report.log.as_deref();
        let entries = list.map_or(&[][..], |list| &list.entries);
        let is_in_same_term = report.term.is_none() || report.term == before.term;
        if let Some(number) = report.role_number {
            let seen = &mut self.numbers[usize::from(number)];
            let votes_for_other =
                matches!(&report.vote, Some(Vote::Node(it)) if it != report.name());
            let follows = report.term == Some(0) || votes_for_other;
            let may_lead = !follows && report.vote != Some(Vote::Nobody);
            seen.lines += 1;
            seen.follows += u64::from(follows);
            seen.appends += u64::from(
                may_lead
                    && entries
                        .last()
                        .is_some_and(|entry| Some(entry.term) == report.term),
            );
            if let Some(other) = before
                .number
                .filter(|old| is_in_same_term && *old != number)
            {
                seen.after[usize::from(other)] += 1;
            }
        }

        let has_dummy = entries.first().is_some_and(|entry| entry.term == 0);
        let is_blank = report.term == Some(0) && entries.len() <= 1;
        self.has_dummy |= has_dummy;
        self.has_minus_one |= report.commit == Some(-1);

        self.begins_at_1 |= has_dummy
            && report.commit.max(report.applied) == Some(1)
            && (is_blank || report.commit == Some(0));
        self.commits_1 |= (before.commit == Some(0) && report.commit == Some(1)
            || before.applied == Some(0) && report.applied == Some(1))
            && entries.len() > 1;
        self.applied_is_ahead |=
            is_blank && report.commit.is_some() && report.applied > report.commit;
        self.has_before |= report.before.is_some();
        self.has_disorder |= !entries.is_sorted_by_key(|entry| entry.term);
        self.complete += if report.term.is_some() && report.has_role() || report.is_down() {
            1
        } else {
            -1
        };
        self.has_instances |= report.instance.is_some();
        self.has_half_step |= !is_in_same_term && before.term.is_some() || report.before > Some(0);
        let first = list.and_then(|list| list.first);
        self.has_other_indices |= list.is_some_and(|list| list.has_other_indices);
        // The field may be there, but never be set.
        self.has_other_indices |= first == Some(0)
            && !has_dummy
            && !self.has_minus_one
            && self.has_dummy
            && report.before <= Some(0);
        self.has_index_0 |= first == Some(0) && !has_dummy && !self.has_dummy;
        self.indexed += u64::from(first.is_some());
        self.overlapping += u64::from(first.is_some() && first == before.first);
        let latest = Latest {
            term: report.term.or(before.term),
            number: report.role_number.or(before.number),
            commit: report.commit.or(before.commit),
            applied: report.applied.or(before.applied),
            first: if list.is_some() { first } else { before.first },
        };
        match self.latest.get_mut(report.name()) {
            Some(known) => *known = latest,
            None => _ = self.latest.insert(report.name().to_owned(), latest),
        }
    }

    /// Whether a node has this name.
    pub fn knows(&self, name: &str) -> bool {
        self.latest.contains_key(name)
    }

    /// Whether lines of killed nodes can be there, and can be left out: later lines don't depend on them.
    pub fn killed_may_print(&self) -> bool {
        !self.has_instances && self.complete > 0
    }

    /// All readings that the lines allow, the most likely first.
    pub fn readings(&self) -> Vec<Reading> {
        let both = |is_open: bool| [false, true].into_iter().take(1 + usize::from(is_open));
        let mut all = Vec::new();
        for roles in self.roles() {
            for layout in self.layouts() {
                // Logs that are unknown can't tell the shifts apart.
                let shifts = if layout == Layout::Unknown {
                    1
                } else {
                    usize::MAX
                };
                for shift in self.shifts().into_iter().take(shifts) {
                    for has_half_steps in both(self.has_half_step) {
                        let reading = |killed_print| Reading {
                            roles,
                            shift,
                            entries_from_0: self.has_index_0,
                            layout,
                            has_half_steps,
                            killed_print,
                            has_unused_rest: false,
                        };
                        all.extend(both(self.killed_may_print()).map(reading));
                    }
                }
            }
        }
        if self.has_disorder {
            all.extend(all.clone().into_iter().map(|reading| Reading {
                has_unused_rest: true,
                ..reading
            }));
        }
        all
    }

    fn roles(&self) -> Vec<Roles> {
        let seen = || (0..).zip(&self.numbers).filter(|(_, seen)| seen.lines > 0);
        let follower = seen()
            .filter(|(_, seen)| seen.follows > 0)
            .max_by_key(|(_, seen)| seen.follows);
        let follower = follower.or(seen().find(|&(n, _)| n == 0)).map(|(n, _)| n);
        let others = || seen().filter(|&(n, _)| Some(n) != follower);
        let wins = |seen: &Number| {
            others()
                .map(|(other, _)| seen.after[usize::from(other)])
                .sum::<u64>()
        };
        let proven = others()
            .map(|(number, it)| ((wins(it), it.appends), number))
            .max();
        let roles = |leader| Roles { follower, leader };
        match proven {
            None => vec![roles(None)],
            Some(((0, 0), highest)) => {
                vec![roles(Some(highest).filter(|n| *n >= 2)), roles(None)]
            }
            Some((_, leader)) => vec![roles(Some(leader))],
        }
    }

    fn has_indices(&self) -> bool {
        self.indexed > 0 && !self.has_other_indices
    }

    fn layouts(&self) -> Vec<Layout> {
        match (self.has_indices(), self.has_before) {
            (true, _) if self.indexed < LISTS_MIN => vec![Layout::Changes, Layout::Whole],
            (true, _) if self.overlapping > self.indexed / 2 => vec![Layout::Whole],
            (true, _) => vec![Layout::Changes],
            (false, true) if self.has_dummy => vec![Layout::KeepsLast, Layout::AfterSnapshot],
            (false, true) => vec![Layout::AfterSnapshot, Layout::KeepsLast],
            (false, false) => vec![Layout::Continues, Layout::Unknown],
        }
    }

    fn shifts(&self) -> Vec<i64> {
        match (self.has_dummy, self.has_indices()) {
            (false, true) if !self.has_index_0 => vec![0],
            (false, _) if self.has_minus_one => vec![1],
            (false, _) if self.has_index_0 => vec![1, 0],
            (false, _) => vec![0, 1],
            (true, false) if self.begins_at_1 && !self.commits_1 => vec![-1, 0],
            (true, false) if self.begins_at_1 || !self.commits_1 => vec![0, -1],
            (true, _) => vec![0],
        }
    }
}
