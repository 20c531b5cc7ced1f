//! A trial whose fault the page causes and repairs.

use std::collections::BTreeMap;

use super::{AfterRepair, Cause, GIVE_UP_TIMEOUTS, Observed, Output, Phase, Trial};
use crate::experiments::fault::{Fault, Target};
use crate::experiments::measure::row::Discarded;

/// Writes flow for at least this long before a fault, and after its repair.
const FLOW_MS: f64 = 200.0;
/// Before and after its fault, a trial waits this long for writes, plus the time for which a fault can last.
const NO_WRITES_MS: f64 = 3_000.0;
/// A frame delays the answers to writes, by as much as a failover of tabs takes. So views draw a fault only after this
/// time. If the failover is over by then, no write starts while they draw.
pub const VIEWS_REST_MS: f64 = 250.0;
const VIEWS_DRAW_MS: std::ops::Range<f64> = VIEWS_REST_MS - 30.0..VIEWS_REST_MS + 170.0;

impl Trial {
    pub fn planned(
        now_ms: f64,
        target: Target,
        cluster: Observed,
        prefix: String,
        random: u64,
    ) -> Self {
        let warm_up_ms = FLOW_MS + (random % cluster.conditions.timeout_ms) as f64;
        Self::new(
            now_ms,
            Cause::Planned { target, warm_up_ms },
            cluster,
            prefix,
        )
    }

    pub(super) fn tick_planned(&mut self, target: Target, warm_up_ms: f64) -> Option<Output> {
        match self.phase {
            Phase::Healthy if self.is_out_of_patience(self.began_ms) => {
                self.phase = Phase::Draining
            }
            Phase::Healthy
                if self.tick_ms >= self.writer.acknowledged.first()?.at_ms + warm_up_ms =>
            {
                self.begin_fault(self.tick_ms, target.failure, target.node);
                let has_other_leader = target.failure.fault != Fault::None
                    && self.cluster.status.leader != target.leader;
                if has_other_leader || !self.cluster.faults.is_empty() {
                    self.discard(Discarded::Disturbed);
                }
                self.phase = Phase::Injecting;
                return Some(Output::Inject);
            }
            Phase::Faulty { .. } => {
                self.end_fault_if_due()?;
                let watches_repair = self.discarded(self.fault.as_ref()?).is_none()
                    && target.failure.fault != Fault::None;
                self.phase = if watches_repair {
                    Phase::Repairing
                } else {
                    Phase::Draining
                };
                return Some(Output::Repair);
            }
            Phase::Repaired {
                since_ms,
                first_write,
            } => self.watch_repair(since_ms, first_write),
            _ => {}
        }
        None
    }

    /// After a suspension of the browser, the cluster gets the whole time again.
    fn is_out_of_patience(&self, since_ms: f64) -> bool {
        self.tick_ms - since_ms.max(self.resumed_ms)
            >= NO_WRITES_MS + self.timeouts_ms(GIVE_UP_TIMEOUTS)
    }

    /// A node that returns with a later term forces an election, so writes go on until all nodes agree.
    fn watch_repair(&mut self, since_ms: f64, mut first_write: u64) {
        if !self.cluster.has_caught_up(0) {
            first_write = self.writer.sent;
        }
        let gives_up = self.is_out_of_patience(since_ms);
        let Some(fault) = &mut self.fault else { return };
        if self.tick_ms >= since_ms + FLOW_MS && self.writer.has_passed(first_write) {
            fault.after_repair = AfterRepair::Recovered;
        } else if gives_up && self.writer.since(since_ms).is_empty() {
            fault.after_repair = AfterRepair::NoWrites;
        }
        let is_over =
            gives_up || fault.after_repair == AfterRepair::Recovered || fault.discarded.is_some();
        self.phase = if is_over {
            Phase::Draining
        } else {
            Phase::Repaired {
                since_ms,
                first_write,
            }
        };
    }

    pub fn on_injected(&mut self, has_worked: bool) {
        self.phase = Phase::Faulty {
            first_write: self.writer.sent,
        };
        if !has_worked {
            self.discard(Discarded::NotInjected);
        }
    }

    pub fn on_repaired(&mut self) {
        if self.phase == Phase::Repairing {
            self.phase = Phase::Repaired {
                since_ms: self.tick_ms,
                first_write: self.writer.sent,
            };
        }
    }

    /// Whether any of these faults isn't the planned one. Both ends of a link have its fault, and in a pair both lose their majority.
    pub(super) fn is_beyond(&self, target: &Target, new: &BTreeMap<u64, Fault>) -> bool {
        let own = target.failure.fault;
        !new.iter().all(|(id, fault)| match own {
            _ if own.cuts_links() => fault.cuts_links() && self.cluster.faults.is_empty(),
            _ if own.ends_node() => fault.ends_node() && *id == target.node,
            Fault::SlowDisk => {
                matches!(fault, Fault::SlowDisk | Fault::HungDisk) && *id == target.node
            }
            _ => (*id, *fault) == (target.node, own),
        })
    }

    pub(super) fn waits_for_views(&self) -> bool {
        let (Cause::Planned { .. }, Some(fault)) = (&self.cause, &self.fault) else {
            return false;
        };
        fault.failure.fault.ends_node()
            && VIEWS_DRAW_MS.contains(&(self.tick_ms - fault.from_ms))
            && self.roles.victories_since(fault.from_ms) > 0
            && self.has_recovered()
            && self.writer.is_idle()
    }
}
