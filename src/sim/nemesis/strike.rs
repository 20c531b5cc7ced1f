//! Carries out strikes, and ends all faults.

use super::{Strike, Who};
use crate::node::Input;
use crate::sim::World;
use crate::sim::agenda::Happening;
use crate::sim::fault::Fault;
use crate::sim::flapping::Flapping;
use crate::sim::host::{Host, State};
use crate::sim::network::Weather;
use crate::wire::Quorum;
use crate::wire::{Address, Ask, Body, ClientId, Envelope, MemberChange, NodeId, Request};

/// The id of the client that requests membership changes.
const ADMINISTRATOR: ClientId = 999;
/// Maximum virtual milliseconds until a request to change the membership has arrived everywhere,
/// while all nodes are up.
const UNDER_WAY_MS: u64 = 1_000;

impl World {
    /// Returns the node that `who` refers to, if there is one.
    pub(super) fn find(&self, who: Who) -> Option<NodeId> {
        match who {
            Who::Nth(nth) => {
                let there = |id: &NodeId| !self.lost.contains_key(id);
                let ids: Vec<NodeId> = self.hosts.keys().copied().filter(there).collect();
                let place = nth.checked_rem(ids.len() as u64)?;
                Some(ids[place as usize])
            }
            Who::Leader => {
                let nodes = self.hosts.values().filter_map(Host::node);
                let leaders = nodes.filter(|node| node.is_leader());
                leaders.max_by_key(|node| node.term()).map(|n| n.id())
            }
        }
    }

    /// Carries out a strike. It does nothing if no node matches or nothing would change.
    pub fn strike(&mut self, strike: &Strike) {
        self.story.at(self.agenda.now());
        self.story.tell(|| format!("*** {strike:?}"));
        match strike.clone() {
            Strike::Crash {
                who,
                survives,
                notice,
            } => {
                if let Some(id) = self.find(who)
                    && self.crash_told(id, survives, notice)
                {
                    self.faults.count(Fault::WorkerCrash);
                }
            }
            Strike::CrashTab { who, fates, notice } => {
                if let Some(tab) = self.find(who).map(|id| self.hosts[&id].tab) {
                    let dead = self.end_all(fates, |host| host.tab == tab);
                    if dead.len() > 1 {
                        self.faults.count(Fault::TabCrash);
                    }
                    dead.into_iter()
                        .for_each(|id| self.announce_death(id, notice));
                }
            }
            Strike::CrashBrowser { fates } => {
                if !self.end_all(fates, |_| true).is_empty() {
                    self.faults.count(Fault::BrowserCrash);
                }
            }
            Strike::CutPower { fates } => self.cut_power(fates),
            Strike::Start(who) => self.on(who, Self::start),
            Strike::StartAll => self.start_all(),
            Strike::Pause(who) => {
                if let Some(id) = self.find(who)
                    && matches!(self.hosts[&id].state, State::Up(_))
                {
                    self.pause(id);
                    self.faults.count(Fault::Pause);
                }
            }
            Strike::Resume(who) => self.on(who, Self::resume),
            Strike::TakeOver { who, survives } => {
                self.on(who, |world, id| world.take_over(id, survives));
            }
            Strike::ThawAll => self.thaw_all(),
            Strike::Split(sides) => {
                let ids: Vec<NodeId> = self.hosts.keys().copied().collect();
                let (one, other): (Vec<NodeId>, Vec<NodeId>) =
                    ids.iter().partition(|id| (sides >> (*id % 64)) & 1 == 1);
                self.network.partition(&one, &other);
            }
            Strike::Isolate(who) => self.on(who, |world, id| {
                let others = world.hosts.keys().copied().filter(|other| *other != id);
                let others: Vec<NodeId> = others.collect();
                world.network.partition(&[id], &others);
            }),
            Strike::Mute(who) => self.on(who, |world, id| {
                let others: Vec<NodeId> = world.hosts.keys().copied().collect();
                others
                    .iter()
                    .for_each(|other| world.network.cut(id, *other));
            }),
            Strike::Deafen(who) => self.on(who, |world, id| {
                let others: Vec<NodeId> = world.hosts.keys().copied().collect();
                let others = others.into_iter().filter(|other| !world.is_haunted(*other));
                others
                    .collect::<Vec<_>>()
                    .iter()
                    .for_each(|other| world.network.cut(*other, id));
            }),
            Strike::Cut(from, to) => {
                if let (Some(from), Some(to)) = (self.find(from), self.find(to)) {
                    self.network.cut(from, to);
                }
            }
            Strike::Flap {
                who,
                other,
                down_ms,
                up_ms,
            } => self.on(who, |world, id| {
                let flapping = Flapping::new(down_ms, up_ms).since(world.agenda.now());
                let others = match other {
                    Some(other) => Vec::from_iter(world.find(other)),
                    None => Vec::from_iter(world.hosts.keys().copied()),
                };
                for other in others {
                    world.network.flap(id, other, flapping);
                }
            }),
            Strike::Heal => self.heal(),
            Strike::Weather(weather) => self.network.weather = weather,
            Strike::JumpClock { who, ticks } => self.on(who, |world, id| {
                if matches!(world.hosts[&id].state, State::Up(_)) {
                    world.faults.count(Fault::ClockJump);
                    world.input(id, Input::Woke { ticks });
                }
            }),
            Strike::Change(changes) => self.ask_for_membership(changes),
            Strike::Transfer => {
                self.on(Who::Leader, |world, id| {
                    world.input(id, Input::TransferLeader(None));
                });
            }
            Strike::Campaign(who) => self.on(who, |world, id| world.input(id, Input::Campaign)),
            Strike::Snapshot(who) => self.on(who, |world, id| world.input(id, Input::Snapshot)),
            Strike::Trap(trap) => self.trap = Some(trap),
            Strike::Limit(limits) => self.settings.limits = limits,
            Strike::Operate => self.operate(),
            strike => self.strike_disk(strike),
        }
    }

