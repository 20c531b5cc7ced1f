//! The timeline as a picture that stands alone: with its date, its settings, and the rows of the list.

use super::Timeline;
use super::canvas::{self, Anchor, BOLD, Canvas, Colour, FONT_SIZE, text_width};
use super::layout::LINE;
use super::marks::{MARK_SIZE, Mark};
use super::svg;
use crate::results::ROWS_MAX;
use crate::results::numbers::dropped_count;
use crate::results::row::Row;
use crate::results::words::RowText;
use crate::text::figures::count;
use crate::text::time::FormatTime;

pub(crate) const WIDTH: f64 = 1_000.0;
const MARGIN: f64 = 20.0;
/// The height of the drawing without its lanes, and what each lane adds.
const PLOT_HEIGHT: f64 = 340.0;
pub(crate) const LANE_HEIGHT: f64 = 40.0;
/// Where a row's time and its words begin.
const TIME_X: f64 = 34.0;
const WORDS_X: f64 = 104.0;

/// The text of an SVG file. The sentences of `about` stand below its title.
pub fn svg_file(timeline: &Timeline, rows: &[Row], about: &[String], time: FormatTime) -> String {
    let mut report = Report::new("Timeline of a Raft cluster");
    for sentence in about.iter().chain([&timeline.description()]) {
        report.paragraph(canvas::MUTED, sentence);
    }
    let height = PLOT_HEIGHT + LANE_HEIGHT * timeline.lanes.len() as f64;
    let drawing = svg::draw(timeline, (WIDTH, height), None, time);
    report.drawing(&drawing.svg, drawing.layout.height);
    report.y += LINE / 2.0;
    report.rows(
        &rows[..rows.partition_point(|row| row.at_ms <= timeline.span.to_ms)],
        &time,
    );
    report.finish()
}

/// A picture that is filled from its top.
pub(crate) struct Report {
    pub canvas: Canvas,
    /// The middle of the next line of text.
    pub y: f64,
}

impl Report {
    pub fn new(title: &str) -> Self {
        let mut canvas = Canvas::default();
        canvas.group(&format!(r#"{BOLD} font-size="16""#), |canvas| {
            canvas.text((0.0, 8.0), Anchor::Start, canvas::TEXT, title);
        });
        Self {
            canvas,
            y: 2.0 * LINE,
        }
    }

    pub fn heading(&mut self, text: &str) {
        self.y += LINE / 2.0;
        self.canvas.group(BOLD, |canvas| {
            paragraph(canvas, 0.0, &mut self.y, canvas::TEXT, text)
        });
    }

    pub fn paragraph(&mut self, colour: Colour, text: &str) {
        paragraph(&mut self.canvas, 0.0, &mut self.y, colour, text);
    }

    pub fn drawing(&mut self, svg: &str, height: f64) {
        self.canvas.place(self.y, svg);
        self.y += height + LINE;
    }

    pub fn rows(&mut self, rows: &[Row], time: &dyn Fn(f64) -> String) {
        let dropped = dropped_count(rows) as u64;
        if dropped > 0 {
            let rows = count(dropped, "older row", "older rows");
            let note = format!("The list has dropped {rows}, because it keeps at most {ROWS_MAX}.");
            self.paragraph(canvas::MUTED, &note);
            self.y += 9.0;
        }
        for row in rows {
            draw_row(&mut self.canvas, row, &mut self.y, time);
        }
    }

    /// The text of the SVG file.
    pub fn finish(self) -> String {
        let (width, height) = (WIDTH + 2.0 * MARGIN, (self.y + MARGIN + LINE).ceil());
        format!(
            r#"<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" font-family="Arial, Helvetica, 'Liberation Sans', sans-serif" font-size="{FONT_SIZE}"><rect width="{width}" height="{height}" fill="{}"/><g transform="translate({MARGIN} {MARGIN})">{}</g></svg>"#,
            canvas::SURFACE.1,
            self.canvas.0
        )
    }
}

fn draw_row(canvas: &mut Canvas, row: &Row, y: &mut f64, time: &dyn Fn(f64) -> String) {
    let (text, number) = (RowText::new(row), row.number.to_string());
    let width = MARK_SIZE.max(text_width(&number) + 8.0);
    svg::draw_badge(
        canvas,
        (width / 2.0, *y),
        width,
        Mark::new(row).tone,
        &number,
    );
    canvas.text((TIME_X, *y), Anchor::Start, canvas::MUTED, &time(row.at_ms));
    let title = Vec::from_iter(text.subject.iter().chain([&text.title]).cloned()).join(" ");
    canvas.group(BOLD, |canvas| {
        paragraph(canvas, WORDS_X, y, canvas::TEXT, &title)
    });
    paragraph(canvas, WORDS_X, y, canvas::TEXT, &text.all());
    *y += 9.0;
}

/// Draws a text in as many lines as it needs, and moves `y` below them.
fn paragraph(canvas: &mut Canvas, x: f64, y: &mut f64, colour: Colour, text: &str) {
    let mut lines = Vec::<String>::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if text_width(&format!("{line} {word}")) <= WIDTH - x => {
                *line += &format!(" {word}")
            }
            _ => lines.push(word.to_owned()),
        }
    }
    for line in lines {
        canvas.text((x, *y), Anchor::Start, colour, &line);
        *y += LINE + 1.0;
    }
}
