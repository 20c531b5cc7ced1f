//! What the feed records for the timeline, and the moment of the past that the views show.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use tabraft::check::journal::Standing;

use super::Feed;
use browser::clock;
use model::{Event, FaultyLink, State, Status};
use view_model::history::pace::{Pace, Tally};
use view_model::history::rates::Rate;
use view_model::history::readings::{Pair, Source};
use view_model::history::{EVERY_MS, History};
use view_model::replay::Scene;
use view_model::replay::election::Elections;
use view_model::summary::Faults;

/// A moment less than this many milliseconds ago counts as now.
const NOW_MS: f64 = 300.0;

/// A moment of the past, as the views show it.
#[derive(Clone, Debug, PartialEq)]
pub struct Moment {
    /// Milliseconds since the Unix epoch.
    pub at_ms: f64,
    /// When the cluster was first seen in this state, in milliseconds since the Unix epoch.
    since_ms: f64,
    pub status: Arc<Status>,
    pub faults: Arc<[FaultyLink]>,
    pub pace: Pace,
    /// The scene of a replay that is shown, if any.
    pub scene: Option<Arc<Scene>>,
}

impl Feed {
    /// Also records while nothing is drawn: in hidden tabs, and what was skipped because it came
    /// too early.
    pub fn keep_recording(self) {
        self.record();
        set_interval(
            move || self.record(),
            Duration::from_millis(EVERY_MS as u64),
        );
    }

    /// Records what the views show of the present.
    pub fn record(self) {
        self.status.with_untracked(|status| {
            self.faults.with_untracked(|faults| {
                self.history
                    .update_value(|h| h.record(clock::cluster_ms(), status, faults));
            });
        });
    }

    /// Replaces everything after `keeps_ms` by these statuses, because a simulated cluster went to another moment.
    pub fn jump(self, keeps_ms: f64, past: &[(f64, Status)]) {
        self.history.update_value(|h| {
            h.rewind(keeps_ms);
            for (at_ms, status) in past {
                h.record(*at_ms, status, &[]);
            }
        });
        self.elections
            .update_value(|all| *all = Elections::default());
        self.events
            .update(|list| list.retain(|it| it.at_ms <= keeps_ms));
        self.flights.set(Vec::new());
        self.past.set(None);
    }

    pub fn record_rate(self, every: Duration, tally: Tally) {
        let every_ms = every.as_secs_f64() * 1_000.0;
        self.history
            .update_value(|h| h.rates.add(clock::cluster_ms(), every_ms, tally));
    }

    pub fn record_events(self, events: &[Event]) {
        self.history
            .update_value(|h| events.iter().for_each(|event| h.marks.on_event(event)));
    }

    /// Records a contradiction if the judge has just found its first one.
    pub fn record_standing(self, before: &Standing, now: &Standing) {
        if let (None, Some(broken)) = (&before.broken, &now.broken) {
            let what = broken.to_string();
            self.history
                .update_value(|h| h.marks.contradict(clock::cluster_ms(), &what));
        }
    }

    /// Records what the table of keys has read.
    pub fn record_keys(self, source: Source, rows: &[Arc<Pair>], more: bool) {
        self.history.update_value(|h| {
            h.readings
                .add(clock::cluster_ms(), source, rows.to_vec(), more);
        });
    }

    /// Records that the keys may have changed.
    pub fn outdate_keys(self) {
        self.history
            .update_value(|h| h.readings.outdate(clock::cluster_ms()));
    }

    /// Calls `look` with the status that the views show: the present one, or one of the past.
    pub fn shown<T>(self, look: impl FnOnce(&Status) -> T) -> T {
        self.past.with(|past| match past {
            Some(moment) => look(&moment.status),
            None => self.status.with(look),
        })
    }

