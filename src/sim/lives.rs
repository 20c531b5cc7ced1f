//! Creates, starts, stops, pauses and crashes nodes.

use super::World;
use super::agenda::Happening;
use super::disk::{Completed, Disk, Durable};
use super::fault::Fault;
use super::host::{Host, State};
use super::loss::Loss;
use super::origin::{Notice, Origin};
use super::sabotage;
use crate::node::{Config, Input, Node, Rules};
use crate::planted::{self, Bug};
use crate::wal::{self, Damage, Recovered, Replay, Tables, WriteBatch};
use crate::wire::{Membership, NodeId};

impl World {
    /// Adds a founding member of a new cluster and starts it.
    pub fn add_host(&mut self, id: NodeId, founders: &[NodeId]) {
        let membership = Membership::of_voters(founders);
        self.replicas.founded(&membership);
        let first = wal::bootstrap(self.settings.cluster, id, membership);
        self.add_disk(id, first);
    }

    /// Adds a node that has no data and is not a member yet, and starts it.
    pub fn add_joiner(&mut self, id: NodeId) {
        self.add_disk(id, wal::join(self.settings.cluster, id));
    }

    /// Adds a node whose disk contains one batch, and starts it.
    pub fn add_disk(&mut self, id: NodeId, first: WriteBatch) {
        self.add_with_disk(id, Disk::of(first, self.settings.durability));
    }

    pub(super) fn add_with_disk(&mut self, id: NodeId, disk: Disk) {
        self.hosts.insert(id, Host::new(id, disk));
        self.start(id);
        if let Some(tick_ms) = self.settings.tick_ms {
            let phase = self.rng.u64(0..tick_ms);
            self.agenda.add(phase, Happening::Tick(id));
        }
    }

    /// Empties the disk of a node that is down. It then starts again as a joining node.
    pub fn wipe(&mut self, id: NodeId) {
        let first = wal::join(self.settings.cluster, id);
        let down = |host: &&mut Host| host.state == State::Down;
        if let Some(host) = self.hosts.get_mut(&id).filter(down) {
            host.disk.wipe(first);
            self.lost.remove(&id);
            self.spoiled.remove(&id);
            self.replicas.wiped(id);
            if let Some(diary) = &mut self.diary {
                diary.wiped(id);
            }
        }
    }

    /// Starts a node from its disk. Does nothing if it is already running, or if its disk is
    /// lost, full or hanging.
    pub fn start(&mut self, id: NodeId) {
        let Some(host) = self.hosts.get_mut(&id) else {
            return;
        };
        if host.state != State::Down {
            return self.story.tell(|| format!("{id} is already running"));
        }
        if host.disk.full {
            return self
                .story
                .tell(|| format!("{id} cannot start: its disk is full"));
        }
        if host.disk.hangs {
            return self
                .story
                .tell(|| format!("{id} cannot start: its disk hangs"));
        }
        if host.disk.tables.is_empty() {
            self.replicas.forgot(id);
            self.lost.entry(id).or_insert(Loss::Evicted);
            if planted::is(Bug::ForgottenVotes) {
                let founders = self.replicas.membership_at(1).cloned().unwrap_or_default();
                let first = wal::bootstrap(self.settings.cluster, id, founders);
                host.disk.wipe(first);
                self.lost.remove(&id);
            }
        }
        if let Some(loss) = self.lost.get(&id) {
            return self.story.tell(|| format!("{id} stays down: {loss:?}"));
        }
        let limits = self.settings.limits;
        let config = Config {
            cluster: self.settings.cluster,
            id,
            epoch: host.disk.open(),
            seed: self.settings.seed,
            shared_store: self.settings.origin.shared_store,
            limits,
        };
        if host
            .limits
            .replace(limits)
            .is_some_and(|last| last != limits)
        {
            self.faults.count(Fault::OtherSettings);
        }
        host.tables_at_start.clone_from(&host.disk.tables);
        host.failed_record = None;
        let durable = host.disk.durable;
        match recover(&config, &mut host.disk.tables) {
            Ok(recovered) => self.begin_life(config, recovered, durable),
            Err(damage) => self.is_damaged(id, &damage),
        }
    }

    fn begin_life(&mut self, config: Config, recovered: Recovered, durable: Durable) {
        let id = config.id;
        if let Some(index) = recovered.fell_back_from {
            self.faults.count(Fault::FlippedSnapshot);
            self.story
                .tell(|| format!("{id} ignores its damaged snapshot at {index}"));
        }
        match Node::with_rules(config, self.rules, recovered) {
            Ok(mut node) => {
                node.set_disk_handover(self.disk_handover);
                if let Some(tick_ms) = self.settings.tick_ms.filter(|_| self.saves_work) {
                    node.set_commit_delay(crate::node::COMMIT_DELAY_MS / tick_ms as u32);
                }
                self.replicas.restarted(id, &node, durable);
                if let Some(host) = self.hosts.get_mut(&id) {
                    host.state = State::Up(Box::new(node));
                    host.timer = None;
                }
                self.carry_out(id);
            }
            Err(error) => self
                .replicas
                .violated(format!("node {id} cannot start: {error}")),
        }
    }

