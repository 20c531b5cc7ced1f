//! The experiment of a page that a link has opened: its steps, the run that is under way, and the runs that are kept.
//!
//! The card, the timeline, the map and *Share* all read it. [`tab::repeat`] carries the steps out.

use std::rc::Rc;

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::state::live::{Client, Live};
use crate::state::navigation::Navigation;
use crate::state::results::Results;
use crate::widgets::action::ActionStatus;
use crate::widgets::signal::set_if_changed;
use browser::engine::user_agent;
use browser::random::random_number;
use model::account::list::{Deed, Done, Outcome};
use model::experiments::repeat::cast::Cast;
use model::experiments::repeat::link::Link;
use model::experiments::repeat::visit::{Queue, RunId, Visit};
use model::experiments::repeat::{Plan, Progress};
use model::protocol::storage_keys::local;
use model::{Actor, ApiError, ClusterAction};
use tab::page::files;
use tab::repeat::{Ended, Repeat, kept};
use view_model::repeat::comparison::Comparison;
use view_model::repeat::edit::{self, Edit};
use view_model::repeat::fields::Part;
use view_model::repeat::kept::{Facts, KeptRun};
use view_model::repeat::names::Names;
use view_model::repeat::runs::Runs;
use view_model::results::conditions::software;

/// Only such a page provides it as a context. Cheap to copy.
#[derive(Clone, Copy)]
pub struct Repeating {
    client: Client,
    live: Live,
    results: Results,
    navigation: Navigation,
    pub visit: RwSignal<Visit>,
    pub link: Memo<Link>,
    /// Which plan of a pair the card shows, and that plan.
    pub side: RwSignal<usize>,
    pub plan: Memo<Plan>,
    pub progress: RwSignal<Progress>,
    /// The plan that this page's cluster runs or has run, with the nodes that its steps have chosen.
    pub running: RwSignal<Option<(Plan, Cast)>>,
    /// Whether the visitor wants no further run of the queue.
    is_stopping: StoredValue<bool>,
    pub runs: RwSignal<Runs>,
    /// The ticked runs, unless a run is under way.
    pub comparison: Memo<Option<Comparison>>,
    /// Whose timelines a comparison of repeated runs draws, counted from 0.
    pub round: RwSignal<usize>,
    /// Says why a run couldn't begin, or couldn't be kept.
    pub action: ActionStatus,
}

impl Repeating {
    pub fn get() -> Option<Self> {
        use_context()
    }

    pub fn provide(client: Client, live: Live, results: Results) {
        let Some(repeat) = client.cluster().repeat else {
            return;
        };
        let (visit, side) = (RwSignal::new(repeat.visit()), RwSignal::new(0));
        let steps = Memo::new(move |_| visit.read().steps.clone());
        let link =
            Memo::new(move |_| Link::parse(&steps.read()).expect("a visit has only valid links"));
        let progress = RwSignal::new(Progress::Waiting);
        let runs = RwSignal::new(Runs::decode(&kept::list()));
        let me = Self {
            client,
            live,
            results,
            navigation: Navigation::get(),
            visit,
            link,
            side,
            plan: Memo::new(move |_| link.read().plan(side.get()).clone()),
            progress,
            running: RwSignal::new(None),
            is_stopping: StoredValue::new(false),
            runs,
            comparison: Memo::new(move |_| {
                let visit = visit.read();
                let is_at_rest = !progress.read().is_running();
                runs.read()
                    .comparison(visit.experiment, &visit.ticked)
                    .filter(|_| is_at_rest)
            }),
            round: RwSignal::new(0),
            action: ActionStatus::keeping(),
        };
        provide_context(me);
        me.follow_others();
        match repeat.queue() {
            Some(queue) => me.run(queue),
            None => me.find_runs(),
        }
    }

