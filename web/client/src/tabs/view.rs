//! What this tab knows about the cluster.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::tab_name;
use crate::requests::engine::RequestTarget;
use browser::clock::ticking_ms;
use model::merged::Links;
use model::names::TabId;
use model::protocol::ErrorParts;
use model::{ApiError, Code, NodeStatus, Role, State, Status, is_lost_disk};
use storage::registry::ClusterRecord;

/// A node's last status, and the tab that hosts it.
struct Known {
    status: NodeStatus,
    tab: TabId,
    /// When it was reported, by a clock that only ticks.
    heard_ms: f64,
}

/// After this time without a report, a running node counts as silent, in milliseconds. Nodes report every
/// second.
const SILENT_MS: f64 = 6_000.0;
/// If two looks are farther apart, this tab was asleep itself.
const OWN_SLEEP_MS: f64 = 3_000.0;

#[derive(Default)]
pub struct View {
    cluster: String,
    /// The cluster's record, as last read.
    record: ClusterRecord,
    nodes: BTreeMap<u64, Known>,
    /// Nodes whose lock is held.
    running: BTreeSet<u64>,
    /// Nodes whose lock a tab is waiting for.
    awaited: BTreeSet<u64>,
    /// Nodes that failed, each with its epoch and the reason.
    failed: HashMap<u64, (u64, ErrorParts)>,
    /// Nodes that failed and run again, although nobody started them from this tab.
    recovered: BTreeSet<u64>,
    /// Running nodes that have been silent for too long. Their tab probably sleeps.
    silent: BTreeSet<u64>,
    looked_ms: f64,
    /// Nodes that this tab is waiting to host, and what it is waiting for.
    waiting: HashMap<u64, String>,
    pub links: Links,
}

impl View {
    pub fn begin(&mut self, cluster: &str, record: ClusterRecord) {
        self.cluster = cluster.into();
        self.record = record;
    }

    pub fn set_record(&mut self, record: ClusterRecord) {
        self.record = record;
    }

    /// Notes a change of the record before the record itself is read.
    pub fn mark_stopped(&mut self, id: u64, is_stopped: bool) {
        self.record.stopped.retain(|it| *it != id);
        if is_stopped {
            // It no longer waits for a restart. If its disk is lost, it stays failed.
            self.failed
                .retain(|it, (_, (code, _))| *it != id || is_lost_disk(code));
            self.record.stopped.push(id);
            self.record.stopped.sort_unstable();
        }
    }

    /// The same for a member whose addition was committed.
    pub fn mark_joined(&mut self, id: u64) {
        self.record.unconfirmed.retain(|it| *it != id);
    }

    pub fn record(&self) -> &ClusterRecord {
        &self.record
    }

    /// Stores the status that a node reports.
    pub fn hear(&mut self, tab: TabId, status: NodeStatus) {
        let id = status.id;
        if let Some((epoch, _)) = self.failed.get(&id) {
            if status.epoch <= *epoch {
                return;
            }
            self.recover(id);
        }
        if let Some(known) = self.nodes.get(&id)
            && status.epoch < known.status.epoch
        {
            return;
        }
        self.running.insert(id);
        self.silent.remove(&id);
        let heard_ms = ticking_ms();
        let known = Known {
            status,
            tab,
            heard_ms,
        };
        self.nodes.insert(id, known);
    }

    /// Notes which of the running nodes have been silent for too long. `is_here` says whether this tab hosts a
    /// node. Returns whether there are others than before.
    pub fn look_for_silence(&mut self, is_here: impl Fn(u64) -> bool) -> bool {
        let now_ms = ticking_ms();
        let was_asleep = now_ms - self.looked_ms > OWN_SLEEP_MS;
        self.looked_ms = now_ms;
        if was_asleep {
            let all = self.nodes.values_mut();
            all.for_each(|known| known.heard_ms = now_ms);
        }
        let is_silent = |(id, known): &(&u64, &Known)| {
            now_ms - known.heard_ms > SILENT_MS
                && known.status.state == State::Running
                && self.running.contains(id)
                && !is_here(**id)
        };
        let silent = self.nodes.iter().filter(is_silent).map(|(id, _)| *id);
        let silent: BTreeSet<u64> = silent.collect();
        let is_news = silent != self.silent;
        self.silent = silent;
        is_news
    }

