//! An open experiment. It shows one [`step`] at a time, with its [`buttons`].

mod buttons;
mod step;

use leptos::prelude::*;

use self::buttons::Buttons;
use self::step::Now;
use crate::cluster::controls::Controls;
use crate::lessons::course::{Place, finished, learn_link};
use crate::lessons::guide::leave::{effect_on_cluster, follow_lesson, open_lesson};
use crate::lessons::guide::trial::{Phase, Trial};
use crate::lessons::guide::{GuideState, tour};
use crate::panels::copy_link::CopyLink;
use crate::state::live::{Client, VirtualTime};
use crate::state::shown::player::Player;
use crate::widgets::action::ActionMessage;
use crate::widgets::signal::set_if_changed;
use crate::widgets::visible_text::sentence;
use leptos::html;
use model::protocol::storage_keys::local;
use tab::experiments::{Experiment, Finding, Step};
use view_model::guide::Progress;
use view_model::navigation::control::Control;
use view_model::navigation::page;

/// Below this speed of simulated time, *Do it for me* speeds it up, as `play` in `lab.js` says.
const SPEED_MIN: f64 = 0.2;

/// With `begins`, the experiment starts at once.
#[component]
pub fn Lesson(
    guide: GuideState,
    client: Client,
    controls: Controls,
    player: Player,
    virtual_time: VirtualTime,
    it: Experiment,
    next: Option<Experiment>,
    begins: bool,
) -> impl IntoView {
    let trial = Trial::new(player, it.clone());
    // An open replay would cover the experiment.
    if untrack(|| player.shown.scene().is_some()) && !begins {
        untrack(|| player.back_to_now());
    }
    if begins {
        trial.begin(true);
    }
    trial.watch_for_obstacles();
    // Opens the experiment in a new cluster.
    let own_cluster = NodeRef::<html::A>::new();
    let phase = trial.phase;
    let count = it.steps.len();
    // On a phone, another experiment takes the place of the tour that the course lists. So the course no longer offers that one.
    let is_substitute = it.id == tour::id(player.shown)
        && player.shown.capabilities.disks
        && it.id != tour::WITH_TABS;
    let name = StoredValue::new(format!(
        "experiment={}",
        if is_substitute {
            tour::WITH_TABS
        } else {
            &it.id
        }
    ));
    if is_substitute {
        finished::mark(&local::passed(&name.read_value()));
        Effect::new(move |_| {
            if phase.get() == Phase::Over {
                finished::mark(&local::finished_experiment(tour::WITH_TABS));
            }
        });
    }
    let course = Place::of(move || name.get_value());
    let skip = move || {
        let place = course
            .get()
            .filter(|_| it.is_lesson && phase.get() == Phase::Idle)?;
        Some(view! {
            <p class="hint">
                {format!("{} · {} of {} · ", place.topic, place.number, place.count)}
                <a
                    href=place.next_link()
                    data-testid="skip-lesson"
                    on:click={
                        let place = place.clone();
                        move |event| {
                            place.pass();
                            follow_lesson(&event, client, player.shown)
                        }
                    }
                >
                    "Skip this lesson"
                </a>
            </p>
        })
    };
    // A room stays with its experiments, so it doesn't continue with the course.
    let can_leave = player.shown.capabilities.disks || player.shown.capabilities.time;
    let course = Memo::new(move |_| course.get().filter(|_| can_leave));
    let ahead = move || {
        course.read().is_some().then(|| {
            view! {
                <p class="hint ahead" data-testid="next-effect">
                    {effect_on_cluster(client, player.shown)}
                </p>
            }
        })
    };

    // A run that comes from another tab doesn't begin with the first step.
    let has_step = Memo::new(move |_| trial.progress.with(|it| *it != Progress::default()));
    let place = move || match phase.get() {
        Phase::Over => "Finished".to_owned(),
        it if it == Phase::Idle || !has_step.get() => format!("{count} steps"),
        _ => format!("Step {} of {count}", trial.shown() + 1),
    };
    let is_unrecorded = follow_earlier_steps(trial, player);
    // A reminder to take a step ends with that step.
    Effect::new(move |_| {
        if matches!(phase.get(), Phase::Explains | Phase::Works) {
            trial.action.clear();
        }
    });
    let runs = Memo::new(move |_| !matches!(phase.get(), Phase::Idle | Phase::Over));
    let leave = move |_| match runs.get_untracked() {
        true => trial.stop(),
        false if it.is_lesson => open_lesson(learn_link(), client, player.shown),
        false => guide.open(None, false),
    };
    share_progress(guide, trial, runs);
    // To act at an exact moment, the page itself goes from one event to the next.
    let is_stopped = Memo::new(move |_| {
        let works = phase.get() == Phase::Works;
        !it.scripted
            && virtual_time.with(|moment| !moment.plays && (!works || moment.step.is_empty()))
    });
    let is_stalled = Memo::new(move |_| {
        !it.scripted && virtual_time.with(|moment| !moment.plays || moment.speed < SPEED_MIN)
    });
    let link = move || {
        let start = if it.stoppable { "#start" } else { "" };
        format!("{}{start}", trial.experiment.read_value().link)
    };
    let about = it.about.clone();
    let steps = it.steps.iter().cloned().enumerate();
    let steps = steps.map(|(n, step)| view! { <StepLine n step trial /> });
    view! {
        <div class="lesson" class:runs=runs class:in-course=it.is_lesson>
            <div class="head">
                <h2 id="guide-title">{it.title.clone()}</h2>
                <span class="label">{place}</span>
                <button
                    class="quiet"
                    type="button"
                    data-testid=move || if runs.get() { "stop-it" } else { "guide-back" }
                    on:click=leave
                >
                    {move || if runs.get() { "Stop" } else { "Leave" }}
                </button>
            </div>
            <div
                class="page"
                role="region"
                tabindex="0"
                aria-labelledby="guide-title"
                data-testid="lesson"
                data-experiment=it.id.clone()
                data-phase=move || format!("{:?}", phase.get())
                data-ended-elsewhere=trial.has_ended_elsewhere
            >
                {move || match phase.get() {
                    Phase::Idle => {
                        view! {
                            <p>{about.clone()}</p>
                            <ObstacleMessage trial />
                        }
                            .into_any()
                    }
                    Phase::Over => {
                        view! {
                            {ahead}
                            <Findings trial />
                        }
                            .into_any()
                    }
                    _ if !has_step.get() => ().into_any(),
                    _ => view! { <Now guide is_stopped trial virtual_time /> }.into_any(),
                }}
                <p class="obstacle" data-testid="unrecorded" hidden=move || !is_unrecorded.get()>
                    "This tab didn't record that moment. You see the present."
                </p>
                <ActionMessage action=trial.action hook="experiment-told" />
                {skip}
                <ol class="taken">{steps.collect_view()}</ol>
                <p class="links" hidden=move || runs.get() || it.is_lesson>
                    // Opens a new tab, because leaving this one would end the nodes that it hosts.
                    <a href=link target="_blank" rel="noopener" node_ref=own_cluster>
                        "Open in a new cluster"
                    </a>
                    <CopyLink
                        client
                        experiment=guide.experiment
                        action=trial.action
                        hook="share-experiment"
                        explains=true
                    />
                </p>
            </div>
            <Buttons guide client shown=player.shown controls trial course next own_cluster is_stalled />
        </div>
    }
}

