//! What a tab knows about its cluster: from the nodes' statuses, the browser's locks and the
//! cluster's record.
//!
//! `status.rs` puts it together for display, `errors.rs` says why a call can't succeed, and `moves.rs` says why a node
//! hasn't moved to another tab.

mod errors;
mod moves;
mod record;
mod status;
#[cfg(test)]
pub(crate) mod tests;

use std::collections::{BTreeMap, BTreeSet};

use tabraft::client::Target;
use tabraft::node::Role as RaftRole;

pub use self::record::{ArchiveRecord, ClusterRecord};
use crate::protocol::names::TabId;
use crate::recording::turn::Turn;
use crate::settings::merged::Links;
use crate::{ApiError, Code, NodeStatus, Role, State};
use tabraft::wire::Quorum;

/// After this time without a status, a running node counts as asleep, in milliseconds. Nodes send
/// one at least every three seconds.
const ASLEEP_MS: f64 = 6_000.0;
/// If two checks for that are farther apart, this tab was asleep itself.
const OWN_SLEEP_MS: f64 = 3_000.0;

#[derive(Debug, Default)]
pub struct ClusterState {
    /// The cluster's record, as last read.
    pub record: ClusterRecord,
    pub links: Links,
    /// Whether a simulated scenario has cut further links.
    pub has_simulated_cuts: bool,
    /// Nodes whose lock a tab is waiting for.
    pub awaited: BTreeSet<u64>,
    /// Nodes that this tab is waiting to host, and what it is waiting for.
    pub waiting: BTreeMap<u64, String>,
    /// The highest term that any node has reported, even if it is gone.
    pub highest_term: u64,
    reports: BTreeMap<u64, Report>,
    hosts: BTreeMap<u64, NodeTab>,
    /// Nodes that have a worker which holds their locks.
    running: BTreeSet<u64>,
    /// Nodes that failed, each with its epoch and the reason.
    failed: BTreeMap<u64, (u64, ApiError)>,
    /// Members whose disks are empty.
    wiped: BTreeSet<u64>,
    /// Nodes that failed and run again, although nobody started them from this tab.
    recovered: BTreeSet<u64>,
    /// Running nodes that have been silent for too long. Their tab is probably frozen.
    asleep: BTreeSet<u64>,
    /// Since when each running node is known that has never reported to this tab.
    unheard_since_ms: BTreeMap<u64, f64>,
    checked_ms: f64,
}

/// A node's last status, and when it arrived.
#[derive(Debug)]
struct Report {
    status: NodeStatus,
    at_ms: f64,
}

/// The tab in which a node runs, or ran last.
#[derive(Debug)]
struct NodeTab {
    tab: TabId,
    /// Whether the end of that tab has been noticed.
    is_tab_closed: bool,
}

/// Inputs. Times are those of a clock that never goes back.
impl ClusterState {
    /// After a restore from the archive, the new nodes inherit the tabs of the old ones. Returns each old id with its new one.
    pub fn set_record(&mut self, record: ClusterRecord) -> Vec<(u64, u64)> {
        let mut pairs = record.successors.clone();
        pairs.retain(|(old, _)| !self.record.is_replaced(*old));
        for (old, new) in &pairs {
            if let Some(tab) = self.open_tab_of(*old).cloned() {
                self.on_hosted(*new, tab);
            }
        }
        let is_kept = |id: &u64| !record.is_replaced(*id);
        self.reports.retain(|id, _| is_kept(id));
        self.hosts.retain(|id, _| is_kept(id));
        self.failed.retain(|id, _| is_kept(id));
        for ids in [&mut self.running, &mut self.wiped, &mut self.recovered] {
            ids.retain(is_kept);
        }
        self.record = record;
        pairs
    }

    pub fn on_status(&mut self, at_ms: f64, tab: TabId, status: NodeStatus) {
        let id = status.id;
        self.highest_term = self.highest_term.max(status.term);
        if self.record.is_replaced(id)
            || self
                .failed
                .get(&id)
                .is_some_and(|(epoch, _)| status.epoch <= *epoch)
        {
            // A node's last status can arrive after its failure.
            if let Some(last) = self
                .reports
                .get_mut(&id)
                .filter(|last| last.status.as_of.turn < status.as_of.turn)
            {
                last.status = status;
            }
            return;
        }
        self.on_started(id);
        if self
            .reports
            .get(&id)
            .is_none_or(|last| status.epoch >= last.status.epoch)
        {
            self.running.insert(id);
            self.asleep.remove(&id);
            // A tab that hasn't heard of a restore yet can revive an old node for a moment. The new one must not follow it there.
            let is_shut_out = self.record.restoring_id().is_some_and(|first| id < first);
            let tab = self
                .tab_of(id)
                .filter(|_| is_shut_out)
                .cloned()
                .unwrap_or(tab);
            // A status may arrive after the end of its tab.
            let is_tab_closed = self
                .hosts
                .get(&id)
                .is_some_and(|last| last.is_tab_closed && last.tab == tab);
            self.hosts.insert(id, NodeTab { tab, is_tab_closed });
            self.reports.insert(id, Report { status, at_ms });
        }
    }

