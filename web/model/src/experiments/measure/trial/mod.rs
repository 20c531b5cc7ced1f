//! One trial, as a state machine without I/O. Call [`Trial::tick`] every [`WRITE_EVERY_MS`], carry out its outputs, and
//! tell it of their results and of each change of the cluster.
//!
//! It starts a write at each tick, whether or not earlier ones were answered. A writer that waits would count an outage as one sample.
//!
//! `planned.rs` causes and repairs a fault, and `by_hand.rs` spots one that a person has caused. `writer.rs` and `roles.rs`
//! record what happens, and `result.rs` makes the figures.

mod by_hand;
mod planned;
mod result;
mod roles;
mod writer;

use std::collections::BTreeMap;

pub use self::planned::VIEWS_REST_MS;
pub use self::result::TrialResult;
use self::roles::Roles;
use self::writer::Writer;
use super::conditions::Conditions;
use super::row::Discarded;
use crate::Status;
use crate::experiments::fault::{Failure, Fault, Target};
use crate::experiments::ledger::writes::Writes;
use crate::settings::FLAP_TIMEOUTS;

pub const WRITE_EVERY_MS: f64 = 20.0;
/// A later tick would add to the wait.
const LATE_MS: f64 = 250.0;
/// A longer gap between two ticks of a timer means that the browser was suspended.
pub const SUSPENDED_MS: f64 = 2_000.0;
/// A fault lasts at least and at most so many election timeouts.
pub const HOLD_TIMEOUTS: f64 = 4.0;
pub const GIVE_UP_TIMEOUTS: f64 = 12.0;

/// The least and the most time that a fault lasts, in election timeouts. Flapping goes on for longer, until just before the
/// node's links would go down for the third time.
pub fn lasting_timeouts(fault: Fault) -> [f64; 2] {
    let hold = match fault {
        Fault::Flap => 4.0 * f64::from(FLAP_TIMEOUTS) - 1.0,
        _ => HOLD_TIMEOUTS,
    };
    [hold, hold + GIVE_UP_TIMEOUTS - HOLD_TIMEOUTS]
}

/// The cluster, as the measuring tab knows it.
#[derive(Clone, Debug)]
pub struct Observed {
    pub status: Status,
    pub faults: BTreeMap<u64, Fault>,
    pub conditions: Conditions,
    /// Why no trial can count now: a node lacks these conditions, or a load runs.
    pub obstacle: Option<Discarded>,
}

impl Observed {
    /// Whether all members work, follow one leader, and have applied this index.
    pub fn has_caught_up(&self, index: u64) -> bool {
        let Status {
            leader,
            term,
            nodes,
            ..
        } = &self.status;
        let mut members = nodes.iter().filter(|node| node.member);
        self.faults.is_empty()
            && *leader != 0
            && members
                .all(|node| (node.leader, node.term) == (*leader, *term) && node.applied >= index)
    }

