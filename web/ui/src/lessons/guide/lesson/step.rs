//! One step of an experiment: its question, what to do, what happened, and why.

use leptos::prelude::*;

use crate::lessons::guide::GuideState;
use crate::lessons::guide::prediction::{Answers, verdict};
use crate::lessons::guide::terms::Terms;
use crate::lessons::guide::trial::{Phase, Trial};
use crate::state::live::VirtualTime;
use crate::state::replay::Replay;
use crate::widgets::linked_text::linked;
use crate::widgets::signal::set_if_changed;
use crate::widgets::visible_text::sentence;
use model::label;
use tab::experiments::{Step, Taker};
use view_model::navigation::replays::ReplayInput;
use view_model::prediction::is_yes_or_no;
use view_model::text::glossary::{meaning, split};

/// The current step, or the one that was just completed.
#[component]
pub fn Now(
    guide: GuideState,
    is_stopped: Memo<bool>,
    trial: Trial,
    virtual_time: VirtualTime,
) -> impl IntoView {
    let at = Memo::new(move |_| trial.shown());
    let step = Memo::new(move |_| {
        let step = trial
            .experiment
            .with_value(|it| it.steps.get(at.get()).cloned());
        step.map(StepTexts::new).unwrap_or_default()
    });
    let is_done = move || trial.phase.get() == Phase::Explains || trial.again.get().is_some();
    let now = move || trial.progress.get().now.unwrap_or_default();
    let missing = move || {
        if is_stopped.get() && !now().is_detour {
            concat!("Time has stopped. Step, or press ", label!(play), ".").into_any()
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
        (is_done() && !others.is_empty())
            .then(|| terms.mark(&format!("See also: {}", others.join(", ")), &others))
    };
    let replay = Replay::get();
    let subject = Memo::new(move |_| is_done().then(|| trial.replay_of(at.get())).flatten());
    let replay_button = move || {
        let subject = subject.get()?;
        Some(view! {
            <button
                class=move || if step.read().is_about_replay { "watch" } else { "link" }
                type="button"
                data-testid="step-replay"
                on:click=move |_| replay.send(ReplayInput::OpenSubject(subject))
            >
                {format!("{} in slow motion", subject.topic().verb())}
            </button>
        })
    };
    view! {
        <div
            class="current-step"
            data-testid="guide-now"
            role="status"
            class:detour=move || !is_done() && now().is_detour
            data-step=at
            data-at=move || now().at
            data-done=is_done
        >
            <h3>{move || step.get().title}</h3>
            <p class="obstacle" data-testid="guide-notice" hidden=move || is_done() || now().notice.is_empty()>
                {move || now().notice}
            </p>
            // The answer stands below it.
            <p class="predict" class:answered=is_done hidden=move || step.with(|it| it.predict.is_empty())>
                <span id="prediction">{move || step.get().predict}</span>
                {move || takes_answer.get().then(|| view! { <Answers guess=trial.guess step=at.get() /> })}
            </p>
            <p class="do" hidden=is_done>
                {move || (!now().is_preparing).then(|| step.get().words)}
            </p>
            <p class="missing" hidden=is_done>
                {missing}
            </p>
            <p class="seen" data-testid="guide-seen" hidden=move || !is_done()>
                {move || verdict(trial.guess, at.get(), &told.read().seen)}
                {earlier}
                {move || told.with(|it| sentence(&it.seen))}
            </p>
            <p class="why" hidden=move || !is_done() || told.with(|it| it.why.is_empty())>
                <b>"Why? "</b>
                {why}
            </p>
        </div>
        {replay_button}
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
    is_about_replay: bool,
    terms: Vec<&'static str>,
}

impl StepTexts {
    fn new(step: Step) -> Self {
        Self {
            has_button: !step.button.is_empty(),
            is_about_replay: step.replay,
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