    /// Carries out strikes on disks and clocks.
    fn strike_disk(&mut self, strike: Strike) {
        match strike {
            Strike::SlowDisk(who) => {
                if let Some(id) = self.find(who) {
                    self.network.slow_disks.insert(id);
                }
            }
            Strike::SlowDisks(which) => {
                let ids: Vec<NodeId> = self.hosts.keys().copied().collect();
                let slow = ids.iter().filter(|id| (which >> (*id % 64)) & 1 == 1);
                self.slow_disks(&slow.copied().collect::<Vec<_>>());
            }
            Strike::HangDisk(who) => self.on_host(who, |host| host.disk.hangs = true),
            Strike::Abort { who, times } => self.on_host(who, |host| host.disk.aborts = times),
            Strike::Fill(who) => self.on_host(who, |host| host.disk.full = true),
            Strike::Free => self.free_disks(),
            Strike::CloseDisk { who, survives } => {
                if let Some(id) = self.find(who)
                    && self.hosts[&id].state != State::Down
                {
                    self.faults.count(Fault::ForcedClose);
                    self.crash(id, survives);
                }
            }
            Strike::Damage(who, damaged) => self.on(who, |world, id| world.damage(id, damaged)),
            Strike::Evict(who) => self.on(who, Self::evict),
            Strike::StopClock(who) => self.on_host(who, |host| {
                host.clock_stopped = matches!(host.state, State::Paused(_));
            }),
            Strike::Skew { who, pace_pct } => {
                if self.find(who).is_some() {
                    self.faults.count(Fault::ClockSkew);
                }
                self.on_host(who, |host| host.pace_pct = pace_pct);
            }
            _ => {}
        }
    }

    fn on(&mut self, who: Who, does: impl FnOnce(&mut Self, NodeId)) {
        if let Some(id) = self.find(who) {
            does(self, id);
        }
    }

    fn on_host(&mut self, who: Who, does: impl FnOnce(&mut Host)) {
        let id = self.find(who);
        if let Some(host) = id.and_then(|id| self.hosts.get_mut(&id)) {
            does(host);
        }
    }

    /// Ends all matching hosts at once. Returns those that were running.
    fn end_all(&mut self, fates: u64, is_it: impl Fn(&Host) -> bool) -> Vec<NodeId> {
        let hosts = self.hosts.values().filter(|host| is_it(host));
        let mut ids: Vec<NodeId> = hosts.map(|host| host.id).collect();
        ids.retain(|id| self.end(*id, (fates >> (id % 64)) & 1 == 1));
        ids
    }

    fn start_all(&mut self) {
        let ids: Vec<NodeId> = self.hosts.keys().copied().collect();
        ids.into_iter().for_each(|id| self.start(id));
    }

    fn free_disks(&mut self) {
        for host in self.hosts.values_mut() {
            (host.disk.full, host.disk.aborts) = (false, 0);
        }
    }

    /// Sends the request to every node, because the sender doesn't know which one leads.
    pub(in crate::sim) fn ask_for_membership(&mut self, changes: Vec<MemberChange>) {
        self.calm_at = self.agenda.now() + UNDER_WAY_MS;
        let envelope = Envelope {
            cluster: self.settings.cluster,
            from: Address::Client(ADMINISTRATOR),
            body: Body::Requests(vec![Request {
                id: 1,
                ask: Ask::ChangeMembership(changes),
            }]),
        };
        let ids: Vec<NodeId> = self.hosts.keys().copied().collect();
        for id in ids {
            self.send(envelope.clone(), Address::Node(id));
        }
    }

    /// Slows down the disks of these nodes until [`World::heal`].
    pub fn slow_disks(&mut self, ids: &[NodeId]) {
        let voters = self.replicas.membership().voters;
        if Quorum::new(&voters).is_majority(ids) {
            self.faults.count(Fault::SlowDisks);
        }
        self.network.slow_disks.extend(ids);
    }

    /// Restores all links, and the speed of all disks.
    pub fn heal(&mut self) {
        self.network.heal();
        for (&id, host) in &mut self.hosts {
            if std::mem::take(&mut host.disk.hangs)
                && let Some(seq) = host.disk.in_flight()
            {
                let life = host.life();
                self.agenda.add(1, Happening::Written { id, life, seq });
            }
        }
    }

    /// Ends all faults. All nodes that are not lost are then running and connected.
    pub fn relent(&mut self) {
        self.heal();
        self.network.weather = Weather::FAIR;
        self.trap = None;
        self.free_disks();
        self.hosts.values_mut().for_each(|host| host.pace_pct = 100);
        let ids: Vec<NodeId> = self.hosts.keys().copied().collect();
        ids.into_iter().for_each(|id| self.resume(id));
        // A running host learns that its lock was stolen. Otherwise, a leader with nothing to write
        // would go on forever.
        self.thaw_all();
        self.zombies.clear();
        self.start_all();
    }
}
