//! One trial, as a state machine without I/O. Call [`Trial::tick`] every [`WRITE_EVERY_MS`], carry out its outputs, and
//! tell it of their results and of each change of the cluster.
//!
//! It starts a write at each tick, whether or not earlier ones were answered. A writer that waits would count an outage as one sample.

use std::collections::BTreeMap;

use super::conditions::Conditions;
use super::fault::{Failure, Fault, Who};
use super::row::{Discarded, Election, Outcome};
use super::trace::{Answer, Period};
use crate::ledger::writes::{Waits, Writes};
use crate::load::latencies::Latencies;
use crate::{Role, State, Status};

pub const WRITE_EVERY_MS: f64 = 20.0;
/// A later tick would add to the wait.
const LATE_MS: f64 = 250.0;
/// A fault lasts at least and at most so many election timeouts.
const HOLD_TIMEOUTS: f64 = 4.0;
pub const GIVE_UP_TIMEOUTS: f64 = 12.0;
/// Writes flow for this long before a fault, and for a random part of an election timeout.
const WARM_UP_MS: f64 = 200.0;
/// A trial that waits for a person ends after this time, so that its keys can be deleted.
const WATCH_MS: f64 = 10_000.0;
/// A trial ends if no write is acknowledged for this long before its fault, plus the time for which a fault can last.
const NO_WRITES_MS: f64 = 5_000.0;

/// The cluster, as the measuring tab knows it.
#[derive(Clone, Debug)]
pub struct Observed {
    pub status: Status,
    pub faults: BTreeMap<u64, Fault>,
    pub conditions: Conditions,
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
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Output {
    /// Answer with [`Trial::on_answer`].
    Write(u64),
    /// Answer with [`Trial::on_injected`].
    Inject(u64),
    Repair(u64),
}

/// The fault of a trial, once it has begun.
struct Injected {
    failure: Failure,
    node: u64,
    from_ms: f64,
    noticed_ms: f64,
    /// Only the writes from this number on have met the fault. `None` until it has taken effect.
    first_write: Option<u64>,
    has_recovered: bool,
    to_ms: Option<f64>,
    revived: bool,
    /// When the node was seen to work again, and whether writes had recovered before that.
    repaired: Option<(f64, bool)>,
    discarded: Option<Discarded>,
    before: Observed,
}

pub struct Trial {
    /// `None` if a person causes the failure.
    planned: Option<Failure>,
    random: u64,
    began_ms: f64,
    tick_ms: f64,
    late_ms: f64,
    cluster: Observed,
    injected: Option<Injected>,
    is_writing: bool,
    pub writes: Writes,
    /// When each write was sent that has no answer yet.
    pending: BTreeMap<u64, f64>,
    waits: Waits,
    /// When each acknowledgement came, the wait that it ended, and its write's latency.
    acknowledged: Vec<(f64, u64, f64)>,
    campaigns_ms: Vec<f64>,
    /// When each leader was first seen, with its id and term.
    leaders: Vec<(f64, u64, u64)>,
}

impl Trial {
    pub fn new(
        now_ms: f64,
        planned: Option<Failure>,
        cluster: Observed,
        prefix: String,
        random: u64,
    ) -> Self {
        Self {
            planned,
            random,
            began_ms: now_ms,
            tick_ms: now_ms,
            late_ms: f64::MIN,
            leaders: vec![(
                f64::MIN,
                cluster.status.leader,
                cluster
                    .status
                    .node(cluster.status.leader)
                    .map_or(0, |leader| leader.term),
            )],
            cluster,
            injected: None,
            is_writing: true,
            writes: Writes {
                prefix,
                ..Writes::default()
            },
            pending: BTreeMap::new(),
            waits: Waits::since(now_ms),
            acknowledged: Vec::new(),
            campaigns_ms: Vec::new(),
        }
    }

    /// `queued_ms` is how long this tick has waited for the page. A page that falls behind gets its ticks late, but without a gap.
    pub fn tick(&mut self, now_ms: f64, queued_ms: f64) -> Vec<Output> {
        if queued_ms.max(now_ms - self.tick_ms - WRITE_EVERY_MS) > LATE_MS && self.is_writing {
            self.late_ms = now_ms;
        }
        self.tick_ms = now_ms;
        let mut outputs = Vec::new();
        if self.is_writing {
            outputs.extend(if self.injected.is_some() {
                self.end_fault_if_due(now_ms)
            } else {
                self.inject_if_due(now_ms)
            });
        }
        if self.is_writing {
            let number = self.writes.acknowledged;
            self.writes.acknowledged += 1;
            // Until its answer says otherwise.
            self.writes.failed.insert(number);
            self.pending.insert(number, now_ms);
            self.waits.on_sent(now_ms);
            outputs.push(Output::Write(number));
        }
        outputs
    }

