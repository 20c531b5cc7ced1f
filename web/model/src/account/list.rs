//! The list of what was done to a cluster, by somebody in any tab or by the browser.
//!
//! Tabs send each other the entries. The list doesn't depend on the order in which those arrive, or on how often they do.

use serde::{Deserialize, Serialize};

use super::action::{Actor, ClusterAction};
use super::faults::Faults;
use crate::experiments::write_rate::WriteRate;
use crate::settings::Settings;
use crate::{Change, Code, Role, Status};

/// How many entries the list keeps. Older ones are dropped.
pub const DONE_MAX: usize = 500;

/// An entry of the list. Recordings store its parts by their names.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Done {
    /// A random number. An action is announced when it begins and when it ends, both times with the same one.
    pub id: u32,
    /// When it began, in Unix milliseconds.
    pub at_ms: f64,
    pub deed: Deed,
    pub situation: Situation,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Deed {
    Asked {
        by: Actor,
        action: ClusterAction,
        outcome: Outcome,
    },
    /// A node has ended with its tab or its device. Every tab that notices this reports it.
    TabEnded { node: u64, epoch: u64 },
    /// A worker has begun to run a node, for any reason.
    Started { node: u64, epoch: u64 },
    /// A node has left its tab for another one.
    Moved { node: u64 },
    /// The browser had frozen a node for so long that it had to restart.
    Frozen { node: u64 },
    /// A generated load or a speed test has begun.
    Load,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Outcome {
    /// It stays so if the tab that has asked is closed meanwhile.
    Pending,
    /// `node` is the one that a change of members was about.
    Succeeded {
        node: Option<u64>,
    },
    /// It may still take effect.
    TimedOut,
    /// A node was started, and has found that its data is lost.
    LostDisk,
    Failed,
}

impl Outcome {
    pub fn of_error(code: Code) -> Self {
        match code {
            Code::Timeout => Self::TimedOut,
            code if code.is_lost_disk() => Self::LostDisk,
            _ => Self::Failed,
        }
    }
}

/// The cluster as a tab knew it: just before an action, or just after the tab had noticed what the browser did.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Situation {
    /// The node that leads, or led until it went down. It is 0 if there is none.
    pub leader: u64,
    pub voters: Vec<u64>,
    pub learners: Vec<u64>,
    pub faults: Faults,
    /// The visitor's own settings, as far as they differ from the defaults.
    pub settings: Change,
    /// The rate of *Keep writing*, or `None` if it is off.
    pub writes: Option<WriteRate>,
    /// Whether a guided experiment or a measurement runs.
    pub is_guided: bool,
    pub has_load: bool,
}

impl Situation {
    /// A situation in which nothing writes, and nothing else runs.
    pub fn new(status: &Status, faults: Faults, settings: &Settings) -> Self {
        let quorum = status.newest_quorum();
        let leaders = status
            .nodes
            .iter()
            .filter(|node| node.member && node.role == Role::Leader);
        Self {
            leader: leaders
                .max_by_key(|node| node.term)
                .map_or(0, |node| node.id),
            voters: status.ids(|node| node.member && quorum.contains(node.id)),
            learners: status.ids(|node| node.member && !quorum.contains(node.id)),
            faults,
            settings: Settings::default().less(&Change::to(settings)),
            ..Self::default()
        }
    }

    /// The voters and the learners, ascending.
    pub fn members(&self) -> Vec<u64> {
        let mut ids = [&self.voters[..], &self.learners].concat();
        ids.sort_unstable();
        ids
    }
}

impl Done {
    /// The action, if somebody has asked for one and it may have taken effect.
    pub fn action(&self) -> Option<&ClusterAction> {
        match &self.deed {
            Deed::Asked {
                action, outcome, ..
            } if *outcome != Outcome::Failed => Some(action),
            _ => None,
        }
    }

    /// Whether it has given this id to a new node.
    pub fn adds(&self, id: u64) -> bool {
        matches!(self.deed, Deed::Asked { action: ClusterAction::Add { .. }, outcome: Outcome::Succeeded { node }, .. } if node == Some(id))
    }

    fn order(&self) -> (f64, u32) {
        (self.at_ms, self.id)
    }

    /// Of two reports of the same deed, an action's end replaces its beginning. Otherwise the earlier report is more exact.
    fn replaces(&self, known: &Self) -> bool {
        let is_pending = |it: &Self| {
            matches!(
                it.deed,
                Deed::Asked {
                    outcome: Outcome::Pending,
                    ..
                }
            )
        };
        (is_pending(self), self.order()) < (is_pending(known), known.order())
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ActionList {
    /// Oldest first.
    entries: Vec<Done>,
    /// The time of the newest entry that was dropped, or 0.
    dropped_ms: f64,
}

impl ActionList {
    /// Oldest first.
    pub fn entries(&self) -> &[Done] {
        &self.entries
    }

    /// Whether it has all entries from this moment on.
    pub fn is_complete_since(&self, at_ms: f64) -> bool {
        self.dropped_ms == 0.0 || self.dropped_ms < at_ms
    }

    pub fn add(&mut self, done: Done) {
        if !done.at_ms.is_finite() {
            return;
        }
        if let Some(known) = self
            .entries
            .iter()
            .rposition(|known| self.are_one_deed(known, &done))
        {
            if !done.replaces(&self.entries[known]) {
                return;
            }
            self.entries.remove(known);
        }
        let position = self
            .entries
            .partition_point(|known| known.order() < done.order());
        self.entries.insert(position, done);
        if self.entries.len() > DONE_MAX {
            self.dropped_ms = self.dropped_ms.max(self.entries.remove(0).at_ms);
        }
    }

    /// Adds the entries of another tab's list, or of one from a file.
    pub fn merge(&mut self, other: Self) {
        self.dropped_ms = self.dropped_ms.max(other.dropped_ms);
        other.entries.into_iter().for_each(|done| self.add(done));
    }

    /// Forgets everything after a moment.
    pub fn rewind(&mut self, to_ms: f64) {
        self.entries.retain(|done| done.at_ms <= to_ms);
    }

    fn are_one_deed(&self, one: &Done, other: &Done) -> bool {
        let Deed::TabEnded { node, .. } = one.deed else {
            return one.order() == other.order();
        };
        // A node that takes an old id counts its epochs from the start again.
        let between = one.at_ms.min(other.at_ms)..one.at_ms.max(other.at_ms);
        let reuses_id = |it: &Done| it.adds(node) && between.contains(&it.at_ms);
        one.deed == other.deed && !self.entries.iter().any(reuses_id)
    }
}
