//! An open experiment. It shows one step at a time: a question, what to do, what happened, and why.
//! The buttons are always in the same place.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::{HtmlElement, MouseEvent};
use wasm_bindgen::JsCast;

use super::GuideState;
use super::leave::{follow_lesson, open_lesson};
use super::obstacle::{Help, Obstacle};
use super::prediction::{Answers, verdict};
use super::terms::Terms;
use super::trial::{Phase, Trial};
use crate::controls::Controls;
use crate::course::{Place, learn_link};
use crate::live::{Client, VirtualTime};
use crate::parts::action::ActionMessage;
use crate::parts::copy_link::CopyLink;
use crate::parts::linked_text::linked;
use crate::parts::visible_text::sentence;
use crate::shown::Shown;
use crate::shown::player::Player;
use crate::signal::set_if_changed;
use client::experiments::{Experiment, Finding, Step, Taker};
use view_model::guide::Progress;
use view_model::prediction::is_yes_or_no;
use view_model::text::glossary::{meaning, split};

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
    let trial = Trial::new(player.shown, it.clone());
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
    let course = Place::of(move || format!("experiment={}", trial.experiment.read_value().id));
    let skip = move || {
        let place = course
            .get()
            .filter(|_| it.is_lesson && phase.get() == Phase::Idle)?;
        Some(view! {
            <p class="hint">
                {format!("{} · {} of {} · ", place.topic, place.number, place.count)}
                <a href=place.next_link() data-testid="skip-lesson" on:click=move |event| follow_lesson(&event, client, player.shown)>"Skip this lesson"</a>
            </p>
        })
    };
    let ahead = move || {
        let place = course.get().filter(|_| it.is_lesson)?;
        let words = place.next_topic.map_or(
            "That was the last lesson of the course.".to_owned(),
            |topic| {
                if topic == place.topic {
                    format!(
                        "Next: lesson {} of {} in “{topic}”",
                        place.number + 1,
                        place.count
                    )
                } else {
                    format!("Next in the course: {topic}")
                }
            },
        );
        Some(view! { <p class="hint">{words}</p> })
    };
    let at = move || trial.progress.with(Progress::step);
    // A run that comes from another tab doesn't begin with the first step.
    let has_step = Memo::new(move |_| trial.progress.with(|it| *it != Progress::default()));
    let place = move || match phase.get() {
        Phase::Over => "Finished".to_owned(),
        it if it == Phase::Idle || !has_step.get() => format!("{count} steps"),
        _ => format!("Step {} of {count}", trial.shown() + 1),
    };
    let is_unrecorded = RwSignal::new(false);
    // Looking at an earlier step, people see the cluster as it was then.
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
    Effect::new(move |_| {
        let asks = matches!(phase.get(), Phase::Asks | Phase::Announces);
        guide.asks.set(asks);
        guide.explains.set(phase.get() == Phase::Explains);
        guide.skips_replays.set(it.stoppable || it.is_lesson);
        guide.step.set(at());
        guide.by_itself.set(runs.get() && !trial.by_hand.get());
        set_if_changed(guide.runs, runs.get());
        let labels = runs
            .get()
            .then(|| trial.experiment.read_value().labels.clone());
        set_if_changed(guide.labels, labels.unwrap_or_default());
    });
    Effect::new(move |_| {
        let now = trial.progress.get().now;
        set_if_changed(guide.pointed, now.map(|now| now.at).unwrap_or_default());
    });
    on_cleanup(move || {
        guide.asks.set(false);
        guide.explains.set(false);
        guide.skips_replays.set(false);
        guide.pointed.set(String::new());
        guide.entry.set(None);
        guide.labels.set(Vec::new());
        guide.runs.set(false);
        guide.by_itself.set(false);
    });
    // What a step has shown is told only after its replay.
    let is_held = Memo::new(move |_| phase.get() == Phase::Explains && guide.replays_due.get() > 0);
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
        let rules = if player.shown.is_paper.get() {
            "&rules=paper"
        } else {
            ""
        };
        let start = if it.stoppable { "#start" } else { "" };
        format!("{}{rules}{start}", trial.experiment.read_value().link)
    };
    let about = it.about.clone();
    let steps = it.steps.iter().cloned().enumerate();
    let steps = steps.map(|(n, step)| view! { <StepLine n step trial /> });
    view! {
        <div class="lesson" class:runs=runs class:in-course=it.is_lesson>
            <div class="head">
                <h2 id="guide-title">{it.title.clone()}</h2>
                <span class="label">{place}</span>
                <button class="quiet" type="button" data-testid=move || if runs.get() { "stop-it" } else { "guide-back" } on:click=leave>
                    "Leave"
                </button>
            </div>
            <div class="page" role="region" tabindex="0" aria-labelledby="guide-title" data-testid="lesson"
                data-experiment=it.id.clone() data-phase=move || format!("{:?}", phase.get()) data-ended-elsewhere=trial.has_ended_elsewhere>
                {move || match phase.get() {
                    Phase::Idle => view! { <p>{about.clone()}</p> <ObstacleMessage trial /> }.into_any(),
                    Phase::Over => view! { {ahead} <Findings trial /> }.into_any(),
                    _ if !has_step.get() => ().into_any(),
                    _ => view! { <Now guide is_stopped trial is_held virtual_time /> }.into_any(),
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
                    <CopyLink client experiment=guide.experiment action=trial.action hook="share-experiment" explains=true />
                </p>
            </div>
            <Buttons guide client shown=player.shown controls trial course next own_cluster is_held is_stalled />
        </div>
    }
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
        <p class=class role="status" data-testid="obstacle" hidden=move || words().is_empty()>{words}</p>
    }
}

