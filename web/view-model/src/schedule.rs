//! What has to be drawn, and when: as often as people can follow, and less often while the cluster
//! is busy, because both use the same machine.

use std::collections::BTreeMap;

use crate::history::events::EVENTS_MAX;
use crate::history::pace::Meter;
use model::experiments::measure::trial::VIEWS_REST_MS;
use model::recording::telemetry::Timer;
use model::{Event, NodeStatus, Status, Update};

/// How long nothing is drawn after a node's death.
const DEATH_REST_MS: f64 = 120.0;
/// During a measurement, statuses in which only the logs have grown are shown this rarely. A frame delays the answers to its writes.
const MEASURED_MS: f64 = 10_000.0;

/// Minimum time between two updates of each kind, in milliseconds.
struct Tempo {
    status_ms: f64,
    points_ms: f64,
    events_ms: f64,
}

const CALM: Tempo = Tempo {
    status_ms: 100.0,
    points_ms: 0.0,
    events_ms: 250.0,
};
const BRISK: Tempo = Tempo {
    status_ms: 250.0,
    points_ms: 0.0,
    events_ms: 250.0,
};
const STEADY: Tempo = Tempo {
    status_ms: 500.0,
    points_ms: 1_000.0,
    events_ms: 250.0,
};
const BUSY: Tempo = Tempo {
    status_ms: 1_000.0,
    points_ms: 2_000.0,
    events_ms: 1_000.0,
};

/// The cluster counts as busy from `BUSY_FROM` committed entries per second, until the rate falls
/// below `CALM_BELOW`.
const BUSY_FROM: f64 = 1_000.0;
const CALM_BELOW: f64 = 500.0;
/// From this rate on, a value is replaced before anybody can read it.
const BRISK_FROM: f64 = 12.0;
/// From this rate on, nobody can follow single entries.
const STEADY_FROM: f64 = 40.0;
/// This many entries at that rate count at once. The first frames of a load cost most, because
/// its messages are still recorded.
const STEADY_ENTRIES: f64 = 8.0;
/// The rate is measured over at least this many milliseconds.
const RATE_OVER_MS: f64 = 500.0;

/// This many recent calls are a load, even on a slow machine. The largest outlasts a stall of two seconds.
const LOAD_CALLS: std::ops::Range<f64> = 3.0..48.0;

/// After this many deaths in a row, each this long after the one before, nobody can follow single ones.
const SERIES_DEATHS: u32 = 5;
const SERIES_APART_MS: std::ops::Range<f64> = 100.0..2_000.0;

/// How busy the cluster is, judged by how fast its commit index grows and how often nodes die.
#[derive(Debug, Default)]
pub struct Effort {
    /// When the commit index was last measured, and its value.
    last: Option<(f64, u64)>,
    is_brisk: bool,
    is_steady: bool,
    /// When a node last died, and how many deaths the series has had.
    deaths: (f64, u32),
    pub busy: bool,
    /// Whether a measurement runs. Views then rest as in a busy cluster, also while its writes wait.
    pub is_measured: bool,
}

impl Effort {
    /// Whether nodes die again and again. Drawing each death would then delay the next recovery.
    pub fn keeps_dying(&self, now_ms: f64) -> bool {
        self.deaths.1 >= SERIES_DEATHS && now_ms - self.deaths.0 < SERIES_APART_MS.end
    }

    fn add_death(&mut self, now_ms: f64) {
        let (apart_ms, count) = (now_ms - self.deaths.0, self.deaths.1);
        if apart_ms >= SERIES_APART_MS.start {
            self.deaths = (
                now_ms,
                if apart_ms < SERIES_APART_MS.end {
                    count + 1
                } else {
                    1
                },
            );
        }
    }

