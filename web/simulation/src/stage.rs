//! The simulated world, and how time passes in it.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem::swap;

use bytes::Bytes;
use tabraft::edition;
use tabraft::node::Rules;
use tabraft::sim::agenda::Happening;
use tabraft::sim::campaign::{Director, Scenario};
use tabraft::sim::disk::Durability;
use tabraft::sim::host::{Host, State as HostState};
use tabraft::sim::network::{LinkFault, Weather};
use tabraft::sim::origin::Origin;
use tabraft::sim::watcher::Watcher;
use tabraft::sim::{Settings, World};
use tabraft::wal::Tables;
use tabraft::wire::{ClientId, NodeId};

use super::bugs;
use super::calls::Postponed;
use super::checkpoints::{Checkpoints, Scene};
use super::events::{Seen, What, is_told};
use super::points::Points;
use super::puzzle::Game;
use super::recording::{Act, Place, Runs};
use super::reports::Reports;
use super::travel::Repetition;
use crate::port;
use model::FaultyLink;
use model::lessons::logs::Logs;
use model::protocol::simulated::{
    Beginning, CopiedDisk, FromSimulation, IDENTITY, Moment, Start, ToSimulation,
};
use model::recording::message::CLIENT;
use model::recording::point;
use model::settings::SPEEDS;
use model::settings::change::{Conditions, Live};
use model::worker::steps::Steps;

/// How long the simulation may work in one frame, in milliseconds. If it needs more, time passes more slowly.
const WORK_MAX_MS: f64 = 10.0;

/// After this many events that change nothing, a step gives up.
const QUIET_EVENTS_MAX: usize = 1_000;

/// How many past events are remembered, to go back one by one.
const SEEN_MAX: usize = 100;

pub(super) const ONLY_MOVES: &str = "Puzzles and stories have only their own moves and links.";

pub struct Stage {
    pub(super) begin: Beginning,
    pub(super) world: World,
    /// Set while a scenario runs.
    director: Option<Director>,
    /// What a scenario's checks have found.
    pub(super) failure: String,
    pub(super) live: Live,
    /// As the page has set it. A scenario begins with its own choice instead.
    pub(super) disk_handover: bool,
    /// The links that people have changed. Their times are virtual, because a saved run is opened at another date.
    pub(super) links: Vec<FaultyLink>,
    /// The nodes that people have stopped, not crashed.
    pub(super) stopped: BTreeSet<NodeId>,
    pub(super) steps: BTreeMap<NodeId, Steps>,
    pub(super) postponed: Postponed,
    /// The newest events that changed anything.
    pub(super) seen: VecDeque<Seen>,
    /// How many events have happened since the beginning.
    pub(super) events: u64,
    /// Grows with every event and every act, and when events were last listed.
    pub(super) changes: u64,
    pub(super) listed: Option<u64>,
    pub(super) runs: Runs,
    pub(super) checkpoints: Checkpoints,
    pub(super) moment: Moment,
    /// Virtual time that has passed but wasn't simulated yet, in milliseconds.
    pub(super) due_ms: f64,
    pub(super) reports: Reports,
    pub(super) points: Points,
    pub(super) wants_heartbeats: bool,
    /// The page's client. There is only one.
    pub(super) client: Option<ClientId>,
    /// Set while a run is being repeated, which the page doesn't see.
    pub(super) repetition: Option<Repetition>,
    pub(super) game: Option<Game>,
}

impl Stage {
    pub fn new(begin: Beginning) -> Self {
        let moment = Moment {
            plays: begin.plays,
            speed: begin.speed,
            ..Moment::default()
        };
        let mut stage = Self {
            world: world(&begin.start),
            live: begin.start.live,
            disk_handover: begin.start.disk_handover,
            director: None,
            failure: String::new(),
            begin,
            links: Vec::new(),
            stopped: BTreeSet::new(),
            steps: BTreeMap::new(),
            postponed: Postponed::default(),
            seen: VecDeque::new(),
            events: 0,
            changes: 0,
            listed: None,
            runs: Runs::default(),
            checkpoints: Checkpoints::default(),
            moment,
            due_ms: 0.0,
            reports: Reports::default(),
            points: Points::default(),
            wants_heartbeats: false,
            client: None,
            repetition: None,
            game: None,
        };
        stage.set_up();
        stage.record(None);
        stage
    }