    fn inject_if_due(&mut self, now_ms: f64) -> Option<Output> {
        let (age_ms, status, timeout_ms) = (
            now_ms - self.began_ms,
            &self.cluster.status,
            self.cluster.conditions.timeout_ms,
        );
        let Some(failure) = self.planned else {
            // A write that waits can be the first sign of a failure.
            self.is_writing = age_ms
                < if self.pending.is_empty() {
                    WATCH_MS
                } else {
                    2.0 * WATCH_MS
                };
            return None;
        };
        self.is_writing = age_ms < NO_WRITES_MS + GIVE_UP_TIMEOUTS * timeout_ms as f64;
        let due_ms = self.acknowledged.first()?.0 + WARM_UP_MS + (self.random % timeout_ms) as f64;
        if now_ms < due_ms || status.leader == 0 || !self.is_writing {
            return None;
        }
        let mut nodes = status.newest_quorum().voters();
        nodes.retain(|id| {
            failure.fault == Fault::None || (*id == status.leader) == (failure.who == Who::Leader)
        });
        let node = nodes[((self.random >> 32) as usize).checked_rem(nodes.len())?];
        self.begin_fault(now_ms, failure, node);
        if !self.cluster.faults.is_empty() {
            self.discard(Discarded::Disturbed);
        }
        Some(Output::Inject(node))
    }

    fn begin_fault(&mut self, from_ms: f64, failure: Failure, node: u64) {
        let before = self.cluster.clone();
        self.injected = Some(Injected {
            failure,
            node,
            from_ms,
            noticed_ms: self.tick_ms,
            first_write: None,
            has_recovered: false,
            to_ms: None,
            revived: false,
            repaired: None,
            discarded: None,
            before,
        });
    }

    fn end_fault_if_due(&mut self, now_ms: f64) -> Option<Output> {
        let fault = self
            .injected
            .as_mut()
            .filter(|fault| fault.first_write.is_some())?;
        let after =
            |timeouts: f64| fault.from_ms + timeouts * fault.before.conditions.timeout_ms as f64;
        // Only an acknowledgement shows that no wait is cut short.
        let flows = fault.has_recovered
            && self
                .acknowledged
                .last()
                .is_some_and(|(at_ms, ..)| *at_ms >= after(HOLD_TIMEOUTS));
        if !flows && now_ms < after(GIVE_UP_TIMEOUTS) && fault.discarded.is_none() {
            return None;
        }
        (fault.has_recovered, fault.to_ms, self.is_writing) = (flows, Some(now_ms), false);
        self.planned.map(|_| Output::Repair(fault.node))
    }

    fn discard(&mut self, why: Discarded) {
        if let Some(fault) = &mut self.injected {
            fault.discarded.get_or_insert(why);
        }
    }

    pub fn on_injected(&mut self, has_worked: bool) {
        if let Some(fault) = &mut self.injected {
            fault.first_write = Some(self.writes.acknowledged);
        }
        if !has_worked {
            self.discard(Discarded::NotInjected);
        }
    }

    pub fn on_answer(&mut self, now_ms: f64, number: u64, is_acknowledged: bool) -> Option<Answer> {
        let sent_ms = self.pending.remove(&number)?;
        let latency_ms = now_ms - sent_ms;
        if is_acknowledged {
            self.writes.failed.remove(&number);
            self.waits.on_acknowledged(now_ms);
            self.acknowledged
                .push((now_ms, self.waits.take().unwrap_or(0), latency_ms));
            if !self.pending.is_empty() {
                self.waits.on_sent(now_ms);
            }
            if let Some(fault) = self.injected.as_mut().filter(|_| self.is_writing) {
                fault.has_recovered |= fault.first_write.is_some_and(|first| number >= first);
            }
        }
        Some(Answer {
            sent_ms,
            latency_ms,
            is_acknowledged,
        })
    }

