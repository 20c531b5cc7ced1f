//! The last seconds of a measurement, for its chart.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::trial::VIEWS_REST_MS;
use crate::experiments::fault::Fault;

pub const TRACE_MS: f64 = 15_000.0;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Answer {
    pub sent_ms: f64,
    pub latency_ms: f64,
    pub is_acknowledged: bool,
}

/// The time for which a node had a fault. It has no end while it lasts.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Period {
    pub node: u64,
    pub fault: Fault,
    pub from_ms: f64,
    pub to_ms: Option<f64>,
    /// Of all links, during a trial.
    pub loss_pct: f64,
    pub wait_ms: Option<u64>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Trace {
    pub now_ms: f64,
    pub answers: VecDeque<Answer>,
    pub periods: Vec<Period>,
    /// The nodes that have had a fault ever since their last period began.
    unrepaired: BTreeSet<u64>,
}

impl Trace {
    /// Whether a fault has only just begun, so that views must rest.
    pub fn is_failing_over(&self) -> bool {
        self.periods
            .last()
            .is_some_and(|period| self.now_ms - period.from_ms < VIEWS_REST_MS)
    }

    /// Takes the period of the current trial and the faults that nodes have now, and forgets what is too old.
    pub fn advance(&mut self, now_ms: f64, current: Option<Period>, faults: &BTreeMap<u64, Fault>) {
        self.now_ms = now_ms;
        let is_recent = |at_ms| at_ms > now_ms - TRACE_MS;
        while self
            .answers
            .pop_front_if(|answer| !is_recent(answer.sent_ms))
            .is_some()
        {}
        self.periods.retain(|period| {
            period.to_ms.is_some_and(is_recent)
                && current.is_none_or(|current| {
                    (current.node, current.to_ms) != (period.node, period.to_ms)
                })
        });
        self.periods.extend(current);
        // A fault that a person has caused outlasts its trial.
        let subject = current.map(|period| period.node);
        self.unrepaired.extend(subject);
        self.unrepaired.retain(|node| faults.contains_key(node));
        for &node in self
            .unrepaired
            .iter()
            .filter(|node| Some(**node) != subject)
        {
            if let Some(last) = self.periods.iter_mut().rfind(|period| period.node == node) {
                last.to_ms = Some(now_ms);
            }
        }
    }
}