/// Shows the cluster as it was at the step that a person looks back at. Returns whether that moment wasn't recorded.
fn follow_earlier_steps(trial: Trial, player: Player) -> RwSignal<bool> {
    let is_unrecorded = RwSignal::new(false);
    Effect::new(move |before: Option<Option<usize>>| {
        let again = trial.again.get();
        let then_ms = again.and_then(|n| {
            let done = trial.progress.with_untracked(|p| p.done.get(n).cloned());
            done.map(|it| it.at_ms)
        });
        let first_ms = untrack(|| player.history(|history| history.first_ms()));
        let then_ms = then_ms.filter(|at_ms| first_ms.is_some_and(|first_ms| first_ms <= *at_ms));
        is_unrecorded.set(again.is_some() && then_ms.is_none());
        match then_ms {
            Some(at_ms) => player.look_at(at_ms),
            None if again.or(before.flatten()).is_some() => player.back_to_now(),
            None => {}
        }
        again
    });
    is_unrecorded
}

/// Tells the rest of the page what the experiment does, while it is open.
fn share_progress(guide: GuideState, trial: Trial, runs: Memo<bool>) {
    let phase = trial.phase;
    let skips_replays = trial.experiment.read_value().stoppable;
    Effect::new(move |_| {
        let progress = trial.progress.read();
        let at = progress.now.as_ref().map_or("", |now| &now.at);
        let lesson = page::Lesson {
            step: progress.step(),
            asks: matches!(phase.get(), Phase::Asks | Phase::Announces),
            skips_replays,
            highlighted: Control::parse_all(at),
        };
        set_if_changed(guide.lesson, lesson);
        guide.step.set(progress.step());
        set_if_changed(guide.runs, runs.get());
        let labels = runs
            .get()
            .then(|| trial.experiment.read_value().labels.clone());
        set_if_changed(guide.labels, labels.unwrap_or_default());
    });
    on_cleanup(move || {
        guide.lesson.set(page::Lesson::default());
        guide.entry.set(None);
        guide.labels.set(Vec::new());
        guide.runs.set(false);
    });
}

