//! What the table of keys has shown, moment by moment, in bounded memory.
//!
//! A reading is valid until its node reports that it has applied another entry. What the keys
//! were between that moment and the next reading is unknown, and [`Then`] says so. Rows that
//! haven't changed are shared with the previous reading. A reading that finds no change only
//! extends the previous one. Beyond the limits, every other one of the older readings is dropped,
//! then the oldest.

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// Maximum number of readings.
pub const READINGS_MAX: usize = 400;
/// Maximum size of all keys and values, in bytes.
pub const BYTES_MAX: usize = 4 << 20;
/// Maximum number of rows in a reading.
pub const ROWS_MAX: usize = 100;

/// A key and its value as they are shown. Long values are cut.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pair {
    pub key: String,
    pub value: String,
}

impl Pair {
    pub(crate) fn bytes(&self) -> usize {
        size_of::<Self>() + self.key.len() + self.value.len()
    }
}

/// What was asked for, and which node was asked.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Source {
    pub prefix: String,
    /// `None` for the leader.
    pub node: Option<u64>,
    pub stale: bool,
}

/// The first keys with a prefix, as they were from one moment to another, in milliseconds since the
/// Unix epoch.
#[derive(Clone, Debug, PartialEq)]
pub struct Reading {
    pub from_ms: f64,
    /// The last moment for which this is known.
    pub to_ms: f64,
    pub source: Arc<Source>,
    pub rows: Vec<Arc<Pair>>,
    /// Whether there were more.
    pub more: bool,
}

/// What is known about a moment.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Then<'a> {
    /// These were the keys, as far as the node had reported.
    Was(&'a Reading),
    /// These had been the keys, but there were changes since. The next reading shows the result.
    HadBeen(&'a Reading, Option<&'a Reading>),
    /// Nothing had been read yet.
    Unread,
    /// What was read then has been dropped since.
    Forgotten,
}

#[derive(Debug, Default)]
pub struct Readings {
    pub(crate) readings: VecDeque<Reading>,
    /// Whether the newest reading is still valid.
    pub(crate) holds: bool,
    /// Nothing before this moment is kept. 0 if nothing has been dropped there.
    pub(crate) forgotten_ms: f64,
    /// An upper bound on the size of the rows. It is exact after each thinning.
    pub(crate) bytes: usize,
}

impl Readings {
    /// Adds what was read at `now_ms`.
    pub fn add(&mut self, now_ms: f64, source: Source, rows: Vec<Arc<Pair>>, more: bool) {
        let mut now_ms = now_ms;
        let (mut of, mut known) = (None, HashMap::new());
        self.holds = true;
        if let Some(last) = self.readings.back_mut() {
            // The wall clock may have been set back.
            now_ms = now_ms.max(last.to_ms);
            let same = *last.source == source;
            if same && last.more == more && last.rows == rows {
                last.to_ms = now_ms;
                return;
            }
            of = same.then(|| last.source.clone());
            known = last.rows.iter().map(|row| (row.key.clone(), row)).collect();
        }
        let mut bytes = 0;
        let share = |row: Arc<Pair>| match known.get(&row.key) {
            Some(before) if ***before == *row => Arc::clone(before),
            _ => {
                bytes += row.bytes();
                row
            }
        };
        let rows: Vec<_> = rows.into_iter().take(ROWS_MAX).map(share).collect();
        self.bytes += bytes;
        self.readings.push_back(Reading {
            from_ms: now_ms,
            to_ms: now_ms,
            source: of.unwrap_or_else(|| Arc::new(source)),
            rows,
            more,
        });
        if self.readings.len() > READINGS_MAX || self.bytes > BYTES_MAX {
            self.thin();
        }
    }

    /// Ends the newest reading at `now_ms`, because the node reported changes, or another
    /// node was chosen.
    pub fn outdate(&mut self, now_ms: f64) {
        if std::mem::take(&mut self.holds)
            && let Some(last) = self.readings.back_mut()
        {
            last.to_ms = last.to_ms.max(now_ms);
        }
    }

    /// Forgets everything after a moment.
    pub fn rewind(&mut self, to_ms: f64) {
        self.readings.retain(|reading| reading.from_ms <= to_ms);
        if let Some(last) = self.readings.back_mut() {
            last.to_ms = last.to_ms.min(to_ms);
        }
        self.holds = false;
        self.bytes = self.taken();
    }

    /// What is known about a moment.
    pub fn at(&self, at_ms: f64) -> Then<'_> {
        let after = self
            .readings
            .partition_point(|reading| reading.from_ms <= at_ms);
        let Some(reading) = after.checked_sub(1).and_then(|i| self.readings.get(i)) else {
            return if at_ms < self.forgotten_ms {
                Then::Forgotten
            } else {
                Then::Unread
            };
        };
        let next = self.readings.get(after);
        if at_ms <= reading.to_ms || (next.is_none() && self.holds) {
            Then::Was(reading)
        } else {
            Then::HadBeen(reading, next)
        }
    }

    /// The first reading after a moment.
    pub(super) fn after(&self, at_ms: f64) -> Option<&Reading> {
        self.readings.iter().find(|reading| reading.from_ms > at_ms)
    }

    /// Makes room for more. The newest quarter is kept completely.
    fn thin(&mut self) {
        let older = self.readings.len() - self.readings.len() / 4;
        let mut place = 0;
        self.readings.retain(|_| {
            place += 1;
            place > older || place % 2 == 1
        });
        self.bytes = self.taken();
        while self.bytes > BYTES_MAX / 4 * 3 && self.readings.len() > 1 {
            let some = (self.readings.len() / 4).max(1);
            self.readings.drain(..some);
            self.forgotten_ms = self.readings.front().map_or(0.0, |reading| reading.from_ms);
            self.bytes = self.taken();
        }
    }

    /// The size of all rows. Shared rows count once.
    fn taken(&self) -> usize {
        let mut seen = HashSet::new();
        let rows = self.readings.iter().flat_map(|reading| &reading.rows);
        rows.filter(|row| seen.insert(Arc::as_ptr(row)))
            .map(|row| row.bytes())
            .sum()
    }
}

#[cfg(test)]
pub mod tests;
