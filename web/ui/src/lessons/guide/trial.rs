//! One run of an experiment: what keeps it from starting, its progress, and how a person can control it.

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;

use super::obstacle::{self, Obstacle};
use super::prediction::Guess;
use crate::lessons::course::finished;
use crate::state::shown::player::Player;
use crate::widgets::action::ActionStatus;
use crate::widgets::signal::set_if_changed;
use browser::clock;
use model::protocol::storage_keys::local;
use model::{ApiError, Code};
use tab::experiments::{self, Experiment, Finding, News, Taker};
use view_model::guide::{Done, Now, Progress, verdict};
use view_model::navigation::page::Subject;

/// How often to look whether the experiment can start.
const LOOK_EVERY_MS: u32 = 500;
/// How long an obstacle may take to go away by itself before the guide mentions it.
const PATIENCE_MS: u32 = 700;
/// The same after the user has pressed Start.
const START_PATIENCE_MS: u32 = 2_000;

/// What the run is waiting for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// It hasn't begun.
    Idle,
    /// A person has to take the step, or restore what it needs.
    Asks,
    /// The page has said what it will do, and waits until it may.
    Announces,
    /// The page works or watches.
    Works,
    /// A step is done, and a person reads what happened.
    Explains,
    Over,
}

#[derive(Clone, Copy)]
pub struct Trial {
    player: Player,
    /// When the last run began in this tab, in milliseconds since the Unix epoch.
    began_ms: StoredValue<f64>,
    /// A jump of a simulation replaces the recording. The times of the steps before this one may now be those of other events.
    first_step_after_jump: RwSignal<usize>,
    pub experiment: StoredValue<Experiment>,
    pub progress: RwSignal<Progress>,
    /// The results, once it is over.
    pub findings: RwSignal<Option<Vec<Finding>>>,
    /// What keeps it from starting, if anything. Only kept up to date while it hasn't begun.
    pub obstacle: RwSignal<Option<Obstacle>>,
    /// Whether it was told to begin, and this looks for obstacles first.
    pub is_checking: RwSignal<bool>,
    is_busy: RwSignal<bool>,
    /// Whether another tab has taken the last run over.
    has_moved: RwSignal<bool>,
    pub has_ended_elsewhere: RwSignal<bool>,
    /// Whether a person takes the steps.
    pub by_hand: RwSignal<bool>,
    pub phase: Memo<Phase>,
    /// The completed step that a person looks at again.
    pub again: RwSignal<Option<usize>>,
    pub guess: Guess,
    pub action: ActionStatus,
}

impl Trial {
    /// The run ends with the view that created it, when another experiment is opened.
    pub fn new(player: Player, experiment: Experiment) -> Self {
        let obstacle = RwSignal::new(experiment.elsewhere.then(Obstacle::default));
        let experiment = StoredValue::new(experiment);
        let progress = RwSignal::new(Progress::default());
        let findings = RwSignal::new(None);
        let (is_busy, by_hand) = (RwSignal::new(false), RwSignal::new(false));
        let taker = move |n: usize| {
            let taker = experiment.with_value(|it| it.steps.get(n).map(|step| step.taker));
            taker.unwrap_or(Taker::Nobody)
        };
        let phase = Memo::new(move |_| {
            let by_hand = by_hand.get();
            progress.with(|p| match (is_busy.get(), &p.now) {
                (false, _) if findings.with(Option::is_some) => Phase::Over,
                (false, _) => Phase::Idle,
                (true, None) if by_hand && !p.done.is_empty() => Phase::Explains,
                (true, Some(now)) if by_hand && now.is_detour => Phase::Asks,
                (true, Some(now)) if now.is_preparing => Phase::Works,
                (true, Some(now)) if by_hand => match taker(now.step) {
                    Taker::Person => Phase::Asks,
                    Taker::Page if now.missing.is_empty() => Phase::Announces,
                    Taker::Page | Taker::Nobody => Phase::Works,
                },
                (true, _) => Phase::Works,
            })
        });
        let first_step_after_jump = RwSignal::new(0);
        Effect::watch(
            move || player.shown.track_jumps(),
            move |(), _, _| first_step_after_jump.set(progress.read_untracked().step() + 1),
            false,
        );
        on_cleanup(move || {
            if is_busy.try_get_untracked() == Some(true)
                && let Err(error) = experiments::stop()
            {
                web_sys::console::warn_1(&error.message.into());
            }
        });
        Self {
            player,
            began_ms: StoredValue::default(),
            first_step_after_jump,
            experiment,
            progress,
            findings,
            obstacle,
            is_checking: RwSignal::new(false),
            is_busy,
            has_moved: RwSignal::new(false),
            has_ended_elsewhere: RwSignal::new(false),
            by_hand,
            phase,
            again: RwSignal::new(None),
            guess: Guess::default(),
            action: ActionStatus::keeping(),
        }
    }

    /// Keeps `obstacle`, and what is said about another tab, up to date until the guide is closed.
    pub fn watch_for_obstacles(self) {
        let id = self.experiment.with_value(|it| it.id.clone());
        spawn_local(async move {
            while let Some(phase) = self.phase.try_get_untracked() {
                let has_ended = self.has_moved.get_untracked() && experiments::ongoing().is_none();
                if has_ended && !self.has_ended_elsewhere.get_untracked() {
                    self.action.say("Ended in another tab.".to_owned());
                }
                set_if_changed(self.has_ended_elsewhere, has_ended);
                if phase == Phase::Idle {
                    let found = obstacle::find(self.player.shown, &id, PATIENCE_MS).await;
                    self.show_obstacle(found);
                }
                TimeoutFuture::new(LOOK_EVERY_MS).await;
            }
        });
    }

