//! What has to be drawn, and when: as often as people can follow, and less often while the cluster
//! is busy, because both use the same machine.

use std::collections::{BTreeMap, BTreeSet};

use tabraft::node::Election;

use crate::history::events::EVENTS_MAX;
use crate::history::pace::Meter;
use crate::replay::election::STEPS_MAX;
use model::activity::{ElectionStep, Flight};
use model::{Event, Status, Update};

/// How long nothing is drawn after a node's death.
const DEATH_REST_MS: f64 = 120.0;
/// After at most this many ticks, a follower of a leader that works hears from it.
const HEARD_TICKS: u32 = 3;

/// Minimum time between two updates of each kind, in milliseconds.
struct Tempo {
    status_ms: f64,
    events_ms: f64,
    /// Dots fly for half a second, and the browser redraws the whole map with them. So there is
    /// only one wave of them at a time.
    flights_ms: f64,
}

const CALM: Tempo = Tempo {
    status_ms: 100.0,
    events_ms: 250.0,
    flights_ms: 500.0,
};
const BUSY: Tempo = Tempo {
    status_ms: 250.0,
    events_ms: 1_000.0,
    flights_ms: 4_000.0,
};

/// The cluster counts as busy from `BUSY_FROM` committed entries per second, until the rate falls
/// below `CALM_BELOW`.
const BUSY_FROM: f64 = 1_000.0;
const CALM_BELOW: f64 = 500.0;
/// The rate is measured over at least this many milliseconds.
const RATE_OVER_MS: f64 = 500.0;

/// How busy the cluster is, judged by how fast its commit index grows.
#[derive(Debug, Default)]
pub struct Effort {
    /// When the commit index was last measured, and its value.
    last: Option<(f64, u64)>,
    pub busy: bool,
}

impl Effort {
    pub fn look(&mut self, now_ms: f64, status: &Status) {
        let commit = status.nodes.iter().map(|n| n.commit).max().unwrap_or(0);
        let (at_ms, before) = *self.last.get_or_insert((now_ms, commit));
        let over_ms = now_ms - at_ms;
        if over_ms < RATE_OVER_MS {
            return;
        }
        let rate = commit.saturating_sub(before) as f64 * 1_000.0 / over_ms;
        self.busy = rate >= if self.busy { CALM_BELOW } else { BUSY_FROM };
        self.last = Some((now_ms, commit));
    }
}

/// What has changed since the signals were last set. Never call the browser while this is borrowed:
/// if the tab is being closed, the script may end right there, and the value would stay borrowed.
#[derive(Default)]
pub struct Due {
    pub status: bool,
    pub faults: bool,
    pub notices: bool,
    pub work: bool,
    pub judged: bool,
    pub events: Vec<Event>,
    pub flights: BTreeSet<Flight>,
    /// The election timer and votes of each node.
    pub elections: BTreeMap<u64, Election>,
    /// Steps of elections that haven't been recorded yet.
    pub steps: Vec<ElectionStep>,
    pub meter: Meter,
    pub effort: Effort,
    /// Whether a frame is scheduled or being drawn. Whoever draws it schedules the next one.
    pub called: bool,
    status_at: f64,
    events_at: f64,
    flights_at: f64,
    /// Whether flights were due in the last frame, but had to wait.
    put_off: bool,
    /// No frame is drawn before this time. Set after a slow frame and after a death.
    pub rests_until: f64,
}

/// While heartbeats arrive, a timer moves by a tick or two and starts again. Then it is shown as
/// full, so that the map isn't redrawn all the time.
fn steady(election: Election) -> Election {
    Election {
        elapsed: if election.elapsed <= HEARD_TICKS {
            0
        } else {
            election.elapsed
        },
        ..election
    }
}