    /// The faults that members didn't have `before`. A link that stays cut when another fault ends isn't new.
    fn new_faults(&self, before: &Self) -> BTreeMap<u64, Fault> {
        let is_repair = before
            .faults
            .iter()
            .any(|(id, old)| *old != Fault::Link && self.faults.get(id) == Some(&Fault::Link));
        let mut new = self.faults.clone();
        new.retain(|id, fault| {
            before.faults.get(id) != Some(fault)
                && !(is_repair && *fault == Fault::Link)
                && before.status.node(*id).is_some_and(|node| node.member)
        });
        new
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Output {
    /// Answer with [`Trial::on_answer`].
    Write(u64),
    /// Answer with [`Trial::on_injected`].
    Inject,
    /// Answer with [`Trial::on_repaired`].
    Repair,
}

enum Cause {
    /// The fault comes so long after the first acknowledgement.
    Planned { target: Target, warm_up_ms: f64 },
    /// With the epoch of each host that a page has ended to move or remove its node.
    ByHand { excused: BTreeMap<u64, u64> },
}

/// In this order. A trial by hand has only the first, `Faulty` and the last.
#[derive(Clone, Copy, PartialEq)]
enum Phase {
    Healthy,
    Injecting,
    /// The writes from this number on meet the fault.
    Faulty {
        first_write: u64,
    },
    Repairing,
    /// The writes from this number on meet a cluster that has agreed on its leader again.
    Repaired {
        since_ms: f64,
        first_write: u64,
    },
    /// It starts no more writes, and waits for the last answers.
    Draining,
}

/// The end of a fault, or of the time for which it was watched.
#[derive(Clone, Copy)]
struct End {
    at_ms: f64,
    had_recovered: bool,
}

/// What came of the page's repair.
#[derive(Clone, Copy, PartialEq)]
enum AfterRepair {
    Unknown,
    Recovered,
    NoWrites,
}

/// The fault of a trial, once it has begun.
struct Injected {
    failure: Failure,
    node: u64,
    from_ms: f64,
    noticed_ms: f64,
    /// Whether only a status has said that the node ended. That also happens while a node moves.
    is_unconfirmed: bool,
    before: Observed,
    /// When the node was seen to work again before the `end`, and whether a page restarted it by itself.
    early_end: Option<End>,
    revived: bool,
    end: Option<End>,
    after_repair: AfterRepair,
    discarded: Option<Discarded>,
}

pub struct Trial {
    cause: Cause,
    phase: Phase,
    fault: Option<Injected>,
    cluster: Observed,
    writer: Writer,
    roles: Roles,
    began_ms: f64,
    tick_ms: f64,
    late_ticks_ms: Vec<f64>,
    /// When the last suspension of the browser ended, or else when the trial began.
    resumed_ms: f64,
}

impl Trial {
    fn new(now_ms: f64, cause: Cause, cluster: Observed, prefix: String) -> Self {
        Self {
            cause,
            phase: Phase::Healthy,
            fault: None,
            writer: Writer::new(now_ms, prefix),
            roles: Roles::new(&cluster.status),
            cluster,
            began_ms: now_ms,
            tick_ms: now_ms,
            late_ticks_ms: Vec::new(),
            resumed_ms: now_ms,
        }
    }

    /// `queued_ms` is how long this tick has waited for the page. A page that falls behind gets its ticks late, but without a gap.
    pub fn tick(&mut self, now_ms: f64, queued_ms: f64) -> Vec<Output> {
        if self.phase == Phase::Draining {
            return Vec::new();
        }
        if queued_ms.max(now_ms - self.tick_ms - WRITE_EVERY_MS) > LATE_MS {
            self.late_ticks_ms.push(now_ms);
        }
        if now_ms - self.tick_ms > SUSPENDED_MS {
            self.resumed_ms = now_ms;
        }
        self.tick_ms = now_ms;
        let mut outputs = Vec::new();
        match self.cause {
            Cause::Planned { target, warm_up_ms } => {
                outputs.extend(self.tick_planned(target, warm_up_ms))
            }
            Cause::ByHand { .. } => self.tick_by_hand(),
        }
        if self.phase != Phase::Draining && !self.waits_for_views() {
            outputs.push(Output::Write(self.writer.send(now_ms)));
        }
        outputs
    }

    fn timeouts_ms(&self, count: f64) -> f64 {
        count * self.cluster.conditions.timeout_ms as f64
    }

    fn begin_fault(&mut self, from_ms: f64, failure: Failure, node: u64) -> &mut Injected {
        self.fault.insert(Injected {
            failure,
            node,
            from_ms,
            noticed_ms: self.tick_ms,
            is_unconfirmed: false,
            before: self.cluster.clone(),
            early_end: None,
            revived: false,
            end: None,
            after_repair: AfterRepair::Unknown,
            discarded: self.cluster.obstacle,
        })
    }

    /// Whether a write that met the fault was acknowledged while it lasts.
    fn has_recovered(&self) -> bool {
        matches!(self.phase, Phase::Faulty { first_write } if self.writer.has_passed(first_write))
    }

    /// Returns its end, once it has lasted long enough.
    fn end_fault_if_due(&mut self) -> Option<End> {
        let fault = self.fault.as_ref()?;
        let [hold_ms, give_up_ms] = lasting_timeouts(fault.failure.fault)
            .map(|count| fault.from_ms + self.timeouts_ms(count));
        // Only an acknowledgement shows that no wait is cut short.
        let had_recovered = self.has_recovered() && !self.writer.since(hold_ms).is_empty();
        let at_ms = self.tick_ms;
        let fault = self
            .fault
            .as_mut()
            .filter(|fault| had_recovered || at_ms >= give_up_ms || fault.discarded.is_some())?;
        fault.end = Some(End {
            at_ms,
            had_recovered,
        });
        fault.end
    }

    fn discard(&mut self, why: Discarded) {
        if let Some(fault) = &mut self.fault {
            fault.discarded.get_or_insert(why);
        }
    }

    pub fn on_answer(&mut self, now_ms: f64, number: u64, is_acknowledged: bool) {
        self.writer.on_answer(now_ms, number, is_acknowledged);
    }

    pub fn on_cluster(&mut self, now_ms: f64, next: Observed) {
        if self.phase == Phase::Draining {
            return;
        }
        self.roles
            .on_status(now_ms, &self.cluster.status, &next.status);
        let new = next.new_faults(&self.cluster);
        let has_other_fault = match &self.cause {
            Cause::Planned { target, .. } => self.is_beyond(target, &new),
            Cause::ByHand { .. } => self.spot(now_ms, new, &next.status),
        };
        let had_recovered = self.has_recovered();
        if let Some(fault) = &mut self.fault {
            let kind = fault.failure.fault;
            let is_disturbed = has_other_fault
                || !fault
                    .before
                    .conditions
                    .matches(&next.conditions, kind.cuts_links());
            fault.discarded = fault
                .discarded
                .or(next.obstacle)
                .or(is_disturbed.then_some(Discarded::Disturbed));
            // A status that was on its way can make a dead host seem to run.
            let epoch = |cluster: &Observed| cluster.status.node(fault.node).map(|node| node.epoch);
            let was_faulty = if kind.ends_node() {
                epoch(&next) > epoch(&fault.before)
            } else {
                self.cluster.faults.contains_key(&fault.node)
            };
            let is_faulty = next
                .faults
                .get(&fault.node)
                .is_some_and(|now| *now != Fault::Link || kind == Fault::Link);
            if was_faulty && !is_faulty && fault.end.is_none() {
                fault.early_end.get_or_insert(End {
                    at_ms: now_ms,
                    had_recovered,
                });
            }
        }
        self.cluster = next;
    }

    pub fn on_revived(&mut self, node: u64) {
        if let Some(fault) = self.fault.as_mut().filter(|fault| fault.node == node) {
            fault.revived = true;
        }
    }

    pub fn is_over(&self) -> bool {
        self.phase == Phase::Draining && self.writer.is_idle()
    }

    pub fn key(&self, number: u64) -> String {
        self.writer.keys.key(number)
    }

    pub fn writes(&self) -> Writes {
        self.writer.writes()
    }
}
