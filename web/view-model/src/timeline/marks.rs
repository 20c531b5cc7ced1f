//! The rows of the list as numbered marks. Marks that would overlap are merged.

use super::canvas::text_width;
use super::layout::Layout;
use crate::results::row::{Row, RowId};
use crate::results::words::{Kind, RowText};
use crate::time_bar::axis::Span;

/// The size of a mark with a short number.
pub const MARK_SIZE: f64 = 20.0;
/// The least distance between two marks, so that each can be hit.
const APART: f64 = 4.0;

/// Decides a mark's colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    Other,
    Repair,
    Fault,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    pub row: RowId,
    pub number: u32,
    pub at_ms: f64,
    pub label: String,
    pub tone: Tone,
}

impl Mark {
    pub fn new(row: &Row) -> Self {
        let text = RowText::new(row);
        Self {
            row: row.id,
            number: row.number,
            at_ms: row.at_ms,
            label: text.label,
            tone: match text.kind {
                Kind::Down | Kind::Pause | Kind::Links | Kind::Disk => Tone::Fault,
                Kind::Repair => Tone::Repair,
                _ => Tone::Other,
            },
        }
    }
}

/// One mark at its place, or several that are too close to tell apart.
#[derive(Clone, Debug, PartialEq)]
pub struct Placed {
    /// Oldest first. It isn't empty.
    pub marks: Vec<Mark>,
    /// The position of its middle.
    pub x: f64,
}

impl Placed {
    /// "3", or "3–5".
    pub fn numbers(&self) -> String {
        let numbers = || self.marks.iter().map(|mark| mark.number);
        match (numbers().min(), numbers().max()) {
            (Some(first), Some(last)) if first != last => format!("{first}–{last}"),
            (first, _) => first.unwrap_or_default().to_string(),
        }
    }

    pub fn label(&self) -> String {
        match &self.marks[..] {
            [one] => one.label.clone(),
            [one, other] => format!("{}, {}", one.label, other.label),
            all => format!("{} events", all.len()),
        }
    }

    pub fn width(&self) -> f64 {
        MARK_SIZE.max(text_width(&self.numbers()) + 8.0)
    }

    /// A merged mark looks like a fault or a repair only if all its rows are one.
    pub fn tone(&self) -> Tone {
        let first = self.marks[0].tone;
        let is_shared = self.marks.iter().all(|mark| mark.tone == first);
        if is_shared { first } else { Tone::Other }
    }

    pub fn has(&self, row: Option<RowId>) -> bool {
        self.marks.iter().any(|mark| Some(mark.row) == row)
    }

    /// The row that a press chooses. Repeated presses go through the rows of a merged mark.
    pub fn row_after(&self, chosen: Option<RowId>) -> Option<RowId> {
        let rows = || self.marks.iter().map(|mark| mark.row);
        let next = rows().skip_while(|row| Some(*row) != chosen).nth(1);
        next.or(rows().next())
    }

    /// A span in which the marks of a merged one are further apart, with as much time before and after them.
    pub fn closer_span(&self) -> Option<Span> {
        let [first, .., last] = &self.marks[..] else {
            return None;
        };
        let margin_ms = (last.at_ms - first.at_ms).max(250.0);
        Some(Span {
            from_ms: first.at_ms - margin_ms,
            to_ms: last.at_ms + margin_ms,
        })
    }
}

pub fn place(marks: &[Mark], layout: &Layout) -> Vec<Placed> {
    let mut placed = Vec::<Placed>::new();
    for mark in marks {
        let mut next = Placed {
            marks: vec![mark.clone()],
            x: layout.x(mark.at_ms),
        };
        // A merged mark is wider, and may then reach the one before it.
        while let Some(mut last) =
            placed.pop_if(|last| next.x - last.x < (last.width() + next.width()) / 2.0 + APART)
        {
            last.marks.append(&mut next.marks);
            last.x = layout.x(last.marks[0].at_ms.midpoint(mark.at_ms));
            next = last;
        }
        placed.push(next);
    }
    placed
}