/// Says what keeps the experiment from starting. The main button helps.
#[component]
fn ObstacleMessage(trial: Trial) -> impl IntoView {
    let words = move || trial.obstacle.get().unwrap_or_default().words;
    let class = move || {
        trial
            .obstacle
            .get()
            .and_then(|it| it.link)
            .map_or("obstacle", |_| "hint")
    };
    view! {
        <p class=class role="status" data-testid="obstacle" hidden=move || words().is_empty()>
            {words}
        </p>
    }
}

/// A mark in the row of steps.
#[component]
fn StepLine(n: usize, step: Step, trial: Trial) -> impl IntoView {
    let state = move || {
        trial.progress.with(|p| match (p.done.len() > n, &p.now) {
            (_, Some(now)) if now.step == n => ("now", "Now"),
            (true, _) => ("done", "Done"),
            (false, _) => ("", "To do"),
        })
    };
    let title = match step.title.is_empty() {
        true => format!("Step {}", n + 1),
        false => step.title,
    };
    view! {
        <li class=move || state().0 data-testid=format!("step-{n}")>
            <span class="unseen">{move || state().1} " "</span>
            <span class="unseen">{title}</span>
        </li>
    }
}

/// What theory says, and what was seen.
#[component]
fn Findings(trial: Trial) -> impl IntoView {
    let found = trial.findings.get_untracked().unwrap_or_default();
    let rows = found.into_iter().map(|it: Finding| {
        let (class, word) = match it.holds {
            true => ("holds", "✓ holds"),
            false => ("fails", "✗ does not hold"),
        };
        view! {
            <tr class=class>
                <td>{it.theory}</td>
                <td>{sentence(&it.seen)}</td>
                <td class="outcome">{word}</td>
            </tr>
        }
    });
    view! {
        <table class="findings" data-testid="findings">
            <thead class="unseen">
                <tr>
                    <th scope="col">"Expected"</th>
                    <th scope="col">"Seen"</th>
                    <th scope="col">"Result"</th>
                </tr>
            </thead>
            <tbody>{rows.collect_view()}</tbody>
        </table>
    }
}