    /// Adds the nodes to an empty world.
    fn set_up(&mut self) {
        let start = &self.begin.start;
        self.moment.bug = bugs::plant(&start.bug);
        edition::set(start.edition);
        self.world.sent = Some(Vec::new());
        self.world.set_rules(start.rules);
        if start.is_scenario {
            let scenario = Scenario::of(start.seed);
            self.director = Some(Director::of(scenario, &mut self.world));
            return;
        }
        self.world.network.weather = Weather::FAIR;
        self.set_conditions(Conditions {
            rules: start.rules,
            tick_ms: start.tick_ms,
            disk_handover: start.disk_handover,
        });
        let start = &self.begin.start;
        if !start.disks.is_empty() {
            let disks = start.disks.iter().map(|disk| (disk.node, tables(disk)));
            // The nodes go on, so they announce no restart. Runs of earlier editions must stay the same.
            self.world.set_rules(if start.edition < 4 {
                start.rules
            } else {
                Rules::PAPER
            });
            self.world.add_copies(disks.collect());
            self.world.set_rules(start.rules);
            self.world.resume_copies(&start.leaders, &start.volatile);
            if start.edition >= 4 {
                self.world.apply_committed();
            }
            self.world
                .resume_candidates(&start.candidates, &start.precandidates);
            return;
        }
        if let Ok(logs) = start.logs.parse::<Logs>() {
            return self.world.add_logs(logs.terms());
        }
        let founders: Vec<NodeId> = (1..=start.nodes).collect();
        for id in &founders {
            self.world.add_host(*id, &founders);
        }
    }

    /// The cluster at the beginning of the run.
    pub(super) fn first_scene(&mut self) -> Scene {
        let mut scene = Scene {
            world: world(&self.begin.start),
            director: None,
            failure: String::new(),
            live: self.begin.start.live,
            disk_handover: self.begin.start.disk_handover,
            links: Vec::new(),
            stopped: BTreeSet::new(),
            steps: BTreeMap::new(),
            postponed: Postponed::default(),
            seen: VecDeque::new(),
            events: 0,
            done: 0,
        };
        self.swap(&mut scene);
        self.set_up();
        self.swap(&mut scene);
        scene
    }

    /// Exchanges the cluster with the same one at another moment of the run.
    pub(super) fn swap(&mut self, scene: &mut Scene) {
        swap(&mut self.world, &mut scene.world);
        swap(&mut self.director, &mut scene.director);
        swap(&mut self.failure, &mut scene.failure);
        swap(&mut self.live, &mut scene.live);
        swap(&mut self.disk_handover, &mut scene.disk_handover);
        swap(&mut self.links, &mut scene.links);
        swap(&mut self.stopped, &mut scene.stopped);
        swap(&mut self.steps, &mut scene.steps);
        swap(&mut self.postponed, &mut scene.postponed);
        swap(&mut self.seen, &mut scene.seen);
        swap(&mut self.events, &mut scene.events);
        swap(self.runs.done(), &mut scene.done);
    }

