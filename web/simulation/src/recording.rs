//! What people did in a run. Together with its [`Beginning`](model::protocol::simulated::Beginning), this
//! determines every byte, so going back means running it again.

use serde::{Deserialize, Serialize};
use tabraft::sim::agenda::EventId;
use tabraft::sim::meddling::Meddling;
use tabraft::wire::NodeId;

use model::FaultyLink;
use model::protocol::messages::NodeCall;
use model::protocol::simulated::RunName;
use model::settings::change::{Conditions, Live};

/// The most runs that are kept. Beyond that, the oldest is dropped.
const RUNS_MAX: usize = 12;
/// The most memory that all runs may take, in bytes. Beyond that, the oldest is dropped.
const BYTES_MAX: usize = 64 << 20;
/// What an act takes in memory, without an envelope.
const ACT_BYTES: usize = 64;

/// Something that people did to the cluster.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Act {
    /// The page's client sent an envelope.
    Send {
        to: NodeId,
        envelope: Vec<u8>,
    },
    Call(NodeId, NodeCall),
    Inform(Live, Vec<FaultyLink>),
    Meddle(EventId, Meddling),
    ExpireTimer(NodeId),
    Conditions(Conditions),
}

impl Act {
    fn bytes(&self) -> usize {
        match self {
            Act::Send { envelope, .. } => ACT_BYTES + envelope.len(),
            Act::Inform(_, links) => ACT_BYTES + size_of_val(&links[..]),
            _ => ACT_BYTES,
        }
    }
}

/// A point in a run: how many events had happened, and the virtual time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Place {
    pub events: u64,
    pub ms: u64,
}

/// One run.
#[derive(Clone, Default)]
pub struct Recording {
    pub name: RunName,
    /// The number of the run that it left. 0 for the first one.
    pub left: u32,
    acts: Vec<(Place, Act)>,
    /// How many acts have been carried out. The others are still to come, after going back.
    done: usize,
    bytes: usize,
    /// How far the run has gone.
    pub end: Place,
    /// How many acts it has in common with the run that it left.
    pub inherited: usize,
    /// Whether acts are missing because there were too many. Such a run can't be repeated.
    is_torn: bool,
}

impl Recording {
    pub fn acts(&self) -> &[(Place, Act)] {
        &self.acts
    }

    /// When the next act is due that was recorded after `events` events, in virtual milliseconds.
    fn due_ms(&self, events: u64) -> Option<u64> {
        let (place, _) = self.acts.get(self.done)?;
        (place.events == events).then_some(place.ms)
    }
}

/// All runs of a cluster. One of them is the current one.
pub struct Runs {
    all: Vec<Recording>,
    current: usize,
    newest: u32,
}

impl Default for Runs {
    fn default() -> Self {
        let name = RunName {
            number: 1,
            since_ms: 0.0,
        };
        let first = Recording {
            name,
            ..Recording::default()
        };
        Self {
            all: vec![first],
            current: 0,
            newest: 1,
        }
    }
}

impl Runs {
    /// A single run that was saved.
    pub fn of(acts: Vec<(Place, Act)>, end: Place) -> Self {
        let mut runs = Self::default();
        let run = &mut runs.all[0];
        run.bytes = acts.iter().map(|(_, act)| act.bytes()).sum();
        run.acts = acts;
        run.end = end;
        runs
    }

    pub fn current(&self) -> &Recording {
        &self.all[self.current]
    }

    pub fn number(&self) -> u32 {
        self.current().name.number
    }

    pub fn names(&self) -> Vec<RunName> {
        self.all.iter().map(|run| run.name.clone()).collect()
    }

    /// Whether the current run can be repeated from its beginning.
    pub fn is_whole(&self) -> bool {
        !self.current().is_torn
    }

    /// Makes another run the current one. Returns `false` if it was dropped.
    pub fn open(&mut self, number: u32) -> bool {
        let found = self.all.iter().position(|run| run.name.number == number);
        self.current = found.unwrap_or(self.current);
        found.is_some()
    }

    /// How many acts of the current run have been carried out.
    pub fn done(&mut self) -> &mut usize {
        &mut self.all[self.current].done
    }

    /// Notes that the current run has come this far.
    pub fn reach(&mut self, place: Place) {
        let end = &mut self.all[self.current].end;
        *end = place.max(*end);
    }

    /// When the next recorded act is due, in virtual milliseconds, if no event comes before it.
    pub fn due_ms(&self, events: u64) -> Option<u64> {
        self.current().due_ms(events)
    }

    /// The next recorded act, which counts as carried out from now on.
    pub fn next(&mut self) -> Option<Act> {
        let run = &mut self.all[self.current];
        let (_, act) = run.acts.get(run.done)?;
        run.done += 1;
        Some(act.clone())
    }

