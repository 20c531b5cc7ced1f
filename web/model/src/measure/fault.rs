//! The faults that can be measured, and which of them a cluster has.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{DiskFaultKind, FaultyLink, NodeStatus, State, Status};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Who {
    Leader,
    Follower,
}

impl Who {
    pub const ALL: [Self; 2] = [Self::Leader, Self::Follower];

    pub fn name(self) -> &'static str {
        match self {
            Self::Leader => "leader",
            Self::Follower => "follower",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Fault {
    None,
    Crash,
    Stop,
    Pause,
    Cut,
    /// It can send, but not receive.
    Deaf,
    SlowDisk,
    HungDisk,
    /// Only a person can cause this one.
    ClosedTab,
}

impl Fault {
    /// Those that the page can cause.
    pub const ALL: [Self; 8] = [
        Self::None,
        Self::Crash,
        Self::Stop,
        Self::Pause,
        Self::Cut,
        Self::Deaf,
        Self::SlowDisk,
        Self::HungDisk,
    ];

    /// Its name for scripts, links and files.
    pub fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Crash => "crash",
            Self::Stop => "stop",
            Self::Pause => "pause",
            Self::Cut => "cut",
            Self::Deaf => "deaf",
            Self::SlowDisk => "slow-disk",
            Self::HungDisk => "hung-disk",
            Self::ClosedTab => "closed-tab",
        }
    }

    pub fn ends_node(self) -> bool {
        matches!(self, Self::Crash | Self::Stop | Self::ClosedTab)
    }

    /// What is wrong with each member. A status doesn't say why a node is down, so that counts as a crash. A node is cut off if it has no links to a majority.
    pub fn find(status: &Status, links: &[FaultyLink]) -> BTreeMap<u64, Self> {
        let quorum = status.newest_quorum();
        let works = |from, to| {
            !links
                .iter()
                .any(|link| (link.from, link.to) == (from, to) && link.fault.is_cut())
        };
        let fault = |node: &NodeStatus| {
            let hears = quorum.is_majority(&status.ids(|other| works(other.id, node.id)));
            let is_heard = quorum.is_majority(&status.ids(|other| works(node.id, other.id)));
            Some(match (node.state, node.disk_fault.kind()) {
                (State::Stopped | State::Failed, _) => Self::Crash,
                (State::Paused, _) => Self::Pause,
                _ if !is_heard => Self::Cut,
                _ if !hears => Self::Deaf,
                (_, Some(DiskFaultKind::Hung)) => Self::HungDisk,
                (_, Some(DiskFaultKind::Slow)) => Self::SlowDisk,
                _ => return None,
            })
        };
        let members = status.nodes.iter().filter(|node| node.member);
        members
            .filter_map(|node| Some((node.id, fault(node)?)))
            .collect()
    }
}

/// What happens to whom.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Failure {
    pub who: Who,
    pub fault: Fault,
    /// Of a slow disk. Otherwise 0.
    pub delay_ms: u64,
}

impl Failure {
    pub const DEFAULT_DELAY_MS: u64 = 200;

    pub fn new(who: Who, fault: Fault, delay_ms: u64) -> Self {
        Self {
            who,
            fault,
            delay_ms: if fault == Fault::SlowDisk {
                delay_ms
            } else {
                0
            },
        }
    }

    pub fn of_leader(fault: Fault) -> Self {
        Self::new(Who::Leader, fault, Self::DEFAULT_DELAY_MS)
    }
}
