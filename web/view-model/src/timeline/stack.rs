//! Draws timelines one above the other, with the same scales and one legend.

use super::canvas::{self, Anchor, BOLD, Canvas, text_width};
use super::layout::{LEGEND_LINE, LINE, Layout};
use super::{Timeline, legend, svg};

const TITLE_HEIGHT: f64 = LINE + 5.0;

pub struct Stacked<'a> {
    pub title: String,
    pub timeline: Timeline<'a>,
    /// Writes a moment of this timeline.
    pub time: &'a dyn Fn(f64) -> String,
}

/// Returns the contents of an SVG element, and its height. That exceeds the given one if the lanes need more.
pub fn draw(mut all: Vec<Stacked>, (width, height): (f64, f64)) -> (String, f64) {
    let length_ms = all
        .iter()
        .map(|it| it.timeline.span.length_ms())
        .fold(0.0, f64::max);
    for Stacked { timeline, .. } in &mut all {
        timeline.span.to_ms = timeline.span.from_ms + length_ms;
    }
    let timelines = Vec::from_iter(all.iter().map(|it| &it.timeline));
    let legend = legend::lines(&timelines, width);
    let legend_height = legend.len() as f64 * LEGEND_LINE;
    let room = height - legend_height - all.len() as f64 * TITLE_HEIGHT;
    let (mut canvas, mut y) = (Canvas::default(), 0.0);
    for (stacked, layout) in all.iter().zip(Layout::alike(&timelines, (width, room))) {
        canvas.stroke(&format!("M0 {}H{width}", y + 2.5), 1.0, canvas::GRID);
        canvas.group(&format!(r#"data-part="title" {BOLD}"#), |canvas| {
            let title = fitting(&stacked.title, width);
            canvas.text(
                (0.0, y + TITLE_HEIGHT - LINE / 2.0),
                Anchor::Start,
                canvas::TEXT,
                &title,
            )
        });
        let mut plot = Canvas::default();
        svg::draw_plot(&mut plot, &stacked.timeline, &layout, None, stacked.time);
        canvas.place(y + TITLE_HEIGHT, &plot.0);
        y += TITLE_HEIGHT + layout.height;
    }
    legend::draw(&mut canvas, &legend, y);
    (canvas.0, y + legend_height)
}

/// As much of a text as fits into a width.
fn fitting(text: &str, width: f64) -> String {
    let mut shorter = text.to_owned();
    while text_width(&shorter) > width - LINE && shorter.pop().is_some() {}
    if shorter.len() < text.len() {
        shorter + "…"
    } else {
        shorter
    }
}