    /// Handles a disk that can't be recovered. This may happen only to disks that were damaged on
    /// purpose.
    fn is_damaged(&mut self, id: NodeId, damage: &Damage) {
        if !self.spoiled.contains(&id) {
            return self
                .replicas
                .violated(format!("node {id} cannot start: {damage}"));
        }
        self.faults.count(match damage {
            Damage::MissingRecord { .. } => Fault::MissingRecord,
            Damage::Snapshot { .. } => Fault::FlippedSnapshot,
            _ => Fault::FlippedRecord,
        });
        self.story.tell(|| format!("{id} stays down: {damage}"));
        self.lost.insert(id, Loss::Damaged);
    }

    /// Crashes a node. `write_survives` says whether its current write reaches the disk.
    pub fn crash(&mut self, id: NodeId, write_survives: bool) {
        self.crash_told(id, write_survives, Notice::Soon);
    }

    /// Crashes a node. `notice` says when the others learn of it. Returns whether it was
    /// running.
    pub fn crash_told(&mut self, id: NodeId, write_survives: bool, notice: Notice) -> bool {
        let lived = self.end(id, write_survives);
        if lived {
            self.announce_death(id, notice);
        }
        lived
    }

    /// Shuts down a node that has reported its removal, when no write is in progress. It stays
    /// down until its disk is emptied.
    pub(super) fn retire_if_removed(&mut self, id: NodeId) {
        let is_due = |host: &Host| {
            host.leaves && host.disk.in_flight().is_none() && matches!(host.state, State::Up(_))
        };
        if self.hosts.get(&id).is_some_and(is_due) {
            self.faults.count(Fault::Retired);
            self.lost.insert(id, Loss::Removed);
            self.crash(id, false);
        }
    }

    /// Ends a node without an announcement. Returns whether it was running.
    pub(super) fn end(&mut self, id: NodeId, write_survives: bool) -> bool {
        let Some(host) = self.hosts.get_mut(&id) else {
            return false;
        };
        let lived = host.state != State::Down;
        if host.disk.installs() {
            self.faults.count(Fault::InstallInterrupted);
        }
        let completed = host.crash(write_survives);
        self.completed(id, completed);
        self.story.tell(|| format!("{id} crashes"));
        self.note_end(id);
        lived
    }

    pub(super) fn note_end(&mut self, id: NodeId) {
        if let Some(diary) = &mut self.diary {
            diary.ended(self.agenda.now(), id);
        }
    }

    /// Checks a completed write, even if its host is already gone.
    pub(super) fn completed(&mut self, id: NodeId, completed: Option<Completed>) {
        if let (Some(completed), Some(host)) = (completed, self.hosts.get(&id)) {
            self.replicas.wrote(id, &completed, &host.disk);
        }
    }

    /// Pauses a node as a browser freezes a tab. Inputs are kept.
    pub fn pause(&mut self, id: NodeId) {
        let now = self.agenda.now();
        if let Some(host) = self.hosts.get_mut(&id) {
            host.pause(now);
        }
    }

    /// Lets a paused node continue. Its host first notices how long it was asleep.
    pub fn resume(&mut self, id: NodeId) {
        let (now, tick_ms) = (self.agenda.now(), self.settings.tick_ms);
        let host = self.hosts.get_mut(&id);
        let waiting = host.map(|host| host.resume(now, tick_ms));
        for input in waiting.into_iter().flatten() {
            self.input(id, input);
        }
    }

    /// Sets what nodes that run in the same origin share. A running node keeps reading snapshots
    /// as before.
    pub fn share(&mut self, origin: Origin) {
        self.settings.origin = origin;
    }

    /// Sets the rules for all nodes, and for the nodes and clients that start later.
    pub fn set_rules(&mut self, rules: Rules) {
        self.rules = rules;
        for host in self.hosts.values_mut() {
            if let State::Up(node) | State::Paused(node) = &mut host.state {
                node.set_rules(rules);
            }
        }
    }

    /// Calls [`Node::set_disk_handover`] for all nodes, also for those that start later.
    pub fn set_disk_handover(&mut self, is_on: bool) {
        self.disk_handover = is_on;
        for host in self.hosts.values_mut() {
            if let State::Up(node) | State::Paused(node) = &mut host.state {
                node.set_disk_handover(is_on);
            }
        }
    }

    pub fn rules(&self) -> Rules {
        self.rules
    }

    /// Sets the time between ticks from each node's next tick on, unless a test sends them.
    pub fn set_tick_ms(&mut self, tick_ms: u64) {
        self.settings.tick_ms = self.settings.tick_ms.and(Some(tick_ms.max(1)));
        self.hosts.values_mut().for_each(|host| host.timer = None);
    }

    pub fn tick_ms(&self) -> Option<u64> {
        self.settings.tick_ms
    }

    /// Sets the limits for all running nodes, and for those that start later.
    pub fn configure(&mut self, limits: crate::node::Limits) {
        self.settings.limits = limits;
        let ids: Vec<NodeId> = self.hosts.keys().copied().collect();
        for id in ids {
            self.input(id, Input::Configure(limits));
        }
    }
}

/// Every third time, part of the disk is read ahead, as a standby host would do.
fn recover(config: &Config, tables: &mut Tables) -> Result<Recovered, Damage> {
    sabotage::recover(tables);
    let mut replay = Replay::new(config.cluster, config.id);
    if config.epoch.is_multiple_of(3) {
        replay.follow(tables)?;
    }
    let mut recovered = replay.finish(tables)?;
    sabotage::start(&mut recovered);
    Ok(recovered)
}