/// The current step, or the one that was just completed.
#[component]
fn Now(
    guide: GuideState,
    is_stopped: Memo<bool>,
    trial: Trial,
    is_held: Memo<bool>,
    virtual_time: VirtualTime,
) -> impl IntoView {
    let at = Memo::new(move |_| trial.shown());
    let step = Memo::new(move |_| {
        let step = trial
            .experiment
            .with_value(|it| it.steps.get(at.get()).cloned());
        step.map(StepTexts::new).unwrap_or_default()
    });
    let is_done = move || {
        trial.phase.get() == Phase::Explains && !is_held.get() || trial.again.get().is_some()
    };
    let now = move || trial.progress.get().now.unwrap_or_default();
    let missing = move || {
        if is_stopped.get() && !now().is_detour {
            "Time has stopped. Step, or press Play.".into_any()
        } else if step.read().has_button {
            // The browser may block the tab that it opens.
            linked(&now().missing)
        } else {
            sentence(&now().missing)
        }
    };
    let told = Memo::new(move |_| {
        trial
            .progress
            .read()
            .done
            .get(at.get())
            .cloned()
            .unwrap_or_default()
    });
    // A script's words describe the picture, and people may move the cluster on.
    let place =
        Memo::new(move |_| virtual_time.with(|moment| (moment.run, moment.events, moment.acts)));
    let told_at = Memo::new(move |_| told.with(|_| place.get_untracked()));
    let earlier = move || {
        let has_moved = trial.experiment.read_value().scripted && place.get() != told_at.get();
        (has_moved && trial.again.get().is_none()).then_some("Earlier: ")
    };
    let terms = Terms::new();
    let takes_answer =
        Memo::new(move |_| trial.by_hand.get() && !is_done() && is_yes_or_no(&step.read().predict));
    Effect::new(move |_| {
        let entry = if is_done() {
            told.read().entry
        } else {
            now().entry()
        };
        set_if_changed(guide.entry, entry);
    });
    Effect::new(move |_| {
        at.track();
        trial.phase.track();
        terms.close();
    });
    let why = move || terms.mark(&told.read().why, &step.read().terms);
    // The step's other terms can be looked up, too.
    let others = move || {
        let (why, all) = (told.read().why.clone(), step.read().terms.clone());
        let used = split(&why, &all);
        let others: Vec<&str> = all
            .iter()
            .copied()
            .filter(|term| used.iter().all(|(_, it)| *it != Some(*term)))
            .collect();
        (is_done() && !others.is_empty()).then(|| {
            terms.mark(
                &format!("See also: {}", others.join(", ").to_ascii_lowercase()),
                &others,
            )
        })
    };
    view! {
        <div data-testid="guide-now" role="status" class:detour=move || !is_done() && now().is_detour
            data-step=at data-at=move || now().at data-done=is_done>
            <h3>{move || step.get().title}</h3>
            <p class="obstacle" data-testid="guide-notice" hidden=move || is_done() || now().notice.is_empty()>{move || now().notice}</p>
            // The answer stands below it.
            <p class="predict" class:answered=is_done hidden=move || step.with(|it| it.predict.is_empty())>
                <span id="prediction">{move || step.get().predict}</span>
                {move || takes_answer.get().then(|| view! { <Answers guess=trial.guess step=at.get() /> })}
            </p>
            <p class="do" hidden=is_done>{move || step.get().words}</p>
            <p class="missing" hidden=is_done>{missing}</p>
            <p class="seen" data-testid="guide-seen" hidden=move || !is_done()>{move || verdict(trial.guess, at.get(), &told.read().seen)}{earlier}{move || told.with(|it| sentence(&it.seen))}</p>
            <p class="why" hidden=move || !is_done() || told.with(|it| it.why.is_empty())><b>"Why? "</b>{why}</p>
        </div>
        <p class="terms">{others}</p>
        {terms.definition()}
    }
}

