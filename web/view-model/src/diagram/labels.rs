//! Places texts so that none covers another, or seems to belong to another arrow. A text without a
//! place is left out.

use crate::map::ring::{Area, Link, Point};

/// The width of a letter and the height of a line, in pixels. Few fonts are wider.
const LETTER: f64 = 7.3;
const LINE: f64 = 13.0;
/// The room on each side of a text, so that two aren't read as one.
const SPACE: f64 = 4.0;

/// How much nearer a label must be to its own arrow than to any other.
const NEARER: f64 = 12.0;

/// An arrow, and what its label says.
pub struct Line {
    pub from: (f64, f64),
    pub to: (f64, f64),
    pub text: String,
}

impl Line {
    /// How far it passes to the left or right of a place, if it gets to that height.
    fn distance(&self, (x, y): (f64, f64)) -> Option<f64> {
        let ((x0, y0), (x1, y1)) = (self.from, self.to);
        let part = (y - y0) / (y1 - y0);
        (0.0..=1.0)
            .contains(&part)
            .then(|| (x0 + part * (x1 - x0) - x).abs())
    }
}

/// Whether people would take a label at this place for that of an arrow with the same text.
pub fn is_clear(lines: &[Line], text: &str, place: (f64, f64)) -> bool {
    let nearest = |is_own: bool| {
        let lines = lines.iter().filter(|line| (line.text == text) == is_own);
        lines
            .filter_map(|line| line.distance(place))
            .fold(f64::INFINITY, f64::min)
    };
    nearest(true) + NEARER < nearest(false)
}

/// How many arrows with other texts a label at this place would cover.
pub fn covered(lines: &[Line], text: &str, (x, y): (f64, f64)) -> usize {
    let area = Area::around(
        Point { x, y },
        2.0 * (Labels::half_width(text) - SPACE),
        LINE,
    );
    let crosses = |line: &&Line| {
        let [from, to] = [line.from, line.to].map(|(x, y)| Point { x, y });
        line.text != text
            && Link {
                a: 0,
                b: 0,
                from,
                to,
            }
            .crosses(area)
    };
    lines.iter().filter(crosses).count()
}

pub struct Labels {
    /// Left, top, right and bottom of the room for texts, and of those that are placed.
    room: [f64; 4],
    taken: Vec<[f64; 4]>,
}

impl Labels {
    pub fn new(room: [f64; 4]) -> Self {
        Self {
            room,
            taken: Vec::new(),
        }
    }

    pub fn half_width(text: &str) -> f64 {
        // From the scripts of East Asia on, most signs take the room of two letters.
        let wide = text.chars().filter(|sign| *sign >= '\u{2e80}').count();
        (text.chars().count() + wide) as f64 * LETTER / 2.0 + SPACE
    }

    /// Keeps texts away from a mark.
    pub fn reserve(&mut self, (x, y): (f64, f64), radius: f64) {
        self.taken
            .push([x - radius, y - radius, x + radius, y + radius]);
    }

    /// The first of these places at which there is room for the middle of a text.
    pub fn place(
        &mut self,
        text: &str,
        places: impl IntoIterator<Item = (f64, f64)>,
    ) -> Option<(f64, f64)> {
        let (half, [left, top, right, bottom]) = (Self::half_width(text), self.room);
        let area = |(x, y): (f64, f64)| [x - half, y - LINE / 2.0, x + half, y + LINE / 2.0];
        let is_free = |[a, b, c, d]: [f64; 4]| {
            let is_inside = a >= left && b >= top && c <= right && d <= bottom;
            is_inside
                && !self
                    .taken
                    .iter()
                    .any(|it| a < it[2] && it[0] < c && b < it[3] && it[1] < d)
        };
        let found = places.into_iter().find(|place| is_free(area(*place)))?;
        self.taken.push(area(found));
        Some(found)
    }
}
