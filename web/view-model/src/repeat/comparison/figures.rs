//! The table of a comparison: the totals of a single run, or the medians and ranges of several.

use super::Side;
use crate::measure::figure::median;
use crate::repeat::totals::Totals;
use crate::text::figures::grouped;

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
        let mut runs = Vec::from_iter(self.counted());
        if runs.is_empty() {
            runs.push(self.first());
        }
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
        let [total, .., lost] = self.cells();
        let mut text = match total.value.as_str() {
            Cell::UNKNOWN => "no writes".to_owned(),
            "0 s" => "no downtime".to_owned(),
            value => format!("{value} of downtime"),
        };
        match self.counted().count() {
            0 => text += ", but the run doesn't count",
            1 => {}
            runs => text += &format!(" (median of {runs} runs)"),
        }
        if !["0", Cell::UNKNOWN].contains(&lost.value.as_str()) {
            text += &format!(", writes lost: {}", lost.value);
        }
        text
    }

    /// A loss counts in any run, even in a disturbed one.
    fn lost(&self) -> Cell {
        let checks = self.runs.iter().filter_map(|run| run.facts().checked);
        let (writes, lost) = checks.fold((0, 0), |sum, it| (sum.0 + it.writes, sum.1 + it.lost));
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
