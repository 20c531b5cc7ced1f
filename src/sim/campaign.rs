//! Runs scenarios. A seed determines a scenario. Each run has a phase with faults and one without,
//! and then the result is checked.

use std::panic::{AssertUnwindSafe, catch_unwind};

use fastrand::Rng;

use super::client::{Client, Plan};
use super::diary::Diary;
use super::disk::Durability;
use super::endurance::{Burden, endure};
use super::fault::Faults;
use super::host::{Host, State};
use super::nemesis::Timed;
use super::nemesis::schedule::{self, Taste, draw};
use super::network::Weather;
use super::origin::Origin;
use super::watcher::Watcher;
use super::{Settings, World};
use crate::check::linear::{Initial, Operation, Verdict, check, check_positions};
use crate::edition::{self, Change};
use crate::node::{Node, Rules};
use crate::wire::{ClientId, NodeId};

/// Within this many virtual milliseconds after the last fault, there must be a leader.
const LEADER_MS: u64 = 15_000;
/// Within this many virtual milliseconds after the last fault, all requests must be answered, all
/// lost nodes replaced, and all nodes equal.
const SETTLED_MS: u64 = 60_000;
/// Maximum number of steps for the linearizability checker. A run that needs more fails.
const WORK_MAX: u64 = 10_000_000;
/// How often these conditions are checked, in virtual milliseconds.
const LOOK_MS: u64 = 250;

/// Everything that determines a run.
#[derive(Clone, Debug)]
pub struct Scenario {
    pub settings: Settings,
    /// The tab that hosts each founder.
    pub tabs: Vec<u64>,
    /// Nodes that are not members yet, but may become members.
    pub joiners: Vec<NodeId>,
    /// Whether disks may be lost for good.
    pub losses: bool,
    /// See [`Node::set_disk_handover`].
    pub disk_handover: bool,
    pub clients: u64,
    pub plan: Plan,
    pub torment_ms: u64,
    pub strikes: Vec<Timed>,
    /// A condition that the cluster must endure after the faults.
    pub burden: Option<Burden>,
}

/// The result of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    /// The first property that was violated.
    pub violation: Option<String>,
    pub faults: Faults,
    /// Number of client requests.
    pub ops: u64,
    pub virtual_ms: u64,
    /// Hash of every byte sent and written.
    pub hash: u64,
}

/// Runs the scenario of this seed.
pub fn run(seed: u64) -> Outcome {
    Scenario::of(seed).play()
}

impl Scenario {
    /// Creates the scenario of this seed.
    pub fn of(seed: u64) -> Self {
        let mut rng = Rng::with_seed(seed ^ 0x7363_656e);
        let founders = [3, 3, 3, 3, 5, 5, 2, 2, 4, 1][rng.u64(0..10) as usize];
        let tabs = (0..founders).map(|_| rng.u64(1..=founders)).collect();
        let churns = rng.u64(0..3) == 0;
        let joiners: Vec<NodeId> = if churns { vec![11, 12] } else { Vec::new() };
        let settings = Settings {
            seed,
            cluster: 0xc1,
            limits: schedule::limits(&mut rng),
            tick_ms: Some(50),
            origin: Origin {
                shared_store: rng.bool(),
                salvage: rng.u64(0..3) > 0,
                succession: rng.u64(0..3) > 0,
                revive: rng.u64(0..3) == 0,
            },
            durability: match rng.u64(0..3) {
                0 => Durability::Relaxed,
                _ => Durability::Strict,
            },
        };
        // These choices take nothing from `rng`, so that most seeds keep their runs.
        let is_recent = !edition::replays_without(Change::FlappingAndHandoverInScenarios);
        let flaps = is_recent && seed % 5 == 1;
        let disk_handover = !(is_recent && seed % 3 == 1);
        let taste = Taste {
            torment_ms: rng.u64(2_000..14_000),
            churned: (1..=founders)
                .filter(|_| churns)
                .chain(joiners.clone())
                .collect(),
            losses: !churns,
            flaps,
        };
        Self {
            settings,
            tabs,
            joiners,
            losses: taste.losses,
            disk_handover,
            clients: rng.u64(1..=3),
            plan: Plan {
                operations: rng.u64(20..300),
                in_flight: rng.u64(1..=6) as usize,
                reads_pct: rng.u32(10..70),
                keys: rng.u64(1..=5),
                patience_ms: 400,
                think_ms: rng.u64(0..150),
            },
            torment_ms: taste.torment_ms,
            strikes: draw(seed, &taste),
            burden: match rng.u64(0..12) {
                0 => Some(Burden::SlowDisks),
                1 => Some(Burden::SlowElection),
                2 => Some(Burden::HungLeader),
                3 => Some(Burden::Removal),
                _ => None,
            },
        }
    }

    /// Runs the scenario.
    pub fn play(&self) -> Outcome {
        self.play_in(&mut self.world())
    }

