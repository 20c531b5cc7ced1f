//! Marks the times at which nodes had faults.

use std::ops::Range;

use super::axis::Span;
use crate::history::History;
use crate::measure::words;
use crate::text::figures::seconds;
use model::experiments::fault::Fault;
use model::experiments::measure::trace::Period;

/// Bands that share less than this percentage of the chart's width only touch. That is less than a label's padding.
const TOUCHING: f64 = 0.1;

#[derive(Clone, Debug, PartialEq)]
pub struct Band {
    /// In percent of the chart's width.
    pub left: f64,
    pub width: f64,
    /// The node that has the fault. Narrow bands leave it out.
    pub node: Option<u64>,
    pub label: String,
    pub wait: Option<String>,
    pub is_fault: bool,
    /// The line on which its label begins. Labels of bands that overlap have different lines.
    pub level: usize,
}

impl Band {
    /// The lines of its label. The downtime has a line of its own.
    pub fn lines(&self) -> Range<usize> {
        self.level..self.level + 1 + usize::from(self.wait.is_some())
    }

    /// Whether the two labels could be printed over each other.
    fn collides(&self, other: &Self) -> bool {
        let shared_width =
            (self.left + self.width).min(other.left + other.width) - self.left.max(other.left);
        let shares_line = self.lines().any(|line| other.lines().contains(&line));
        shared_width > TOUCHING && shares_line
    }
}

pub fn bands(periods: &[Period], span: Span) -> Vec<Band> {
    let mut bands = Vec::<Band>::new();
    for period in periods {
        let [left, right] = [period.from_ms, period.to_ms.unwrap_or(span.to_ms)]
            .map(|at_ms| span.at(at_ms).clamp(0.0, 100.0));
        let is_fault = period.fault != Fault::None;
        let mut band = Band {
            left,
            width: right - left,
            node: is_fault.then_some(period.node),
            label: words::state(period),
            wait: period.wait_ms.map(|ms| seconds(ms as f64)),
            is_fault,
            level: 0,
        };
        while bands.iter().any(|earlier| earlier.collides(&band)) {
            band.level += 1;
        }
        bands.push(band);
    }
    bands
}

/// How many lines a chart must keep free for the labels of these bands.
pub fn label_lines(bands: &[Band]) -> usize {
    bands.iter().map(|band| band.lines().end).max().unwrap_or(0)
}

/// The faults in the samples, and the crashes that were over before the next sample.
pub fn recorded(history: &History, span: Span) -> Vec<Period> {
    let mut periods = Vec::<Period>::new();
    for (sample, from_ms, to_ms) in history.between(span.from_ms, span.to_ms) {
        // A node that hasn't reported yet is still starting.
        let has_run = |(id, _): &(u64, Fault)| sample.node(*id).is_some_and(|node| node.term > 0);
        for (node, fault) in Fault::find(&sample.status(""), &sample.faults)
            .into_iter()
            .filter(has_run)
        {
            match periods.iter_mut().rfind(|period| {
                (period.node, period.fault, period.to_ms) == (node, fault, Some(from_ms))
            }) {
                Some(period) => period.to_ms = Some(to_ms),
                None => periods.push(Period {
                    node,
                    fault,
                    from_ms,
                    to_ms: Some(to_ms),
                    loss_pct: 0.0,
                    wait_ms: None,
                }),
            }
        }
    }
    let ends = history
        .all_marks(span.from_ms, span.to_ms)
        .into_iter()
        .filter(|mark| mark.kind.ends());
    periods.extend(ends.map(|mark| Period {
        node: mark.node,
        fault: Fault::Crash,
        from_ms: mark.at_ms,
        to_ms: Some(mark.at_ms),
        loss_pct: 0.0,
        wait_ms: None,
    }));
    periods
}

#[test]
fn a_fault_lasts_over_its_samples() {
    let mut history = History::default();
    for second in 0..10 {
        let mut status = crate::history::tests::led(1, 2);
        status.nodes[0].commit = second;
        status.nodes[1].disk_fault.delay_ms = if (3..7).contains(&second) { 200.0 } else { 0.0 };
        history.record(1_000.0 * second as f64, &status, &[]);
    }
    let span = Span {
        from_ms: 0.0,
        to_ms: 10_000.0,
    };
    let found = bands(&recorded(&history, span), span);
    assert_eq!(
        Vec::from_iter(found.iter().map(|band| (
            band.left.round(),
            band.width.round(),
            &*band.label
        ))),
        [(30.0, 40.0, "slow disk")]
    );
    assert_eq!(found[0].node, Some(2));
}

#[test]
fn labels_of_overlapping_bands_get_different_lines() {
    let levels = |periods: &[(f64, f64, Option<u64>)]| {
        let period = |&(from_ms, to_ms, wait_ms): &(f64, f64, Option<u64>)| Period {
            node: 1,
            fault: Fault::Pause,
            from_ms,
            to_ms: Some(to_ms),
            loss_pct: 0.0,
            wait_ms,
        };
        let span = Span {
            from_ms: 0.0,
            to_ms: 100.0,
        };
        let found = bands(&Vec::from_iter(periods.iter().map(period)), span);
        Vec::from_iter(found.iter().map(|band| band.level))
    };
    let chain = [(0.0, 30.0, None), (20.0, 90.0, None), (40.0, 80.0, None)];
    assert_eq!(levels(&chain), [0, 1, 0]);
    assert_eq!(levels(&[(0.0, 50.0, Some(9)), (20.0, 90.0, None)]), [0, 2]);
    assert_eq!(levels(&[(0.0, 50.0, None), (50.0, 90.0, None)]), [0, 0]);
}