    pub fn on_cluster(&mut self, now_ms: f64, next: Observed) {
        if !self.is_writing {
            return;
        }
        self.note_roles(now_ms, &next.status);
        let mut new = next.faults.clone();
        new.retain(|id, fault| {
            self.cluster.faults.get(id) != Some(fault)
                && self
                    .cluster
                    .status
                    .node(*id)
                    .is_some_and(|node| node.member)
        });
        if self.injected.is_none() && self.planned.is_none() {
            self.spot(now_ms, &new, &next.status);
        }
        if let Some(fault) = &mut self.injected {
            // In a pair, both ends of a link lose their majority. The nodes of a tab end one by one.
            let tab_of = |id| fault.before.status.node(id).map(|node| &node.tab);
            let is_own = |(&id, kind): (&u64, &Fault)| match fault.failure.fault {
                Fault::None => false,
                Fault::Cut | Fault::Deaf => {
                    matches!(kind, Fault::Cut | Fault::Deaf)
                        && (id == fault.node || now_ms - fault.noticed_ms < LATE_MS)
                }
                own if own.ends_node() => {
                    kind.ends_node()
                        && (id == fault.node
                            || self.planned.is_none()
                                && tab_of(id) == tab_of(fault.node)
                                && now_ms - fault.noticed_ms < LATE_MS)
                }
                _ => id == fault.node,
            };
            let has_other_links = matches!(fault.failure.fault, Fault::Cut | Fault::Deaf);
            let is_disturbed = !new.iter().all(is_own)
                || !fault
                    .before
                    .conditions
                    .matches(&next.conditions, has_other_links);
            // A status that was on its way can make a dead host seem to run.
            let epoch = |cluster: &Observed| cluster.status.node(fault.node).map(|node| node.epoch);
            let was_faulty = if fault.failure.fault.ends_node() {
                epoch(&next) > epoch(&fault.before)
            } else {
                self.cluster.faults.contains_key(&fault.node)
            };
            if was_faulty && !next.faults.contains_key(&fault.node) {
                fault.repaired.get_or_insert((now_ms, fault.has_recovered));
            }
            if is_disturbed {
                self.discard(Discarded::Disturbed);
            }
        }
        self.cluster = next;
    }

    fn note_roles(&mut self, now_ms: f64, status: &Status) {
        for node in status
            .nodes
            .iter()
            .filter(|node| node.state == State::Running)
        {
            match node.role {
                role if self
                    .cluster
                    .status
                    .node(node.id)
                    .is_some_and(|old| (old.role, old.term) == (role, node.term)) => {}
                Role::Precandidate | Role::Candidate => self.campaigns_ms.push(now_ms),
                Role::Leader => self.leaders.push((now_ms, node.id, node.term)),
                _ => {}
            }
        }
    }

    /// Begins the fault that a person has caused, if there is a new one.
    fn spot(&mut self, now_ms: f64, new: &BTreeMap<u64, Fault>, status: &Status) {
        let Some((&node, &fault)) = new
            .iter()
            .max_by_key(|(id, _)| self.role_at(**id, self.failed_by(**id, now_ms)) == Who::Leader)
        else {
            return;
        };
        let delay_ms = status
            .node(node)
            .map_or(0.0, |node| node.disk_fault.delay_ms);
        let from_ms = self.failed_by(node, now_ms);
        self.begin_fault(
            from_ms,
            Failure::new(self.role_at(node, from_ms), fault, delay_ms as u64),
            node,
        );
        self.on_injected(true);
    }

    /// The news of a closed tab can come after the failover. A leader that has never heard of its successor had failed by the first campaign.
    fn failed_by(&self, node: u64, noticed_ms: f64) -> f64 {
        let seems_to_lead = !self.cluster.faults.contains_key(&node)
            && self
                .cluster
                .status
                .node(node)
                .is_some_and(|node| node.role == Role::Leader);
        match self.leaders[..] {
            [.., (since_ms, old, _), (won_ms, new, _)]
                if seems_to_lead && old == node && new != node =>
            {
                let campaigns = self
                    .campaigns_ms
                    .iter()
                    .copied()
                    .filter(|at_ms| *at_ms > since_ms);
                campaigns.fold(won_ms.min(noticed_ms), f64::min)
            }
            _ => noticed_ms,
        }
    }

    fn role_at(&self, node: u64, at_ms: f64) -> Who {
        match self
            .leaders
            .iter()
            .rfind(|(since_ms, ..)| *since_ms < at_ms)
        {
            Some((_, leader, _)) if *leader == node => Who::Leader,
            _ => Who::Follower,
        }
    }

    /// Takes the report of a node's end. A status has neither its kind nor its time, and misses a node that is back at once.
    pub fn on_end(&mut self, at_ms: f64, node: u64, kind: Fault) {
        let before = self
            .injected
            .as_ref()
            .map_or(&self.cluster, |fault| &fault.before);
        let was_running = before
            .status
            .node(node)
            .is_some_and(|node| node.is_hosted());
        if self.planned.is_some() || !self.is_writing || at_ms < self.began_ms || !was_running {
            return;
        }
        let at_ms = self.failed_by(node, at_ms);
        if self.injected.is_none() {
            self.begin_fault(at_ms, Failure::of_leader(kind), node);
            self.on_injected(true);
        }
        let Some(from_ms) = self.injected.as_ref().map(|fault| fault.from_ms.min(at_ms)) else {
            return;
        };
        let who = self.role_at(node, from_ms);
        // Of the nodes of a closed tab, the leader counts.
        let is_subject = |fault: &&mut Injected| {
            fault.failure.fault.ends_node()
                && (fault.node == node || (kind, who) == (Fault::ClosedTab, Who::Leader))
        };
        if let Some(fault) = self.injected.as_mut().filter(is_subject) {
            (fault.failure, fault.node, fault.from_ms) =
                (Failure::new(who, kind, 0), node, from_ms);
        }
    }