    /// Forgets what nodes have reported.
    pub fn forget_nodes(&mut self) {
        self.nodes.clear();
        self.running.clear();
        self.failed.clear();
        self.recovered.clear();
        self.waiting.clear();
    }

    /// Notes that a node no longer runs.
    pub fn end(&mut self, id: u64, problem: Option<ErrorParts>) {
        self.running.remove(&id);
        self.recovered.remove(&id);
        if let Some(problem) = problem {
            let epoch = self.nodes.get(&id).map_or(0, |known| known.status.epoch);
            self.failed.insert(id, (epoch, problem));
        }
    }

    /// Stores which nodes are hosted, according to the browser. Returns whether that has changed.
    pub fn set_running(&mut self, running: BTreeSet<u64>) -> bool {
        let news = running != self.running;
        self.running = running;
        news
    }

    pub fn set_awaited(&mut self, awaited: BTreeSet<u64>) {
        self.awaited = awaited;
    }

    /// Whether a tab is waiting to take over a node.
    pub fn is_awaited(&self, id: u64) -> bool {
        self.awaited.contains(&id)
    }

    pub fn set_waiting(&mut self, id: u64, what_for: Option<String>) {
        match what_for {
            Some(what_for) => self.waiting.insert(id, what_for),
            None => self.waiting.remove(&id),
        };
    }

    pub fn forget_failure(&mut self, id: u64) {
        self.failed.remove(&id);
    }

    /// Notes that a node runs again after a failure.
    pub fn recover(&mut self, id: u64) {
        if self.failed.remove(&id).is_some() {
            self.recovered.insert(id);
        }
    }

    /// Whether a node has failed and recovered since the last call.
    pub fn take_recovered(&mut self, id: u64) -> bool {
        self.recovered.remove(&id)
    }

    /// Forgets a node's status, because its disk has changed.
    pub fn forget_status(&mut self, id: u64) {
        self.failed.remove(&id);
        self.nodes.remove(&id);
    }

    pub fn is_running(&self, id: u64) -> bool {
        self.running.contains(&id)
    }