    /// Carries out what the page says about time, settings and single events.
    pub fn handle(&mut self, command: ToSimulation) {
        self.moment.commands += 1;
        match command {
            // The worker handles these itself.
            ToSimulation::Begin(_) | ToSimulation::Ack => {}
            ToSimulation::Heartbeats(wanted) => self.wants_heartbeats = wanted,
            ToSimulation::Report => self.reports.repeat(),
            ToSimulation::Puzzle(position) => self.open_puzzle(&position),
            ToSimulation::Scene(script) => self.open_scene(script),
            ToSimulation::Move(next) => _ = self.play(next),
            ToSimulation::Save if self.has_only_moves() => {
                self.tell(&FromSimulation::Saved(Err(ONLY_MOVES.to_owned())))
            }
            _ if self.has_only_moves() => {
                self.tell(&FromSimulation::Refused(ONLY_MOVES.to_owned()))
            }
            ToSimulation::Play(plays, speed) => {
                self.moment.plays = plays && self.moment.violation.is_empty();
                if speed.is_finite() {
                    self.moment.speed = speed.clamp(*SPEEDS.start(), *SPEEDS.end());
                }
                self.moment.step.clear();
            }
            ToSimulation::Step => self.step(),
            ToSimulation::StepBack => self.step_back(),

            ToSimulation::GoTo(ms) => self.go_to(ms),
            ToSimulation::Open(run) => self.open(run),
            ToSimulation::Break(name) => {
                if let Some(start) = bugs::start(&name, &self.begin.start) {
                    self.begin_again(start);
                }
            }
            ToSimulation::Restart(logs) => self.restart(logs),
            ToSimulation::Save => {
                let saved = self.save();
                self.tell(&FromSimulation::Saved(saved));
            }
            ToSimulation::Load(bytes) => {
                if let Err(why) = self.load(&bytes) {
                    self.tell(&FromSimulation::Refused(why));
                }
            }
            ToSimulation::Meddle(event, how) => self.act(Act::Meddle(event, how)),
            ToSimulation::ExpireTimer(id) => self.act(Act::ExpireTimer(id)),
            ToSimulation::Inform(live, links, conditions) => {
                let links = shifted(links, -self.begin.unix_ms);
                if conditions != self.conditions() {
                    self.act(Act::Conditions(conditions));
                }
                // After a jump, the page repeats what the simulation has just told it.
                if (live, &links) != (self.live, &self.links) {
                    self.act(Act::Inform(live, links));
                }
            }
        }
    }

    /// Begins anew with these logs and the paper's rules, while time stands still.
    pub(super) fn restart(&mut self, logs: String) {
        let usual = model::settings::Settings {
            is_paper: true,
            ..Default::default()
        };
        self.begin_again(Start {
            disk_handover: self.disk_handover,
            rules: Rules::PAPER,
            logs,
            leaders: Vec::new(),
            candidates: Vec::new(),
            precandidates: Vec::new(),
            volatile: Vec::new(),
            edition: edition::CURRENT,
            seed: usual.simulation.seed.into(),
            is_scenario: false,
            bug: String::new(),
            nodes: usual.nodes,
            tick_ms: usual.tick_ms as u32,
            live: usual.live(),
            disks: Vec::new(),
        });
        self.stop();
    }

    /// Whether it shows a puzzle or a story.
    pub(super) fn has_only_moves(&self) -> bool {
        self.game.is_some() || self.moment.scene.is_some()
    }

    /// Where the run is now.
    pub(super) fn place(&self) -> Place {
        Place {
            events: self.events,
            ms: self.world.agenda.now(),
        }
    }

    /// Lets time pass, if it does: `real_ms` are over since the last call.
    pub fn pass(&mut self, real_ms: f64) {
        if !self.moment.plays {
            return;
        }
        // A frozen tab doesn't catch up.
        self.due_ms += real_ms.clamp(0.0, 100.0) * self.moment.speed;
        let whole = self.due_ms.floor();
        let until = self.world.agenda.now() + whole as u64;
        let began_ms = port::ticking_ms();
        while self.proceed(until) {
            if !self.is_sound() || port::ticking_ms() - began_ms > WORK_MAX_MS {
                self.due_ms = 0.0;
                return;
            }
        }
        self.world.agenda.advance_to(until);
        self.due_ms -= whole;
        self.runs.reach(self.place());
    }

    /// Stops time.
    pub(super) fn stop(&mut self) {
        self.moment.plays = false;
        self.due_ms = 0.0;
    }

