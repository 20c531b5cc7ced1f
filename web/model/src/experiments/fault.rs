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
    /// One of its links is cut, but it still reaches a majority.
    Link,
    /// It reaches a majority only while its flapping links are up.
    Flap,
    SlowDisk,
    HungDisk,
    /// Only a person can cause this one.
    ClosedTab,
}

impl Fault {
    /// Those that the page can cause.
    pub const ALL: [Self; 10] = [
        Self::None,
        Self::Crash,
        Self::Stop,
        Self::Pause,
        Self::Cut,
        Self::Deaf,
        Self::Link,
        Self::Flap,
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
            Self::Link => "link",
            Self::Flap => "flap",
            Self::SlowDisk => "slow-disk",
            Self::HungDisk => "hung-disk",
            Self::ClosedTab => "closed-tab",
        }
    }

    pub fn cuts_links(self) -> bool {
        matches!(self, Self::Cut | Self::Deaf | Self::Link | Self::Flap)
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
        let is_steady =
            |from, to| works(from, to) && !FaultyLink::in_force(links, from, to).flaps();
        let fault = |node: &NodeStatus| {
            let steady =
                status.ids(|other| is_steady(node.id, other.id) && is_steady(other.id, node.id));
            let flaps = links
                .iter()
                .any(|link| link.fault.flaps() && [link.from, link.to].contains(&node.id));
            let hears = quorum.is_majority(&status.ids(|other| works(other.id, node.id)));
            let is_heard = quorum.is_majority(&status.ids(|other| works(node.id, other.id)));
            Some(match (node.state, node.disk_fault.kind()) {
                (State::Stopped | State::Failed, _) => Self::Crash,
                (State::Paused, _) => Self::Pause,
                _ if !is_heard => Self::Cut,
                _ if !hears => Self::Deaf,
                _ if flaps && !quorum.is_majority(&steady) => Self::Flap,
                (_, Some(DiskFaultKind::Hung)) => Self::HungDisk,
                (_, Some(DiskFaultKind::Slow)) => Self::SlowDisk,
                _ => return None,
            })
        };
        let members = status.nodes.iter().filter(|node| node.member);
        let mut faults =
            BTreeMap::from_iter(members.filter_map(|node| Some((node.id, fault(node)?))));
        let sound = status.ids(|node| node.member && !faults.contains_key(&node.id));
        for link in links.iter().filter(|link| link.fault.is_cut()) {
            if sound.contains(&link.from) && sound.contains(&link.to) {
                faults.extend([(link.from, Self::Link), (link.to, Self::Link)]);
            }
        }
        faults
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

    pub fn needs_follower(self) -> bool {
        self.fault == Fault::Link || self.fault != Fault::None && self.who == Who::Follower
    }

    pub fn of_leader(fault: Fault) -> Self {
        Self::new(Who::Leader, fault, Self::DEFAULT_DELAY_MS)
    }
}

/// The nodes that a planned failure hits.
#[derive(Clone, Copy, Debug)]
pub struct Target {
    pub failure: Failure,
    /// For a broken link, it is the follower.
    pub node: u64,
    pub leader: u64,
}

impl Target {
    pub fn choose(failure: Failure, status: &Status, random: u64) -> Option<Self> {
        let mut nodes = status.newest_quorum().voters();
        nodes.retain(|id| (*id != status.leader) == failure.needs_follower());
        let node = nodes[(random as usize).checked_rem(nodes.len())?];
        Some(Self {
            failure,
            node,
            leader: status.leader,
        })
    }

    pub fn cuts(&self, &FaultyLink { from, to, .. }: &FaultyLink) -> bool {
        let has_end = |id| from == id || to == id;
        match self.failure.fault {
            Fault::Cut | Fault::Flap => has_end(self.node),
            Fault::Deaf => to == self.node,
            Fault::Link => has_end(self.node) && has_end(self.leader),
            _ => false,
        }
    }
}
