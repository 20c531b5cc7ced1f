//! The table of rows, as the page and the files show it.

use super::words;
use crate::text::figures::{count, grouped};
use model::measure::row::{Row, RowId};

pub const TITLE: &str = "How long writes stopped";
pub const HEADS: [&str; 3] = ["median", "latency p50 / p99", "lost writes"];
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
    pub figures: [String; 3],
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

impl Table {
    /// The oldest row sets the usual conditions, so that new rows don't change the words of others.
    pub fn new(rows: &[Row]) -> Self {
        let Some(oldest) = rows.iter().min_by_key(|row| row.id()) else {
            return Self::default();
        };
        let usual = words::main_conditions(&oldest.conditions);
        let longest = rows
            .iter()
            .flat_map(Row::counted)
            .filter_map(|trial| trial.wait_ms)
            .fold(100, u64::max);
        let mut steps = (1..7).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)));
        let step = steps.find(|step| longest < 4 * step).unwrap_or(longest);
        let x = |ms: u64| AXIS_END * ms as f64 / longest as f64;
        Self {
            caption: format!("one dot per trial · {}, unless stated", usual.join(", ")),
            ticks: (0..=longest / step)
                .map(|count| {
                    (
                        x(count * step),
                        format!("{} s", (count * step) as f64 / 1_000.0),
                    )
                })
                .collect(),
            lines: rows.iter().map(|row| line(row, &usual, x)).collect(),
        }
    }
}

fn line(row: &Row, usual: &[String], x: impl Fn(u64) -> f64) -> Line {
    let dots = row
        .trials
        .iter()
        .zip([0.0, 1.0, -1.0, 0.5, -0.5].into_iter().cycle())
        .enumerate()
        .map(|(place, (trial, y))| Dot {
            place,
            x: trial.wait_ms.map_or(100.0, &x),
            y,
            counts: trial.discarded.is_none(),
            is_beyond: trial.until_repaired && trial.discarded.is_none(),
        })
        // A trial that doesn't count can lack a wait, or have one beyond the axis.
        .filter(|dot| dot.counts || dot.x < 100.0);
    let is_intact = (row.checked >= row.acknowledged || !row.missing.is_empty())
        .then_some(row.missing.is_empty());
    let median = row
        .counted()
        .next()
        .map(|_| words::wait(row.median_wait_ms));
    let latency = row.p50_ms.zip(row.p99_ms).map(|(p50, p99)| {
        format!(
            "{} / {} ms",
            grouped(p50.round() as u64),
            grouped(p99.round() as u64)
        )
    });
    let lost = is_intact.map_or("?".to_owned(), |_| grouped(row.missing.len() as u64));
    let uncounted = row.trials.len() - row.counted().count();
    let notes = [
        Some(words::details(row, usual)).filter(|details| !details.is_empty()),
        (row.failed > 0).then(|| format!("{} failed", count(row.failed, "write", "writes"))),
        (uncounted > 0).then(|| format!("{uncounted} of {} not counted", row.trials.len())),
    ];
    Line {
        id: row.id(),
        title: words::title(row),
        details: Vec::from_iter(notes.into_iter().flatten()).join(", "),
        trials: row.trials.len(),
        dots: dots.collect(),
        median_x: row.median_wait_ms.map(&x),
        figures: [median, latency, Some(lost)]
            .map(|figure| figure.unwrap_or_else(|| "–".to_owned())),
        is_intact,
    }
}
