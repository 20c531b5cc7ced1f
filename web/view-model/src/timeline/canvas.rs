//! Writes SVG elements. Each gets its light colour as an attribute, so that a saved file needs no style sheet, and a class
//! with which the page's style sheet follows the visitor's colour scheme.

use std::fmt::Write;
use std::ops::Range;

use crate::text::markup::escaped;

/// The name of a colour in `timeline.css`, and its value in a saved picture.
#[derive(Clone, Copy, PartialEq)]
pub struct Colour(&'static str, pub &'static str);

pub const SURFACE: Colour = Colour("surface", "#ffffff");
pub const TEXT: Colour = Colour("text", "#141a24");
pub const MUTED: Colour = Colour("muted", "#556072");
pub const TINT: Colour = Colour("tint", "#eef1f6");
pub const GRID: Colour = Colour("line", "#d9dfe8");
pub const ACCENT: Colour = Colour("accent", "#1757d6");
pub const LEADER: Colour = Colour("leader", "#1757d6");
pub const ON_DARK: Colour = Colour("on-leader", "#ffffff");
pub const CANDIDATE: Colour = Colour("candidate", "#ffc94d");
pub const ON_CANDIDATE: Colour = Colour("on-candidate", "#241a00");
pub const PRE_VOTE: Colour = Colour("warn-fill", "#fff0c9");
pub const LEARNER: Colour = Colour("term-3", "#bfe3f4");
pub const DOWN: Colour = Colour("down", "#c22d25");
pub const PAUSED: Colour = Colour("paused", "#5b6678");
pub const GOOD: Colour = Colour("good", "#12703c");
pub const BAD: Colour = Colour("bad", "#b3231c");
pub const BAD_FILL: Colour = Colour("bad-fill", "#fde7e5");

pub const FONT_SIZE: f64 = 12.0;
/// Attributes for a [group](Canvas::group).
pub const BOLD: &str = r#"font-weight="600""#;
pub const PALE: &str = r#"opacity=".35""#;

/// A little more than the usual fonts need.
pub fn text_width(text: &str) -> f64 {
    let ems = |letter: char| match letter {
        ' ' | ',' | '.' | ':' | '\'' | 'f' | 'i' | 'j' | 'l' | 'r' | 't' => 0.36,
        'm' | 'w' | 'A'..='Z' => 0.8,
        '\u{2e80}'.. => 1.05,
        _ => 0.59,
    };
    FONT_SIZE * text.chars().map(ems).sum::<f64>()
}

/// How a text stands at its position.
#[derive(Clone, Copy)]
pub enum Anchor {
    Start,
    Middle,
    End,
}

#[derive(Default)]
pub struct Canvas(pub String);

impl Canvas {
    /// Everything that `draw` adds gets these attributes.
    pub fn group(&mut self, attributes: &str, draw: impl FnOnce(&mut Self)) {
        _ = write!(self.0, "<g {attributes}>");
        draw(self);
        self.0 += "</g>";
    }

    /// Adds another drawing, with its top at this height.
    pub fn place(&mut self, y: f64, svg: &str) {
        self.group(&format!(r#"transform="translate(0 {y})""#), |canvas| {
            canvas.0 += svg
        });
    }

    pub fn rect(
        &mut self,
        x: Range<f64>,
        y: Range<f64>,
        radius: f64,
        Colour(class, colour): Colour,
    ) {
        let (width, height) = (x.end - x.start, y.end - y.start);
        _ = write!(
            self.0,
            r#"<rect x="{:.1}" y="{:.1}" width="{width:.1}" height="{height:.1}" rx="{radius}" class="fill-{class}" fill="{colour}"/>"#,
            x.start, y.start
        );
    }

    pub fn fill(&mut self, path: &str, Colour(class, colour): Colour) {
        _ = write!(
            self.0,
            r#"<path d="{path}" class="fill-{class}" fill="{colour}"/>"#
        );
    }

    pub fn stroke(&mut self, path: &str, width: f64, Colour(class, colour): Colour) {
        _ = write!(
            self.0,
            r#"<path d="{path}" class="stroke-{class}" fill="none" stroke="{colour}" stroke-width="{width}" stroke-linecap="round"/>"#
        );
    }

    /// `y` is the middle of the line.
    pub fn text(
        &mut self,
        (x, y): (f64, f64),
        anchor: Anchor,
        Colour(class, colour): Colour,
        text: &str,
    ) {
        let anchor = match anchor {
            Anchor::Start => "start",
            Anchor::Middle => "middle",
            Anchor::End => "end",
        };
        _ = write!(
            self.0,
            r#"<text x="{x:.1}" y="{:.1}" text-anchor="{anchor}" class="fill-{class}" fill="{colour}">{}</text>"#,
            y + 0.35 * FONT_SIZE,
            escaped(text)
        );
    }
}

/// A line on which texts are placed so that none covers another.
#[derive(Clone, Default)]
pub struct Taken(Vec<Range<f64>>);

impl Taken {
    /// Keeps later texts away from this range.
    pub fn block(&mut self, x: Range<f64>) {
        self.0.push(x);
    }

    /// Reserves the room for a text whose middle is as close to `x` as `bounds` allow. Returns that middle, if the room was free.
    pub fn take(&mut self, x: f64, text: &str, bounds: &Range<f64>) -> Option<f64> {
        let half = text_width(text) / 2.0 + 2.0;
        let x = x.min(bounds.end - half).max(bounds.start + half);
        let is_free = self
            .0
            .iter()
            .all(|taken| taken.end <= x - half || x + half <= taken.start);
        (is_free && x + half <= bounds.end).then(|| {
            self.0.push(x - half..x + half);
            x
        })
    }
}
