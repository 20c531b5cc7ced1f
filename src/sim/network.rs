//! Decides which envelopes arrive, when, how often, and whether they are damaged. The network may
//! lose, duplicate and reorder envelopes, and others may write anything to it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use fastrand::Rng;

use super::fault::{Fault, Faults};
use super::flapping::Flapping;
use crate::frame::{self, Kind};
use crate::wire::{Address, Envelope, NodeId};

/// How unreliable the network and the disks are.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Weather {
    /// Percentage of envelopes that are lost.
    pub loss_pct: u32,
    /// Percentage of envelopes that arrive twice.
    pub duplicate_pct: u32,
    /// Percentage of envelopes that arrive with a flipped bit, another version or another cluster.
    pub spoil_pct: u32,
    pub delay_ms: RangeInclusive<u64>,
    pub disk_ms: RangeInclusive<u64>,
}

impl Weather {
    /// Everything arrives at once and in order.
    pub const CALM: Weather = Weather {
        loss_pct: 0,
        duplicate_pct: 0,
        spoil_pct: 0,
        delay_ms: 0..=0,
        disk_ms: 0..=0,
    };
    /// Normal conditions in a browser.
    pub const FAIR: Weather = Weather {
        delay_ms: 0..=2,
        disk_ms: 1..=4,
        ..Weather::CALM
    };
    pub const STORM: Weather = Weather {
        loss_pct: 10,
        duplicate_pct: 10,
        spoil_pct: 0,
        delay_ms: 0..=60,
        disk_ms: 1..=40,
    };
    /// Many envelopes arrive damaged.
    pub const NOISE: Weather = Weather {
        spoil_pct: 10,
        ..Weather::FAIR
    };
    /// Everything takes a long time.
    pub const FOG: Weather = Weather {
        delay_ms: 30..=200,
        disk_ms: 5..=80,
        ..Weather::CALM
    };
}

/// The state in which an envelope arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    Whole,
    /// One bit is flipped. The number selects it.
    Flipped(u64),
    OtherVersion,
    OtherCluster,
}

impl State {
    /// Returns the bytes that arrive.
    pub fn of(self, bytes: &[u8], envelope: &Envelope) -> Vec<u8> {
        let mut bytes = bytes.to_vec();
        match self {
            State::Whole => {}
            State::Flipped(which) => {
                let bit = which % (8 * bytes.len() as u64);
                bytes[(bit / 8) as usize] ^= 1 << (bit % 8);
            }
            State::OtherVersion => {
                bytes =
                    frame::encode_version(Kind::Envelope, Kind::Envelope.version() + 1, envelope);
            }
            State::OtherCluster => {
                bytes = Envelope {
                    cluster: envelope.cluster ^ 1,
                    ..envelope.clone()
                }
                .encode();
            }
        }
        bytes
    }
}

/// A fault of one direction of a link between nodes. It applies instead of the weather.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LinkFault {
    pub loss_pct: u32,
    pub duplicate_pct: u32,
    pub delay_ms: u64,
    /// Up to this many milliseconds are added to the delay.
    pub jitter_ms: u64,
    pub flapping: Option<Flapping>,
}

impl LinkFault {
    /// Such a link has the weather of all others while it is up.
    fn only_flaps(&self) -> bool {
        let flapping = self.flapping;
        flapping.is_some()
            && *self
                == Self {
                    flapping,
                    ..Self::default()
                }
    }
}

/// The links between nodes and clients, and the speed of the disks.
pub struct Network {
    rng: Rng,
    pub weather: Weather,
    /// Cut links, as pairs of sender and receiver.
    cuts: BTreeSet<(NodeId, NodeId)>,
    /// Links that flap until [`Network::heal`], as pairs of sender and receiver.
    pub flapping: BTreeMap<(NodeId, NodeId), Flapping>,
    /// Faulty links, as pairs of sender and receiver.
    pub faulty: BTreeMap<(NodeId, NodeId), LinkFault>,
    /// Nodes with very slow disks.
    pub slow_disks: BTreeSet<NodeId>,
    /// The latest arrival on each link.
    last: BTreeMap<(Address, Address), u64>,
}

impl Network {
    pub fn new(seed: u64) -> Self {
        Self {
            rng: Rng::with_seed(seed ^ 0x6e65_7477),
            weather: Weather::CALM,
            cuts: BTreeSet::new(),
            flapping: BTreeMap::new(),
            faulty: BTreeMap::new(),
            slow_disks: BTreeSet::new(),
            last: BTreeMap::new(),
        }
    }