impl Due {
    fn tempo(&self) -> &'static Tempo {
        if self.effort.busy { &BUSY } else { &CALM }
    }

    /// Returns whether a frame must be scheduled.
    pub fn note(&mut self, update: &Update, now: f64) -> bool {
        match update {
            Update::Status => self.status = true,
            Update::Died => {
                self.rests_until = self.rests_until.max(now + DEATH_REST_MS);
                return false;
            }
            Update::Faults => self.faults = true,
            Update::Notices => self.notices = true,
            Update::Event(event) => {
                // Let the list grow to twice its limit, then cut it. So each event is moved at most
                // once.
                if self.events.len() == 2 * EVENTS_MAX {
                    self.events.drain(..EVENTS_MAX);
                }
                self.events.push(event.clone());
            }
            Update::Activity(node, activity) => {
                self.flights.extend(activity.sent.iter().copied());
                self.steps.extend(activity.steps.iter().copied());
                // Without frames, for example in a frame out of view, nobody takes them.
                let surplus = self.steps.len().saturating_sub(STEPS_MAX);
                self.steps.drain(..surplus);
                self.elections.insert(*node, steady(activity.election));
            }
            Update::Progress => self.work = true,
            Update::Verdict => self.judged = true,
            Update::Reset
            | Update::Kept
            | Update::Moment
            | Update::Jumped { .. }
            | Update::Measured(..) => return false,
            Update::Done { write, latency_ms } => {
                self.meter.done(now, *write, *latency_ms);
                return false;
            }
        }
        !std::mem::replace(&mut self.called, true)
    }

    /// Forgets what hasn't been drawn yet, because it never happened.
    pub fn forget(&mut self) {
        self.events.clear();
        self.flights.clear();
        self.elections.clear();
        self.steps.clear();
    }

    pub fn left(&self) -> bool {
        self.status
            || self.faults
            || self.notices
            || self.work
            || self.judged
            || !self.events.is_empty()
            || !self.flights.is_empty()
    }

    /// Milliseconds until there is something to show.
    pub fn wait_ms(&self, now: f64) -> f64 {
        let at_once = self.faults || self.notices || self.work || self.judged;
        let mut due = if at_once { now } else { f64::INFINITY };
        for waited in self.waited_ms(now) {
            due = due.min(now - waited);
        }
        (due.max(self.rests_until) - now).max(0.0)
    }

    /// Which statuses, events and flights to show now. Flights get their own frames, so that no
    /// frame takes long. They let the others go first, but only once.
    pub fn take_turn(&mut self, now: f64) -> (bool, Vec<Event>, BTreeSet<Flight>) {
        let [status, events, flights] = self.waited_ms(now).map(|waited| waited >= 0.0);
        let others = status || events;
        if flights && (!others || self.put_off) {
            (self.flights_at, self.put_off) = (now, false);
            return (false, Vec::new(), std::mem::take(&mut self.flights));
        }
        self.put_off = flights;
        if status {
            (self.status, self.status_at) = (false, now);
        }
        let mut new = Vec::new();
        if events {
            self.events_at = now;
            new = std::mem::take(&mut self.events);
        }
        (status, new, BTreeSet::new())
    }

    /// For how many milliseconds each of the three has been due. Negative if it isn't due yet, and
    /// minus infinity if there is nothing to show.
    fn waited_ms(&self, now: f64) -> [f64; 3] {
        let tempo = self.tempo();
        let since = |is_there: bool, due: f64| {
            if is_there {
                now - due
            } else {
                f64::NEG_INFINITY
            }
        };
        [
            since(self.status, self.status_at + tempo.status_ms),
            since(!self.events.is_empty(), self.events_at + tempo.events_ms),
            since(!self.flights.is_empty(), self.flights_at + tempo.flights_ms),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::NodeStatus;
    use model::activity::{Activity, MessageKind};

    /// What node 1 reports when it sends an entry.
    fn sends() -> Update {
        let flight = Flight {
            from: 1,
            to: 2,
            kind: MessageKind::Append,
            reply: false,
            lost: false,
        };
        let sent = vec![flight];
        Update::Activity(
            1,
            Activity {
                sent,
                ..Activity::default()
            },
        )
    }

    fn committed(commit: u64) -> Status {
        let node = NodeStatus {
            commit,
            ..NodeStatus::unknown(1)
        };
        Status {
            nodes: vec![NodeStatus::unknown(2), node],
            ..Status::default()
        }
    }

    #[test]
    fn it_works_hard_while_many_entries_are_committed() {
        let mut effort = Effort::default();
        let mut look = |now_ms: f64, commit: u64| {
            effort.look(now_ms, &committed(commit));
            effort.busy
        };
        assert!(!look(0.0, 1_000_000), "what was before nobody knows");
        assert!(!look(100.0, 1_000_300), "too early to tell");
        assert!(look(600.0, 1_000_600), "1,000 a second");
        assert!(look(1_200.0, 1_000_960), "600 a second is no calm yet");
        assert!(!look(1_800.0, 1_001_200), "400 a second is");
        assert!(!look(2_400.0, 1_001_700), "833 a second is not hard yet");
        assert!(!look(3_000.0, 5), "another cluster of the name");
    }

    #[test]
    fn what_is_drawn_while_it_works_hard_is_drawn_less_often() {
        // Counts how often statuses and flights are shown in five seconds, with one check per
        // millisecond.
        let shown = |busy: bool| {
            let mut due = Due::default();
            due.effort.busy = busy;
            let mut shown = (0, 0);
            for ms in 10_000..15_000 {
                let now = f64::from(ms);
                due.note(&Update::Status, now);
                due.note(&sends(), now);
                assert!(due.left());
                let waits = due.wait_ms(now) > 0.0;
                let (status, events, flights) = due.take_turn(now);
                assert_eq!(waits, !status && flights.is_empty(), "at {ms}");
                assert!(events.is_empty() && (!status || flights.is_empty()));
                shown.0 += u32::from(status);
                shown.1 += flights.len();
            }
            shown
        };
        assert_eq!(shown(false), (50, 10));
        assert_eq!(shown(true), (20, 2));
    }

    #[test]
    fn on_a_slow_machine_none_of_the_three_waits_for_ever() {
        let event = Event {
            seq: 1,
            at_ms: 0.0,
            node: 1,
            kind: "role".into(),
            text: "Node 1 leads in term 2.".into(),
            term: 2,
            code: "",
            recovery: None,
        };
        let mut due = Due::default();
        let mut shown = (0, 0, 0);
        // Statuses and events are due in every frame, and flights in every second one.
        for frame in 0..30 {
            let now = 10_000.0 + 300.0 * f64::from(frame);
            due.note(&Update::Status, now);
            due.note(&Update::Event(event.clone()), now);
            due.note(&sends(), now);
            let (status, events, flights) = due.take_turn(now);
            shown.0 += u32::from(status);
            shown.1 += u32::from(!events.is_empty());
            shown.2 += u32::from(!flights.is_empty());
        }
        assert_eq!(shown, (20, 20, 10));
    }

    #[test]
    fn faults_are_shown_at_once_however_busy() {
        let mut due = Due::default();
        due.effort.busy = true;
        assert!(due.note(&Update::Status, 1.0), "the first calls a frame");
        assert!(due.wait_ms(1.0) > 0.0, "which has time");
        assert!(!due.note(&Update::Faults, 1.0), "the second has one");
        assert_eq!(due.wait_ms(1.0), 0.0);
        due.note(&Update::Died, 1.0);
        assert_eq!(due.wait_ms(1.0), DEATH_REST_MS, "but for a death");
    }
}