    /// Records an act at the present. If the run has already gone further, this begins a new run, and the
    /// old one is kept.
    pub fn add(&mut self, now: Place, act: Act) {
        let run = &self.all[self.current];
        if run.done < run.acts.len() || now.events < run.end.events {
            self.fork(now);
        }
        let run = &mut self.all[self.current];
        if run.is_torn {
            return;
        }
        run.bytes += act.bytes();
        run.acts.push((now, act));
        run.done += 1;
        run.end = now.max(run.end);
        self.make_room();
    }

    /// Begins a new run if the current one has acts after this.
    pub fn leave_future(&mut self, now: Place) {
        let run = &self.all[self.current];
        if run.done < run.acts.len() {
            self.fork(now);
            self.make_room();
        }
    }

    /// Begins a new run that ends just before the last change of a single event. Returns whether there is one.
    pub fn undo_change(&mut self, now: Place) -> bool {
        let run = &mut self.all[self.current];
        let is_change =
            |(_, act): &(Place, Act)| matches!(act, Act::Meddle(..) | Act::ExpireTimer(_));
        let Some(change) = run.acts[..run.done].iter().rposition(is_change) else {
            return false;
        };
        run.done = change;
        self.fork(now);
        self.make_room();
        true
    }

    fn fork(&mut self, now: Place) {
        let old = &self.all[self.current];
        self.newest += 1;
        let acts = old.acts[..old.done].to_vec();
        let new = Recording {
            name: RunName {
                number: self.newest,
                since_ms: now.ms as f64,
            },
            left: old.name.number,
            bytes: acts.iter().map(|(_, act)| act.bytes()).sum(),
            done: acts.len(),
            acts,
            end: now,
            is_torn: old.is_torn,
            inherited: old.done,
        };
        // Nobody wants to return to a run in which nothing was done.
        self.all
            .retain(|run| run.name.number == 1 || run.inherited < run.acts.len());
        self.all.push(new);
        self.current = self.all.len() - 1;
    }

    fn make_room(&mut self) {
        let bytes = |all: &[Recording]| all.iter().map(|run| run.bytes).sum::<usize>();
        while self.all.len() > 1 && (self.all.len() > RUNS_MAX || bytes(&self.all) > BYTES_MAX) {
            let oldest = usize::from(self.current == 0);
            self.all.remove(oldest);
            self.current -= usize::from(oldest < self.current);
        }
        let run = &mut self.all[self.current];
        if run.bytes > BYTES_MAX {
            (run.acts, run.done, run.bytes) = (Vec::new(), 0, 0);
            run.is_torn = true;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(events: u64, ms: u64) -> Place {
        Place { events, ms }
    }

    fn numbers(runs: &Runs) -> Vec<u32> {
        runs.names().iter().map(|it| it.number).collect()
    }

    #[test]
    fn an_act_in_the_past_begins_a_new_run() {
        let mut runs = Runs::default();
        runs.add(at(5, 10), Act::ExpireTimer(1));
        runs.add(at(8, 20), Act::ExpireTimer(2));
        runs.reach(at(30, 90));
        *runs.done() = 0;
        assert_eq!(runs.due_ms(4), None);
        assert_eq!(runs.due_ms(5), Some(10));
        assert!(matches!(runs.next(), Some(Act::ExpireTimer(1))));

        runs.add(at(6, 12), Act::ExpireTimer(3));
        assert_eq!((numbers(&runs), runs.number()), (vec![1, 2], 2));
        assert_eq!(runs.current().acts.len(), 2);
        // The old run still has everything.
        assert!(runs.open(1));
        *runs.done() = 0;
        assert_eq!(runs.current().acts.len(), 2);
        assert_eq!(runs.current().end, at(30, 90));
        assert!(!runs.open(7));
    }

    #[test]
    fn unused_runs_are_dropped() {
        let mut runs = Runs::default();
        for n in 1..=3 {
            runs.add(at(n, n), Act::ExpireTimer(n));
        }
        for n in [2, 1, 0] {
            *runs.done() = 0;
            (0..n).for_each(|_| drop(runs.next()));
            runs.leave_future(at(n, n));
        }
        assert_eq!(numbers(&runs), [1, 4]);
        assert!(runs.current().acts.is_empty());
    }

    #[test]
    fn acts_in_the_present_stay_in_the_same_run() {
        let mut runs = Runs::default();
        for n in 0..10 {
            runs.reach(at(n, n));
            runs.add(at(n, n), Act::ExpireTimer(n));
        }
        assert_eq!(numbers(&runs), [1]);
    }

    #[test]
    fn memory_is_bounded() {
        let mut runs = Runs::default();
        for n in 0..20 {
            runs.reach(at(9, 9));
            runs.add(at(1, n), Act::ExpireTimer(1));
        }
        assert_eq!(runs.all.len(), RUNS_MAX);
        assert_eq!(runs.number(), 21);
        let envelope = vec![0; BYTES_MAX / 2];
        for _ in 0..3 {
            let envelope = envelope.clone();
            runs.add(at(9, 9), Act::Send { to: 1, envelope });
        }
        assert_eq!(runs.all.len(), 1);
        assert!(!runs.is_whole());
    }
}