    /// Stops time and goes to the next event that changes anything.
    fn step(&mut self) {
        self.stop();
        if !self.is_sound() {
            self.moment.step = "A check has failed. Go back to continue.".to_owned();
            return;
        }
        let last = |stage: &Self| stage.newest().map(|seen| seen.place);
        let before = last(self);
        // Without two running nodes, timers tick forever and change nothing.
        for _ in 0..QUIET_EVENTS_MAX {
            if !self.proceed(u64::MAX) {
                break;
            }
            if last(self) != before {
                self.runs.reach(self.place());
                self.moment.step = self.newest_event();
                return;
            }
        }
        self.moment.step = "Nothing happens any more.".to_owned();
    }

    /// Lets the next thing happen that is due by `until`: an event or, when a run is repeated, what people did
    /// at this point. Returns `false` if there is none.
    pub(super) fn proceed(&mut self, until: u64) -> bool {
        if !self.is_sound() {
            return false;
        }
        if let Some(at) = self.runs.due_ms(self.events) {
            if at > until {
                return false;
            }
            self.world.agenda.advance_to(at);
            if let Some(act) = self.runs.next() {
                self.perform(act);
            }
            return true;
        }
        let next_at = self.world.agenda.next_at();
        let director = self.director.as_ref();
        let due_ms = director.and_then(|it| it.due_ms(&self.world));
        if let Some(at) = due_ms.filter(|at| next_at.is_none_or(|next| next > *at)) {
            if at <= until {
                self.world.agenda.advance_to(at);
                self.instruct();
            }
            return at <= until;
        }
        let is_due = next_at.is_some_and(|at| at <= until);
        if is_due {
            self.happen();
        }
        is_due
    }

    /// Whether a scenario has ended.
    pub(super) fn is_over(&self) -> bool {
        let director = self.director.as_ref();
        director.is_some_and(|it| it.due_ms(&self.world).is_none())
    }

    /// Whether no safety check has failed.
    pub(super) fn is_sound(&self) -> bool {
        // Puzzles and stories show what a broken rule leads to.
        self.has_only_moves() || self.failure.is_empty() && self.world.replicas.is_sound()
    }

    /// Lets the scenario cause its next fault, or look at the result.
    fn instruct(&mut self) {
        let place = self.place();
        let director = self.director.as_ref();
        let announcement = director.and_then(|it| it.announcement(&self.world));
        if let Some(mut director) = self.director.take() {
            if let Err(failure) = director.instruct_watched(self) {
                self.failure = failure;
            }
            self.director = Some(director);
        }
        self.events += 1;
        self.changes += 1;
        if let Some(what) = announcement {
            self.on_fault(&what);
            self.remember(place, What::Fault(what));
        }
        self.record(None);
    }

    pub(super) fn remember(&mut self, place: Place, what: What) {
        if self.seen.len() == SEEN_MAX {
            self.seen.pop_front();
        }
        self.seen.push_back(Seen { place, what });
    }

    /// Lets the next event happen.
    fn happen(&mut self) {
        let is_tick = matches!(self.world.agenda.peek(), Some(Happening::Tick(_)));
        let place = self.place();
        let before = (self.world.story.hash(), self.world.events.len());
        let told = self.step_and_record();
        self.events += 1;
        self.changes += 1;
        let is_news = before != (self.world.story.hash(), self.world.events.len());
        if let Some(what) = told.filter(|_| is_news || !is_tick) {
            let what = match what {
                Happening::Tick(id) if self.has_timed_out(id) => What::Timeout(id),
                what => What::Event(what),
            };
            self.remember(place, what);
        }
        let now_ms = self.unix_ms();
        for host in self.world.hosts.values() {
            if let HostState::Up(node) = &host.state {
                let steps = self.steps.entry(host.id).or_default();
                steps.note(now_ms, node.is_leader(), node.marks());
            }
        }
        self.end_pauses();
    }

    /// Returns the event, if it is one that people are told about.
    fn step_and_record(&mut self) -> Option<Happening> {
        let next = self.world.agenda.peek();
        let told = next.filter(|it| is_told(it, &self.world)).cloned();
        if let Some(event) = &told {
            self.record_arrival(event, point::What::Received);
        }
        self.world.step();
        self.record(told.as_ref());
        told
    }

