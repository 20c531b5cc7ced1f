//! The buttons that lead through an experiment. They are always in the same place.

use leptos::prelude::*;

use crate::cluster::controls::Controls;
use crate::lessons::course::Place;
use crate::lessons::guide::GuideState;
use crate::lessons::guide::leave::open_lesson;
use crate::lessons::guide::obstacle::{Help, Obstacle};
use crate::lessons::guide::trial::{Phase, Trial};
use crate::state::live::Client;
use crate::state::shown::Shown;
use crate::widgets::control::find;
use leptos::html;
use leptos::web_sys::HtmlElement;
use model::label;
use tab::experiments::Experiment;
use view_model::navigation::control::Control;
use wasm_bindgen::JsCast;

#[component]
pub fn Buttons(
    guide: GuideState,
    client: Client,
    shown: Shown,
    controls: Controls,
    trial: Trial,
    course: Memo<Option<Place>>,
    next: Option<Experiment>,
    own_cluster: NodeRef<html::A>,
    is_stalled: Memo<bool>,
) -> impl IntoView {
    let (phase, obstacle) = (trial.phase, trial.obstacle);
    let next = StoredValue::new(next);
    // It names the next lesson of the course, or else the next experiment of the list.
    let next_label = move || {
        let title = match course.get() {
            Some(place) => place.next.map(|lesson| lesson.title),
            None => next.get_value().map(|experiment| experiment.title),
        };
        title.map_or("Show all lessons".to_owned(), |title| {
            format!("Next: {title}")
        })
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
            && trial.progress.read().now.as_ref().is_some_and(|now| {
                Control::parse_all(&now.at) == [Control::WriteButton] && !now.is_detour
            })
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
            Phase::Over => return next_label(),
            _ => "Next",
        };
        words.to_owned()
    };
    let is_off = move || match phase.get() {
        _ if trial.again.get().is_some() => false,
        Phase::Idle => may_not(),
        Phase::Asks => own_button.with(Option::is_none) && !puts.get(),
        Phase::Works => true,
        Phase::Announces | Phase::Explains | Phase::Over => false,
    };
    let act = move |_| match phase.get_untracked() {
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
        Phase::Announces | Phase::Explains => trial.next(),
        Phase::Over => match (course.get_untracked(), next.get_value()) {
            (Some(place), _) => open_lesson(place.next_link(), client, shown),
            (_, Some(next)) => guide.open(Some(next.id), false),
            _ => guide.lists.set(true),
        },
        Phase::Asks if puts.get_untracked() => press_put(),
        Phase::Asks if own_button.with_untracked(Option::is_some) => trial.help(),
        Phase::Asks => trial
            .action
            .say(concat!("Do the step first, or press ", label!(do_it_for_me), ".").to_owned()),
        Phase::Works => {}
    };
    let other_hook = move || match phase.get() {
        Phase::Idle | Phase::Over => "do-it",
        _ => "help-it",
    };
    let other_label = move || match phase.get() {
        Phase::Idle => "Run it for me",
        Phase::Over => "Run it again",
        _ => label!(do_it_for_me),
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
        <div class="acts" class:names-lesson=move || phase.get() == Phase::Over>
            <button
                type="button"
                data-testid="step-before"
                hidden=is_stoppable
                aria-disabled=move || (!runs() || trial.shown() == 0).then_some("true")
                data-repeats
                title="Shows the step before"
                on:click=move |_| {
                    if untrack(runs) {
                        trial.back()
                    }
                }
            >
                "Back"
            </button>
            <button
                class="primary main"
                type="button"
                data-testid=hook
                data-puts=puts
                data-repeats=move || matches!(phase.get(), Phase::Announces | Phase::Explains)
                on:click=act
                aria-disabled=move || is_off().then_some("true")
            >
                <span>{label}</span>
            </button>
            <button
                type="button"
                data-testid=other_hook
                on:click=other
                hidden=other_is_hidden
                aria-disabled=move || other_is_off().then_some("true")
            >
                {other_label}
            </button>
        </div>
    }
}

fn press_put() {
    if let Some(put) = find(&Control::WriteButton) {
        put.unchecked_into::<HtmlElement>().click();
    }
}
