//! The chart during trials: a dot per write, at the time of its start, on a logarithmic scale.

use super::axis::Span;
use super::faults::{Band, bands};
use model::experiments::measure::trace::{TRACE_MS, Trace};

pub const VIEW_BOX: &str = "0 0 1000 100";
/// The scale goes from 1 ms to this many powers of ten.
const DECADES: f64 = 4.2;
pub const TICKS: [(f64, &str); 3] = [(10.0, "10 ms"), (100.0, "100 ms"), (1_000.0, "1 s")];

/// In percent of the height, from the top.
pub fn y(latency_ms: f64) -> f64 {
    100.0 - 100.0 * (latency_ms.max(1.0).log10() / DECADES).min(1.0)
}

/// Each path has all its dots, because hundreds of elements would slow down the page that measures.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Dots {
    pub acknowledged: String,
    pub failed: String,
    pub bands: Vec<Band>,
}

impl Dots {
    pub fn new(trace: &Trace) -> Self {
        let span = Span {
            from_ms: trace.now_ms - TRACE_MS,
            to_ms: trace.now_ms,
        };
        let path = |is_acknowledged| {
            let answers = trace.answers.iter().filter(|answer| {
                answer.is_acknowledged == is_acknowledged && span.holds(answer.sent_ms)
            });
            answers
                .map(|answer| {
                    format!(
                        "M{} {}h0",
                        (10.0 * span.at(answer.sent_ms)) as u32,
                        y(answer.latency_ms) as u32
                    )
                })
                .collect()
        };
        Self {
            acknowledged: path(true),
            failed: path(false),
            bands: bands(&trace.periods, span),
        }
    }
}