    /// Whether a node's election timer has expired with the last tick.
    fn has_timed_out(&self, id: NodeId) -> bool {
        let node = self.world.hosts.get(&id).and_then(Host::node);
        node.is_some_and(|it| !it.is_leader() && it.election().elapsed == 0)
    }

    /// The virtual time, as a wall clock shows it.
    pub(super) fn unix_ms(&self) -> f64 {
        self.begin.unix_ms + self.world.agenda.now() as f64
    }

    /// The nodes that are running or paused.
    pub(super) fn running(&self) -> BTreeSet<NodeId> {
        let hosts = self.world.hosts.values();
        hosts
            .filter(|it| it.state != HostState::Down)
            .map(|it| it.id)
            .collect()
    }
}

/// These events are recorded, but they all count as one instruction. So nobody can stop between them.
impl Watcher for Stage {
    fn world(&mut self) -> &mut World {
        &mut self.world
    }

    fn next_event(&mut self) -> bool {
        // The scenario may have started nodes.
        self.record(None);
        let has_next = self.world.agenda.peek().is_some();
        self.step_and_record();
        has_next
    }

    fn on_fault(&mut self, what: &str) {
        self.add_point(CLIENT, point::What::Note(format!("Scenario: {what}.")));
        self.record(None);
    }
}

fn tables(disk: &CopiedDisk) -> Tables {
    let rows = |rows: &[(u64, Bytes)]| {
        let rows = rows.iter();
        rows.map(|(key, bytes)| (*key, bytes.to_vec())).collect()
    };
    Tables {
        records: rows(&disk.records),
        snapshots: rows(&disk.snapshots),
    }
}

/// The empty world in which a run begins.
fn world(start: &Start) -> World {
    if start.is_scenario {
        return World::new(Scenario::of(start.seed).settings);
    }
    World::new(Settings {
        seed: start.seed,
        cluster: IDENTITY,
        limits: start.live.limits,
        tick_ms: Some(start.tick_ms.into()),
        origin: origin_of(&start.live),
        durability: Durability::Strict,
    })
}

pub(super) fn origin_of(live: &Live) -> Origin {
    Origin {
        shared_store: true,
        salvage: live.salvage,
        succession: live.succession,
        revive: false,
    }
}

/// Moves the phases of the flapping links, to convert between virtual time and the page's clock.
pub(super) fn shifted(mut links: Vec<FaultyLink>, by_ms: f64) -> Vec<FaultyLink> {
    for flapping in links
        .iter_mut()
        .filter_map(|link| link.fault.flapping.as_mut())
    {
        flapping.since_ms = flapping.since_ms.saturating_add_signed(by_ms as i64);
    }
    links
}

pub(super) fn fault_of(link: &FaultyLink) -> ((NodeId, NodeId), LinkFault) {
    let fault = LinkFault {
        loss_pct: link.fault.loss_pct as u32,
        duplicate_pct: link.fault.duplicate_pct as u32,
        delay_ms: link.fault.delay_ms as u64,
        jitter_ms: link.fault.jitter_ms as u64,
        flapping: link.fault.flapping,
    };
    ((link.from, link.to), fault)
}

#[cfg(test)]
pub mod tests {
    use super::*;
    use model::protocol::messages::NodeCall;
    use model::settings::Settings;

    pub fn stage() -> Stage {
        Stage::new(Beginning {
            cluster: "test".to_owned(),
            unix_ms: 0.0,
            speed: 1.0,
            plays: true,
            start: Start {
                disk_handover: false,
                rules: Rules::default(),
                logs: String::new(),
                leaders: Vec::new(),
                candidates: Vec::new(),
                precandidates: Vec::new(),
                volatile: Vec::new(),
                edition: tabraft::edition::CURRENT,
                seed: 7,
                is_scenario: false,
                bug: String::new(),
                nodes: 3,
                tick_ms: 50,
                live: Settings::default().live(),
                disks: Vec::new(),
            },
        })
    }

