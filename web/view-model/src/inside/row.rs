//! The grid that memory and disk share. A row has a name, then term, vote and commit index, and then
//! a column for each index in view. Entries before and after those are counted in a column each.

use tabraft::wal::HardState;

use crate::text::figures::{grouped, short_id};
use model::worker::inside::Entry;

/// Columns count from 1, as in CSS.
pub const TERM_COLUMN: u64 = 2;
pub const EARLIER_COLUMN: u64 = 5;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Axis {
    pub from: u64,
    pub to: u64,
    /// The last index of all that is drawn.
    pub last: u64,
}

impl Axis {
    pub(super) fn new(to: u64, columns: u64, last: u64) -> Self {
        let to = to.max(columns);
        Self {
            from: to + 1 - columns,
            to,
            last,
        }
    }

    pub fn columns(self) -> u64 {
        self.to + 1 - self.from
    }

    pub fn column(self, index: u64) -> u64 {
        EARLIER_COLUMN + (index.min(self.to + 1) + 1).saturating_sub(self.from)
    }

    /// A text across the indices in view from `first` to `last`, if there are any.
    pub(super) fn label(
        self,
        (first, last): (u64, u64),
        class: &'static str,
        text: impl Into<String>,
    ) -> Option<Cell> {
        let (first, last) = (first.max(self.from), last.min(self.to));
        (first <= last).then(|| Cell::new((self.column(first), self.column(last)), class, text))
    }

    /// A cell for each entry from `first` to `last`. One that isn't among `known` stays blank.
    pub(super) fn entries(
        self,
        (first, last): (u64, u64),
        known: &[Entry],
        class: impl Fn(u64) -> &'static str,
    ) -> Vec<Cell> {
        let first = first.max(1);
        let outside = |from: u64, to: u64| {
            (from <= to).then(|| {
                Cell::new(
                    (self.column(from), self.column(from)),
                    "outside",
                    format!("+{}", grouped(to + 1 - from)),
                )
            })
        };
        let inside = (first.max(self.from)..=last.min(self.to)).map(|index| Cell {
            entry: known.iter().find(|entry| entry.index == index).cloned(),
            index: Some(index),
            ..Cell::new((self.column(index), self.column(index)), class(index), "")
        });
        outside(first, last.min(self.from - 1))
            .into_iter()
            .chain(inside)
            .chain(outside(first.max(self.to + 1), last))
            .collect()
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Row {
    pub name: String,
    pub title: String,
    /// For the stylesheet.
    pub class: &'static str,
    /// The sequence number, if it is a record.
    pub seq: Option<u64>,
    pub hard_state: Option<HardState>,
    /// That of the record before it.
    pub previous: Option<HardState>,
    pub cells: Vec<Cell>,
}

impl Row {
    pub(super) fn of_labels(cells: impl IntoIterator<Item = Cell>) -> Self {
        Self {
            class: "notes",
            cells: cells.into_iter().collect(),
            ..Self::default()
        }
    }

    /// Term, vote and commit index: each with its name, and whether this record changes it.
    pub fn numbers(&self) -> Vec<(&'static str, String, bool)> {
        let Some(state) = self.hard_state else {
            return Vec::new();
        };
        let previous = self.previous.unwrap_or(state);
        vec![
            ("term", grouped(state.term), state.term != previous.term),
            (
                "vote",
                if state.vote == 0 {
                    "–".to_owned()
                } else {
                    short_id(state.vote)
                },
                state.vote != previous.vote,
            ),
            (
                "commit",
                grouped(state.commit),
                state.commit != previous.commit,
            ),
        ]
    }
}

/// An entry or a text.
#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    /// The first and the last.
    pub columns: (u64, u64),
    /// For the stylesheet. That of an entry is also its state in words.
    pub class: &'static str,
    pub text: String,
    pub index: Option<u64>,
    pub entry: Option<Entry>,
}

impl Cell {
    pub(super) fn new(columns: (u64, u64), class: &'static str, text: impl Into<String>) -> Self {
        Self {
            columns,
            class,
            text: text.into(),
            index: None,
            entry: None,
        }
    }
}

/// "entry 8" or "entries 8 to 10".
pub(super) fn entries_words(first: u64, last: u64) -> String {
    if first == last {
        format!("entry {}", grouped(first))
    } else {
        format!("entries {} to {}", grouped(first), grouped(last))
    }
}
