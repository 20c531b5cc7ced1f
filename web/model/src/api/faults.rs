//! Faults of links and disks that users cause on purpose.

use serde::{Deserialize, Serialize};
pub use tabraft::sim::flapping::Flapping;
use tabraft::sim::network::Network;

/// Faults of a one-way link between two nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LinkFault {
    pub loss_pct: f64,
    pub duplicate_pct: f64,
    pub delay_ms: f64,
    pub jitter_ms: f64,
    /// While such a link is down, it loses everything. While it is up, the other fields apply.
    pub flapping: Option<Flapping>,
}

impl LinkFault {
    /// A link that loses everything.
    pub const CUT: Self = Self {
        loss_pct: 100.0,
        duplicate_pct: 0.0,
        delay_ms: 0.0,
        jitter_ms: 0.0,
        flapping: None,
    };

    /// A link that flaps, and has no other fault.
    pub fn flapping(flapping: Flapping) -> Self {
        Self {
            flapping: Some(flapping),
            ..Self::default()
        }
    }

    /// Whether the link loses everything until it is repaired. A flapping link doesn't.
    pub fn is_cut(&self) -> bool {
        self.loss_pct >= 100.0
    }

    /// Whether the link comes and goes. One that is cut never comes.
    pub fn flaps(&self) -> bool {
        self.flapping.is_some() && !self.is_cut()
    }

    /// Whether the link loses everything that is sent at this time of the cluster's clock.
    pub fn is_down_at(&self, at_ms: f64) -> bool {
        self.is_cut() || self.flapping.is_some_and(|it| it.is_down_at(at_ms))
    }

    /// What the link does at this time of the cluster's clock, as a fault that doesn't flap.
    pub fn at(self, at_ms: f64) -> Self {
        if self.flaps() && self.is_down_at(at_ms) {
            return Self::CUT;
        }
        Self {
            flapping: None,
            ..self
        }
    }

    /// The fault as somebody has asked for it, before a link gave it a phase.
    pub fn without_phase(self) -> Self {
        Self {
            flapping: self.flapping.map(|it| it.since(0)),
            ..self
        }
    }

    /// This fault of one link, with the delay and the loss of `all` links where it has none.
    fn over(self, all: Self) -> Self {
        let or = |own: f64, common| if own > 0.0 { own } else { common };
        Self {
            delay_ms: or(self.delay_ms, all.delay_ms),
            loss_pct: or(self.loss_pct, all.loss_pct),
            ..self
        }
    }
}

/// The `LinkFault` of one direction.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct FaultyLink {
    pub from: u64,
    pub to: u64,
    pub fault: LinkFault,
}

impl FaultyLink {
    /// Both directions between a node and each of the other `nodes`, all with this fault.
    pub fn around(id: u64, nodes: &[u64], fault: LinkFault) -> Vec<Self> {
        let others = nodes.iter().filter(|other| **other != id);
        others
            .flat_map(|&other| [(id, other), (other, id)])
            .map(|(from, to)| Self { from, to, fault })
            .collect()
    }

    /// The cuts between all `nodes` of different groups. A node in no group is cut off from all others.
    pub fn partition(groups: &[Vec<u64>], nodes: &[u64]) -> Vec<Self> {
        let group = |id| groups.iter().position(|group| group.contains(&id));
        let directions = nodes
            .iter()
            .flat_map(|&from| nodes.iter().map(move |&to| (from, to)));
        let fault = LinkFault::CUT;
        directions
            .filter(|&(from, to)| from != to && (group(from).is_none() || group(from) != group(to)))
            .map(|(from, to)| Self { from, to, fault })
            .collect()
    }

    /// The links that the simulator's strikes have cut, or let flap, in virtual time. A strike may also cut a node off from
    /// itself, which has no effect.
    pub fn of_network(network: &Network) -> Vec<Self> {
        let flapping = network.flapping.iter();
        let mut links = Vec::from_iter(flapping.map(|(&(from, to), flapping)| Self {
            from,
            to,
            fault: LinkFault::flapping(*flapping),
        }));
        let cuts = network.cuts().filter(|(from, to)| from != to);
        Self::overlay(
            &mut links,
            cuts.map(|(from, to)| Self {
                from,
                to,
                fault: LinkFault::CUT,
            }),
        );
        links
    }

    /// Adds the `others` to the `links`, in place of those with the same direction.
    pub fn overlay(links: &mut Vec<Self>, others: impl IntoIterator<Item = Self>) {
        for other in others {
            links.retain(|link| (link.from, link.to) != (other.from, other.to));
            links.push(other);
        }
    }

