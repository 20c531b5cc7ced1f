//! Numbers the rows, and drops old ones. A dropped row keeps its number, so the numbers of the others don't change.

use super::row::Row;
use super::{ROWS_MAX, Results};

/// The newest rows are never dropped, whoever has caused them.
const ALWAYS_KEPT: usize = ROWS_MAX / 4;

/// A row that was dropped to make room.
#[derive(Clone, Copy, Debug)]
pub(super) struct Dropped {
    pub at_ms: f64,
    number: u32,
}

/// How many rows the list has dropped since it was last cleared. `rows` are oldest first.
pub fn dropped_count(rows: &[Row]) -> usize {
    let numbered = rows.last().map_or(0, |row| row.number as usize);
    numbered.saturating_sub(rows.len())
}

impl Results {
    /// Gives the rows from this position on their numbers.
    pub(super) fn renumber(&mut self, from: usize) {
        let mut last = self.rows[..from].last().map_or(0, |row| row.number);
        for row in &mut self.rows[from..] {
            let earlier = self.dropped.iter().filter(|old| old.at_ms < row.at_ms);
            last = earlier.map(|old| old.number).fold(last, u32::max) + 1;
            row.number = last;
        }
    }

    /// Drops the oldest rows if there are too many. Those that the visitor has caused go last.
    pub(super) fn limit(&mut self) {
        while self.rows.len() > ROWS_MAX {
            let mut older = self.rows[..self.rows.len() - ALWAYS_KEPT].iter();
            let position = older.position(|row| !row.cause.is_by_visitor());
            let Row { at_ms, number, .. } = self.rows.remove(position.unwrap_or(0));
            if self.dropped.len() == ROWS_MAX {
                self.dropped.pop_front();
            }
            self.dropped.push_back(Dropped { at_ms, number });
        }
    }
}
