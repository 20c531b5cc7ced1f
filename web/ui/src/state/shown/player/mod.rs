//! Chooses the moment that is shown, and opens saved runs. Meanwhile, the live cluster is still
//! recorded. [`foreign`] opens the runs of other programs.

mod foreign;

use std::rc::Rc;
use std::sync::Arc;

use futures_util::future::LocalBoxFuture;
use leptos::prelude::*;
use tabraft::frame::FrameError;

use super::{Past, Shown};
use crate::state::live::Client;
use crate::widgets::signal::set_if_changed;
use crate::widgets::time::write_times_as;
use browser::clock;
use model::Event;
use model::recording::point::APART_MS;
use tab::runs::Recorder;
use view_model::history::History;
use view_model::replay::Scene;
use view_model::run::{self, About, Run};
use view_model::text::time::Times;

/// A moment less than this many milliseconds ago counts as now.
const NOW_MS: f64 = 300.0;

/// For the views that are about time itself. They see all moments.
#[derive(Clone, Copy)]
pub struct Player {
    client: Client,
    pub shown: Shown,
    /// What is said while a run is being read.
    pub reading: RwSignal<Option<String>>,
    /// How many saved runs have been opened.
    pub runs_opened: RwSignal<u64>,
}

impl Player {
    /// Lets the console save and show runs, too.
    pub fn new(client: Client, shown: Shown) -> Self {
        let reading = RwSignal::new(None);
        let player = Self {
            client,
            shown,
            reading,
            runs_opened: RwSignal::new(0),
        };
        client.cluster().runs.set_recorder(Rc::new(player));
        if shown.capabilities.time {
            Effect::new(move |_| {
                let has_begun = shown.live.virtual_time.with(|_| true);
                let unix_zero_ms = client.cluster().time.virtual_ms(0.0);
                if let Some(ms) = unix_zero_ms.filter(|_| has_begun && !shown.viewing.get()) {
                    write_times_as(Times::Simulated(-ms as u64));
                }
            });
        }
        player
    }

    /// The saved run that is shown, if any.
    pub fn run(self) -> Option<Arc<Run>> {
        self.shown.run.get()
    }

    /// The history of the saved run, or what was recorded here.
    pub fn history<T>(self, read: impl FnOnce(&History) -> T) -> T {
        self.shown.history(read)
    }

    /// What was recorded here, even while a saved run is shown.
    pub fn live_history<T>(self, read: impl FnOnce(&History) -> T) -> T {
        read(&self.shown.live.history.read_value())
    }

    /// The latest moment, in milliseconds since the Unix epoch: now, or the end of the saved run.
    pub fn latest_ms(self) -> f64 {
        let run = self.shown.run.get_untracked();
        run.map_or_else(clock::recording_ms, |run| run.span_ms().1)
    }

    /// The events of the saved run or of the live cluster, newest first.
    pub fn events<T>(self, read: impl FnOnce(&mut dyn Iterator<Item = &Arc<Event>>) -> T) -> T {
        match self.run() {
            // Its lines belong to the moments that they describe.
            Some(run) if run.verdict.is_some() => {
                let at_ms = self.shown.past_ms().unwrap_or(f64::INFINITY);
                let next = run.events.partition_point(|event| event.at_ms <= at_ms);
                read(&mut run.events[..next].iter().rev())
            }
            Some(run) => read(&mut run.events.iter().rev()),
            None => read(&mut self.shown.live.events.read().iter()),
        }
    }

    /// The moment that somebody looks back at, in milliseconds since the beginning of a simulated
    /// run. Nobody has chosen that of a replay.
    pub fn past_run_ms(self) -> Option<f64> {
        let run_ms = self
            .shown
            .live
            .virtual_time
            .with(|moment| Some(moment.ms))?;
        let at_ms = self
            .shown
            .past_ms()
            .filter(|_| self.shown.scene().is_none())?;
        Some((at_ms - (clock::recording_ms() - run_ms)).round())
    }

    /// Shows a moment that somebody pointed at, in milliseconds since the Unix epoch. The last
    /// moments before now are hard to tell from the present, so they show the present.
    pub fn look_back(self, at_ms: f64) {
        // If time can be stopped, its last milliseconds matter.
        let now_ms = if self.shown.capabilities.time {
            0.0
        } else {
            NOW_MS
        };
        let is_now = at_ms >= self.latest_ms() - now_ms;
        // A saved run has no present. Its end is a moment like any other.
        if is_now && !self.shown.viewing.get_untracked() {
            return self.forget_past();
        }
        self.look_at(at_ms);
    }

