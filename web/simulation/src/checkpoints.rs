//! Keeps the cluster as it was at a few earlier moments of the run. Going back begins at the nearest one instead
//! of the beginning. Each was made by running the run again, because a cluster can't be copied.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use tabraft::sim::World;
use tabraft::sim::campaign::Director;
use tabraft::wire::NodeId;

use super::calls::Postponed;
use super::events::Seen;
use super::points::Points;
use super::recording::{Place, Recording};
use super::stage::Stage;
use super::travel::Repetition;
use crate::port;
use model::FaultyLink;
use model::settings::change::Live;
use model::worker::steps::Steps;

/// The most checkpoints.
const KEPT_MAX: u64 = 8;
/// The shortest time between two of them, in virtual milliseconds. It doubles whenever there are too many.
const APART_MS: u64 = 10_000;
/// How long to work on the next one in each frame, in milliseconds: while time passes, and while it stands still.
const WORK_MS: [f64; 2] = [5.0, 14.0];

/// Everything that is different at another moment of the same run.
pub struct Scene {
    pub world: World,
    pub director: Option<Director>,
    pub failure: String,
    pub live: Live,
    pub disk_handover: bool,
    pub links: Vec<FaultyLink>,
    pub stopped: BTreeSet<NodeId>,
    pub steps: BTreeMap<NodeId, Steps>,
    pub postponed: Postponed,
    pub seen: VecDeque<Seen>,
    pub events: u64,
    /// How many acts of the run have been carried out.
    pub done: usize,
}

/// The cluster at a moment of the run, and what the page has to learn of the time before.
pub struct Checkpoint {
    pub ms: u64,
    pub scene: Scene,
    pub past: Repetition,
}

pub struct Checkpoints {
    /// In no order.
    all: Vec<Checkpoint>,
    /// The next one. It hasn't reached its time yet.
    next: Option<Checkpoint>,
    apart_ms: u64,
    /// The run that they belong to.
    branch: Branch,
}

/// A run's number, and where it left another one.
struct Branch {
    run: u32,
    left: u32,
    since_ms: f64,
    inherited: usize,
}

impl Branch {
    fn of(run: &Recording) -> Self {
        Self {
            run: run.name.number,
            left: run.left,
            since_ms: run.name.since_ms,
            inherited: run.inherited,
        }
    }
}

impl Default for Checkpoints {
    fn default() -> Self {
        Self {
            all: Vec::new(),
            next: None,
            apart_ms: APART_MS,
            branch: Branch::of(&Recording::default()),
        }
    }
}

impl Checkpoints {
    /// Drops those that don't belong to this run. A run has everything in common with the one that it left, up to
    /// that moment.
    fn follow(&mut self, run: &Recording) {
        let now = Branch::of(run);
        if now.run == self.branch.run {
            return;
        }
        let shared = match (&now, &self.branch) {
            (new, old) if new.left == old.run => Some(new),
            (new, old) if old.left == new.run => Some(old),
            _ => None,
        };
        let is_shared = |it: &Checkpoint| {
            shared.is_some_and(|at| (it.ms as f64) < at.since_ms && it.scene.done <= at.inherited)
        };
        self.all.retain(is_shared);
        self.next.take_if(|it| !is_shared(it));
        self.branch = now;
    }

    /// The latest time until `now_ms` that should have a checkpoint and has none.
    fn missing(&mut self, now_ms: u64) -> Option<u64> {
        while now_ms / self.apart_ms > KEPT_MAX {
            self.apart_ms *= 2;
            let apart_ms = self.apart_ms;
            self.all.retain(|it| it.ms.is_multiple_of(apart_ms));
        }
        let has = |ms| self.all.iter().any(|it| it.ms == ms);
        let times = (1..=now_ms / self.apart_ms).rev();
        times.map(|n| n * self.apart_ms).find(|ms| !has(*ms))
    }

    /// Removes and returns the last one before a place.
    fn take_before(&mut self, place: Place) -> Option<Checkpoint> {
        let all = self.all.iter().enumerate();
        let before = all.filter(|(_, it)| it.ms <= place.ms && it.scene.events <= place.events);
        let (last, _) = before.max_by_key(|(_, it)| it.ms)?;
        Some(self.all.swap_remove(last))
    }
}