    /// A tab says that an ended node ran there last. What the node itself has reported counts more.
    pub fn on_hosted(&mut self, id: u64, tab: TabId) {
        self.hosts.entry(id).or_insert(NodeTab {
            tab,
            is_tab_closed: false,
        });
    }

    /// Places the answer to a request for a node's status, which names no turn and doesn't say what is stored. `asked` is the
    /// node's last turn before the request. Returns `None` if the node has reported since, and the answer is no further.
    pub fn place_answer(&self, mut answer: NodeStatus, asked: Turn) -> Option<NodeStatus> {
        let last = self.node(answer.id);
        let progress = |node: &NodeStatus| {
            (
                node.epoch,
                node.term,
                node.commit,
                node.applied,
                node.last_index,
            )
        };
        if last.as_of.turn != asked && progress(&answer) <= progress(&last) {
            return None;
        }
        answer.as_of = last.as_of;
        let appended = answer.last_index.saturating_sub(last.last_index);
        answer.as_of.unstored = last.as_of.unstored.saturating_add(appended);
        if last.epoch == answer.epoch {
            (answer.preview, answer.disk_fault) = (last.preview, last.disk_fault);
            // Only the node's worker knows that a write is stuck.
            if last.problem_code == Some(Code::StorageStuck) {
                answer.set_problem(Code::StorageStuck, last.problem);
            }
        }
        Some(answer)
    }

    pub fn on_started(&mut self, id: u64) {
        self.wiped.remove(&id);
        if self.failed.remove(&id).is_some() {
            self.recovered.insert(id);
        }
    }

    pub fn on_ended(&mut self, id: u64, failure: Option<ApiError>) {
        self.running.remove(&id);
        self.recovered.remove(&id);
        if let Some(failure) = failure {
            self.on_failed(id, None, failure);
        }
    }

    /// The failure counts until the node reports an epoch after this one. Without an epoch, that is the last reported one.
    pub fn on_failed(&mut self, id: u64, epoch: Option<u64>, failure: ApiError) {
        let reported = self.reports.get(&id).map(|last| last.status.epoch);
        self.failed
            .insert(id, (epoch.or(reported).unwrap_or(0), failure));
    }

    pub fn on_running(&mut self, id: u64) {
        self.running.insert(id);
    }

    /// Sets which nodes have a host. Returns whether that has changed.
    pub fn set_running(&mut self, mut running: BTreeSet<u64>) -> bool {
        running.retain(|id| !self.record.is_replaced(*id));
        std::mem::replace(&mut self.running, running) != self.running
    }

    /// Returns the members that ran last in this tab, each once.
    pub fn on_tab_closed(&mut self, tab: &str) -> Vec<u64> {
        let members = self.members();
        let close = |id| {
            let host = self
                .hosts
                .get_mut(&id)
                .filter(|host| host.tab == tab && !host.is_tab_closed)?;
            host.is_tab_closed = true;
            Some(id)
        };
        members.into_iter().filter_map(close).collect()
    }

    /// Notes that a node was stopped on purpose, or no longer is, before the record is read again.
    pub fn set_stopped(&mut self, id: u64, is_stopped: bool) {
        self.record.stopped.retain(|other| *other != id);
        if is_stopped {
            ClusterRecord::put_on(&mut self.record.stopped, id);
            // It no longer waits for a restart. If its disk is lost or too new, it stays failed.
            if self.failure(id).is_some_and(|failure| {
                !failure.code.is_lost_disk() && failure.code != Code::UnreadableCluster
            }) {
                self.failed.remove(&id);
            }
        }
    }

    /// Finds the nodes of other tabs that are asleep. Returns whether they have changed.
    pub fn check_silence(&mut self, now_ms: f64, here: &[u64]) -> bool {
        let has_slept = now_ms - std::mem::replace(&mut self.checked_ms, now_ms) > OWN_SLEEP_MS;
        if has_slept {
            self.unheard_since_ms.clear();
        }
        // Silence counts only while this tab listens and the node has a host.
        for (id, report) in &mut self.reports {
            if has_slept || !self.running.contains(id) {
                report.at_ms = now_ms;
            }
        }
        let since_ms = |id| self.unheard_since_ms.get(&id).copied().unwrap_or(now_ms);
        let unheard = self.running().filter(|id| !self.reports.contains_key(id));
        self.unheard_since_ms = unheard.map(|id| (id, since_ms(id))).collect();
        let elsewhere = self.running().filter(|id| !here.contains(id));
        let asleep = elsewhere.filter(|id| self.is_silent_since(*id, now_ms - ASLEEP_MS));
        let asleep = asleep.collect();
        std::mem::replace(&mut self.asleep, asleep) != self.asleep
    }

    /// Returns the nodes whose addition is committed although the record doesn't say so yet.
    pub fn take_joined(&mut self) -> Vec<u64> {
        if self.record.unconfirmed.is_empty() || self.newest_membership().is_none() {
            return Vec::new();
        }
        let members = self.members();
        self.record
            .unconfirmed
            .extract_if(.., |id| members.contains(id))
            .collect()
    }

