//! The steps of a link that repeats an experiment.
//!
//! A [`Plan`] is data: it has no place for a cluster's name, a URL, a key or code. Another run can elect another leader, so a
//! step names a [`Node`] by its role.
//!
//! - [`text`] reads and writes a plan, and [`link`] puts one or two into a URL. Both are stored formats.
//! - [`cast`] chooses the real nodes for a step.
//! - [`visit`] is what a tab remembers of an experiment across the reloads between its runs.

pub mod cast;
pub mod link;
#[cfg(test)]
mod tests;
pub mod text;
pub mod visit;

use crate::experiments::write_rate::WriteRate;
use crate::settings::Settings;
use crate::{Change, ClusterAction, DiskFault, LinkFault, Place, Stored};

pub const STEPS_MAX: usize = 100;
pub const DURATION_MAX_MS: u32 = 10 * 60_000;

#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    /// The size and the settings with which the cluster begins. Its name is always the default.
    pub settings: Settings,
    /// The rate of *Keep writing* at the start, or `None` if it is off.
    pub writes: Option<WriteRate>,
    /// In the order of their times.
    pub steps: Vec<Step>,
    pub duration_ms: u32,
    /// Whether the original had longer gaps between its steps.
    pub is_shortened: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// Milliseconds since the start.
    pub at_ms: u32,
    pub action: Action,
}

/// What a step does. Unlike a [`ClusterAction`], it names nodes by their roles, and has only what links can store.
#[derive(Clone, Debug, PartialEq)]
pub enum Action {
    Writes(Option<WriteRate>),
    Configure(Change),
    /// Does the same to each of these nodes.
    Nodes(Verb, Vec<Node>),
    /// The default fault repairs the disk.
    Disk(Node, DiskFault),
    /// The default fault heals the links.
    Links(Ways, LinkFault),
    HealAll,
    /// Later steps can name the new node by this step.
    AddLearner,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    Crash,
    ShutDown,
    Restart,
    Pause,
    Resume,
    Wipe,
    /// Flips a bit in the last record of the WAL.
    DamageWal,
    DamageSnapshot,
    /// Transfers the leadership to the node.
    Lead,
    Promote,
    Remove,
    Replace,
}

/// The links from each node of one group to each node of another. An empty group stands for all nodes outside the other one.
#[derive(Clone, Debug, PartialEq)]
pub struct Ways {
    pub from: Vec<Node>,
    pub to: Vec<Node>,
    pub is_two_way: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Node {
    Leader,
    /// A running voter that isn't the leader.
    Follower,
    /// A node that an earlier step has named. Both positions count from 0.
    OfStep {
        step: usize,
        place: usize,
    },
}

/// How far a tab has come with a plan.
#[derive(Clone, Debug, PartialEq)]
pub enum Progress {
    /// Nothing has run yet.
    Waiting,
    /// The run's new cluster is starting.
    Preparing,
    /// This many steps are done.
    Running(usize),
    Finished,
    /// The visitor has stopped it.
    Stopped,
    /// The step at this position couldn't be done, or else the preparation.
    Failed {
        step: Option<usize>,
        why: String,
    },
}

impl Progress {
    pub fn is_running(&self) -> bool {
        matches!(self, Self::Preparing | Self::Running(_))
    }
}

impl Action {
    /// The nodes that it names, in the order in which [`Node::OfStep`] counts them.
    pub fn nodes(&self) -> Vec<Node> {
        match self {
            Self::Nodes(_, nodes) => nodes.clone(),
            Self::Disk(node, _) => vec![*node],
            Self::Links(ways, _) => [&ways.from[..], &ways.to].concat(),
            _ => Vec::new(),
        }
    }

    /// The same places, to change them.
    pub fn nodes_mut(&mut self) -> Vec<&mut Node> {
        match self {
            Self::Nodes(_, nodes) => nodes.iter_mut().collect(),
            Self::Disk(node, _) => vec![node],
            Self::Links(ways, _) => ways.from.iter_mut().chain(&mut ways.to).collect(),
            _ => Vec::new(),
        }
    }

    /// What carries the step out. `ids` are the nodes that were chosen for [`Self::nodes`].
    pub fn with_ids(&self, ids: &[u64], members: &[u64]) -> Vec<ClusterAction> {
        vec![match self {
            Self::Nodes(verb, _) => return ids.iter().map(|id| verb.of(*id)).collect(),
            Self::Configure(change) if change.is_empty() => return Vec::new(),
            Self::Configure(change) => ClusterAction::Configure(change.clone()),
            Self::Writes(rate) => ClusterAction::KeepWriting(*rate),
            Self::Disk(_, fault) => ClusterAction::disk(ids[0], *fault),
            Self::Links(ways, fault) => ClusterAction::links(ways.directions(ids, members), *fault),
            Self::HealAll => ClusterAction::HealAll,
            Self::AddLearner => ClusterAction::Add {
                id: None,
                learner: true,
            },
        }]
    }

    /// How many nodes later steps can name by this one.
    pub fn places(&self) -> usize {
        self.nodes().len() + usize::from(*self == Self::AddLearner)
    }
}

impl Verb {
    fn of(self, id: u64) -> ClusterAction {
        match self {
            Self::Crash => ClusterAction::Crash(id),
            Self::ShutDown => ClusterAction::ShutDown(id),
            Self::Restart => ClusterAction::Restart(id),
            Self::Pause => ClusterAction::pause(id),
            Self::Resume => ClusterAction::Resume(id),
            Self::Wipe => ClusterAction::Wipe(id),
            Self::DamageWal => ClusterAction::damage(id, Stored::Wal, Place::Last),
            Self::DamageSnapshot => ClusterAction::damage(id, Stored::Snapshot, Place::Last),
            Self::Lead => ClusterAction::TransferLeader(id),
            Self::Promote => ClusterAction::Promote(id),
            Self::Remove => ClusterAction::Remove(id),
            Self::Replace => ClusterAction::Replace(id),
        }
    }
}

impl Ways {
    /// The senders and the receivers. `named` are the ids of [`Action::nodes`].
    pub fn directions(&self, named: &[u64], members: &[u64]) -> Vec<(u64, u64)> {
        let or_rest = |group: &[u64]| match group {
            [] => Vec::from_iter(members.iter().copied().filter(|id| !named.contains(id))),
            _ => group.to_vec(),
        };
        let (senders, receivers) = named.split_at(self.from.len());
        let mut directions = Vec::new();
        for from in or_rest(senders) {
            for to in or_rest(receivers) {
                directions.push((from, to));
                directions.extend(self.is_two_way.then_some((to, from)));
            }
        }
        directions
    }
}

impl Plan {
    /// Whether *Keep writing* is on at any time.
    pub fn has_writes(&self) -> bool {
        let starts_writes = |step: &Step| matches!(step.action, Action::Writes(Some(_)));
        self.writes.is_some() || self.steps.iter().any(starts_writes)
    }

    /// # Errors
    /// Which limit the plan exceeds, as a sentence.
    pub fn check_limits(&self) -> Result<(), String> {
        if self.steps.len() > STEPS_MAX {
            return Err(format!(
                "It has {} steps, but a link can have at most {STEPS_MAX}.",
                self.steps.len()
            ));
        }
        if self.duration_ms > DURATION_MAX_MS {
            return Err(format!(
                "It takes {} seconds, but a link can take at most {}.",
                self.duration_ms.div_ceil(1_000),
                DURATION_MAX_MS / 1_000
            ));
        }
        Ok(())
    }
}
