//! A set of moments, as a list of spans.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::history::limits::is_moment;
use model::account::write_log::Span;

/// The spans are in order, and don't overlap. Each includes its first and its last moment.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Spans(pub Vec<Span>);

impl Spans {
    /// Adds a span, unless it is invalid. The spans that it touches become part of it. Returns the result.
    pub fn add(&mut self, (from_ms, to_ms): Span) -> Option<Span> {
        (is_moment(from_ms) && is_moment(to_ms) && from_ms <= to_ms).then_some(())?;
        let touched = self.positions(from_ms, to_ms);
        let join = |all: Span, one: &Span| (all.0.min(one.0), all.1.max(one.1));
        let joined = self.0[touched.clone()].iter().fold((from_ms, to_ms), join);
        self.0.splice(touched, [joined]);
        Some(joined)
    }

    /// The positions of the spans that have a moment between two others.
    pub fn positions(&self, from_ms: f64, to_ms: f64) -> Range<usize> {
        let first = self.0.partition_point(|span| span.1 < from_ms);
        first..first + self.0[first..].partition_point(|span| span.0 <= to_ms)
    }

    pub fn between(&self, from_ms: f64, to_ms: f64) -> &[Span] {
        &self.0[self.positions(from_ms, to_ms)]
    }

    pub fn at(&self, at_ms: f64) -> Option<Span> {
        self.between(at_ms, at_ms).first().copied()
    }

    /// The parts of a span that are not in the set.
    pub fn gaps(&self, (from_ms, to_ms): Span) -> impl Iterator<Item = Span> {
        let inside = self.between(from_ms, to_ms);
        let starts = [from_ms]
            .into_iter()
            .chain(inside.iter().map(|span| span.1));
        let ends = inside.iter().map(|span| span.0).chain([to_ms]);
        starts.zip(ends).filter(|(start, end)| start < end)
    }

    /// Forgets everything after a moment.
    pub fn rewind(&mut self, to_ms: f64) {
        self.0.retain_mut(|span| {
            span.1 = span.1.min(to_ms);
            span.0 <= to_ms
        });
    }
}
