//! The parts of `tabraft.status()` that the tests use, and invariants for it.

use std::fmt;

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

use crate::ensure_kept;

/// What the leader knows about a member's log.
#[derive(Clone, Debug, Deserialize)]
pub struct Progress {
    pub id: u64,
    #[serde(rename = "match")]
    pub matched: u64,
    pub next: u64,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NodeStatus {
    pub id: u64,
    pub state: String,
    pub role: String,
    pub here: bool,
    pub term: u64,
    pub vote: u64,
    pub leader: u64,
    pub first_index: u64,
    pub last_index: u64,
    pub commit: u64,
    pub applied: u64,
    pub snapshot_index: u64,
    pub wal_records: u64,
    pub wal_bytes: u64,
    pub keys: u64,
    pub digest: String,
    pub epoch: u64,
    pub voters: Vec<u64>,
    pub learners: Vec<u64>,
    pub member: bool,
    pub progress: Vec<Progress>,
    pub problem: String,
    pub problem_code: String,
    pub tab: String,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    pub cluster: String,
    pub quorum: u64,
    pub leader: u64,
    pub term: u64,
    pub nodes: Vec<NodeStatus>,
}

/// The position and contents that all running replicas have reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Agreement {
    pub applied: u64,
    pub digest: String,
}

impl Status {
    pub fn node(&self, id: u64) -> Result<&NodeStatus> {
        let found = self.nodes.iter().find(|node| node.id == id);
        found.with_context(|| format!("there is no node {id} in {self}"))
    }

    /// What the leader knows about a member.
    pub fn progress_of(&self, id: u64) -> Result<&Progress> {
        let known = &self.node(self.leader)?.progress;
        let found = known.iter().find(|it| it.id == id);
        found.with_context(|| format!("the leader doesn't know node {id}: {known:?}"))
    }

    /// The ids of the running nodes that don't lead.
    pub fn followers(&self) -> Vec<u64> {
        let others = self.running().filter(|it| it.id != self.leader);
        others.map(|it| it.id).collect()
    }

    /// The voters according to the leader.
    pub fn voters(&self) -> Result<&[u64]> {
        Ok(&self.node(self.leader)?.voters)
    }

    pub fn is_running(&self, id: u64) -> bool {
        self.node(id).is_ok_and(|node| node.state == "running")
    }

    pub fn running(&self) -> impl Iterator<Item = &NodeStatus> {
        self.nodes.iter().filter(|node| node.state == "running")
    }

    /// Checks that replicas at the same index have the same contents. This must hold at all times.
    pub fn ensure_no_divergence(&self) -> Result<()> {
        for one in &self.nodes {
            for other in &self.nodes {
                let comparable = one.applied == other.applied && one.applied > 0;
                let told = !one.digest.is_empty() && !other.digest.is_empty();
                ensure_kept!(
                    !comparable || !told || one.digest == other.digest,
                    "nodes {} and {} have both applied index {} but have different contents: {self}",
                    one.id,
                    other.id,
                    one.applied
                );
            }
        }
        Ok(())
    }

    /// Checks that `count` replicas run and that one of them leads all of them.
    pub fn ensure_healthy(&self, count: usize) -> Result<u64> {
        self.ensure_no_divergence()?;
        ensure!(
            self.running().count() == count,
            "there aren't {count} running replicas: {self}"
        );
        ensure!(self.leader != 0, "there is no leader: {self}");
        let leader = self.node(self.leader)?;
        ensure!(
            leader.role == "leader",
            "node {} doesn't lead: {self}",
            leader.id
        );
        for node in self.running() {
            let follows = node.leader == self.leader && node.term == leader.term;
            ensure!(
                follows,
                "node {} doesn't follow the leader: {self}",
                node.id
            );
        }
        Ok(self.leader)
    }

    /// Checks that `count` replicas run, have applied the whole log and have the same contents.
    pub fn ensure_agreement(&self, count: usize) -> Result<Agreement> {
        self.ensure_healthy(count)?;
        let leader = self.node(self.leader)?;
        for node in self.running() {
            ensure!(
                node.applied == leader.last_index && node.digest == leader.digest,
                "node {} doesn't match the leader: {self}",
                node.id
            );
        }
        Ok(Agreement {
            applied: leader.applied,
            digest: leader.digest.clone(),
        })
    }
}

/// One line for error messages.
impl fmt::Display for Status {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let nodes: Vec<String> = self
            .nodes
            .iter()
            .map(|it| {
                let here = if it.here { " here" } else { "" };
                let problem = if it.problem.is_empty() { "" } else { " problem: " };
                format!(
                    "{}{here} {} {} term {} leader {} last {} commit {} applied {} epoch {} {}{problem}{}",
                    it.id, it.state, it.role, it.term, it.leader, it.last_index, it.commit,
                    it.applied, it.epoch, it.digest, it.problem
                )
            })
            .collect();
        let nodes = nodes.join("; ");
        write!(out, "leader {} term {} [{nodes}]", self.leader, self.term)
    }
}

/// The ids from 1 to `nodes`, except `id`.
pub fn others(id: u64, nodes: u64) -> Vec<u64> {
    (1..=nodes).filter(|other| *other != id).collect()
}
