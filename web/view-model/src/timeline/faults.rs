//! Marks the times at which nodes had faults.

use super::axis::Span;
use crate::history::History;
use crate::measure::words;
use crate::text::figures::seconds;
use model::experiments::fault::Fault;
use model::experiments::measure::trace::Period;

#[derive(Clone, Debug, PartialEq)]
pub struct Band {
    /// In percent of the chart's width.
    pub left: f64,
    pub width: f64,
    pub label: String,
    pub wait: Option<String>,
    pub is_fault: bool,
    /// How many earlier bands it begins in. Its label goes below theirs.
    pub level: usize,
}

pub fn bands(periods: &[Period], span: Span) -> Vec<Band> {
    let band = |(place, period): (usize, &Period)| {
        let [left, right] = [period.from_ms, period.to_ms.unwrap_or(span.to_ms)]
            .map(|at_ms| span.at(at_ms).clamp(0.0, 100.0));
        let covers = |other: &&Period| {
            (other.from_ms..other.to_ms.unwrap_or(f64::MAX)).contains(&period.from_ms)
        };
        Band {
            left,
            width: right - left,
            label: words::state(period),
            wait: period.wait_ms.map(|ms| seconds(ms as f64)),
            is_fault: period.fault != Fault::None,
            level: periods[..place].iter().filter(covers).count(),
        }
    };
    periods.iter().enumerate().map(band).collect()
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
        [(30.0, 40.0, "node 2 slow disk")]
    );
}
