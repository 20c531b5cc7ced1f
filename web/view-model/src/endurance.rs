//! The chart of the endurance run: a column for each death.

use std::ops::Range;

use model::experiments::ledger::deaths::{Death, Figures, Kind};

use crate::text::figures::grouped;

/// The chart begins with this many columns. They get narrower as deaths come, and then the oldest scroll out.
const COLUMNS_MIN: usize = 25;
const COLUMN_WIDTH_MIN: f64 = 8.0;
/// A wait that is this many times as long as three quarters of them is cut off, or it would flatten the others.
const OUTLIER: u64 = 5;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Chart {
    pub columns: usize,
    /// The deaths in view.
    pub shown: Range<usize>,
    pub top_ms: u64,
}

impl Chart {
    /// Follows the newest death, or scrolls from `first` as far as the `chosen` one needs.
    pub fn new(figures: &Figures, width: f64, chosen: Option<usize>, first: usize) -> Self {
        let count = figures.deaths.len();
        let wanted = (count + 1)
            .next_multiple_of(COLUMNS_MIN)
            .min(figures.target)
            .max(count)
            .max(1);
        let columns = wanted.min(COLUMNS_MIN.max((width / COLUMN_WIDTH_MIN) as usize));
        let first = chosen
            .filter(|chosen| *chosen < count)
            .map_or(count.saturating_sub(columns), |chosen| {
                first.clamp((chosen + 1).saturating_sub(columns), chosen)
            });
        let shown = first..count.min(first + columns);
        let mut waits = Vec::from_iter(
            figures.deaths[shown.clone()]
                .iter()
                .filter_map(|death| death.wait_ms),
        );
        waits.sort_unstable();
        let top_ms = waits.last().map_or(1, |longest| {
            (OUTLIER * waits[(waits.len() - 1) * 3 / 4]).min(*longest)
        });
        Self {
            columns,
            shown,
            top_ms: top_ms.max(1).next_multiple_of(100),
        }
    }
}

pub fn duration(ms: Option<u64>) -> String {
    match ms {
        None => "–".to_owned(),
        Some(ms @ ..1_000) => format!("{} ms", ms.max(1)),
        Some(ms) => format!("{}.{} s", (ms + 50) / 1_000, (ms + 50) / 100 % 10),
    }
}

/// `position` counts from 0.
pub fn describe(death: &Death, position: usize) -> String {
    let id = death.nodes.first().unwrap_or(&0);
    let who = match death.kind {
        Kind::Leader => format!("node {id}, the leader"),
        Kind::Follower => format!("node {id}, the follower"),
        Kind::Both => "both nodes".to_owned(),
    };
    let how = match death {
        Death { planned: false, .. } => ", unplanned",
        Death {
            wiped: true,
            kind: Kind::Both,
            ..
        } => ", disks erased",
        Death { wiped: true, .. } => ", disk erased",
        _ => "",
    };
    let wait = death
        .wait_ms
        .map_or("The downtime was not measured".to_owned(), |ms| {
            format!("Downtime: {}", duration(Some(ms)))
        });
    format!(
        "Crash {}: {who}{how}. {wait}.",
        grouped(position as u64 + 1)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_chart_scrolls_and_one_long_wait_does_not_flatten_it() {
        let death = |ms| Death {
            nodes: vec![1],
            lanes: vec![0],
            kind: Kind::Leader,
            planned: true,
            wiped: false,
            wait_ms: Some(ms),
        };
        let figures = Figures {
            target: 100,
            deaths: [100; 59].into_iter().chain([33_000]).map(death).collect(),
            ..Figures::default()
        };
        assert_eq!(
            Chart::new(&figures, 320.0, None, 0),
            Chart {
                columns: 40,
                shown: 20..60,
                top_ms: 500
            }
        );
        assert_eq!(
            Chart::new(&figures, 320.0, Some(3), 20),
            Chart {
                columns: 40,
                shown: 3..43,
                top_ms: 100
            }
        );
    }
}
