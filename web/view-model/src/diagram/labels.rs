//! Places texts so that none covers another. A text without a place is left out.

/// The width of a letter and the height of a line, in pixels. Few fonts are wider.
const LETTER: f64 = 7.3;
const LINE: f64 = 13.0;
/// The room on each side of a text, so that two aren't read as one.
const SPACE: f64 = 4.0;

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