    /// The node whose links to all other `members` flap in both directions. `None` if any other link flaps too, and for a pair,
    /// where that is true of both.
    pub fn flapping_node(links: &[Self], members: &[u64]) -> Option<u64> {
        let flapping = || {
            let between_members =
                |link: &&Self| members.contains(&link.from) && members.contains(&link.to);
            links
                .iter()
                .filter(between_members)
                .filter(|link| link.fault.flaps())
        };
        let is_hub = |id: &u64| flapping().all(|link| link.from == *id || link.to == *id);
        let are_all = members.len() > 2 && flapping().count() == 2 * (members.len() - 1);
        members.iter().copied().find(is_hub).filter(|_| are_all)
    }

    /// Sets the phase of the `new` links that flap. They go down at `now_ms`, unless one of the `old` links flaps with the same
    /// times. Then they follow that link, so that two directions agree even if they are set one after the other.
    pub fn start_flapping(new: &mut [Self], old: &[Self], now_ms: f64) {
        for flapping in new
            .iter_mut()
            .filter_map(|link| link.fault.flapping.as_mut())
        {
            let mut running = old.iter().filter_map(|link| link.fault.flapping);
            let same = running.find(|it| it.since(0) == flapping.since(0));
            *flapping = same.unwrap_or(flapping.since(now_ms as u64));
        }
    }

    /// The list that nodes get, and that simulated runs save. What `all` links have is in it as a link from 0 to 0.
    pub fn join(mut single: Vec<Self>, all: LinkFault) -> Vec<Self> {
        single.extend((all != LinkFault::default()).then_some(Self {
            from: 0,
            to: 0,
            fault: all,
        }));
        single
    }

    /// The reverse of [`Self::join`].
    pub fn split(links: &[Self]) -> (Vec<Self>, LinkFault) {
        let (all, single): (Vec<Self>, _) = links.iter().partition(|link| link.from == 0);
        (
            single,
            all.first().map(|link| link.fault).unwrap_or_default(),
        )
    }

    /// What such a list does to one direction.
    pub fn in_force(links: &[Self], from: u64, to: u64) -> LinkFault {
        let find = |direction| {
            links
                .iter()
                .find(|link| (link.from, link.to) == direction)
                .map(|link| link.fault)
                .unwrap_or_default()
        };
        find((from, to)).over(find((0, 0)))
    }
}

/// Reads a list of links from a file that is older than flapping: a recording up to version 8, or a simulation up to version 5.
///
/// # Errors
/// Those of the deserializer.
pub fn links_without_flapping<'de, D: serde::Deserializer<'de>>(
    from: D,
) -> Result<Vec<FaultyLink>, D::Error> {
    let old = Vec::<(u64, u64, [f64; 4])>::deserialize(from)?;
    let link = |(from, to, [loss_pct, duplicate_pct, delay_ms, jitter_ms]): (_, _, [f64; 4])| {
        let fault = LinkFault {
            loss_pct,
            duplicate_pct,
            delay_ms,
            jitter_ms,
            flapping: None,
        };
        FaultyLink { from, to, fault }
    };
    Ok(old.into_iter().map(link).collect())
}

/// Injected faults of a node's disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DiskFault {
    /// Delays the start of every write by this many milliseconds.
    pub delay_ms: f64,
    /// Aborts this many of the next transactions.
    pub fail_next: u32,
    /// Makes every write fail as if the disk were full.
    pub full: bool,
}

impl DiskFault {
    /// The longest delay. Such a disk hangs.
    pub const HANG_MS: f64 = 60_000.0;

    pub fn delay(delay_ms: f64) -> Self {
        Self {
            delay_ms,
            ..Self::default()
        }
    }

    /// The worst of its faults, if it has any.
    pub fn kind(&self) -> Option<DiskFaultKind> {
        if self.delay_ms >= Self::HANG_MS {
            Some(DiskFaultKind::Hung)
        } else if self.full {
            Some(DiskFaultKind::Full)
        } else if self.delay_ms > 0.0 {
            Some(DiskFaultKind::Slow)
        } else {
            (self.fail_next > 0).then_some(DiskFaultKind::FailsNext)
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum DiskFaultKind {
    Hung,
    Full,
    Slow,
    FailsNext,
}

/// What `corrupt` damages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stored {
    Wal,
    Snapshot,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Place {
    Last,
    Middle,
}

#[test]
fn links_with_the_same_times_flap_together() {
    let usual = LinkFault::flapping(Flapping::USUAL);
    let mut first = FaultyLink::around(3, &[1, 3], usual);
    FaultyLink::start_flapping(&mut first, &[], 1_000.0);
    let mut later = FaultyLink::around(3, &[2, 3], usual);
    later[1].fault = LinkFault::flapping(Flapping::new(2_000, 500));
    FaultyLink::start_flapping(&mut later, &first, 1_700.0);
    let since = |link: &FaultyLink| link.fault.flapping.map(|it| it.since_ms);
    assert_eq!(
        Vec::from_iter(first.iter().chain(&later).filter_map(since)),
        [1_000, 1_000, 1_000, 1_700]
    );
}