    /// Runs the scenario with other rules.
    pub fn play_with(&self, rules: Rules) -> Outcome {
        let mut world = self.world();
        world.set_rules(rules);
        self.play_in(&mut world)
    }

    /// Runs the scenario with nodes that save work as those in tabs do: they stay idle through writes, and delay storing their
    /// commit index.
    pub fn play_saving_work(&self) -> Outcome {
        let mut world = self.world();
        world.saves_work = true;
        self.play_in(&mut world)
    }

    /// Runs the scenario and describes what happens, one line per event.
    pub fn trace(&self) -> (Outcome, Vec<String>) {
        let mut world = self.world();
        world.story.listen_with_times();
        let outcome = self.play_in(&mut world);
        (outcome, world.story.take_lines())
    }

    /// Runs the scenario and returns what its nodes would write about themselves, for
    /// `web/trace-check`.
    pub fn diary(&self) -> (Outcome, Vec<String>) {
        let mut world = self.world();
        world.diary = Some(Diary::default());
        let mut outcome = self.play_in(&mut world);
        let violation = world.replicas.violations().first().cloned();
        outcome.violation = violation.or(outcome.violation);
        let lines = world.diary.as_mut().map(Diary::take_lines);
        (outcome, lines.unwrap_or_default())
    }

    /// Runs the scenario and returns what its clients saw.
    pub fn history(&self) -> (Outcome, Vec<Operation>) {
        let mut world = self.world();
        let outcome = self.play_in(&mut world);
        (outcome, Vec::from(&world.history))
    }

    fn world(&self) -> World {
        World::new(self.settings)
    }

    fn play_in(&self, world: &mut World) -> Outcome {
        // raft-rs panics if its state is inconsistent. After a panic, the world is only read.
        let verdict = catch_unwind(AssertUnwindSafe(|| self.act(world)));
        let violation = match verdict {
            Ok(verdict) => verdict.err(),
            Err(panic) => Some(format!("panic: {}", message(panic.as_ref()))),
        };
        Outcome {
            violation,
            faults: world.faults.clone(),
            ops: world.clients.values().map(Client::asked).sum(),
            virtual_ms: world.agenda.now(),
            hash: world.story.hash(),
        }
    }

    /// Runs a phase with faults and one without. All properties must hold, and the cluster must
    /// recover.
    fn act(&self, world: &mut World) -> Result<(), String> {
        let mut director = Director::of(self.clone(), world);
        while let Some(at) = director.due_ms(world) {
            world.run(at - world.agenda.now());
            director.instruct(world)?;
        }
        Ok(())
    }

    fn populate(&self, world: &mut World) {
        world.network.weather = Weather::FAIR;
        world.losses = self.losses;
        world.set_disk_handover(self.disk_handover);
        world.nodes_may_idle = !edition::replays_without(Change::IdleNodes);
        let founders: Vec<NodeId> = (1..).zip(&self.tabs).map(|(id, _)| id).collect();
        for (&id, &tab) in founders.iter().zip(&self.tabs) {
            world.add_host(id, &founders);
            if let Some(host) = world.hosts.get_mut(&id) {
                host.tab = tab;
            }
        }
        for &id in &self.joiners {
            world.add_joiner(id);
        }
        for id in 1..=self.clients as ClientId {
            let Settings { cluster, seed, .. } = self.settings;
            world.add_client(Client::real(cluster, id, seed, self.plan));
        }
    }
}

/// Carries out a scenario step by step: it causes the faults, repairs what they have broken, and
/// checks the result. In between, the caller lets time pass.
pub struct Director {
    scenario: Scenario,
    phase: Phase,
}

enum Phase {
    /// The next of the scenario's strikes.
    Torment(usize),
    /// After the last fault: since when, and when to look again whether the cluster has settled.
    Settling {
        since: u64,
        look_at: u64,
        is_burdened: bool,
    },
    Over,
}

impl Director {
    /// Adds the scenario's nodes and clients to a new world.
    pub fn of(scenario: Scenario, world: &mut World) -> Self {
        scenario.populate(world);
        Self {
            scenario,
            phase: Phase::Torment(0),
        }
    }

    /// When the next instruction is due, in virtual milliseconds. All events up to then come first.
    /// `None` if the scenario is over.
    pub fn due_ms(&self, world: &World) -> Option<u64> {
        let at = match &self.phase {
            Phase::Torment(next) => match self.scenario.strikes.get(*next) {
                Some(timed) => timed.at_ms,
                None => self.scenario.torment_ms,
            },
            Phase::Settling { look_at, .. } => *look_at,
            Phase::Over => return None,
        };
        Some(at.max(world.agenda.now()))
    }

    /// What the next instruction does, if it causes a fault or a repair.
    pub fn announcement(&self, world: &World) -> Option<String> {
        let Phase::Torment(next) = &self.phase else {
            return None;
        };
        let strike = self.scenario.strikes.get(*next);
        Some(strike.map_or("all faults end".to_owned(), |it| world.words(&it.strike)))
    }