/// The texts of a step.
#[derive(Clone, Debug, Default, PartialEq)]
struct StepTexts {
    title: String,
    predict: String,
    words: String,
    has_button: bool,
    terms: Vec<&'static str>,
}

impl StepTexts {
    fn new(step: Step) -> Self {
        Self {
            has_button: !step.button.is_empty(),
            title: step.title,
            predict: step.predict,
            words: if step.taker == Taker::Nobody {
                "Watch the cluster.".to_owned()
            } else {
                step.words
            },
            terms: step
                .terms
                .iter()
                .filter_map(|it| Some(meaning(it)?.0))
                .collect(),
        }
    }
}

/// The buttons that lead through an experiment.
#[component]
fn Buttons(
    guide: GuideState,
    client: Client,
    shown: Shown,
    controls: Controls,
    trial: Trial,
    course: Memo<Option<Place>>,
    next: Option<Experiment>,
    own_cluster: NodeRef<html::A>,
    is_held: Memo<bool>,
    is_stalled: Memo<bool>,
) -> impl IntoView {
    let (phase, obstacle) = (trial.phase, trial.obstacle);
    let next = StoredValue::new(next);
    // A room stays with its experiments.
    let place = move || {
        course
            .get()
            .filter(|_| shown.capabilities.disks || shown.capabilities.time)
    };
    // The label of the button that takes the step that waits for a person, if it has one.
    let own_button = Memo::new(move |_| {
        let label = trial
            .experiment
            .read_value()
            .steps
            .get(trial.shown())?
            .button
            .clone();
        let is_detour = trial.progress.read().now.as_ref()?.is_detour;
        (phase.get() == Phase::Asks && !is_detour && !label.is_empty()).then_some(label)
    });
    // The form may be far from the words that ask for a put, so the main button presses its *Put*.
    let puts = Memo::new(move |_| {
        phase.get() == Phase::Asks
            && own_button.read().is_none()
            && trial
                .progress
                .read()
                .now
                .as_ref()
                .is_some_and(|now| now.at == "put" && !now.is_detour)
    });
    // Browsers open only one tab for each press.
    let opens_tabs = trial.experiment.read_value().portable;
    let is_stoppable = trial.experiment.read_value().stoppable;
    let runs = move || !matches!(phase.get(), Phase::Idle | Phase::Over);
    let may_not = move || trial.action.is_refused() || trial.is_checking.get();
    let is_free = move || obstacle.with(Option::is_none);
    // Always the same element, so that it keeps the focus and its place.
    let hook = move || match phase.get() {
        Phase::Idle if is_free() => "let-me",
        Phase::Idle => "remove-obstacle",
        Phase::Over => "next-experiment",
        _ => "next-it",
    };
    let label = move || {
        if trial.again.get().is_some() {
            return "Next".to_owned();
        }
        let words = match phase.get() {
            Phase::Asks if puts.get() => "Write",
            Phase::Asks => return own_button.get().unwrap_or_else(|| "Next".to_owned()),
            Phase::Idle => match obstacle.get() {
                Some(it) => return it.label(),
                None => "Start",
            },
            Phase::Announces => "Show me",
            Phase::Over if place().is_some() => "Continue",
            Phase::Over if next.with_value(Option::is_some) => "Next experiment",
            Phase::Over => "More to learn",
            _ => "Next",
        };
        words.to_owned()
    };
    let is_off = move || match phase.get() {
        _ if trial.again.get().is_some() => false,
        Phase::Idle => may_not(),
        Phase::Asks => own_button.with(Option::is_none) && !puts.get(),
        Phase::Works => true,
        _ => is_held.get(),
    };
    let act = move |event: MouseEvent| match phase.get_untracked() {
        _ if trial.forth() => {}
        Phase::Idle => match obstacle.get_untracked() {
            None => trial.begin(true),
            Some(Obstacle {
                link: Some(link), ..
            }) => open_lesson(link, client, shown),
            Some(it) if it.help == Help::Move => {
                if let Some(link) = own_cluster.get_untracked() {
                    link.click();
                }
            }
            Some(it) => it.remove(controls, trial.action),
        },
        Phase::Explains if is_held.get_untracked() => {}
        Phase::Announces | Phase::Explains => trial.next(),
        Phase::Over => match (untrack(place), next.get_value()) {
            (Some(place), _) => open_lesson(place.next_link(), client, shown),
            (_, Some(next)) => guide.open(Some(next.id), false),
            _ => guide.lists.set(true),
        },
        // The step is about one write, even after a double click.
        Phase::Asks if puts.get_untracked() && event.detail() > 1 => {}
        Phase::Asks if puts.get_untracked() => press_put(),
        Phase::Asks if own_button.with_untracked(Option::is_some) => trial.help(),
        Phase::Asks => trial
            .action
            .say("Do the step first, or press Do it for me.".to_owned()),
        Phase::Works => {}
    };
    let other_hook = move || match phase.get() {
        Phase::Idle | Phase::Over => "do-it",
        _ => "help-it",
    };
    let other_label = move || match phase.get() {
        Phase::Idle => "Run it for me",
        Phase::Over => "Run it again",
        _ => "Do it for me",
    };
    let other_is_off = move || match phase.get() {
        Phase::Idle => may_not() || !is_free(),
        Phase::Over => may_not(),
        // The main button writes the key of the form.
        Phase::Asks if puts.get() && trial.experiment.read_value().is_lesson => true,
        Phase::Asks => trial.again.get().is_some(),
        Phase::Works => !is_stalled.get(),
        Phase::Announces | Phase::Explains => true,
    };
    let other = move |_| match phase.get_untracked() {
        Phase::Idle | Phase::Over => trial.begin(is_stoppable),
        Phase::Asks | Phase::Works if !untrack(other_is_off) => trial.help(),
        Phase::Asks | Phase::Works | Phase::Announces | Phase::Explains => {}
    };
    let must_move = |it: &Option<Obstacle>| it.as_ref().is_some_and(|it| it.help == Help::Move);
    let other_is_hidden = move || match is_stoppable {
        true => phase.get() != Phase::Over,
        false => phase.get() == Phase::Idle && obstacle.with(must_move) || opens_tabs && !runs(),
    };
    view! {
        <div class="acts">
            <button type="button" data-testid="step-before" hidden=is_stoppable
                aria-disabled=move || (!runs() || trial.shown() == 0).then_some("true")
                title="Shows the step before" on:click=move |_| if untrack(runs) { trial.back() }>
                "Back"
            </button>
            <button class="primary main" type="button" data-testid=hook data-puts=puts on:click=act
                aria-disabled=move || is_off().then_some("true")>
                {label}
            </button>
            <button type="button" data-testid=other_hook on:click=other
                hidden=other_is_hidden
                aria-disabled=move || other_is_off().then_some("true")>
                {other_label}
            </button>
        </div>
    }
}

fn press_put() {
    if let Ok(Some(put)) = document().query_selector("[data-testid=put]") {
        put.unchecked_into::<HtmlElement>().click();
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
