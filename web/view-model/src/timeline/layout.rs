//! Where the parts of the timeline lie in a given size. Lengths are in sixteenths of a rem, which are usually pixels.

use std::ops::Range;

use super::Timeline;
use super::lanes::Lane;
use super::marks::MARK_SIZE;
use crate::time_bar::axis::Span;

/// The height of a line of text.
pub const LINE: f64 = 15.0;
/// The height of a line of the legend, and of the times on the axis.
pub const LEGEND_LINE: f64 = LINE + 3.0;
/// The room for the names on the left, and for half a mark on the right.
pub const LEFT: f64 = 62.0;
pub const RIGHT: f64 = 18.0;
const PLOT_HEIGHT_MIN: f64 = 64.0;
/// The least and the greatest height of a lane's role.
const ROLE_HEIGHT: Range<f64> = 13.0..24.0;
/// The space between two lanes. A lane's faults touch its role, so it is clear whose they are.
pub const LANE_GAP: f64 = 4.0;
/// The height of a fault's bar, and of its track if that has room for words below the bar.
pub const BAR: f64 = 4.0;
const TRACK_WITH_WORDS: f64 = 17.0;
/// From this height on, the marks have two lines for their labels.
const TALL: f64 = 370.0;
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
    /// The heights of a lane's role, and of each track of faults below that.
    pub role_height: f64,
    pub track_height: f64,
}

impl Layout {
    /// `legend_lines` lines stay free at the bottom.
    pub fn new(timeline: &Timeline, (width, height): (f64, f64), legend_lines: usize) -> Self {
        let legend = legend_lines as f64 * LEGEND_LINE;
        let mut layout = Self::alike(&[timeline], (width, height - legend)).remove(0);
        layout.height += legend;
        layout
    }

    /// The layouts of timelines that share a height, and have the same scale of latencies.
    pub fn alike(timelines: &[&Timeline], (width, height): (f64, f64)) -> Vec<Self> {
        let count = timelines.len() as f64;
        let label_lines = if height / count >= TALL { 2 } else { 1 };
        let marks_y = label_lines as f64 * LINE + 2.0 + MARK_SIZE / 2.0;
        let failed_y = marks_y + MARK_SIZE / 2.0 + 10.0;
        let room = height - count * (failed_y + LEGEND_LINE);
        let lanes = |it: &Timeline| it.lanes.len().max(1) as f64;
        let tracks = |it: &Timeline| it.lanes.iter().flat_map(Lane::tracks).count() as f64;
        let all = |of: &dyn Fn(&Timeline) -> f64| timelines.iter().map(|it| of(it)).sum::<f64>();
        let role_height = (0.25 * room / all(&lanes))
            .clamp(ROLE_HEIGHT.start, ROLE_HEIGHT.end)
            .floor();
        let lanes_height = |it: &Timeline, track_height| {
            lanes(it) * (role_height + LANE_GAP) + tracks(it) * track_height
        };
        let plot_height = |track_height| (room - all(&|it| lanes_height(it, track_height))) / count;
        // A few faults keep their words, even if the drawing must scroll for that.
        let has_words =
            all(&tracks) <= 2.0 * count || plot_height(TRACK_WITH_WORDS) >= PLOT_HEIGHT_MIN;
        let track_height = if has_words { TRACK_WITH_WORDS } else { BAR };
        let lanes_y = failed_y + plot_height(track_height).max(PLOT_HEIGHT_MIN).floor();
        let slowest = timelines
            .iter()
            .flat_map(|it| it.acknowledged)
            .map(|group| group.slowest_ms);
        let top_ms = f64::from(slowest.fold(0.0, f32::max)).max(TOP_MIN_MS);
        let layout = |timeline: &&Timeline| {
            let lanes = lanes_y..lanes_y + lanes_height(timeline, track_height);
            Self {
                span: timeline.span,
                width,
                height: lanes.end + LEGEND_LINE,
                axis: LEFT..(width - RIGHT).max(LEFT + 1.0),
                label_lines,
                marks_y,
                failed_y,
                scale: failed_y + LINE..lanes_y - 10.0,
                top_ms,
                lanes,
                role_height,
                track_height,
            }
        };
        timelines.iter().map(layout).collect()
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
