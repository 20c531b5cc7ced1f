//! The table of a comparison: the totals of a single run, or the medians and ranges of several.

use super::Side;
use crate::measure::figure::median;
use crate::repeat::kept::KeptRun;
use crate::repeat::totals::Totals;
use crate::text::figures::grouped;
use model::experiments::ledger::Checked;

pub const HEADS: [&str; 7] = [
    "downtime",
    "longest downtime",
    "elections won",
    "median latency",
    "p99 latency",
    "failed writes",
    "lost writes",
];

#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    pub value: String,
    /// The range of several runs, or how many writes were checked. May be empty.
    pub detail: String,
}

#[derive(Clone, Copy)]
enum Unit {
    Seconds,
    Milliseconds,
    Count,
}

impl Side {
    /// One for each of the [`HEADS`].
    pub fn cells(&self) -> [Cell; 7] {
        let runs = self.in_table();
        let cell = |unit, of: fn(&Totals) -> Option<f64>| {
            Cell::new(
                runs.iter().filter_map(|run| of(&run.totals)).collect(),
                unit,
            )
        };
        let is_exact = runs.iter().all(|run| run.totals.is_exact);
        [
            cell(Unit::Seconds, |it| Some(it.downtime_ms?[0])).at_least_unless(is_exact),
            cell(Unit::Seconds, |it| Some(it.downtime_ms?[1])).at_least_unless(is_exact),
            cell(Unit::Count, |it| Some(it.elections as f64)),
            cell(Unit::Milliseconds, |it| Some(it.latency_ms?[0])),
            cell(Unit::Milliseconds, |it| Some(it.latency_ms?[1])),
            cell(Unit::Count, |it| it.downtime_ms.map(|_| it.failed as f64)),
            self.lost(),
        ]
    }

    /// Its main result, for its line in the card: "3.70 s of downtime (median of 4 runs)".
    pub fn summary(&self) -> String {
        let totals = Vec::from_iter(self.in_table().into_iter().map(|run| run.totals));
        let downtime_ms = median(
            totals
                .iter()
                .filter_map(|it| Some(it.downtime_ms?[0]))
                .collect(),
        );
        let mut text = match downtime_ms {
            None => "no writes".to_owned(),
            Some(0.0) if totals.iter().all(|it| it.is_exact) => "no downtime".to_owned(),
            Some(_) => format!("{} of downtime", self.cells()[0].value),
        };
        match self.counted().count() {
            0 => text += ", but the run doesn't count",
            1 => {}
            runs => text += &format!(" (median of {runs} runs)"),
        }
        if let Checked {
            lost: lost @ 1.., ..
        } = self.checked()
        {
            text += &format!(", writes lost: {}", grouped(lost));
        }
        text
    }

    /// The runs that count, or else the first.
    fn in_table(&self) -> Vec<&KeptRun> {
        let counted = Vec::from_iter(self.counted());
        if counted.is_empty() {
            vec![self.first()]
        } else {
            counted
        }
    }

    /// A loss counts in any run, even in a disturbed one.
    fn checked(&self) -> Checked {
        let checks = || self.runs.iter().filter_map(|run| run.facts().checked);
        Checked {
            writes: checks().map(|it| it.writes).sum(),
            lost: checks().map(|it| it.lost).sum(),
        }
    }

    fn lost(&self) -> Cell {
        let Checked { writes, lost } = self.checked();
        match writes {
            0 => Cell::new(Vec::new(), Unit::Count),
            _ => Cell {
                value: grouped(lost),
                detail: format!("in a sample of {}", grouped(writes)),
            },
        }
    }
}

impl Cell {
    const UNKNOWN: &str = "unknown";

    fn new(values: Vec<f64>, unit: Unit) -> Self {
        let least = values.iter().copied().fold(f64::INFINITY, f64::min);
        let most = values.iter().copied().fold(0.0, f64::max);
        let [least, most] = [least, most].map(|value| unit.number(value));
        let has_range = values.len() > 1 && least != most;
        Self {
            value: median(values)
                .map_or(Self::UNKNOWN.to_owned(), |it| unit.number(it) + unit.word()),
            detail: if has_range {
                format!("{least}–{most}")
            } else {
                String::new()
            },
        }
    }

    fn at_least_unless(mut self, is_exact: bool) -> Self {
        if !is_exact && self.value != Self::UNKNOWN {
            self.value.insert_str(0, "≥ ");
        }
        self
    }

    /// "3.70 s (3.52–3.91)".
    pub fn text(&self) -> String {
        match self.detail.as_str() {
            "" => self.value.clone(),
            detail => format!("{} ({detail})", self.value),
        }
    }
}

impl Unit {
    fn number(self, value: f64) -> String {
        match self {
            Self::Seconds if value > 0.0 => format!("{:.2}", value / 1_000.0),
            Self::Milliseconds if value >= 10.0 => grouped(value.round() as u64),
            _ => ((value * 10.0).round() / 10.0).to_string(),
        }
    }

    fn word(self) -> &'static str {
        match self {
            Self::Seconds => " s",
            Self::Milliseconds => " ms",
            Self::Count => "",
        }
    }
}