    pub fn running(&self) -> impl Iterator<Item = u64> + '_ {
        self.running.iter().copied()
    }

    /// Whether a node failed and hasn't been started since.
    pub fn has_failed(&self, id: u64) -> bool {
        self.failed.contains_key(&id)
    }

    /// Why it failed.
    pub fn failure(&self, id: u64) -> Option<String> {
        self.failed
            .get(&id)
            .map(|(_, (_, problem))| problem.clone())
    }

    /// Nodes that are known to have run, but no longer do.
    pub fn dead(&self) -> impl Iterator<Item = u64> + '_ {
        let heard_of = self.nodes.keys().copied();
        heard_of.filter(|id| !self.running.contains(id))
    }

    /// The tab that hosts a running node, if known.
    pub fn tab_of(&self, id: u64) -> Option<&TabId> {
        self.nodes.get(&id).map(|known| &known.tab)
    }

    /// The status with the newest membership.
    fn conf(&self) -> Option<&NodeStatus> {
        let told = self.nodes.values().map(|known| &known.status);
        told.filter(|status| !status.voters.is_empty())
            .max_by_key(|status| status.applied)
    }

    /// Ids of all members, voters and learners. They come from the nodes or, until one has reported, from
    /// the cluster's record.
    pub fn members(&self) -> Vec<u64> {
        match self.conf() {
            Some(_) => self.told_members(),
            None => self.record.members.clone(),
        }
    }

    /// The same, but only from the nodes.
    pub fn told_members(&self) -> Vec<u64> {
        let conf = self.conf();
        let mut members =
            conf.map_or_else(Vec::new, |conf| [&conf.voters[..], &conf.learners].concat());
        members.sort_unstable();
        members.dedup();
        members
    }

    /// Whether a majority of the remaining voters has applied a member's removal.
    pub fn is_removal_known(&self, id: u64) -> bool {
        let mut voters = self.voters();
        voters.retain(|it| *it != id);
        let knows = |voter: &&u64| {
            let told = self.nodes.get(voter).map(|known| &known.status);
            told.is_some_and(|it| !it.voters.contains(&id) && !it.learners.contains(&id))
        };
        voters.iter().filter(knows).count() > voters.len() / 2
    }

    pub fn voters(&self) -> Vec<u64> {
        let conf = self.conf();
        conf.map_or_else(|| self.record.members.clone(), |conf| conf.voters.clone())
    }

    /// Ids of all nodes to show: current, future and former members.
    pub fn listed(&self) -> BTreeSet<u64> {
        let told = self.nodes.keys().filter(|id| self.running.contains(id));
        let record = self.record.members.iter().chain(&self.record.removed);
        let mut listed: BTreeSet<u64> = record.chain(told).copied().collect();
        listed.extend(self.members());
        listed
    }

    /// The leader of the highest term that isn't paused; 0 if there is none.
    pub fn leader(&self) -> u64 {
        self.newest(Role::Leader).unwrap_or(0)
    }

    /// The node with this role in the highest term that isn't paused.
    fn newest(&self, role: Role) -> Option<u64> {
        let statuses = self.nodes.values().map(|known| &known.status);
        let reacts = |s: &&NodeStatus| self.running.contains(&s.id) && s.state == State::Running;
        let newest = statuses
            .filter(reacts)
            .filter(|status| status.role == role)
            .max_by_key(|status| status.term);
        newest.map(|status| status.id)
    }

    /// The node to ask: the leader, otherwise a candidate, otherwise any that isn't paused.
    pub fn request_target(&self) -> RequestTarget {
        let reacts = |id: &u64| {
            let known = self.nodes.get(id);
            known.is_none_or(|known| known.status.state == State::Running)
        };
        let leader = self.newest(Role::Leader).map(RequestTarget::Leader);
        leader
            .or_else(|| self.newest(Role::Candidate).map(RequestTarget::Candidate))
            .or_else(|| self.running().find(reacts).map(RequestTarget::Any))
            .unwrap_or_default()
    }

    /// The whole status, for display. `here` says whether this tab hosts a node.
    pub fn status(&self, here: impl Fn(u64) -> bool) -> Status {
        let members = self.members();
        let nodes: Vec<_> = self
            .listed()
            .into_iter()
            .map(|id| self.node(id, members.contains(&id), &here))
            .collect();
        Status {
            cluster: self.cluster.clone(),
            quorum: self.voters().len() as u64 / 2 + 1,
            leader: self.leader(),
            term: nodes.iter().map(|node| node.term).max().unwrap_or(0),
            nodes,
        }
    }

    fn node(&self, id: u64, is_member: bool, here: &impl Fn(u64) -> bool) -> NodeStatus {
        let known = self.nodes.get(&id);
        let mut status = known.map_or_else(|| NodeStatus::unknown(id), |k| k.status.clone());
        let runs = self.running.contains(&id);
        status.here = runs && here(id);
        if let Some(known) = known.filter(|_| runs) {
            status.tab = tab_name::of(&known.tab).to_owned();
        }
        status.member = is_member;
        let was_removed = self.record.removed.contains(&id);
        if was_removed {
            status.problem = ApiError::removed(id).message;
        }
        let never_joined = self.record.unconfirmed.contains(&id);
        // If it runs, it may be about to learn of its removal.
        if !is_member && !was_removed && (never_joined || !runs) {
            status.problem = outside_sentence(id, never_joined);
        }
        if !is_member && !runs {
            status.state = State::Stopped;
        } else if let Some((_, (code, problem))) = self.failed.get(&id) {
            status.state = State::Failed;
            (status.problem_code, status.problem) = (code.clone(), problem.clone());
        } else if !runs {
            status.state = State::Stopped;
        } else if known.is_none() {
            status.state = State::Running;
        }
        if runs && self.silent.contains(&id) {
            status.state = State::Paused;
            status.problem_code = Code::TabAsleep.name().to_owned();
            status.problem = asleep_sentence(&status.tab);
        }
        if let Some(what_for) = self.waiting.get(&id) {
            status.problem = what_for.clone();
        }
        status
    }
}

fn asleep_sentence(tab: &str) -> String {
    let tab = match tab {
        "" => "Its tab".to_owned(),
        name => format!("Tab {name}"),
    };
    format!("{tab} does not answer: the browser has probably frozen it. Show that tab to wake it.")
}

fn outside_sentence(id: u64, never_joined: bool) -> String {
    match never_joined {
        true => format!(
            "Node {id} has not joined the cluster yet. If that does not change, adding it was \
             interrupted: add it again under the same id, or stop and wipe it."
        ),
        false => format!(
            "Node {id} is not a member of the cluster. Add it again under the same id, or wipe it."
        ),
    }
}