    pub fn look(&mut self, now_ms: f64, status: &Status) {
        let commit = status.nodes.iter().map(|n| n.commit).max().unwrap_or(0);
        let (at_ms, before) = *self.last.get_or_insert((now_ms, commit));
        let over_ms = now_ms - at_ms;
        let entries = commit.saturating_sub(before) as f64;
        let rate = entries * 1_000.0 / over_ms;
        if over_ms < RATE_OVER_MS {
            self.is_steady |= entries >= STEADY_ENTRIES && rate >= STEADY_FROM;
            return;
        }
        self.busy =
            self.keeps_dying(now_ms) || rate >= if self.busy { CALM_BELOW } else { BUSY_FROM };
        (self.is_brisk, self.is_steady) = (rate >= BRISK_FROM, rate >= STEADY_FROM);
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
    pub judged: bool,
    pub events: Vec<Event>,
    points: bool,
    /// The election timer and votes of each node.
    pub elections: BTreeMap<u64, Timer>,
    pub meter: Meter,
    /// How many calls were answered recently. Each [`Due::take_load`] halves it.
    calls: f64,
    pub effort: Effort,
    /// Whether a frame is scheduled or being drawn. Whoever draws it schedules the next one.
    pub called: bool,
    status_at: f64,
    points_at: f64,
    events_at: f64,
    measured_at: f64,
    /// No frame is drawn before this time. Set after a slow frame and after a death.
    pub rests_until: f64,
}

impl Due {
    fn tempo(&self) -> &'static Tempo {
        match (
            self.effort.busy,
            self.effort.is_steady || self.effort.is_measured,
        ) {
            (true, _) => &BUSY,
            (_, true) => &STEADY,
            _ if self.effort.is_brisk => &BRISK,
            _ => &CALM,
        }
    }

