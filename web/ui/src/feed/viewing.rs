//! Shows a saved run instead of the live cluster. All views draw from it, and nothing in it can be
//! changed. Meanwhile, the live cluster is still recorded.

use std::rc::Rc;
use std::sync::Arc;

use futures_util::future::LocalBoxFuture;
use leptos::prelude::*;
use tabraft::frame::FrameError;

use super::Feed;
use crate::parts::time::write_times_as;
use browser::clock;
use client::cluster::runs::Recorder;
use model::{ApiError, Code, Event};
use view_model::history::History;
use view_model::run::{self, About, Run};
use view_model::text::time::Times;
use view_model::trace::Letter;

/// Why actions are refused while a saved run is shown.
const REASON: &str =
    "A saved run is shown and cannot be changed. Go back to the live cluster first.";

/// Whether a saved run is shown, for components with actions.
#[derive(Clone, Copy)]
pub struct Viewing(Memo<bool>);

impl Viewing {
    /// Provides this to all components below.
    pub fn provide(feed: Feed) {
        provide_context(Self(feed.viewing));
    }

    /// For use in a component. `None` outside of a page.
    pub fn here() -> Option<Self> {
        use_context()
    }

    pub fn refusal(self) -> Option<ApiError> {
        self.0
            .get_untracked()
            .then(|| ApiError::new(Code::SavedRun, REASON))
    }
}

impl Feed {
    /// Calls `look` with the history that the timeline draws: that of the saved run, or what was
    /// recorded here.
    pub fn shown_history<T>(self, look: impl FnOnce(&History) -> T) -> T {
        self.run.with_untracked(|run| match run {
            Some(run) => look(&run.history),
            None => self.history.with_value(look),
        })
    }

    /// The latest moment, in milliseconds since the Unix epoch: now, or the end of the saved run.
    pub fn latest_ms(self) -> f64 {
        let end = self
            .run
            .with_untracked(|run| run.as_ref().map(|run| run.span_ms().1));
        end.unwrap_or_else(clock::cluster_ms)
    }

    /// The events of the saved run or of the live cluster, newest first.
    pub fn shown_events<T>(
        self,
        look: impl FnOnce(&mut dyn Iterator<Item = &Arc<Event>>) -> T,
    ) -> T {
        self.run.with(|run| match run {
            // Its lines belong to the moments that they describe.
            Some(run) if run.verdict.is_some() => {
                let at_ms = self.past_ms().unwrap_or(f64::INFINITY);
                let next = run.events.partition_point(|it| it.at_ms <= at_ms);
                look(&mut run.events[..next].iter().rev())
            }
            Some(run) => look(&mut run.events.iter().rev()),
            None => self.events.with(|list| look(&mut list.iter())),
        })
    }

    /// The message that the shown line is about, in the run of another program.
    pub fn letter(self) -> Option<Letter> {
        self.run.with(|run| {
            let run = run.as_ref()?;
            let line = run.history.at(self.past_ms()?)?;
            let same = |it: &Letter| it.at_ms.total_cmp(&line.at_ms);
            let place = run.letters.binary_search_by(same).ok()?;
            run.letters.get(place).cloned()
        })
    }

    /// Whether the run of another program is shown, and its entries have commands.
    pub fn has_commands(self) -> bool {
        let commands = |run: &Run| Some(!run.verdict.as_ref()?.commands.is_empty());
        self.run.with(|run| commands(run.as_deref()?)) == Some(true)
    }

    /// The command of an entry that a node of such a run has at the shown moment.
    pub fn command(self, node: u64, index: u64) -> Option<Arc<str>> {
        self.run.with(|run| {
            let commands = &run.as_deref()?.verdict.as_ref()?.commands;
            commands.get(node, self.past_ms().unwrap_or(f64::INFINITY), index)
        })
    }

    /// The attribute `aria-disabled` for controls that change the live cluster.
    pub fn fixed(self) -> Option<&'static str> {
        self.viewing.get().then_some("true")
    }

    /// Shows a saved run, beginning at its end, or at the first broken promise.
    pub(super) fn open_run(self, run: Run) {
        let (_, end_ms) = run.span_ms();
        let verdict = run.verdict.as_ref();
        let begin_ms = verdict
            .and_then(|it| it.findings.first())
            .map_or(end_ms, |it| it.at_ms);
        write_times_as(verdict.map_or(Times::OfDay, |it| it.times));
        self.run.set(Some(Arc::new(run)));
        // They would cover it.
        self.tools.set(false);
        // This moment belongs to the cluster that was shown before.
        self.past.set(None);
        self.look_at(begin_ms);
    }

    /// Shows the next or previous line of another program's run.
    pub fn step_line(self, later: bool) {
        let at_ms = untrack(|| self.past_ms()).unwrap_or_else(|| self.latest_ms());
        let next_ms = self.shown_history(|it| it.beside(at_ms, later));
        if let Some(next_ms) = next_ms {
            self.look_at(next_ms);
        }
    }

    pub fn close_run(self) {
        if self.viewing.get_untracked() {
            write_times_as(Times::OfDay);
            self.run.set(None);
            self.past.set(None);
        }
    }

    /// Lets the console save and show runs, too.
    pub fn serve_runs(self) {
        self.cluster().record_by(Rc::new(self));
    }
}

impl Recorder for Feed {
    fn export(&self, build: String) -> Vec<u8> {
        self.record();
        let settings = self.cluster().settings();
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
        self.history.with_value(|history| {
            self.events.with_untracked(|events| {
                let events = events.iter().rev().map(Arc::as_ref);
                run::encode(about, history, events)
            })
        })
    }

    fn open(&self, bytes: &[u8]) -> Result<(), FrameError> {
        Run::decode(bytes).map(|run| self.open_run(run))
    }

    fn open_trace(&self, files: Vec<(String, Vec<u8>)>) -> LocalBoxFuture<'_, Result<(), String>> {
        Box::pin(self.read_trace(files))
    }

    fn close(&self) {
        self.close_run();
    }
}
