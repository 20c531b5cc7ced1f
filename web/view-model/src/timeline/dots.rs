//! The writes as SVG paths. One path has all dots, because thousands of elements would slow the page down.

use std::fmt::Write;

use super::layout::Layout;
use crate::history::writes::Group;

/// With more writes than this for each pixel column, each column gets a summary.
const PER_COLUMN_MAX: f64 = 4.0;

#[derive(Debug, Default, PartialEq)]
pub struct Dots {
    /// A dot for each single write, and for the slowest of each group.
    pub dots: String,
    /// For each group, a rectangle from its lowest to its highest latency.
    pub ranges: String,
    pub crosses: String,
}

impl Dots {
    pub fn new(acknowledged: &[Group], failed: &[Group], layout: &Layout) -> Self {
        let mut paths = Self::default();
        let is_dense = acknowledged.len() as f64 > PER_COLUMN_MAX * layout.axis_width();
        let groups = if is_dense {
            &by_column(acknowledged, layout)
        } else {
            acknowledged
        };
        // Whole numbers are written far faster, so positions count in half pixels.
        let halves = |length: f64| (2.0 * length).round() as i32;
        for group in groups {
            let top = halves(layout.y(group.slowest_ms.into()));
            if layout.span.holds(group.slowest_sent_ms) {
                _ = write!(
                    paths.dots,
                    "M{} {top}h0",
                    halves(layout.x(group.slowest_sent_ms))
                );
            }
            let height = halves(layout.y(group.fastest_ms.into())) - top;
            if group.writes > 1 && height > 0 {
                let [left, right] = [group.from_ms, group.to_ms].map(|ms| halves(layout.x(ms)));
                let width = (right - left).max(2);
                _ = write!(paths.ranges, "M{left} {top}h{width}v{height}h-{width}z");
            }
        }
        for group in by_column(failed, layout) {
            let (x, y) = (halves(layout.x(group.from_ms)), halves(layout.failed_y));
            _ = write!(paths.crosses, "M{} {}l12 12m0-12l-12 12", x - 6, y - 6);
        }
        paths
    }
}

fn by_column(groups: &[Group], layout: &Layout) -> Vec<Group> {
    // Columns are counted from time zero, so that they keep their writes while the span moves on.
    let column_ms = layout.span.length_ms() / layout.axis_width();
    let mut columns = Vec::<Group>::new();
    let mut end_ms = f64::NEG_INFINITY;
    for group in groups {
        match columns.last_mut() {
            Some(column) if group.from_ms < end_ms => column.add(group),
            _ => {
                end_ms = ((group.from_ms / column_ms).floor() + 1.0) * column_ms;
                columns.push(*group);
            }
        }
    }
    columns
}
