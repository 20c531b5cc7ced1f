//! Goes to another moment of a run, or to another run, by running it from the beginning.

use std::collections::{BTreeMap, VecDeque};

use tabraft::sim::host::State as HostState;
use tabraft::sim::loss::Loss;
use tabraft::wire::NodeId;

use super::checkpoints::Checkpoints;
use super::events::{Seen, What};
use super::points::Points;
use super::recording::{Place, Runs};
use super::reports::status;
use super::stage::Stage;
use crate::port;
use model::label;
use model::protocol::messages::TabMessage;
use model::protocol::simulated::{FromSimulation, Jump, Reported, Start};

/// What is said if a run had too many acts to keep them.
pub const TOO_LONG: &str = "This run is too long to go back.";
/// How many events are repeated between two looks at the clock.
const LOOK_EVERY: u64 = 1_024;
/// How long to look for a failure in a scenario, in milliseconds.
const SEARCH_MS: f64 = 20_000.0;
/// How many events before a failure people begin to watch.
const BEFORE_FAILURE: u64 = 60;
/// The most events and statuses of the past that are sent to the page. Older ones are dropped.
const EVENTS_MAX: usize = 1_000;
const STATUSES_MAX: usize = 200;

/// What the page has to learn about the past when a run is repeated. Times are in virtual milliseconds.
#[derive(Default)]
pub struct Repetition {
    events: VecDeque<(f64, TabMessage)>,
    statuses: VecDeque<(f64, Vec<Reported>)>,
    /// The last known status of each node.
    last: BTreeMap<NodeId, Reported>,
}

impl Repetition {
    pub fn keep_event(&mut self, ms: f64, event: TabMessage) {
        keep(&mut self.events, (ms, event), EVENTS_MAX);
    }

    /// Drops what the page knows already.
    fn forget_until(&mut self, known_ms: u64) {
        let is_new = |ms: f64| ms >= known_ms as f64;
        self.events.retain(|(ms, _)| is_new(*ms));
        self.statuses.retain(|(ms, _)| is_new(*ms));
    }
}

fn keep<T>(all: &mut VecDeque<T>, one: T, max: usize) {
    if all.len() == max {
        all.pop_front();
    }
    all.push_back(one);
}

impl Stage {
    /// Goes back to before the newest event that is still remembered. If somebody has changed an event since, it
    /// undoes that instead, in a new run.
    pub(super) fn step_back(&mut self) {
        if let Some(Seen {
            what: What::Change(what),
            ..
        }) = self.seen.back()
        {
            let (place, undone) = (self.place(), format!("Undone: {what}"));
            if self.runs.undo_change(place) {
                self.jump(place, place.ms);
                self.moment.step = undone;
                return;
            }
        }
        match self.newest().map(|seen| seen.place) {
            Some(place) => {
                self.jump(place, place.ms);
                self.moment.step = self
                    .seen
                    .back()
                    .map_or_else(String::new, |it| it.what.words(self.world.rules()));
            }
            None => {
                self.stop();
                self.moment.step = "This is the beginning.".to_owned();
            }
        }
    }

    /// Goes to a moment between the beginning and the farthest point of the current run. If people did something
    /// after that, this begins a new run without it.
    pub(super) fn go_to(&mut self, ms: f64) {
        let end = self.runs.current().end;
        let ms = (ms.max(0.0) as u64).min(end.ms);
        let events = u64::MAX;
        self.jump(Place { events, ms }, ms.min(self.world.agenda.now()));
        self.runs.leave_future(self.place());
    }

    /// Goes to the farthest point of another run.
    pub(super) fn open(&mut self, run: u32) {
        if run != self.runs.number() && self.runs.open(run) {
            let end = self.runs.current().end;
            // The two runs may have nothing in common.
            self.jump(end, 0);
        }
    }

    /// Begins a new run with another start. Nothing of the earlier ones is kept.
    pub(super) fn begin_again(&mut self, start: Start) {
        self.take_over(start, Runs::default());
        let past = self.repeat(Place::default(), 0, f64::INFINITY);
        self.land(0, past);
        self.moment.plays = true;
        self.open_scenario();
    }

    /// Replaces all runs.
    pub(super) fn take_over(&mut self, start: Start, runs: Runs) -> (Start, Runs) {
        self.checkpoints = Checkpoints::default();
        let old = std::mem::replace(&mut self.begin.start, start);
        (old, std::mem::replace(&mut self.runs, runs))
    }

