//! Everything that the time bar shows of a span, calculated in one go.

use super::axis::{Span, Zoom};
use super::bands::{self, Row};
use crate::history::History;
use crate::text::figures;
use crate::text::node_names::name;
use crate::text::time::FormatTime;
use model::{Role, State};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Picture {
    pub span: Span,
    /// When recording began, in milliseconds since the Unix epoch, or `None` before that.
    pub first_ms: Option<f64>,
    pub rows: Vec<Row>,
}

impl Picture {
    /// What is in view at `now_ms`, or while `moment_ms` is shown. `before` is the span that was in
    /// view before.
    pub fn new(
        history: &History,
        zoom: Zoom,
        now_ms: f64,
        moment_ms: Option<f64>,
        before: Span,
        time: FormatTime,
    ) -> Self {
        let first_ms = history.first_ms();
        let mut span = match (history.is_over, zoom, first_ms) {
            (true, Zoom::All, Some(from_ms)) => Span {
                from_ms,
                to_ms: now_ms,
            },
            _ => Span::in_sight(zoom, first_ms.unwrap_or(now_ms), now_ms, moment_ms, before),
        };
        if let Some(first_ms) = first_ms.filter(|_| history.is_fine) {
            // A run in slow time may last less than a second. It still gets the whole width.
            span.from_ms = span.from_ms.max(first_ms.min(span.to_ms - 1.0));
        }
        Self {
            span,
            first_ms,
            rows: bands::rows(history, span, time),
        }
    }
}

/// The moment of the next or previous mark or new leader, in milliseconds since the Unix epoch.
pub fn neighbour(history: &History, at_ms: f64, later: bool) -> Option<f64> {
    // Skip events this close, so as not to stay on the same one.
    const BESIDE_MS: f64 = 1.0;
    let marks = history
        .all_marks(0.0, f64::INFINITY)
        .into_iter()
        .map(|m| m.at_ms);
    let times = marks.chain(history.elected_ms());
    if later {
        times
            .filter(|t| *t > at_ms + BESIDE_MS)
            .min_by(f64::total_cmp)
    } else {
        times
            .filter(|t| *t < at_ms - BESIDE_MS)
            .max_by(f64::total_cmp)
    }
}

/// Describes a moment: who led, and how fast the cluster was.
pub fn words(history: &History, at_ms: f64) -> String {
    let is_recorded = history.first_ms().is_some_and(|first_ms| first_ms <= at_ms);
    let Some(status) = history.status_at(at_ms, "").filter(|_| is_recorded) else {
        return "before this page was opened".to_owned();
    };
    let leads = |n: &&model::NodeStatus| n.state == State::Running && n.role == Role::Leader;
    let leaders: Vec<String> = status
        .nodes
        .iter()
        .filter(leads)
        .map(|n| format!("node {} leads in term {}", name(n.id), n.term))
        .collect();
    let mut words = if leaders.is_empty() {
        "no leader".to_owned()
    } else {
        leaders.join(", ")
    };
    if let Some(rate) = history.rates.before(at_ms) {
        let per_second = figures::grouped(rate.per_second().round() as u64);
        let (median, slowest) = (
            figures::duration(rate.median_ms),
            figures::duration(rate.slowest_ms),
        );
        words += &match rate.writes {
            writes if !rate.has_latencies() => {
                format!(
                    "; just before: {}",
                    figures::count(writes, "write", "writes")
                )
            }
            1 => format!("; just before: one write, {median}"),
            few @ ..10 => format!("; just before: {few} writes, slowest {slowest}"),
            _ => {
                format!("; just before: {per_second} writes/s, median {median}, slowest {slowest}")
            }
        };
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::pace::Tally;
    use crate::history::tests::led;
    use crate::text::time::seconds;

    #[test]
    fn a_moment_has_words() {
        let mut history = History::default();
        assert_eq!(words(&history, 5.0), "before this page was opened");
        history.record(1_000.0, &led(2, 7), &[]);
        history.record(3_000.0, &led(0, 7), &[]);
        let tally = Tally {
            writes: 1_000,
            median_ms: 2.0,
            slowest_ms: 40.0,
        };
        history.rates.add(2_000.0, 1_000.0, tally);
        assert_eq!(words(&history, 5.0), "before this page was opened");
        assert_eq!(
            words(&history, 2_000.0),
            "node 2 leads in term 7; just before: 333 writes/s, median 2.00 ms, slowest 40.0 ms"
        );
        assert_eq!(words(&history, 5_000.0), "no leader");
    }

    #[test]
    fn one_goes_from_mark_to_mark() {
        let mut history = History::default();
        for at in [10.0, 20.0, 30.0] {
            history.marks.contradict(at, "so");
        }
        assert_eq!(neighbour(&history, 20.0, true), Some(30.0));
        assert_eq!(neighbour(&history, 20.0, false), Some(10.0));
        assert_eq!(neighbour(&history, 10.0, false), None);
        assert_eq!(neighbour(&history, 30.0, true), None);
        history.infers_points = true;
        // A new leader counts, too, but not one that led before.
        for (at, leader) in [(1_000.0, 1), (2_000.0, 1), (3_000.0, 2)] {
            history.record(at, &led(leader, leader), &[]);
        }
        assert_eq!(
            neighbour(&history, 30.0, true).map(f64::round),
            Some(3_000.0)
        );
        assert_eq!(neighbour(&history, 3_000.0, false), Some(30.0));
    }

    #[test]
    fn a_picture_of_nothing_is_empty() {
        let now = 1e6;
        let empty = Picture::new(
            &History::default(),
            Zoom::All,
            now,
            None,
            Span::default(),
            seconds,
        );
        assert_eq!((empty.first_ms, empty.rows.len()), (None, 1));
    }
}
