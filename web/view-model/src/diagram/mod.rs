//! The diagram of messages in space and time: a lane for each node and one for the clients.
//!
//! [`columns`] chooses the points in view and spaces them by events, not by milliseconds. [`arrows`]
//! finds the two ends of each message. [`svg`] draws them, [`labels`] keeps their texts apart, and [`words`] describes them. [`focus`] finds
//! what led to an entry or a finding.

mod arrows;
mod claims;
mod columns;
pub mod focus;
mod labels;
mod svg;
mod words;

use self::columns::Columns;
use self::focus::Focus;
use crate::history::History;
use crate::history::folding::is_folded;
use crate::term_colours::TermColours;
use model::protocol::simulated::Coming;
use model::recording::point::{Point, What};

/// The width of a column at first, and that of the lanes' names, in pixels.
const COLUMN: f64 = 54.0;
const NAMES: f64 = 46.0;
/// About how many points share a column.
const PER_COLUMN: f64 = 3.0;
/// The most sentences for screen readers.
const LISTED_MAX: usize = 80;

/// Which points are drawn.
#[derive(Clone, Copy, Default)]
pub struct Filter<'a> {
    pub with_heartbeats: bool,
    /// Whether repeated elections are drawn, too.
    pub unfolds: bool,
    /// These are highlighted.
    pub focus: Option<&'a Focus>,
    /// Whether all others are left out.
    pub only_focus: bool,
}

impl Filter<'_> {
    fn has_only_focus(&self) -> bool {
        self.only_focus && self.focus.is_some()
    }

    fn shows(&self, point: &Point) -> bool {
        match self.focus {
            _ if point.what == What::Changed => false,
            Some(focus) if focus.has(point) => true,
            Some(_) if self.only_focus => false,
            _ => self.with_heartbeats || !point.is_heartbeat() || self.unfolds && is_folded(point),
        }
    }

    /// The time of the point that is this many columns after a moment, or before it. `None` is the
    /// present, which is after the last point.
    pub fn step(&self, history: &History, from_ms: Option<f64>, columns: f64) -> Option<f64> {
        let (points, count) = (
            &history.points,
            (columns.abs() * PER_COLUMN).round().max(1.0) as usize,
        );
        let from_ms = from_ms.unwrap_or(f64::INFINITY);
        let found = if columns < 0.0 {
            points
                .until(from_ms)
                .filter(|it| self.shows(it))
                .take(count.saturating_add(1))
                .last()
        } else {
            let later = points.iter().skip(points.count_until(from_ms));
            later.filter(|it| self.shows(it)).nth(count - 1)
        };
        found.map(|point| point.at_ms)
    }

    /// The time of the next or the previous point.
    pub fn beside(&self, history: &History, at_ms: Option<f64>, later: bool) -> Option<f64> {
        self.step(history, at_ms, if later { 0.1 } else { -0.1 })
    }
}

/// What to draw.
#[derive(Clone, Copy)]
pub struct View<'a> {
    pub history: &'a History,
    /// The members. Other nodes get a lane while they have points in view.
    pub lanes: &'a [u64],
    pub filter: Filter<'a>,
    /// Width and height in pixels.
    pub size: (f64, f64),
    /// How many times as many columns as at first are in view.
    pub zoom: f64,
    /// The last point in view. `None` follows the newest.
    pub end_ms: Option<f64>,
    /// The moment that is shown. `None` for the present.
    pub cursor_ms: Option<f64>,
    /// Whether to leave out what comes after that, as in a replay. Otherwise it is faint.
    pub hides_future: bool,
    pub colours: &'a TermColours,
    /// The next events of a simulated cluster.
    pub coming: &'a [Coming],
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Drawing {
    /// The content of an `svg` element.
    pub svg: String,
    /// Where each column is, in pixels from the left, and the time of its last point.
    pub columns: Vec<(f64, f64)>,
    /// The same in sentences, oldest first.
    pub list: Vec<String>,
    /// The facts of each of these sentences.
    pub claims: Vec<String>,
    /// The coming events that are drawn, and where.
    pub coming: Vec<(u64, (f64, f64))>,
    /// Whether messages in view weren't recorded.
    pub has_gap: bool,
    /// Whether repeated elections in view are folded.
    pub has_fold: bool,
    /// Both ends of each arrow, and the time of its first point.
    pub arrows: Vec<([(f64, f64); 2], f64)>,
}

impl Drawing {
    /// The time of the first point of the arrow at a place.
    pub fn arrow_at(&self, (x, y): (f64, f64)) -> Option<f64> {
        const REACH: f64 = 7.0;
        let distances = self.arrows.iter().map(|&([(x0, y0), (x1, y1)], at_ms)| {
            let (dx, dy) = (x1 - x0, y1 - y0);
            // Near a lane, people mean the moment.
            let part = (((x - x0) * dx + (y - y0) * dy) / (dx * dx + dy * dy)).clamp(0.2, 0.8);
            ((x0 + part * dx - x).hypot(y0 + part * dy - y), at_ms)
        });
        distances
            .filter(|(distance, _)| *distance <= REACH)
            .min_by(|a, b| a.0.total_cmp(&b.0))
            .map(|(_, at_ms)| at_ms)
    }
}

impl View<'_> {
    /// How many columns there is room for.
    pub fn room(&self) -> f64 {
        ((self.size.0 - NAMES) / COLUMN * self.zoom).max(4.0)
    }

    /// The zoom at which everything is in view.
    pub fn zoom_max(&self) -> f64 {
        (self.history.points.iter().len() as f64 * self.zoom / self.room()).max(1.0)
    }

    /// An `end_ms` that has a moment in view, with about `ahead` columns after it.
    pub fn end_after(&self, at_ms: f64, mut ahead: f64) -> f64 {
        let last_ms = self
            .history
            .points
            .iter()
            .next_back()
            .map_or(at_ms, |point| point.at_ms);
        // `step` only estimates how many points share a column.
        while ahead >= 1.0 {
            let end_ms = self
                .filter
                .step(self.history, Some(at_ms), ahead)
                .unwrap_or(last_ms);
            let columns = Columns::new(&Self {
                end_ms: Some(end_ms),
                ..*self
            });
            let shown = columns
                .points
                .iter()
                .rfind(|placed| placed.point.at_ms <= at_ms);
            if columns.first == 0 || shown.is_some_and(|placed| placed.column > columns.first) {
                return end_ms;
            }
            ahead *= 0.7;
        }
        at_ms
    }

    pub fn draw(&self) -> Drawing {
        svg::draw(self, &Columns::new(self))
    }
}

#[cfg(test)]
mod tests;