    /// If a scenario runs and one of its checks fails, goes to shortly before that.
    pub(super) fn open_scenario(&mut self) {
        if !self.begin.start.is_scenario {
            return;
        }
        let deadline_ms = port::ticking_ms() + SEARCH_MS;
        (self.repetition, self.points) = (Some(Repetition::default()), Points::off());
        while !self.is_over() && port::ticking_ms() < deadline_ms && self.proceed(u64::MAX) {
            self.world.events.clear();
        }
        let (has_failed, end) = (!self.is_sound(), self.place());
        self.runs.reach(end);
        let before = match has_failed {
            true => Place {
                events: end.events.saturating_sub(BEFORE_FAILURE),
                ms: u64::MAX,
            },
            false => Place::default(),
        };
        let past = self.repeat(before, 0, f64::INFINITY);
        self.land(0, past);
        self.moment.plays = !has_failed;
        if has_failed {
            self.moment.step = concat!(
                "A check fails soon. Press ",
                label!(play),
                ", or step forward."
            )
            .to_owned();
        }
    }

    /// Runs the current run again, up to this number of events or this time, whichever comes first. What people
    /// did at that point is included. The page knows everything up to `known_ms`.
    pub(super) fn jump(&mut self, to: Place, known_ms: u64) {
        self.stop();
        if !self.runs.is_whole() {
            self.moment.step = TOO_LONG.to_owned();
            return;
        }
        let past = self.repeat(to, known_ms, f64::INFINITY);
        self.land(known_ms, past);
    }

    /// Runs the current run again, up to a place, without telling the page. Stops early at `deadline_ms`. Returns
    /// what the page has to learn.
    pub(super) fn repeat(&mut self, to: Place, known_ms: u64, deadline_ms: f64) -> Repetition {
        let checkpoint = self.checkpoint_before(to);
        let begins_ms = checkpoint.as_ref().map(|it| it.ms);
        let (mut scene, past) = match checkpoint {
            Some(checkpoint) => (checkpoint.scene, checkpoint.past),
            None => (self.first_scene(), Repetition::default()),
        };
        self.swap(&mut scene);
        self.changes += 1;
        self.repetition = Some(past);
        let has_gap = begins_ms.is_some_and(|ms| ms > known_ms);
        self.points = Points::since(
            known_ms,
            has_gap.then_some(self.begin.unix_ms + known_ms as f64),
        );
        match begins_ms {
            Some(_) => self.record_from_here(),
            None => self.record(None),
        }
        self.replay(to, deadline_ms);
        let mut past = self.repetition.take().unwrap_or_default();
        past.forget_until(known_ms);
        past
    }

    /// Repeats the run up to a place. Returns `false` if it is too late for that.
    pub(super) fn replay(&mut self, to: Place, deadline_ms: f64) -> bool {
        loop {
            let is_there = self.events >= to.events && self.runs.due_ms(self.events).is_none();
            if is_there || !self.proceed(to.ms) {
                break;
            }
            self.note_past();
            if self.events.is_multiple_of(LOOK_EVERY) {
                self.world.mailbox.clear();
                if port::ticking_ms() > deadline_ms {
                    return false;
                }
            }
        }
        self.world.mailbox.clear();
        if to.ms < u64::MAX {
            self.world.agenda.advance_to(to.ms);
        }
        true
    }

    /// Tells the page that the cluster is at another moment now.
    pub(super) fn land(&mut self, known_ms: u64, past: Repetition) {
        self.moment.step.clear();
        self.moment.violation.clear();
        self.reports.forget();
        self.say_jump(known_ms, past.statuses, past.last);
        past.events
            .into_iter()
            .for_each(|(_, event)| self.send(event));
    }

    /// Remembers the nodes' events and statuses, if anything has happened to them.
    fn note_past(&mut self) {
        if self.publish_events() {
            self.keep_statuses();
        }
    }

    /// The same for the statuses alone. A node that ends has none afterwards.
    pub(super) fn keep_statuses(&mut self) {
        let (ms, stamp) = (self.world.agenda.now() as f64, self.stamp());
        let Some(repetition) = &mut self.repetition else {
            return;
        };
        let statuses: Vec<Reported> = self
            .world
            .hosts
            .values()
            .filter_map(|host| status(host, stamp))
            .collect();
        let last = statuses
            .iter()
            .map(|reported| (reported.0.id, reported.clone()));
        repetition.last.extend(last);
        keep(&mut repetition.statuses, (ms, statuses), STATUSES_MAX);
    }

    fn say_jump(
        &self,
        known_ms: u64,
        statuses: VecDeque<(f64, Vec<Reported>)>,
        last: BTreeMap<NodeId, Reported>,
    ) {
        let hosts = || self.world.hosts.values();
        let is_removed = |id: &u64| self.world.lost.get(id) == Some(&Loss::Removed);
        let down = hosts().filter(|it| it.state == HostState::Down);
        self.tell(&FromSimulation::Jumped(Box::new(Jump {
            ms: self.world.agenda.now() as f64,
            keeps_ms: known_ms as f64,
            past: statuses.into(),
            last: last.into_values().collect(),
            conditions: self.conditions(),
            live: self.live,
            links: super::stage::shifted(self.links.clone(), self.begin.unix_ms),
            nodes: hosts().map(|it| it.id).collect(),
            down: down.map(|it| it.id).collect(),
            removed: hosts().map(|it| it.id).filter(is_removed).collect(),
        })));
    }
}
