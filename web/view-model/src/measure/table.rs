//! The table of a comparison's rows, as the page and the files show it.

use super::figure::{self, Figure};
use super::group::Group;
use super::words;
use crate::text::figures::{count, grouped, seconds};
use model::experiments::fault::Fault;
use model::experiments::measure::row::{Row, RowId};

pub const HEADS: [&str; 5] = [
    "median downtime",
    "downtime after repair",
    "elections per trial",
    "write latency p50 / p99",
    "lost writes",
];
const WAIT: usize = 0;
const AFTER_REPAIR: usize = 1;
const LATENCY: usize = 3;
pub const LOST: usize = 4;
/// The axis ends here, in percent of the plot. A wait until the repair is beyond it.
const AXIS_END: f64 = 92.0;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Dot {
    /// Its trial's place in the row.
    pub place: usize,
    /// In percent of the plot's width.
    pub x: f64,
    /// From -1 to 1, so that equal waits don't hide each other.
    pub y: f64,
    pub counts: bool,
    pub is_beyond: bool,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Line {
    pub id: RowId,
    pub title: String,
    pub details: String,
    pub trials: usize,
    pub dots: Vec<Dot>,
    pub median_x: Option<f64>,
    /// One for each of the [`HEADS`].
    pub figures: [String; 5],
    /// The place of the figure that was asked for.
    pub asked: usize,
    /// `None` until all its writes were read back, unless one is lost.
    pub is_intact: Option<bool>,
}

impl Line {
    /// For screen readers, whose Tab key skips the cells with the figures.
    pub fn label(&self) -> String {
        let figures = HEADS
            .iter()
            .zip(&self.figures)
            .map(|(head, figure)| format!("{head}: {figure}"));
        let name = format!("{} {}", self.title, self.details);
        format!(
            "{}; {}",
            name.trim_end(),
            Vec::from_iter(figures).join("; ")
        )
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Table {
    pub caption: String,
    pub ticks: Vec<(f64, String)>,
    pub lines: Vec<Line>,
}

/// The axis of the dots, in percent of the plot's width.
pub(crate) struct Axis {
    longest_ms: f64,
}

impl Axis {
    /// The heights of successive dots, so that equal values don't hide each other.
    pub const OFFSETS: [f64; 5] = [0.0, 1.0, -1.0, 0.5, -0.5];

    pub fn new(values_ms: impl IntoIterator<Item = f64>) -> Self {
        let finite = values_ms.into_iter().filter(|ms| ms.is_finite());
        Self {
            longest_ms: finite.fold(50.0, f64::max),
        }
    }

    pub fn x(&self, ms: f64) -> f64 {
        (AXIS_END * ms / self.longest_ms).min(100.0)
    }

    pub fn ticks(&self) -> Vec<(f64, String)> {
        let longest = self.longest_ms;
        let mut steps =
            (1..7).flat_map(|power| [1, 2, 5].map(|digit| f64::from(digit * 10_u32.pow(power))));
        let step = steps.find(|step| longest < 3.5 * step).unwrap_or(longest);
        let label = |ms: f64| {
            if longest < 500.0 {
                format!("{ms} ms")
            } else {
                format!("{} s", ms / 1_000.0)
            }
        };
        let times = (0..=(longest / step) as u32).map(|count| f64::from(count) * step);
        times.map(|ms| (self.x(ms), label(ms))).collect()
    }
}

impl Table {
    pub fn new(group: &Group) -> Self {
        let Some(figure) = group.rows.last().map(Figure::of) else {
            return Self::default();
        };
        let values = group
            .rows
            .iter()
            .flat_map(|row| figure.sample(row).into_iter().chain([figure.of_row(row)]));
        let axis = Axis::new(values);
        let dot = match figure {
            Figure::Wait => "downtime",
            Figure::AnyWait => "downtime, during or after the fault",
            Figure::P50 => "median latency",
            Figure::P99 => "p99 latency",
        };
        Self {
            caption: format!("Each dot is one trial's {dot}."),
            ticks: axis.ticks(),
            lines: group
                .rows
                .iter()
                .map(|row| line(row, &group.conditions, figure, |ms| axis.x(ms)))
                .collect(),
        }
    }
}

fn line(row: &Row, common: &[String], figure: Figure, x: impl Fn(f64) -> f64) -> Line {
    let dots = row
        .trials
        .iter()
        .zip(Axis::OFFSETS.into_iter().cycle())
        .enumerate()
        .map(|(place, (trial, y))| Dot {
            place,
            x: x(figure.of_trial(trial)),
            y,
            counts: trial.discarded.is_none(),
            is_beyond: figure.of_trial(trial).is_infinite(),
        })
        // A trial that doesn't count can lack a wait, or have one beyond the axis.
        .filter(|dot| dot.counts || dot.x < 100.0);
    let is_intact = (row.checked >= row.acknowledged || !row.missing.is_empty())
        .then_some(row.missing.is_empty());
    let counted = row.counted().count();
    let wait = match row.median_wait_ms {
        None if row.counted().any(|trial| trial.outlasted_repair) => words::NO_RECOVERY.to_owned(),
        median => words::wait(median),
    };
    let after = figure::wait_after_repair(row);
    let elections = figure::elections(row)
        .map(|all| ((10.0 * all as f64 / counted as f64).round() / 10.0).to_string());
    let latency = row.p50_ms.zip(row.p99_ms).map(|(p50, p99)| {
        format!(
            "{} / {} ms",
            grouped(p50.round() as u64),
            grouped(p99.round() as u64)
        )
    });
    let lost = is_intact.map_or("unknown".to_owned(), |_| grouped(row.missing.len() as u64));
    let (mut details, uncounted) = (words::details(row, common), row.trials.len() - counted);
    details.extend(
        (row.failed > 0).then(|| format!("{} failed", count(row.failed, "write", "writes"))),
    );
    details.extend(
        (uncounted > 0).then(|| format!("{uncounted} of {} trials not counted", row.trials.len())),
    );
    Line {
        id: row.id(),
        title: words::title(row),
        details: details.join(", "),
        trials: row.trials.len(),
        dots: dots.collect(),
        median_x: Some(figure.of_row(row)).filter(|ms| ms.is_finite()).map(&x),
        figures: [
            (counted > 0).then_some(wait),
            after.map(seconds),
            elections,
            latency,
            Some(lost),
        ]
        .map(|figure| figure.unwrap_or_else(|| "–".to_owned())),
        asked: match figure {
            Figure::P50 | Figure::P99 => LATENCY,
            _ if row.failure.fault == Fault::None && row.p50_ms.is_some() => LATENCY,
            Figure::AnyWait if after > Some(Figure::Wait.of_row(row)) => AFTER_REPAIR,
            _ => WAIT,
        },
        is_intact,
    }
}
