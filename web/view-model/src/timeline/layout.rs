//! Where the parts of the timeline lie in a given size. Lengths are in sixteenths of a rem, which are usually pixels.

use std::ops::Range;

use super::Timeline;
use super::marks::MARK_SIZE;
use crate::time_bar::axis::Span;

/// The height of a line of text.
pub const LINE: f64 = 15.0;
/// The room for the names on the left, and for half a mark on the right.
const LEFT: f64 = 62.0;
const RIGHT: f64 = 18.0;
const PLOT_HEIGHT_MIN: f64 = 64.0;
/// The least and the greatest distance from one lane to the next.
const PITCH: Range<f64> = 17.0..44.0;
/// From this distance on, a lane has room for the words on its faults.
const PITCH_WITH_WORDS: f64 = 31.0;
/// From this height on, the marks have two lines for their labels.
const TALL: f64 = 400.0;
/// Lower latencies lie at the bottom of the scale.
const FASTEST_MS: f64 = 1.0;
/// The scale reaches at least this latency, so that a usual failover doesn't change it.
const TOP_MIN_MS: f64 = 2_000.0;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Layout {
    pub span: Span,
    pub width: f64,
    /// It exceeds the given height if the lanes need that.
    pub height: f64,
    /// The horizontal positions of the time axis.
    pub axis: Range<f64>,
    pub label_lines: usize,
    /// The middle of the marks.
    pub marks_y: f64,
    /// The line of the writes that have failed, and below it the scale of latencies.
    pub failed_y: f64,
    pub scale: Range<f64>,
    pub top_ms: f64,
    pub lanes: Range<f64>,
    pub pitch: f64,
    /// The heights of a lane's role, and of its faults below that.
    pub role_height: f64,
    pub fault_height: f64,
}

impl Layout {
    /// `legend_lines` lines stay free at the bottom.
    pub fn new(timeline: &Timeline, (width, height): (f64, f64), legend_lines: usize) -> Self {
        let label_lines = if height >= TALL { 2 } else { 1 };
        let marks_y = label_lines as f64 * LINE + 2.0 + MARK_SIZE / 2.0;
        let failed_y = marks_y + MARK_SIZE / 2.0 + 10.0;
        let foot = (1 + legend_lines) as f64 * (LINE + 3.0);
        let (room, lanes) = (height - failed_y - foot, timeline.lanes.len().max(1) as f64);
        let pitch = (0.44 * room / lanes).clamp(PITCH.start, PITCH.end).floor();
        let lanes_y = failed_y + (room - lanes * pitch).max(PLOT_HEIGHT_MIN);
        let fault_height = if pitch >= PITCH_WITH_WORDS { 13.0 } else { 3.0 };
        let slowest = timeline.acknowledged.iter().map(|group| group.slowest_ms);
        Self {
            span: timeline.span,
            width,
            height: lanes_y + lanes * pitch + foot,
            axis: LEFT..(width - RIGHT).max(LEFT + 1.0),
            label_lines,
            marks_y,
            failed_y,
            scale: failed_y + LINE..lanes_y - 10.0,
            top_ms: f64::from(slowest.fold(0.0, f32::max)).max(TOP_MIN_MS),
            lanes: lanes_y..lanes_y + lanes * pitch,
            pitch,
            role_height: (pitch - fault_height - 1.0 - (pitch - PITCH.start) / 6.0)
                .floor()
                .min(24.0),
            fault_height,
        }
    }

    pub fn axis_width(&self) -> f64 {
        self.axis.end - self.axis.start
    }

    pub fn x(&self, at_ms: f64) -> f64 {
        self.axis.start + self.axis_width() * self.span.at(at_ms) / 100.0
    }

    /// The moment at a horizontal position.
    pub fn moment(&self, x: f64) -> f64 {
        self.span.moment((x - self.axis.start) / self.axis_width())
    }

    /// The vertical position of a latency, on a logarithmic scale.
    pub fn y(&self, latency_ms: f64) -> f64 {
        let share = (latency_ms / FASTEST_MS).max(1.0).ln() / (self.top_ms / FASTEST_MS).ln();
        self.scale.end - share * (self.scale.end - self.scale.start)
    }

    /// The latencies that are named on the scale: powers of ten, as many as have room.
    pub fn latency_ticks(&self) -> Vec<f64> {
        let decade = self.y(FASTEST_MS) - self.y(10.0 * FASTEST_MS);
        let factor = 10_f64.powf(((LINE - 3.0) / decade).ceil());
        let ticks = std::iter::successors(Some(FASTEST_MS), |ms| Some(ms * factor));
        ticks.take_while(|ms| *ms <= self.top_ms).collect()
    }
}