    /// Whether a node has failed and recovered since the last call.
    pub fn take_recovered(&mut self, id: u64) -> bool {
        self.recovered.remove(&id)
    }

    pub fn forget_failure(&mut self, id: u64) {
        self.failed.remove(&id);
    }

    /// Forgets what a node has reported, because its disk has changed.
    pub fn forget_node(&mut self, id: u64) {
        self.failed.remove(&id);
        self.reports.remove(&id);
        // The map still draws a wiped member in its tab.
        if self.members().contains(&id) {
            self.wiped.insert(id);
        } else {
            self.hosts.remove(&id);
        }
    }
}

/// Questions.
impl ClusterState {
    pub fn is_running(&self, id: u64) -> bool {
        self.running.contains(&id)
    }

    pub fn running(&self) -> impl Iterator<Item = u64> {
        self.running.iter().copied()
    }

    /// Nodes that are known to have run, but no longer do.
    pub fn dead(&self) -> impl Iterator<Item = u64> {
        self.reports
            .keys()
            .copied()
            .filter(|id| !self.is_running(*id))
    }

    /// The last status that a node has sent.
    pub(crate) fn report(&self, id: u64) -> Option<&NodeStatus> {
        self.reports.get(&id).map(|report| &report.status)
    }

    /// Why a node failed, if it hasn't been started since.
    pub fn failure(&self, id: u64) -> Option<&ApiError> {
        self.failed.get(&id).map(|(_, failure)| failure)
    }

    /// The nodes that have failed for good, each with the reason.
    pub fn lost_disks(&self) -> Vec<(u64, ApiError)> {
        let failures = self
            .failed
            .iter()
            .map(|(id, (_, failure))| (*id, failure.clone()));
        failures
            .filter(|(id, failure)| failure.code.is_lost_disk() && !self.is_running(*id))
            .collect()
    }

    /// The tab that hosts or last hosted a node.
    pub fn tab_of(&self, id: u64) -> Option<&TabId> {
        self.hosts.get(&id).map(|host| &host.tab)
    }

    /// The same, unless that tab has ended.
    pub fn open_tab_of(&self, id: u64) -> Option<&TabId> {
        self.hosts
            .get(&id)
            .filter(|host| !host.is_tab_closed)
            .map(|host| &host.tab)
    }

    fn is_silent_since(&self, id: u64, since_ms: f64) -> bool {
        match self.reports.get(&id) {
            Some(last) => last.at_ms < since_ms && last.status.state == State::Running,
            None => self
                .unheard_since_ms
                .get(&id)
                .is_some_and(|ms| *ms < since_ms),
        }
    }

    fn newest_membership(&self) -> Option<&NodeStatus> {
        let statuses = self.reports.values().map(|report| &report.status);
        statuses
            .filter(|status| !status.voters.is_empty())
            .max_by_key(|status| status.applied)
    }

    /// The voters according to the nodes or, until one has reported, to the record.
    pub fn voters(&self) -> &[u64] {
        self.newest_membership()
            .map_or(&self.record.members, |status| &status.voters)
    }

    pub fn quorum(&self) -> Quorum {
        self.newest_membership()
            .map_or_else(|| Quorum::new(&self.record.members), NodeStatus::quorum)
    }

    /// The voters and the learners.
    pub fn members(&self) -> Vec<u64> {
        let learners = self
            .newest_membership()
            .map_or(&[][..], |status| &status.learners);
        [self.voters(), learners].concat()
    }

    /// All nodes to show: current, future and former members.
    pub fn listed(&self) -> BTreeSet<u64> {
        let running = self.reports.keys().filter(|id| self.running.contains(id));
        let recorded = self.record.members.iter().chain(&self.record.removed);
        recorded
            .chain(running)
            .copied()
            .chain(self.members())
            .collect()
    }

    /// Whether a majority of the remaining voters has applied a member's removal.
    pub fn is_removal_known(&self, id: u64) -> bool {
        let others = || self.voters().iter().filter(|voter| **voter != id);
        let statuses = others().filter_map(|voter| Some(&self.reports.get(voter)?.status));
        let without =
            statuses.filter(|node| !node.voters.contains(&id) && !node.learners.contains(&id));
        without.count() > others().count() / 2
    }

    /// The best node to send requests to. Paused nodes don't count.
    pub fn target(&self) -> Target {
        let responding = self.running().filter_map(|id| {
            let Some(Report { status, .. }) = self.reports.get(&id) else {
                return Some((id, RaftRole::Follower, 0));
            };
            let role = match status.role {
                Role::Leader => RaftRole::Leader,
                Role::Candidate => RaftRole::Candidate,
                _ => RaftRole::Follower,
            };
            (status.state == State::Running).then_some((id, role, status.term))
        });
        Target::choose(&responding.collect::<Vec<_>>())
    }

    pub fn leader(&self) -> Option<u64> {
        match self.target() {
            Target::Leader(id) => Some(id),
            _ => None,
        }
    }
}
