//! Draws a comparison: a dot for each run, and one timeline above the other.

use super::{Comparison, HEADS, Tested};
use crate::measure::table::Axis;
use crate::repeat::words;
use crate::timeline::canvas::{self, Anchor, BOLD, Canvas};
use crate::timeline::layout::{LEFT, LINE, RIGHT};
use crate::timeline::report::{self, Report};
use crate::timeline::stack::{self, Stacked};

/// The height of a side's line of dots.
const DOTS_HEIGHT: f64 = 20.0;
/// The line of dots is at most this wide, so that it isn't taken for the time axis.
const DOTS_WIDTH_MAX: f64 = 420.0;
/// In a saved picture, the height of each timeline without its lanes.
const PLOT_HEIGHT: f64 = 215.0;
/// Where the figures of the table begin.
const FIGURES_X: f64 = 40.0;

impl Comparison {
    /// The contents of an SVG element, and its height. That exceeds the given one if the lanes need more.
    pub fn draw(&self, (width, height): (f64, f64), round: usize) -> (String, f64) {
        let mut canvas = Canvas::default();
        let top = self.draw_dots(&mut canvas, width);
        let times = Vec::from_iter(
            self.sides
                .iter()
                .map(|side| move |ms| side.drawn(round).time(ms)),
        );
        let stacked = self.sides.iter().zip(&times).map(|(side, time)| Stacked {
            title: side.heading(round),
            timeline: side.drawn(round).timeline(),
            time,
        });
        let (svg, used) = stack::draw(stacked.collect(), (width, height - top));
        canvas.place(top, &svg);
        (canvas.0, top + used)
    }

    /// What that drawing shows, for people who can't see it.
    pub fn description(&self, round: usize) -> String {
        let of_side = self.sides.iter().map(|side| {
            format!(
                "{}. {}",
                side.heading(round),
                side.drawn(round).timeline().description()
            )
        });
        Vec::from_iter(of_side).join(" ")
    }

    /// The text of an SVG file that stands alone. `date` is that of the first run.
    pub fn svg_file(&self, date: &str, round: usize) -> String {
        let mut report = Report::new(self.title());
        report.paragraph(canvas::MUTED, &self.about(date));
        let differences = self.differences();
        if !differences.is_empty() {
            report.heading("What differs");
            differences
                .iter()
                .for_each(|line| report.paragraph(canvas::TEXT, line));
        }
        report.heading("Totals");
        self.draw_table(&mut report);
        let downtime =
            "Downtime is the time in which writes were waiting, and none was acknowledged."
                .to_owned();
        report.paragraph(
            canvas::TEXT,
            &[vec![downtime], self.notes()].concat().join(" "),
        );
        let lanes = self
            .sides
            .iter()
            .map(|side| side.drawn(round).timeline().lanes.len());
        let height: f64 = lanes
            .map(|lanes| PLOT_HEIGHT + report::LANE_HEIGHT * lanes as f64)
            .sum();
        let dots = if self.rounds() > 1 {
            5.0 * DOTS_HEIGHT
        } else {
            0.0
        };
        let (svg, height) = self.draw((report::WIDTH, height + dots), round);
        report.drawing(&svg, height);
        for side in &self.sides {
            let run = side.drawn(round);
            report.heading(&side.heading(round));
            let steps = words::steps(&run.plan)
                .into_iter()
                .map(|it| format!(" At {}: {}.", it.time, it.text));
            let plan = format!(
                "{}.{} {}",
                words::start(&run.plan),
                String::from_iter(steps),
                side.cast(round)
            );
            report.paragraph(canvas::MUTED, &plan);
            report.y += LINE / 2.0;
            report.rows(&run.rows, &|at_ms| run.time(at_ms));
        }
        report.finish()
    }

    fn draw_table(&self, report: &mut Report) {
        let step = (report::WIDTH - FIGURES_X) / HEADS.len() as f64;
        let mut line = |name: &str, texts: [String; 7], colour| {
            let y = report.y;
            report.canvas.group(BOLD, |canvas| {
                canvas.text((0.0, y), Anchor::Start, canvas::TEXT, name)
            });
            for (column, text) in texts.iter().enumerate() {
                report.canvas.text(
                    (FIGURES_X + step * column as f64, y),
                    Anchor::Start,
                    colour,
                    text,
                );
            }
            let rule = format!("M0 {}H{}", y + 9.5, report::WIDTH);
            report.canvas.stroke(&rule, 1.0, canvas::GRID);
            report.y += LINE + 5.0;
        };
        line("", HEADS.map(str::to_owned), canvas::MUTED);
        for side in &self.sides {
            line(
                &side.letter,
                side.cells().map(|cell| cell.text()),
                canvas::TEXT,
            );
        }
        report.y += 3.0;
    }

    /// Draws the tested figure of each run that counts, as *Measure* does for its trials. Returns the height.
    fn draw_dots(&self, canvas: &mut Canvas, width: f64) -> f64 {
        let tested = self.tested();
        let samples = Vec::from_iter(self.sides.iter().map(|side| side.sample(tested)));
        if samples.iter().all(|sample| sample.len() < 2) {
            return 0.0;
        }
        let caption = match tested {
            Tested::Downtime => "Each dot is the total downtime of one run.",
            Tested::Latency => "Each dot is the median latency of one run.",
        };
        canvas.text(
            (0.0, LINE / 2.0 + 2.0),
            Anchor::Start,
            canvas::MUTED,
            caption,
        );
        let axis = Axis::new(samples.concat());
        let x = |percent: f64| LEFT + percent / 100.0 * (width - LEFT - RIGHT).min(DOTS_WIDTH_MAX);
        let (top, bottom) = (LINE + 4.0, LINE + 4.0 + DOTS_HEIGHT * samples.len() as f64);
        for (percent, label) in axis.ticks() {
            canvas.stroke(
                &format!("M{:.1} {top}V{bottom}", x(percent)),
                1.0,
                canvas::GRID,
            );
            canvas.text(
                (x(percent), bottom + LINE / 2.0),
                Anchor::Middle,
                canvas::MUTED,
                &label,
            );
        }
        for (line, (side, sample)) in self.sides.iter().zip(&samples).enumerate() {
            let y = top + DOTS_HEIGHT * (line as f64 + 0.5);
            canvas.text((LEFT - 12.0, y), Anchor::End, canvas::TEXT, &side.letter);
            for (ms, offset) in sample.iter().zip(Axis::OFFSETS.iter().cycle()) {
                let dot = format!("M{:.1} {}h0", x(axis.x(*ms)), y + 5.0 * offset);
                canvas.group(r#"data-part="run" opacity=".6""#, |canvas| {
                    canvas.stroke(&dot, 8.0, canvas::ACCENT)
                });
            }
        }
        bottom + LINE + 4.0
    }
}