    pub fn on_revived(&mut self, node: u64) {
        if let Some(fault) = self.injected.as_mut().filter(|fault| fault.node == node) {
            fault.revived = true;
        }
    }

    pub fn is_over(&self) -> bool {
        !self.is_writing && self.pending.is_empty()
    }

    pub fn faults(&self) -> &BTreeMap<u64, Fault> {
        &self.cluster.faults
    }

    pub fn period(&self) -> Option<Period> {
        let fault = self.injected.as_ref()?;
        let wait_ms = self.result().and_then(|result| {
            result
                .outcome
                .wait_ms
                .filter(|_| result.outcome.discarded.is_none())
        });
        Some(Period {
            node: fault.node,
            fault: fault.failure.fault,
            from_ms: fault.from_ms,
            to_ms: fault.repaired.map(|(at_ms, _)| at_ms).or(fault.to_ms),
            loss_pct: fault.before.conditions.loss_pct,
            wait_ms,
        })
    }

    /// `None` unless its fault has begun and ended.
    pub fn result(&self) -> Option<TrialResult> {
        let fault = self.injected.as_ref()?;
        let repaired = fault.repaired.filter(|_| !fault.revived);
        let has_recovered =
            fault.has_recovered && repaired.is_none_or(|(_, had_recovered)| had_recovered);
        // Without recovery, the writes are answered after the repair.
        let end_ms = fault.to_ms.map(|to_ms| {
            if has_recovered {
                repaired.map_or(to_ms, |(at_ms, _)| at_ms)
            } else {
                f64::MAX
            }
        })?;
        let since_fault = self
            .acknowledged
            .iter()
            .filter(|(at_ms, ..)| *at_ms > fault.from_ms);
        // The writes that waited longest can be answered last, after the repair.
        let mut latencies = Latencies::default();
        since_fault
            .clone()
            .filter(|(at_ms, _, latency_ms)| at_ms - latency_ms <= end_ms)
            .for_each(|(.., latency_ms)| latencies.add(*latency_ms));
        let longest = since_fault
            .filter(|(at_ms, ..)| *at_ms <= end_ms)
            .max_by_key(|(_, wait_ms, _)| *wait_ms)
            .filter(|_| has_recovered);
        let failed = self.writes.failed.len() as u64;
        let outcome = Outcome {
            at_ms: fault.from_ms.round(),
            node: if fault.failure.fault == Fault::None {
                0
            } else {
                fault.node
            },
            wait_ms: longest.map(|(_, wait_ms, _)| *wait_ms),
            until_repaired: longest.is_none() && fault.discarded.is_none(),
            revived: fault.revived,
            discarded: fault
                .discarded
                .or(repaired.and(self.planned).map(|_| Discarded::Disturbed))
                .or((self.late_ms >= fault.from_ms).then_some(Discarded::LateTimer)),
            election: longest
                .and_then(|&(end_ms, wait_ms, _)| self.election(fault.from_ms, end_ms, wait_ms)),
            acknowledged: self.writes.acknowledged - failed,
            failed,
        };
        let mut conditions = fault.before.conditions.clone();
        let earlier = fault
            .before
            .faults
            .keys()
            .filter(|id| **id != fault.node)
            .count();
        conditions
            .other
            .extend((earlier > 0).then(|| format!("{earlier} had failed before")));
        Some(TrialResult {
            failure: fault.failure,
            conditions,
            outcome,
            latencies,
        })
    }

    /// Divides a wait, if an election ended it. The news of a leader can come just after its first acknowledgement.
    fn election(&self, fault_ms: f64, end_ms: f64, wait_ms: u64) -> Option<Election> {
        let start_ms = end_ms - wait_ms as f64;
        let &(won_ms, winner, term) = self
            .leaders
            .iter()
            .rfind(|(at_ms, ..)| (start_ms..end_ms + WRITE_EVERY_MS).contains(at_ms))?;
        let campaign_ms = *self
            .campaigns_ms
            .iter()
            .find(|at_ms| (fault_ms.min(start_ms)..=won_ms).contains(*at_ms))?;
        let [campaign, won] =
            [campaign_ms, won_ms].map(|at_ms| ((at_ms - start_ms).round() as u64).min(wait_ms));
        Some(Election {
            until_campaign_ms: campaign,
            election_ms: won - campaign,
            rest_ms: wait_ms - won,
            winner,
            term,
        })
    }
}

pub struct TrialResult {
    pub failure: Failure,
    pub conditions: Conditions,
    pub outcome: Outcome,
    pub latencies: Latencies,
}
