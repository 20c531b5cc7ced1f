//! The status that the page shows and `tabraft.status()` returns.

use super::ClusterState;
use crate::protocol::names::tab_name;
use crate::{ApiError, Code, NodeStatus, State, Status};

impl ClusterState {
    /// `here` are the nodes that run in this tab.
    pub fn status(&self, cluster: &str, here: &[u64]) -> Status {
        let mut nodes: Vec<_> = self.listed().into_iter().map(|id| self.node(id)).collect();
        for node in &mut nodes {
            node.here = self.is_running(node.id) && here.contains(&node.id);
        }
        Status {
            cluster: cluster.to_owned(),
            quorum: self.quorum().needed() as u64,
            leader: self.leader().unwrap_or(0),
            term: nodes.iter().map(|node| node.term).max().unwrap_or(0),
            nodes,
        }
    }

    /// The members in one of these states whose disks are intact.
    pub fn startable(&self, states: &[State]) -> Vec<u64> {
        let nodes = self.listed().into_iter().map(|id| self.node(id));
        let down = nodes.filter(|node| node.member && states.contains(&node.state));
        down.filter(|node| !node.has_lost_its_disk())
            .map(|node| node.id)
            .collect()
    }

    pub fn node(&self, id: u64) -> NodeStatus {
        let (report, runs) = (self.reports.get(&id), self.is_running(id));
        let mut node = report.map_or_else(|| NodeStatus::unknown(id), |last| last.status.clone());
        if let Some(tab) = self.tab_of(id).filter(|_| runs && report.is_some()) {
            node.tab = tab_name(tab).to_owned();
        }
        // A write that hung has ended with its worker.
        if !runs && node.problem_code == Some(Code::StorageStuck) {
            (node.problem_code, node.problem) = (None, String::new());
        }
        node.member = self.members().contains(&id);
        if self.record.removed.contains(&id) {
            node.removed = true;
            node.set_problem(Code::Removed, ApiError::removed(id).message);
        } else if !node.member && self.record.unconfirmed.contains(&id) {
            let sentence = format!(
                "Node {id} has not joined the cluster yet. If it stays so, add it again, or stop \
                 and wipe it."
            );
            node.set_problem(Code::NotJoined, sentence);
        } else if !node.member && !runs {
            // If it runs, it may be about to learn of its removal.
            let sentence = format!("Node {id} is not a member of the cluster. You can wipe it.");
            node.set_problem(Code::NotMember, sentence);
        }
        if let Some(failure) = self.failure(id).filter(|_| node.member || runs) {
            node.state = State::Failed;
            node.set_problem(failure.code, failure.message.clone());
        } else if !runs {
            node.state = State::Stopped;
        } else if report.is_none() {
            node.state = State::Running;
        }
        if runs && self.asleep.contains(&id) {
            node.state = State::Paused;
            node.set_problem(Code::TabAsleep, self.asleep_sentence(id));
        }
        if let Some(waiting) = self.waiting.get(&id) {
            let obstacle = self.obstacle_to_move(id);
            node.problem = obstacle.map_or_else(|| waiting.clone(), |error| error.message);
            node.problem_code.get_or_insert(Code::HostedElsewhere);
        }
        node
    }

    pub(super) fn asleep_sentence(&self, id: u64) -> String {
        let tab = match self.tab_of(id).map_or("", |tab| tab_name(tab)) {
            "" => "Its tab".to_owned(),
            name => format!("Tab {name}"),
        };
        format!("{tab} does not answer. Show that tab to wake it.")
    }
}
