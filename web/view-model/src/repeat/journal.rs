//! What a link needs to know about the past besides the rows: the rate of writes, and when lessons and loads ran.

use std::collections::VecDeque;

use model::experiments::write_rate::WriteRate;
use model::settings::activity::Kind;

/// How many changes are kept. Older ones are dropped.
const CHANGES_MAX: usize = 1_000;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Entry {
    /// The rate of *Keep writing*, or `None` if it is off.
    pub writes: Option<WriteRate>,
    /// Whether a guided experiment or a measurement runs.
    pub has_lesson: bool,
    pub has_load: bool,
}

impl Entry {
    pub fn new<'a>(writes: Option<WriteRate>, activities: impl Iterator<Item = &'a Kind>) -> Self {
        let mut entry = Self {
            writes,
            ..Self::default()
        };
        for kind in activities {
            entry.has_lesson |= kind.is_exclusive();
            entry.has_load |= matches!(kind, Kind::Load | Kind::SpeedTest);
        }
        entry
    }
}

/// Each entry holds from its time, in Unix milliseconds, until the next one.
#[derive(Debug, Default)]
pub struct Journal(VecDeque<(f64, Entry)>);

impl Journal {
    pub fn note(&mut self, at_ms: f64, entry: Entry) {
        if self.at(f64::INFINITY) != entry {
            if self.0.len() == CHANGES_MAX {
                self.0.pop_front();
            }
            self.0.push_back((at_ms, entry));
        }
    }

    pub(super) fn at(&self, at_ms: f64) -> Entry {
        let last = self.0.iter().rfind(|(since_ms, _)| *since_ms <= at_ms);
        last.map(|(_, entry)| *entry).unwrap_or_default()
    }

    pub(super) fn after(&self, at_ms: f64) -> impl Iterator<Item = (f64, Entry)> {
        let all = self.0.iter().copied();
        all.filter(move |(since_ms, _)| *since_ms > at_ms)
    }
}