    /// Carries out the instruction that is due.
    ///
    /// # Errors
    /// The first property that was violated.
    pub fn instruct(&mut self, world: &mut World) -> Result<(), String> {
        self.instruct_watched(world)
    }

    /// The same with a watcher. The instruction that tests a [`Burden`] lets time pass by itself.
    ///
    /// # Errors
    /// The first property that was violated.
    pub fn instruct_watched(&mut self, watcher: &mut impl Watcher) -> Result<(), String> {
        let world = watcher.world();
        world.is_sound()?;
        match &mut self.phase {
            Phase::Torment(next) => match self.scenario.strikes.get(*next) {
                Some(timed) => {
                    *next += 1;
                    world.strike(&timed.strike);
                }
                None => {
                    world.clients.values_mut().for_each(Client::stop);
                    world.relent();
                    self.phase = Phase::settling(world, false);
                }
            },
            Phase::Settling {
                since,
                look_at,
                is_burdened,
            } => match (unsettled(world), self.scenario.burden) {
                (Some(what), _) => {
                    is_in_time(world, *since, &what)?;
                    world.operate();
                    *look_at = world.agenda.now() + LOOK_MS;
                }
                (None, Some(burden)) if !*is_burdened => {
                    endure(watcher, burden, self.scenario.settings.seed)?;
                    self.phase = Phase::settling(watcher.world(), true);
                }
                (None, _) => {
                    self.phase = Phase::Over;
                    world.history.check(&world.replicas.model)?;
                    check_what_clients_saw(world)?;
                }
            },
            Phase::Over => {}
        }
        Ok(())
    }
}

impl Phase {
    fn settling(world: &World, is_burdened: bool) -> Self {
        let now = world.agenda.now();
        Self::Settling {
            since: now,
            look_at: now,
            is_burdened,
        }
    }
}

/// Checks that a cluster without faults doesn't take too long to settle.
fn is_in_time(world: &World, since: u64, what: &str) -> Result<(), String> {
    let passed = world.agenda.now() - since;
    if passed > SETTLED_MS {
        return Err(format!("{passed} ms after the last fault, {what}"));
    }
    if passed > LEADER_MS && leader(world).is_none() {
        return Err(format!(
            "there is no leader {passed} ms after the last fault"
        ));
    }
    Ok(())
}

/// Checks the history again using only what clients saw, not the log.
fn check_what_clients_saw(world: &World) -> Result<(), String> {
    let seen: Vec<Operation> = Vec::from(&world.history);
    check_positions(&seen)?;
    match check(&seen, Initial::Absent, WORK_MAX) {
        Verdict::Linearizable { .. } => Ok(()),
        Verdict::NotLinearizable { key, reason, .. } => Err(format!(
            "the answers for key {key:?} are not linearizable: {reason}"
        )),
        Verdict::TooHard { key, .. } => Err(format!(
            "the operations on key {key:?} take too many steps to check"
        )),
    }
}

pub(super) fn leader(world: &World) -> Option<&Node> {
    let up = |host: &&Host| matches!(host.state, State::Up(_));
    let nodes = world.hosts.values().filter(up).filter_map(Host::node);
    let leaders = nodes.filter(|node| node.is_leader());
    leaders.max_by_key(|node| node.term())
}

/// What still prevents the cluster from being settled, if anything.
fn unsettled(world: &World) -> Option<String> {
    if !world.clients.values().all(Client::is_done) {
        return Some("clients still wait for answers".to_owned());
    }
    if !world.is_mended() {
        return Some("not all lost replicas are replaced yet".to_owned());
    }
    let Some(leader) = leader(world) else {
        return Some("there is no leader".to_owned());
    };
    let members = leader.membership();
    if !members.voters_outgoing.is_empty() {
        let members = crate::words::membership(&members);
        return Some(format!("the joint membership has not ended: {members}"));
    }
    let last = world.replicas.newest();
    if leader.log().last() != last {
        return Some(format!(
            "the leader's log ends at {}, but the last committed entry is {last}",
            leader.log().last()
        ));
    }
    for id in members.members() {
        let Some(node) = world.hosts.get(&id).and_then(Host::node) else {
            return Some(format!("node {id} is down"));
        };
        if (node.applied(), node.commit()) != (last, last) {
            return Some(format!(
                "node {id} has not applied all entries up to {last}"
            ));
        }
        if node.store().digest() != world.replicas.store().digest() {
            return Some(format!(
                "node {id} has different data than the log produces"
            ));
        }
        if node.store().scan("", usize::MAX) != world.replicas.model.pairs() {
            return Some(format!(
                "node {id} has different keys and values than the model"
            ));
        }
    }
    None
}

fn message(panic: &(dyn std::any::Any + Send)) -> &str {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied())
        .unwrap_or("no message")
}