    pub fn leader(stage: &Stage) -> Option<NodeId> {
        let nodes = stage.world.hosts.values().filter_map(|host| host.node());
        let leads = nodes.filter(|node| node.is_leader());
        leads.max_by_key(|node| node.term()).map(|node| node.id())
    }

    /// Lets time pass and returns a hash of every byte sent and written.
    pub fn run(stage: &mut Stage, until_ms: u64) -> u64 {
        while stage.proceed(until_ms) {}
        stage.world.agenda.advance_to(until_ms);
        stage.runs.reach(stage.place());
        stage.world.story.hash()
    }

    #[test]
    fn going_back_and_forth_ends_in_the_same_state() {
        let mut stage = stage();
        run(&mut stage, 3_000);
        let old = leader(&stage).expect("a leader");
        stage.act(Act::Call(old, NodeCall::Crash));
        let middle = run(&mut stage, 4_000);
        let end = run(&mut stage, 9_000);
        assert_ne!(leader(&stage), Some(old));

        stage.handle(ToSimulation::GoTo(4_000.0));
        assert_eq!(stage.world.story.hash(), middle);
        assert_eq!(run(&mut stage, 9_000), end);
        assert_eq!(stage.runs.number(), 1);

        stage.handle(ToSimulation::GoTo(2_999.0));
        run(&mut stage, 9_000);
        assert_eq!(leader(&stage), Some(old), "it has not crashed here");
        stage.handle(ToSimulation::Open(1));
        assert_eq!(stage.world.story.hash(), end);
    }

    #[test]
    fn an_act_in_the_past_leaves_the_old_run_as_it_was() {
        let mut stage = stage();
        let end = run(&mut stage, 5_000);
        let old = leader(&stage).expect("a leader");
        stage.handle(ToSimulation::GoTo(3_000.0));
        stage.act(Act::Call(old, NodeCall::Crash));
        run(&mut stage, 5_000);
        assert_ne!(leader(&stage), Some(old));
        assert_eq!(stage.runs.number(), 2);

        stage.handle(ToSimulation::Open(1));
        assert_eq!(stage.world.story.hash(), end);
        assert_eq!(stage.world.agenda.now(), 5_000);
        assert_eq!(leader(&stage), Some(old));
    }

    #[test]
    fn a_step_back_undoes_a_change_for_good() {
        let [mut stage, mut untouched] = [stage(), stage()];
        run(&mut stage, 2_000);
        let message = loop {
            stage.handle(ToSimulation::Step);
            stage.list_events();
            if let Some(message) = stage.moment.coming.iter().find(|it| it.is_message) {
                break message.id;
            }
        };
        let before = stage.place();
        stage.handle(ToSimulation::Meddle(
            message,
            tabraft::sim::meddling::Meddling::Drop,
        ));
        stage.handle(ToSimulation::StepBack);
        assert_eq!(stage.place(), before);
        assert!(
            stage.moment.step.starts_with("Undone: Lost: "),
            "{}",
            stage.moment.step
        );
        assert_eq!(run(&mut stage, 3_000), run(&mut untouched, 3_000));
    }

    #[test]
    fn a_crashed_node_has_no_coming_write() {
        let mut stage = stage();
        let writer = |stage: &mut Stage| {
            stage.list_events();
            Some(
                stage
                    .moment
                    .coming
                    .iter()
                    .find(|it| it.what.contains("disk write"))?
                    .node,
            )
        };
        let id = loop {
            stage.handle(ToSimulation::Step);
            if let Some(id) = writer(&mut stage) {
                break id;
            }
        };
        stage.act(Act::Call(id, NodeCall::Crash));
        assert_ne!(writer(&mut stage), Some(id));
    }

    #[test]
    fn steps_go_forward_and_back() {
        let mut stage = stage();
        run(&mut stage, 2_000);
        let mut hashes = vec![stage.world.story.hash()];
        for _ in 0..5 {
            stage.handle(ToSimulation::Step);
            hashes.push(stage.world.story.hash());
        }
        while let Some(hash) = hashes.pop() {
            assert_eq!(stage.world.story.hash(), hash);
            stage.handle(ToSimulation::StepBack);
        }
    }
}