    /// Calls `look` with the faults that the views show.
    pub fn shown_faults<T>(self, look: impl FnOnce(&Faults<'_>) -> T) -> T {
        let crashed: Vec<u64> = self.shown(|status| {
            let ended = status.nodes.iter().filter(|n| n.state == State::Stopped);
            let ended = ended.map(|n| n.id);
            ended.filter(|id| self.has_crashed(*id)).collect()
        });
        self.shown_links(|links| {
            look(&Faults {
                links,
                crashed: &crashed,
            })
        })
    }

    /// Whether a node that doesn't run has crashed, as far as this page knows. Otherwise, it was stopped.
    pub fn has_crashed(self, id: u64) -> bool {
        // The history is recorded with the events.
        self.events.track();
        if let Some(known) = self.scene().and_then(|it| it.has_crashed(id)) {
            return known;
        }
        let at_ms = self.past_ms().unwrap_or(f64::INFINITY);
        self.shown_history(|it| it.marks.has_crashed(id, at_ms))
    }

    /// Calls `look` with the faulty links that the views show.
    pub fn shown_links<T>(self, look: impl FnOnce(&[FaultyLink]) -> T) -> T {
        self.past.with(|past| match past {
            Some(moment) => look(&moment.faults),
            None => self.faults.with(|faults| look(faults)),
        })
    }

    /// How fast calls were answered at the moment that is shown.
    pub fn shown_pace(self) -> Pace {
        let past = self.past.with(|past| past.as_ref().map(|p| p.pace));
        past.unwrap_or_else(|| self.pace.get())
    }

    /// The moment that is shown, in milliseconds since the Unix epoch, or `None` for the present.
    pub fn past_ms(self) -> Option<f64> {
        self.past.with(|past| past.as_ref().map(|p| p.at_ms))
    }

    /// The moment at which the keys were read that belong to what is shown, or `None` for the present.
    pub fn keys_ms(self) -> Option<f64> {
        let scene = self.scene();
        scene.map_or_else(|| self.past_ms(), |it| Some(it.keys_ms))
    }

    /// The moment that somebody looks back at, in milliseconds since the beginning of a simulated run. Nobody has chosen
    /// that of a replay.
    pub fn past_run_ms(self) -> Option<f64> {
        let began_ms = self
            .virtual_time
            .with_untracked(|t| t.as_ref().map(|t| clock::cluster_ms() - t.ms))?;
        let shown = self
            .past
            .with_untracked(|past| past.as_ref().filter(|p| p.scene.is_none()).map(|p| p.at_ms));
        shown.map(|at_ms| (at_ms - began_ms).round())
    }

    /// Makes the views show a moment that somebody pointed at, in milliseconds since the Unix epoch. The
    /// last moments before now are hard to tell from the present, so they show the present.
    pub fn look_back(self, at_ms: f64) {
        // If time can be stopped, its last milliseconds matter.
        let now_ms = match self.offers.time {
            true => 0.0,
            false => NOW_MS,
        };
        let is_now = at_ms >= self.latest_ms() - now_ms;
        // A saved run has no present. Its end is a moment like any other.
        if is_now && !self.viewing.get_untracked() {
            return self.past.set(None);
        }
        self.look_at(at_ms);
    }

    /// Makes the views show exactly this moment, such as that of an event, however recent. For a moment
    /// before the first known one, they show that one.
    pub fn look_at(self, at_ms: f64) {
        let at_ms = at_ms.min(self.latest_ms());
        let found = self.shown_history(|h| self.moment(h, at_ms));
        if self.past.with_untracked(|shown| *shown != found) {
            self.past.set(found);
        }
    }

    fn moment(self, history: &History, at_ms: f64) -> Option<Moment> {
        let sample = history.at(at_ms)?;
        // Moments within the same sample share its status.
        let shown = self.past.with_untracked(|past| {
            let same = past.as_ref();
            let same = same.filter(|p| p.since_ms == sample.at_ms && p.scene.is_none());
            same.map(|p| p.status.clone())
        });
        let status = shown.unwrap_or_else(|| {
            let saved = self
                .run
                .with_untracked(|run| run.as_ref().map(|it| it.about.cluster.clone()));
            let cluster =
                saved.unwrap_or_else(|| self.status.with_untracked(|s| s.cluster.clone()));
            Arc::new(sample.status(&cluster))
        });
        Some(Moment {
            at_ms: at_ms.max(sample.at_ms),
            since_ms: sample.at_ms,
            status,
            faults: sample.faults.clone(),
            pace: history.rates.at(at_ms).map(pace).unwrap_or_default(),
            scene: None,
        })
    }

    /// Makes the views show a scene of a replay.
    pub fn show_scene(self, scene: Arc<Scene>) {
        let (faults, pace) = self.history.with_value(|history| {
            let sample = history.at(scene.at_ms);
            let faults = sample.map_or_else(Arc::default, |it| it.faults.clone());
            let pace = history.rates.at(scene.at_ms).map(pace);
            (faults, pace.unwrap_or_default())
        });
        self.past.set(Some(Moment {
            at_ms: scene.at_ms,
            since_ms: scene.at_ms,
            status: scene.status.clone(),
            faults,
            pace,
            scene: Some(scene),
        }));
    }

    /// The scene of a replay that the views show, if any.
    pub fn scene(self) -> Option<Arc<Scene>> {
        self.past.with(|past| past.as_ref()?.scene.clone())
    }

    /// Makes the views show the present again, or the end of a saved run.
    pub fn back_to_now(self) {
        if self.viewing.get_untracked() {
            return self.look_back(self.latest_ms());
        }
        if self.past.with_untracked(Option::is_some) {
            self.past.set(None);
        }
    }
}

fn pace(rate: &Rate) -> Pace {
    Pace {
        writes_per_s: rate.per_second(),
        median_ms: (rate.writes > 0).then_some(rate.median_ms),
    }
}