    /// Cuts the link from one node to another. The opposite direction still works.
    pub fn cut(&mut self, from: NodeId, to: NodeId) {
        self.cuts.insert((from, to));
    }

    /// The links that are cut, as pairs of sender and receiver.
    pub fn cuts(&self) -> impl Iterator<Item = (NodeId, NodeId)> + '_ {
        self.cuts.iter().copied()
    }

    /// Lets the link between two nodes flap, in both directions.
    pub fn flap(&mut self, a: NodeId, b: NodeId, flapping: Flapping) {
        if a != b {
            self.flapping
                .extend([((a, b), flapping), ((b, a), flapping)]);
        }
    }

    /// Cuts all links between two groups, in both directions.
    pub fn partition(&mut self, one: &[NodeId], other: &[NodeId]) {
        for &a in one {
            for &b in other {
                self.cut(a, b);
                self.cut(b, a);
            }
        }
    }

    pub fn heal(&mut self) {
        self.cuts.clear();
        self.flapping.clear();
        self.slow_disks.clear();
    }

    /// Decides how an envelope sent now arrives. Returns a delay in milliseconds and a state for
    /// each copy, or nothing if it is lost. Links between clients and nodes are never cut.
    pub fn deliveries(
        &mut self,
        now: u64,
        (from, to): (Address, Address),
        faults: &mut Faults,
    ) -> Vec<(u64, State)> {
        if let (Address::Node(a), Address::Node(b)) = (from, to)
            && self.cuts.contains(&(a, b))
        {
            faults.count(match self.cuts.contains(&(b, a)) {
                true => Fault::SymmetricPartition,
                false => Fault::AsymmetricPartition,
            });
            return Vec::new();
        }
        let (fault, flapping) = match (from, to) {
            (Address::Node(a), Address::Node(b)) => (
                self.faulty.get(&(a, b)).copied(),
                self.flapping.get(&(a, b)).copied(),
            ),
            _ => (None, None),
        };
        let flapping = flapping.or(fault.and_then(|it| it.flapping));
        if flapping.is_some_and(|it| it.is_down_at(now as f64)) {
            faults.count(Fault::Flapping);
            return Vec::new();
        }
        let fault = fault.filter(|it| !it.only_flaps());
        let (loss_pct, duplicate_pct, delay_ms) = match fault {
            Some(it) => (
                it.loss_pct,
                it.duplicate_pct,
                it.delay_ms..=it.delay_ms + it.jitter_ms,
            ),
            None => {
                let weather = &self.weather;
                (
                    weather.loss_pct,
                    weather.duplicate_pct,
                    weather.delay_ms.clone(),
                )
            }
        };
        let is_lost = self.rng.u32(0..100) < loss_pct;
        if is_lost {
            faults.count(Fault::Loss);
            return Vec::new();
        }
        let mut copies = 1;
        let is_repeated = self.rng.u32(0..100) < duplicate_pct;
        if is_repeated {
            faults.count(Fault::Duplication);
            copies = 2;
        }
        let mut deliveries = Vec::with_capacity(copies);
        for _ in 0..copies {
            let delay = self.rng.u64(delay_ms.clone());
            if delay > *Weather::FAIR.delay_ms.end() {
                faults.count(Fault::Delay);
            }
            let last = self.last.entry((from, to)).or_default();
            if now + delay < *last {
                faults.count(Fault::Reordering);
            }
            *last = (now + delay).max(*last);
            deliveries.push((delay, self.spoil()));
        }
        deliveries
    }

    fn spoil(&mut self) -> State {
        let spoil_pct = self.weather.spoil_pct;
        if spoil_pct == 0 || self.rng.u32(0..100) >= spoil_pct {
            return State::Whole;
        }
        match self.rng.u32(0..4) {
            0 => State::OtherVersion,
            1 => State::OtherCluster,
            _ => State::Flipped(self.rng.u64(..)),
        }
    }

    /// How long a node's next write takes, in milliseconds.
    pub fn disk_delay(&mut self, id: NodeId, faults: &mut Faults) -> u64 {
        if self.slow_disks.contains(&id) {
            faults.count(Fault::SlowDisk);
            return self.rng.u64(200..=1_500);
        }
        self.rng.u64(self.weather.disk_ms.clone())
    }
}
