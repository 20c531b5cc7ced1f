//! The figures of a trial.

use super::{AfterRepair, Cause, End, Injected, Trial};
use crate::Status;
use crate::experiments::fault::{Failure, Fault};
use crate::experiments::load::latencies::Latencies;
use crate::experiments::measure::conditions::Conditions;
use crate::experiments::measure::row::{Discarded, Outcome, quantiles};

pub struct TrialResult {
    pub failure: Failure,
    pub conditions: Conditions,
    pub outcome: Outcome,
    pub latencies: Latencies,
}

impl Trial {
    /// `None` unless its fault has begun and ended.
    pub fn result(&self) -> Option<TrialResult> {
        let fault = self.fault.as_ref().filter(|fault| !fault.is_unconfirmed)?;
        let last = fault.end?;
        let end = fault.repair_by_hand().unwrap_or(last);
        let since_fault = || {
            self.writer
                .acknowledged
                .iter()
                .filter(|ack| ack.at_ms > fault.from_ms)
        };
        // The writes that waited longest can be answered last, after the repair.
        let mut latencies = Latencies::default();
        since_fault()
            .filter(|ack| ack.sent_ms < end.at_ms)
            .for_each(|ack| latencies.add(ack.at_ms - ack.sent_ms));
        let wait_ms = self.wait_during(fault);
        let elections = since_fault().filter_map(|ack| self.roles.election(fault.from_ms, ack));

        let ([p50_ms, p99_ms], acknowledged) =
            (quantiles(&latencies), self.writer.acknowledged.len() as u64);
        let outcome = Outcome {
            at_ms: fault.from_ms.round(),
            node: if fault.failure.fault == Fault::None {
                0
            } else {
                fault.node
            },
            wait_ms,
            until_repaired: wait_ms.is_none() && fault.discarded.is_none(),
            revived: fault.revived,
            discarded: self.discarded(fault),
            election: elections.max_by_key(|election| election.wait_ms()),
            acknowledged,
            failed: self.writer.sent - acknowledged,
            wait_after_repair_ms: self
                .wait_since(last.at_ms)
                .filter(|_| fault.after_repair == AfterRepair::Recovered),
            outlasted_repair: wait_ms.is_none() && fault.after_repair == AfterRepair::NoWrites,
            elections: Some(self.elections(fault)),
            p50_ms,
            p99_ms,
        };
        Some(TrialResult {
            failure: fault.failure,
            conditions: fault.conditions(),
            outcome,
            latencies,
        })
    }

    /// `None` until the fault has ended, and if writes didn't flow again before that.
    fn wait_during(&self, fault: &Injected) -> Option<u64> {
        let last = fault.end.filter(|end| end.had_recovered)?;
        let end = fault.repair_by_hand().unwrap_or(last);
        let during = self
            .writer
            .acknowledged
            .iter()
            .filter(|ack| ack.at_ms > fault.from_ms && ack.at_ms <= end.at_ms);
        during
            .map(|ack| ack.wait_ms)
            .max()
            .filter(|_| end.had_recovered)
    }

    pub(super) fn discarded(&self, fault: &Injected) -> Option<Discarded> {
        let is_meddled =
            fault.repair_by_hand().is_some() && matches!(self.cause, Cause::Planned { .. });
        let during = fault.from_ms..=fault.end.map_or(self.tick_ms, |end| end.at_ms);
        let is_late = self
            .late_ticks_ms
            .iter()
            .any(|at_ms| during.contains(at_ms));
        fault
            .discarded
            .or(is_meddled.then_some(Discarded::Disturbed))
            .or(is_late.then_some(Discarded::LateTimer))
    }

    /// Each term begins with an election, which can fail. The news of a closed tab can come after the first.
    fn elections(&self, fault: &Injected) -> u64 {
        let term = |status: &Status| status.nodes.iter().map(|node| node.term).max().unwrap_or(0);
        let terms = term(&self.cluster.status).saturating_sub(term(&fault.before.status));
        terms.max(self.roles.victories_since(fault.from_ms))
    }

    /// The longest wait from this time on. `None` if the page was late.
    fn wait_since(&self, from_ms: f64) -> Option<u64> {
        let waits = self
            .writer
            .since(from_ms)
            .iter()
            .map(|ack| ack.wait_ms.min((ack.at_ms - from_ms).round() as u64));
        waits
            .max()
            .filter(|_| self.late_ticks_ms.iter().all(|at_ms| *at_ms <= from_ms))
    }
}

impl Injected {
    fn repair_by_hand(&self) -> Option<End> {
        self.early_end.filter(|_| !self.revived)
    }

    fn conditions(&self) -> Conditions {
        let mut conditions = self.before.conditions.clone();
        let others = self
            .before
            .faults
            .iter()
            .filter(|(id, _)| **id != self.node);
        let failed = others
            .clone()
            .filter(|(_, fault)| **fault != Fault::Link)
            .count();
        conditions
            .other
            .extend((failed > 0).then(|| format!("{failed} had failed before")));
        conditions
            .other
            .extend((others.count() > failed).then(|| "a link was cut before".to_owned()));
        conditions
    }
}