    /// Shows exactly this moment, such as that of an event, however recent. For a moment before the
    /// first known one, shows that one.
    pub fn look_at(self, at_ms: f64) {
        let first_ms = self.history(History::set_up_ms).unwrap_or(f64::MIN);
        self.show(at_ms.min(self.latest_ms()).max(first_ms), None);
    }

    /// Shows the moment of a point. The clock of its node may be a little ahead of this page's.
    pub fn look_at_point(self, at_ms: f64) {
        let is_foreign = self.shown.foreign.get_untracked();
        // The points of a line are shown together.
        let line_ms = self.history(|history| {
            history
                .beside(at_ms - APART_MS / 2.0, true)
                .filter(|_| is_foreign)
        });
        self.show(line_ms.unwrap_or(at_ms), None);
    }

    /// Shows the moment just after an event.
    pub fn look_at_event(self, event: &Event) {
        let at_ms = self.history(|history| history.points.end_of_turn(event.node, event.at_ms));
        self.look_at_point(at_ms);
    }

    /// Shows a scene of a replay.
    pub fn show_scene(self, scene: Arc<Scene>) {
        self.show(scene.at_ms, Some(scene));
    }

    fn show(self, at_ms: f64, scene: Option<Arc<Scene>>) {
        let cluster = match self.shown.run.get_untracked() {
            Some(run) => run.about.cluster.clone(),
            None => self.shown.live.status.read_untracked().cluster.clone(),
        };
        let past = self.history(|history| {
            let sample = history.at(at_ms)?;
            let first_ms = history
                .points
                .iter()
                .next()
                .map_or(sample.at_ms, |first| first.at_ms.min(sample.at_ms));
            Some(Past {
                at_ms: at_ms.max(first_ms),
                status: Arc::new(history.status_at(at_ms, &cluster)?),
                faults: history.faults_at(at_ms),
                pace: history.rates.pace_at(at_ms),
                scene,
            })
        });
        set_if_changed(self.shown.past, past);
    }

    /// Shows the present again, or the end of a saved run.
    pub fn back_to_now(self) {
        if self.shown.viewing.get_untracked() {
            return self.look_back(self.latest_ms());
        }
        set_if_changed(self.shown.past, None);
    }

    /// Shows the present, because the moment that was shown belongs to another history.
    pub fn forget_past(self) {
        self.shown.past.set(None);
    }

    /// Shows a saved run, beginning at its end, or at the first broken promise.
    fn open_run(self, run: Run) {
        let (_, end_ms) = run.span_ms();
        let verdict = run.verdict.as_ref();
        let begin_ms = verdict
            .and_then(|verdict| verdict.findings.first())
            .map_or(end_ms, |found| found.at_ms);
        write_times_as(verdict.map_or(Times::OfDay, |verdict| verdict.times));
        self.shown.run.set(Some(Arc::new(run)));
        self.runs_opened.update(|count| *count += 1);
        self.forget_past();
        self.look_at(begin_ms);
    }

    /// Shows the next or previous line of another program's run.
    pub fn step_line(self, later: bool) {
        let at_ms = untrack(|| self.shown.past_ms()).unwrap_or_else(|| self.latest_ms());
        let next_ms = self.history(|history| history.beside(at_ms, later));
        if let Some(next_ms) = next_ms {
            self.look_at(next_ms);
        }
    }

    pub fn close_run(self) {
        if self.shown.viewing.get_untracked() {
            write_times_as(Times::OfDay);
            self.shown.run.set(None);
            self.forget_past();
        }
    }
}

impl Recorder for Player {
    fn export(&self, build: String) -> Vec<u8> {
        let live = self.shown.live;
        live.record();
        let settings = self.client.cluster().page.settings();
        let about = About {
            build,
            cluster: settings.cluster.clone(),
            saved_ms: clock::wall_ms(),
            settings: settings
                .unusual()
                .into_iter()
                .map(|(name, value)| (name.to_owned(), value))
                .collect(),
        };
        let events = live.events.read_untracked();
        let oldest_first = events.iter().rev().map(Arc::as_ref);
        let rows = live.rows.read_untracked();
        run::encode(about, &live.history.read_value(), &rows, oldest_first)
    }

    fn open(&self, bytes: &[u8]) -> Result<(), FrameError> {
        Run::decode(bytes).map(|run| self.open_run(run))
    }

    fn open_trace(&self, files: Vec<(String, Vec<u8>)>) -> LocalBoxFuture<'_, Result<(), String>> {
        Box::pin(self.read_trace(files))
    }

    fn check_trace<'a>(
        &self,
        beginnings: &'a [(String, Vec<u8>)],
    ) -> LocalBoxFuture<'a, Result<(), String>> {
        Box::pin(foreign::check_beginnings(beginnings))
    }

    fn close(&self) {
        self.close_run();
    }
}