    fn show_obstacle(self, found: Option<Obstacle>) {
        // It may have begun by now, or the guide may be closed.
        if self.phase.try_get_untracked() != Some(Phase::Idle) {
            return;
        }
        let before = self.obstacle.get_untracked();
        if before == found {
            return;
        }
        if found.is_none() && !self.has_moved.get_untracked() {
            // It was about what is now over.
            self.action.clear();
        }
        self.obstacle.set(found);
    }

    /// Begins, unless something is in the way. Then `obstacle` says what.
    pub fn begin(self, by_hand: bool) {
        let is_under_way = self.is_busy.get_untracked() || self.is_checking.get_untracked();
        if is_under_way || !self.action.may_act() {
            return;
        }
        self.is_checking.set(true);
        self.has_moved.set(false);
        self.action.clear();
        let id = self.experiment.with_value(|it| it.id.clone());
        spawn_local(async move {
            let found = obstacle::find(self.player.shown, &id, START_PATIENCE_MS).await;
            // The guide may be closed by now.
            if self.is_busy.is_disposed() {
                return;
            }
            let may_begin = found.is_none();
            self.progress.set(Progress::default());
            self.findings.set(None);
            self.guess.write().clear();
            self.again.set(None);
            self.obstacle.set(found);
            self.by_hand.set(by_hand);
            self.is_busy.set(may_begin);
            self.is_checking.set(false);
            if !may_begin {
                return;
            }
            self.began_ms.set_value(self.now_ms());
            self.first_step_after_jump.set(0);
            let tell = move |step, news| {
                // The guide may be closed by now.
                self.progress.try_update(|progress| match news {
                    News::Now {
                        missing,
                        at,
                        notice,
                        is_detour,
                        is_preparing,
                    } => {
                        if step < progress.done.len() {
                            self.again.set(None);
                        }
                        progress.wait(Now {
                            step,
                            missing,
                            at,
                            notice,
                            is_detour,
                            is_preparing,
                        });
                    }
                    News::Done {
                        seen,
                        why,
                        entry,
                        at_ms,
                    } => {
                        let at_ms = at_ms.unwrap_or_else(|| self.now_ms());
                        progress.complete(
                            step,
                            Done {
                                seen,
                                why,
                                entry,
                                at_ms,
                            },
                        );
                    }
                });
            };
            let outcome = experiments::run(&id, !by_hand, tell).await;
            if !self.is_busy.is_disposed() {
                self.end(outcome);
            }
        });
    }

    fn end(self, outcome: Result<Vec<Finding>, ApiError>) {
        let is_stopped = matches!(&outcome, Err(error) if error.code == Code::Stopped);
        let findings = match outcome {
            Ok(findings) => {
                finished::mark(&local::finished_experiment(
                    &self.experiment.read_value().id,
                ));
                self.action
                    .say(verdict(findings.iter().map(|it| it.holds)).to_owned());
                Some(findings)
            }
            Err(error) if is_stopped => {
                self.action.say(error.message);
                None
            }
            Err(error) => {
                self.action.fail(error);
                None
            }
        };
        self.progress.write().now = None;
        self.has_moved
            .set(is_stopped && experiments::ongoing().is_some());
        self.findings.set(findings);
        self.again.set(None);
        self.is_busy.set(false);
    }

    /// A time after all recorded events. They can be ahead of this tab's clock, which stands still in a stopped simulation.
    fn now_ms(self) -> f64 {
        let last_ms = self.player.live_history(|history| history.points.last_ms());
        clock::cluster_ms().max(last_ms)
    }

    /// The write or the election of a completed step, while the recording has it.
    pub fn replay_of(self, step: usize) -> Option<Subject> {
        if step < self.first_step_after_jump.get() {
            return None;
        }
        self.player.shown.track_points();
        let (progress, began_ms) = (self.progress.read(), self.began_ms.get_value());
        self.player
            .live_history(|history| progress.replay_of(step, began_ms, history))
    }

    /// The step that is shown.
    pub fn shown(self) -> usize {
        let current = self.progress.with(Progress::step);
        self.again.get().unwrap_or(current)
    }

    /// Shows the step before the one that is shown.
    pub fn back(self) {
        if let Some(before) = untrack(|| self.shown()).checked_sub(1) {
            self.again.set(Some(before));
        }
    }

    /// Shows the step after an earlier one. Returns `false` if the current one is shown.
    pub fn forth(self) -> bool {
        let Some(shown) = self.again.get_untracked() else {
            return false;
        };
        let current = self.progress.with_untracked(Progress::step);
        self.again.set(Some(shown + 1).filter(|it| *it < current));
        true
    }

    /// Makes the page take the step that waits for a person.
    pub fn help(self) {
        self.action.clear();
        self.tell(experiments::help());
    }

    /// Goes on to the next step, or lets the page do what it has announced.
    pub fn next(self) {
        self.tell(experiments::next());
    }

    pub fn stop(self) {
        // While the cluster is restored, nothing keeps the step's words up to date.
        if let Some(now) = &mut self.progress.write().now {
            *now = Now {
                step: now.step,
                missing: "Leaving…".to_owned(),
                ..Now::default()
            };
        }
        self.tell(experiments::stop());
    }

    fn tell(self, done: Result<(), ApiError>) {
        if let Err(error) = done {
            self.action.fail(error);
        }
    }
}