    fn repeat(self) -> &'static Repeat {
        self.client
            .cluster()
            .repeat
            .expect("only such a page provides it")
    }

    /// Other tabs keep and delete runs too. And a setting that the visitor changes outside the card must hold in the next run.
    fn follow_others(self) {
        window_event_listener(leptos::ev::storage, move |event| {
            if event.key().is_some_and(|key| local::is_kept_run(&key)) {
                self.runs.set(Runs::decode(&kept::list()));
            }
        });
        let on_acted = move |done: &Done| {
            if let Deed::Asked {
                by: Actor::Visitor | Actor::Script,
                action: ClusterAction::Configure(change),
                outcome: Outcome::Succeeded { .. },
            } = &done.deed
                && !done.situation.is_guided
                && let Err(error) = self.edit(&Edit::Configure(change.clone()))
            {
                self.action.fail(error);
            }
        };
        self.client
            .cluster()
            .page
            .updates
            .subscribe(Rc::new(move |update| {
                if let model::Update::Acted(done) = update {
                    on_acted(done);
                }
            }));
    }

    /// Shows the runs that this browser has of the link, also after a reload.
    fn find_runs(self) {
        let found = untrack(|| self.runs.read().of_link(&self.link.read()));
        self.change(|visit| {
            // An older run in the timeline would pass for the interrupted one.
            if std::mem::take(&mut visit.is_running) {
                visit.ticked.clear();
                self.action
                    .say("The reload has interrupted a run, so that run wasn't kept.".to_owned());
            } else if let (None, Some((experiment, runs))) = (visit.experiment, found) {
                (visit.experiment, visit.ticked) = (Some(experiment), runs);
            }
        });
        if self.comparison.read_untracked().is_some() {
            self.navigation.open_timeline();
        }
    }

    /// Changes the visit, and with it the URL.
    pub fn change(self, change: impl FnOnce(&mut Visit)) {
        let mut visit = self.visit.get_untracked();
        change(&mut visit);
        self.repeat().set_visit(visit.clone());
        set_if_changed(self.visit, visit);
    }

    /// Returns where the added or changed part of the plan now is.
    pub fn edit(self, edit: &Edit) -> Result<Option<Part>, ApiError> {
        let edited = untrack(|| edit::apply(&self.link.read(), self.side.get(), edit));
        let (steps, part) = edited.map_err(ApiError::bad_argument)?;
        self.change(|visit| visit.change(steps));
        Ok(part)
    }

    /// Loads the page again, for the run whose turn it is.
    pub fn begin(self, queue: &Queue) {
        match self.repeat().begin(queue) {
            Ok(()) => self.progress.set(Progress::Preparing),
            Err(error) => self.action.fail(error),
        }
    }

    pub fn stop(self) {
        self.is_stopping.set_value(true);
        self.repeat().stop();
    }

    fn run(self, queue: &'static Queue) {
        let (Ok(control), plan) = (self.client.cluster().control(), self.plan.get_untracked())
        else {
            return;
        };
        self.progress.set(Progress::Preparing);
        self.change(|visit| visit.is_running = true);
        self.navigation.open_timeline();
        spawn_local(async move {
            let report = |progress, cast: &Cast| {
                self.running.set(Some((plan.clone(), cast.clone())));
                self.progress.set(progress);
            };
            report(Progress::Preparing, &Cast::default());
            let ended = self.repeat().run(control, &plan, &report).await;
            // A page that is being reset must store nothing.
            if self.client.cluster().page.is_closed() {
                return;
            }
            self.change(|visit| visit.is_running = false);
            let kept = self.keep(queue, &ended);
            let goes_on = ended.progress == Progress::Finished && !self.is_stopping.get_value();
            self.progress.set(ended.progress);
            match (kept, queue.next()) {
                (Err(error), _) => self.action.fail(error),
                (Ok(()), Some(next)) if goes_on => self.begin(&next),
                _ => {}
            }
        });
    }

    fn keep(self, queue: &Queue, ended: &Ended) -> Result<(), ApiError> {
        let Some(span_ms) = &ended.span_ms else {
            return Ok(());
        };
        let (experiment, order) = (self.visit.read_untracked().experiment, queue.order());
        let number = self.runs.read_untracked().next_number(experiment);
        // Two tabs can begin a run in the same millisecond.
        let id = span_ms.start as RunId * 1_000 + random_number() % 1_000;
        let facts = Facts {
            id,
            experiment: experiment.unwrap_or(id),
            repeats: order.repeats,
            number,
            name: order.name.clone(),
            steps: order.steps.clone(),
            software: software(&files::build(), &user_agent()),
            from_ms: span_ms.start,
            to_ms: span_ms.end,
            cast: ended.cast.clone(),
            checked: ended.checked,
        };
        // A hidden tab draws no frames, which would do this.
        self.live.record();
        let rows = self.results.rows_until(span_ms.end);
        let run = KeptRun::new(
            facts,
            &ended.progress,
            &self.live.history.read_value(),
            &rows,
        );
        let stored = run.map_or(Ok(()), |run| self.store(run));
        // The totals of a part of a run would look better than they are.
        let baseline = self
            .runs
            .read_untracked()
            .baseline(id)
            .filter(|_| ended.progress == Progress::Finished);
        self.change(|visit| visit.on_kept(id, queue, baseline));
        stored
    }

    /// The run is listed even if the browser refuses it.
    fn store(self, run: KeptRun) -> Result<(), ApiError> {
        let stored = kept::store(run.facts().id, &run.encode());
        self.runs.update(|runs| runs.put(run));
        stored
    }

    /// Lets the card show another experiment, whose first plan has these `steps`.
    pub fn open(self, experiment: RunId, steps: String) {
        let listed = self.runs.read_untracked().listed_ids(Some(experiment));
        self.change(|visit| visit.open(experiment, steps, &listed));
        self.progress.set(Progress::Waiting);
        self.running.set(None);
        self.navigation.open_timeline();
    }

    pub fn rename(self, id: RunId, name: &str) {
        let renamed = self
            .runs
            .read_untracked()
            .get(id)
            .map(|run| run.renamed(name));
        if let Some(Err(error)) = renamed.map(|run| self.store(run)) {
            self.action.fail(error);
        }
    }

    /// Deletes runs, with their repetitions.
    pub fn delete(self, ids: &[RunId]) {
        self.runs.update(|runs| {
            ids.iter()
                .flat_map(|id| runs.remove(*id))
                .for_each(kept::delete)
        });
        self.change(|visit| visit.ticked.retain(|id| !ids.contains(id)));
        self.action.clear();
    }

    /// The letters that the card's plan has for a node of this cluster, such as "X". May be empty.
    pub fn letters(self, id: u64) -> String {
        let running = self.running.read();
        let shown = running
            .as_ref()
            .filter(|(plan, _)| plan.steps == self.plan.read().steps);
        let all = shown
            .map(|(plan, cast)| Names::new(plan).letters(cast))
            .unwrap_or_default();
        let own = all.into_iter().filter(|(node, _)| *node == id);
        Vec::from_iter(own.map(|(_, letter)| letter)).join(" ")
    }
}
