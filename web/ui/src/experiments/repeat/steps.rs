//! The lines of the card's plan: its start, its steps and its end. Each opens its form.

use leptos::prelude::*;

use super::form::Form;
use crate::state::repeating::Repeating;
use crate::widgets::focus::{bring_into_view, focus_first};
use crate::widgets::highlight;
use crate::widgets::input::on_escape;
use model::experiments::repeat::Progress;
use model::experiments::repeat::link::Link;
use view_model::repeat::check::{self, Problem};
use view_model::repeat::edit::Edit;
use view_model::repeat::fields::Part;
use view_model::repeat::runs::pair_names;
use view_model::repeat::words::{self, Line};

/// `open` is the part whose form is open.
#[component]
pub fn Steps(
    repeating: Repeating,
    is_running: Memo<bool>,
    open: RwSignal<Option<Part>>,
) -> impl IntoView {
    let plan = repeating.plan;
    let lines = Memo::new(move |_| words::steps(&plan.read()));
    let problems = Memo::new(move |_| check::problems(&plan.read()));
    let parts = move || {
        let steps = (0..lines.read().len()).map(Part::Step);
        Vec::from_iter([Part::Start].into_iter().chain(steps).chain([Part::End]))
    };
    // A step's form moves when its time changes, and may open below the edge.
    Effect::new(move |_| {
        if open.get().is_some() {
            request_animation_frame(|| {
                let has_focus = !highlight::all(".repeat .form :focus").is_empty();
                highlight::all(".repeat li:has(.form)")
                    .iter()
                    .for_each(bring_into_view);
                _ = has_focus || focus_first(".repeat .line[aria-expanded=true]");
            });
        }
    });
    let add = move |_| match repeating.edit(&Edit::Add) {
        Ok(part) => open.set(part),
        Err(error) => repeating.action.fail(error),
    };
    view! {
        <Sides repeating open />
        <ol>
            <For each=parts key=|part| *part let:part>
                <PlanLine repeating part lines problems is_running open />
            </For>
        </ol>
        <button class="link" type="button" data-testid="step-add" hidden=is_running on:click=add>
            "Add a step"
        </button>
        <p class="hint" hidden=is_running>
            {move || words::introduction(&plan.read(), repeating.visit.read().experiment.is_none())}
        </p>
    }
}

/// Chooses which plan of a pair the card shows.
#[component]
fn Sides(repeating: Repeating, open: RwSignal<Option<Part>>) -> impl IntoView {
    let names = Memo::new(move |_| match &*repeating.link.read() {
        Link::Pair(pair) => Some(pair_names(pair)),
        Link::One(_) => None,
    });
    let side = move |(side, ordinal): (usize, &'static str)| {
        let choose = move |_| {
            open.set(None);
            repeating.side.set(side);
        };
        view! {
            <label>
                <input
                    type="radio"
                    name="side"
                    data-testid=format!("repeat-side-{side}")
                    prop:checked=move || repeating.side.get() == side
                    on:change=choose
                />
                <span>{ordinal} <bdi>{move || names.get().map(|names| names[side].clone())}</bdi></span>
            </label>
        }
    };
    view! {
        <fieldset class="sides" hidden=move || names.read().is_none()>
            <legend>"This link compares two runs. Show the steps of:"</legend>
            {[(0, "First run: "), (1, "Second run: ")].map(side)}
        </fieldset>
    }
}

#[component]
fn PlanLine(
    repeating: Repeating,
    part: Part,
    lines: Memo<Vec<Line>>,
    problems: Memo<Vec<Option<Problem>>>,
    is_running: Memo<bool>,
    open: RwSignal<Option<Part>>,
) -> impl IntoView {
    let (hook, position) = match part {
        Part::Start => ("start".to_owned(), None),
        Part::Step(position) => ((position + 1).to_string(), Some(position)),
        Part::End => ("end".to_owned(), None),
    };
    let line = Memo::new(move |_| match part {
        Part::Start => words::start_line(&repeating.plan.read()),
        Part::Step(position) => lines.read().get(position).cloned().unwrap_or_default(),
        Part::End => words::end_line(&repeating.plan.read()),
    });
    let problem = Memo::new(move |_| problems.read().get(position?)?.clone());
    let is_open = Memo::new(move |_| open.get() == Some(part) && !is_running.get());
    let is_current =
        move || (*repeating.progress.read() == Progress::Running(position? + 1)).then_some("step");
    let close = move || {
        focus_first(".repeat .line[aria-expanded=true]");
        open.set(None);
    };
    let delete = position.map(|position| {
        let delete = move |_| {
            open.set(None);
            if let Err(error) = repeating.edit(&Edit::Delete(position)) {
                repeating.action.fail(error);
            } else if position == lines.read_untracked().len() {
                focus_first(".repeat .plan > .link");
            }
        };
        view! {
            <button
                class="quiet delete"
                type="button"
                data-testid=format!("step-delete-{}", position + 1)
                aria-label=format!("Delete step {}", position + 1)
                title="Delete this step"
                disabled=is_running
                on:click=delete
            >
                "×"
            </button>
        }
    });
    view! {
        <li aria-current=is_current>
            <button
                class="bare line"
                type="button"
                data-testid=format!("step-{hook}")
                data-live-label
                title="Change it"
                disabled=is_running
                aria-expanded=move || is_open.get().to_string()
                on:click=move |_| open.set((!is_open.get_untracked()).then_some(part))
            >
                <span class="number">{position.map(|position| format!("{}. ", position + 1))}</span>
                <span class="when">{move || line.read().time.clone()} " "</span>
                <span>{move || line.read().text.clone()}</span>
            </button>
            {delete}
            <p class="step-problem" data-testid=format!("step-problem-{hook}") role="status">
                {move || problem.read().as_ref().map(Problem::text)}
            </p>
            <Show when=move || is_open.get()>
                <div class="form" on:keydown=on_escape(close)>
                    <Form repeating part open />
                    <button type="button" data-testid="plan-done" on:click=move |_| close()>
                        "Done"
                    </button>
                </div>
            </Show>
        </li>
    }
}