    /// Returns whether a frame must be scheduled.
    pub fn note(&mut self, update: &Update, now: f64) -> bool {
        match update {
            Update::Status => self.status = true,
            Update::Died => {
                self.rests_until = self.rests_until.max(now + DEATH_REST_MS);
                self.effort.add_death(now);
                // After that, a single death is shown however busy the cluster is.
                if !self.effort.keeps_dying(now) {
                    (self.status_at, self.points_at) = (f64::MIN, f64::MIN);
                }
                return false;
            }
            Update::Injecting => {
                (self.rests_until, self.status_at) = (now + VIEWS_REST_MS, f64::MIN);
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
            Update::Timer(node, timer) => {
                self.elections.insert(*node, *timer);
                self.status = true;
            }
            // They are shown with the statuses, so that all views agree.
            Update::Points(_) => (self.status, self.points) = (true, true),
            Update::Verdict => self.judged = true,
            Update::Reset
            | Update::Progress
            | Update::Kept
            | Update::Settings
            | Update::Ledger
            | Update::Windows
            | Update::TabEnded(_)
            | Update::Archive
            | Update::Rows
            | Update::Endurance
            | Update::Heartbeat(_)
            | Update::Acted(_)
            | Update::Writes(_)
            | Update::Moment
            | Update::Jumped { .. }
            | Update::Measured(..) => return false,
            Update::Done { write, latency_ms } => {
                self.calls += 1.0;
                self.meter.done(now, *write, *latency_ms);
                return false;
            }
        }
        !std::mem::replace(&mut self.called, true)
    }

    /// Whether the cluster is under load, from anybody's writes or from this tab's calls. Call this twice a second.
    pub fn take_load(&mut self) -> bool {
        self.calls = (self.calls / 2.0).min(LOAD_CALLS.end);
        self.calls >= LOAD_CALLS.start || self.effort.is_steady || self.effort.busy
    }

    /// Forgets what hasn't been drawn yet, because it never happened.
    pub fn forget(&mut self) {
        self.events.clear();

        self.elections.clear();
    }

    pub fn left(&self) -> bool {
        self.status || self.faults || self.notices || self.judged || !self.events.is_empty()
    }

    /// Milliseconds until there is something to show.
    pub fn wait_ms(&self, now: f64) -> f64 {
        let at_once = self.faults || self.notices || self.judged;
        let mut due = if at_once { now } else { f64::INFINITY };
        for waited in self.waited_ms(now) {
            due = due.min(now - waited);
        }
        (due.max(self.rests_until) - now).max(0.0)
    }

    /// Whether to show the statuses now, and which events.
    pub fn take_turn(&mut self, now: f64) -> (bool, Vec<Event>) {
        let [status, events] = self.waited_ms(now).map(|waited| waited >= 0.0);
        if status {
            // The page's other timers fire at multiples of this time, so all their changes share a frame.
            let past_beat = if self.effort.is_brisk {
                now % BRISK.status_ms
            } else {
                0.0
            };
            (self.status, self.status_at) = (false, now - past_beat);
        }
        let mut new = Vec::new();
        if events {
            self.events_at = now;
            new = std::mem::take(&mut self.events);
        }
        (status, new)
    }

    /// A measurement begins, ends, or is between two trials. So this is a good time to draw.
    pub fn set_measured(&mut self, is_measured: bool) {
        (self.effort.is_measured, self.measured_at, self.status_at) =
            (is_measured, f64::MIN, f64::MIN);
    }

    /// Whether to replace the status that is shown.
    pub fn is_worth_drawing(&mut self, now: f64, shown: &Status, next: &Status) -> bool {
        let look = |node: &NodeStatus| {
            (
                node.id,
                node.state,
                node.role,
                node.term,
                node.epoch,
                node.disk_fault,
            )
        };
        let is_worth = !self.effort.is_measured
            || now - self.measured_at >= MEASURED_MS
            || !shown.nodes.iter().map(look).eq(next.nodes.iter().map(look));
        if is_worth {
            self.measured_at = now;
        }
        is_worth
    }

    /// Whether to show new points together with these statuses. Otherwise they wait for later ones.
    pub fn take_points(&mut self, now: f64) -> bool {
        let is_due = self.points && now - self.points_at >= self.tempo().points_ms;
        if is_due {
            (self.points, self.points_at) = (false, now);
        }
        // A simulation that stands still sends no later ones.
        self.status |= self.points;
        is_due
    }

    /// For how many milliseconds each of the two has been due. Negative if it isn't due yet, and
    /// minus infinity if there is nothing to show.
    fn waited_ms(&self, now: f64) -> [f64; 2] {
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
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::NodeStatus;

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
        // Counts how often statuses are shown in five seconds, with one check per millisecond.
        let shown = |rate: u64| {
            let mut due = Due::default();
            due.effort.look(0.0, &committed(0));
            due.effort.look(1_000.0, &committed(rate));
            let is_shown = |ms: &u32| {
                let now = f64::from(*ms);
                due.note(&Update::Points(Vec::new()), now);
                let waits = due.wait_ms(now) > 0.0;
                let (status, events) = due.take_turn(now);
                assert!(waits != status && events.is_empty(), "at {ms}");
                status
            };
            (10_000..15_000).filter(is_shown).count()
        };
        assert_eq!([10, 20, 100, 5_000].map(shown), [50, 20, 10, 5]);
    }

    #[test]
    fn a_load_is_noticed_at_once_and_its_last_points_are_drawn() {
        let mut due = Due::default();
        for (now, commit, draws_points) in [(5_000.0, 0, true), (5_100.0, 20, false)] {
            due.note(&Update::Points(Vec::new()), now);
            assert!(due.take_turn(now).0);
            due.effort.look(now, &committed(commit));
            assert_eq!(due.take_points(now), draws_points);
        }
        assert_eq!(due.wait_ms(5_100.0), STEADY.status_ms);
        due.note(&Update::Died, 5_100.0);
        assert_eq!(due.wait_ms(5_100.0), DEATH_REST_MS);
        assert!(due.take_turn(5_220.0).0 && due.take_points(5_220.0));
        assert!(!due.left());
    }

    #[test]
    fn a_series_of_deaths_is_busy_until_it_ends() {
        let is_busy = |apart_ms: f64, later_ms: f64| {
            let mut due = Due::default();
            due.effort.look(0.0, &Status::default());
            for n in 1..=9 {
                due.note(&Update::Died, 5_000.0 + f64::from(n) * apart_ms);
            }
            due.effort
                .look(5_000.0 + 9.0 * apart_ms + later_ms, &Status::default());
            due.effort.busy
        };
        assert!(is_busy(500.0, 500.0));
        assert!(!is_busy(500.0, 2_000.0));
        assert!(!is_busy(5.0, 0.0), "the nodes of one tab");
        assert!(!is_busy(3_000.0, 0.0), "crashes by hand");
    }

    #[test]
    fn reads_and_the_writes_of_other_tabs_are_load() {
        let mut due = Due::default();
        for (reads, is_load) in [(2, false), (16, true), (0, true), (0, false)] {
            for _ in 0..reads {
                due.note(
                    &Update::Done {
                        write: false,
                        latency_ms: 1.0,
                    },
                    0.0,
                );
            }
            assert_eq!(due.take_load(), is_load);
        }
        due.effort.look(0.0, &committed(0));
        due.effort.look(1_000.0, &committed(100));
        assert!(due.take_load());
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