impl Stage {
    /// Works on the next checkpoint for a short time, if one is missing.
    pub fn prepare(&mut self) {
        if !self.is_sound() || !self.runs.is_whole() {
            return;
        }
        self.checkpoints.follow(self.runs.current());
        let Some(ms) = self.checkpoints.missing(self.place().ms) else {
            return;
        };
        let begun = self.checkpoints.next.take_if(|it| it.ms == ms);
        let mut next = begun.unwrap_or_else(|| Checkpoint {
            ms,
            scene: self.first_scene(),
            past: Repetition::default(),
        });
        let (changes, points) = (
            self.changes,
            std::mem::replace(&mut self.points, Points::off()),
        );
        self.swap(&mut next.scene);
        self.repetition = Some(next.past);
        let events = u64::MAX;
        let work_ms = WORK_MS[usize::from(!self.moment.plays)];
        let is_there = self.replay(Place { events, ms }, port::ticking_ms() + work_ms);
        next.past = self.repetition.take().unwrap_or_default();
        self.swap(&mut next.scene);
        (self.changes, self.points) = (changes, points);
        match is_there {
            true => self.checkpoints.all.push(next),
            false => self.checkpoints.next = Some(next),
        }
    }

    /// The last checkpoint before a place of the current run.
    pub(super) fn checkpoint_before(&mut self, place: Place) -> Option<Checkpoint> {
        self.checkpoints.follow(self.runs.current());
        self.checkpoints.take_before(place)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recording::Act;
    use crate::stage::tests::{run, stage};
    use model::protocol::messages::NodeCall;
    use model::protocol::simulated::ToSimulation;

    fn times(stage: &Stage) -> Vec<u64> {
        let mut times: Vec<_> = stage.checkpoints.all.iter().map(|it| it.ms).collect();
        times.sort_unstable();
        times
    }

    fn prepare_all(stage: &mut Stage) {
        while stage.checkpoints.missing(stage.place().ms).is_some() {
            stage.prepare();
        }
    }

    #[test]
    fn a_moment_is_the_same_from_a_checkpoint_as_from_the_beginning() {
        let mut stage = stage();
        run(&mut stage, 21_000);
        stage.act(Act::Call(1, NodeCall::Crash));
        let middle = run(&mut stage, 25_000);
        let end = run(&mut stage, 43_000);
        prepare_all(&mut stage);
        assert_eq!(times(&stage), [10_000, 20_000, 30_000, 40_000]);
        // Each would otherwise keep every message of the run.
        let sent = |it: &Checkpoint| it.scene.world.sent.as_ref().map(Vec::len);
        assert!(stage.checkpoints.all.iter().all(|it| sent(it) == Some(0)));
        assert_eq!(stage.world.story.hash(), end);

        stage.handle(ToSimulation::GoTo(25_000.0));
        assert_eq!(times(&stage), [10_000, 30_000, 40_000]);
        assert_eq!(stage.world.story.hash(), middle);
        // Forward, too.
        stage.handle(ToSimulation::GoTo(43_000.0));
        assert_eq!(times(&stage), [10_000, 30_000]);
        assert_eq!(stage.world.story.hash(), end);
    }

    #[test]
    fn a_new_run_keeps_what_it_has_in_common() {
        let mut stage = stage();
        let end = run(&mut stage, 33_000);
        prepare_all(&mut stage);
        stage.handle(ToSimulation::GoTo(22_000.0));
        stage.act(Act::Call(1, NodeCall::Crash));
        let other = run(&mut stage, 33_000);
        assert_ne!(other, end);
        prepare_all(&mut stage);
        stage.handle(ToSimulation::GoTo(31_000.0));
        assert_eq!(run(&mut stage, 33_000), other);
        stage.handle(ToSimulation::Open(1));
        assert_eq!(stage.world.story.hash(), end);
    }

    #[test]
    fn there_are_never_too_many() {
        let mut stage = stage();
        for seconds in (0..400).step_by(20) {
            run(&mut stage, seconds * 1_000);
            prepare_all(&mut stage);
            assert!(times(&stage).len() as u64 <= KEPT_MAX);
        }
        assert_eq!(times(&stage)[..2], [80_000, 160_000]);
    }
}
