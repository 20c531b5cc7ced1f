//! A trial that only writes, until a person causes a fault.

use std::collections::BTreeMap;

use super::{Cause, LATE_MS, Observed, Phase, Trial};
use crate::experiments::fault::{Failure, Fault, Who};
use crate::{Role, State, Status};

/// A trial without a fault ends after this time, so that its keys can be deleted.
const WATCH_MS: f64 = 10_000.0;

impl Trial {
    pub fn by_hand(now_ms: f64, cluster: Observed, prefix: String) -> Self {
        Self::new(
            now_ms,
            Cause::ByHand {
                excused: BTreeMap::new(),
            },
            cluster,
            prefix,
        )
    }

    pub(super) fn tick_by_hand(&mut self) {
        // A write that waits can be the first sign of a failure.
        let watch_ms = if self.writer.is_idle() {
            WATCH_MS
        } else {
            2.0 * WATCH_MS
        };
        let is_over = match self.phase {
            Phase::Healthy => self.tick_ms - self.began_ms >= watch_ms,
            _ => self.end_fault_if_due().is_some(),
        };
        if is_over {
            self.phase = Phase::Draining;
        }
    }

    /// Begins the fault that a person has caused, if there is a new one. Returns whether there is a second one.
    pub(super) fn spot(
        &mut self,
        now_ms: f64,
        mut new: BTreeMap<u64, Fault>,
        status: &Status,
    ) -> bool {
        self.drop_mistaken_end(status);
        new.retain(|id, fault| !fault.ends_node() || !self.is_excused(*id, status));
        // People cut a node off link by link.
        let isolates = new
            .values()
            .any(|fault| matches!(fault, Fault::Cut | Fault::Deaf | Fault::Flap));
        self.fault
            .take_if(|fault| isolates && matches!(fault.failure.fault, Fault::Link | Fault::Deaf));
        let who = |id| self.roles.role_at(id, self.failed_by(id, now_ms));
        if self.fault.is_none()
            && let Some((&node, &kind)) = new
                .iter()
                .max_by_key(|(id, kind)| (**kind != Fault::Link, who(**id) == Who::Leader))
        {
            let delay_ms = status
                .node(node)
                .map_or(0.0, |node| node.disk_fault.delay_ms);
            let failure = Failure::new(who(node), kind, delay_ms as u64);
            let fault = self.begin_fault(self.failed_by(node, now_ms), failure, node);
            fault.is_unconfirmed = status
                .node(node)
                .is_some_and(|node| node.state == State::Stopped);
            self.on_injected(true);
        }
        let Some(fault) = &self.fault else {
            return false;
        };
        // Both ends of a link have its fault, and the nodes of a tab end one by one.
        let tab_of = |id| fault.before.status.node(id).map(|node| &node.tab);
        let is_at_once = now_ms - fault.noticed_ms < LATE_MS;
        !new.iter().all(|(&id, kind)| match fault.failure.fault {
            own if own.cuts_links() => kind.cuts_links() && is_at_once,
            own if own.ends_node() => {
                kind.ends_node()
                    && (id == fault.node || is_at_once && tab_of(id) == tab_of(fault.node))
            }
            _ => id == fault.node,
        })
    }

    /// Late news of an old host's lock makes a node that has moved seem stopped, until its new host reports again.
    fn drop_mistaken_end(&mut self, status: &Status) {
        let mistaken = self.fault.take_if(|fault| {
            let (before, now) = (
                fault.before.status.node(fault.node),
                status.node(fault.node),
            );
            let has_same_host = before
                .zip(now)
                .is_some_and(|(before, now)| now.is_hosted() && now.epoch == before.epoch);
            fault.is_unconfirmed && has_same_host
        });
        if mistaken.is_some() {
            self.phase = Phase::Healthy;
        }
    }

    /// The news of a closed tab can come after the failover. A leader that has never heard of its successor had failed by the first campaign.
    fn failed_by(&self, node: u64, noticed_ms: f64) -> f64 {
        let seems_to_lead = !self.cluster.faults.contains_key(&node)
            && self
                .cluster
                .status
                .node(node)
                .is_some_and(|node| node.role == Role::Leader);
        self.roles
            .challenged_ms(node)
            .filter(|_| seems_to_lead)
            .map_or(noticed_ms, |at_ms| at_ms.min(noticed_ms))
    }

    fn is_excused(&self, id: u64, status: &Status) -> bool {
        matches!(&self.cause, Cause::ByHand { excused } if excused.get(&id) == status.node(id).map(|node| &node.epoch))
    }

    /// A page has ended this node's host to move or to remove the node. That is no failure.
    pub fn on_excused(&mut self, id: u64) {
        let Cause::ByHand { excused } = &mut self.cause else {
            return;
        };
        if self.phase == Phase::Draining {
            return;
        }
        let mistaken = self
            .fault
            .take_if(|fault| fault.node == id && fault.failure.fault.ends_node());
        let before = mistaken
            .as_ref()
            .map_or(&self.cluster, |fault| &fault.before);
        excused.extend(before.status.node(id).map(|node| (id, node.epoch)));
        if mistaken.is_some() {
            self.phase = Phase::Healthy;
        }
    }

    /// Takes the report of a node's end. A status has neither its kind nor its time, and misses a node that is back at once.
    pub fn on_end(&mut self, at_ms: f64, node: u64, kind: Fault) {
        let before = self
            .fault
            .as_ref()
            .map_or(&self.cluster, |fault| &fault.before);
        let was_running = before
            .status
            .node(node)
            .is_some_and(|node| node.member && node.is_hosted());
        if matches!(self.cause, Cause::Planned { .. })
            || self.phase == Phase::Draining
            || at_ms < self.began_ms
            || !was_running
        {
            return;
        }
        let at_ms = self.failed_by(node, at_ms);
        if self.fault.is_none() {
            self.begin_fault(at_ms, Failure::of_leader(kind), node);
            self.on_injected(true);
        }
        let Some(fault) = &mut self.fault else { return };
        let from_ms = fault.from_ms.min(at_ms);
        let who = self.roles.role_at(node, from_ms);
        // Of the nodes of a closed tab, the leader counts.
        if fault.failure.fault.ends_node()
            && (fault.node == node || (kind, who) == (Fault::ClosedTab, Who::Leader))
        {
            (fault.failure, fault.node, fault.from_ms) =
                (Failure::new(who, kind, 0), node, from_ms);
            fault.is_unconfirmed = false;
        }
    }
}
