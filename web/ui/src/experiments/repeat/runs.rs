//! The kept runs of the card's experiment, and the way to earlier experiments.

use leptos::prelude::*;

use super::RUN_BUTTON;
use crate::cluster::controls::question::Question;
use crate::state::navigation::Navigation;
use crate::state::repeating::Repeating;
use crate::widgets::focus::focus_first;
use crate::widgets::time::day_and_time;
use model::experiments::repeat::link::NAME_MAX;
use model::experiments::repeat::visit::RunId;
use view_model::repeat::comparison::Side;
use view_model::repeat::runs::Earlier;

/// The question that comes before runs are deleted, and their ids.
type Doomed = RwSignal<Option<(String, Vec<RunId>)>>;

#[component]
pub fn RunList(repeating: Repeating) -> impl IntoView {
    let Repeating { runs, visit, .. } = repeating;
    let experiment = Memo::new(move |_| visit.read().experiment);
    let sides = Memo::new(move |_| runs.read().sides(experiment.get()));
    let earlier = Memo::new(move |_| runs.read().earlier(experiment.get()));
    let doomed = Doomed::new(None);
    let answer = Callback::new(move |is_confirmed| {
        if let Some((_, ids)) = doomed.get_untracked().filter(|_| is_confirmed) {
            repeating.delete(&ids);
        }
        doomed.set(None);
        focus_first(RUN_BUTTON);
    });
    let ids = move || Vec::from_iter(sides.read().iter().map(Side::id));
    view! {
        <div class="run-list" data-testid="repeat-runs" hidden=move || sides.read().is_empty() && earlier.read().is_empty()>
            <div class="head" hidden=move || sides.read().is_empty()>
                <h3>"Runs"</h3>
                <small>{move || if sides.read().len() > 1 { "Tick two to compare them." } else { "Change something, and run it again." }}</small>
            </div>
            <For each=ids key=|id| *id let:id>
                <RunLine repeating id sides doomed />
            </For>
            <details hidden=move || earlier.read().is_empty()>
                <summary data-testid="repeat-earlier">{move || format!("Earlier experiments ({})", earlier.read().len())}</summary>
                {move || earlier.get().into_iter().map(|it| earlier_line(repeating, it, doomed)).collect_view()}
            </details>
        </div>
        {move || doomed.get().map(|(text, _)| view! { <Question text verb="Delete" hook="runs" answer /> })}
    }
}

#[component]
fn RunLine(
    repeating: Repeating,
    id: RunId,
    sides: Memo<Vec<Side>>,
    doomed: Doomed,
) -> impl IntoView {
    let navigation = Navigation::get();
    let side = Memo::new(move |last: Option<&Side>| {
        let side = sides.read().iter().find(|side| side.id() == id).cloned();
        side.or(last.cloned())
            .expect("a run is first drawn while it is listed")
    });
    let letter = side.read_untracked().letter.clone();
    let is_open = RwSignal::new(false);
    let tick = move |_| {
        repeating.change(|visit| visit.toggle(id));
        navigation.open_timeline();
    };
    let load = move |_| {
        let steps = side.read_untracked().first().facts().steps.clone();
        repeating.change(|visit| visit.change(steps));
        is_open.set(false);
        focus_first(".repeat .plan:not([hidden]), .repeat .main");
    };
    let ask = move |_| doomed.set(Some((side.read_untracked().deletion(), vec![id])));
    view! {
        <div class="kept-run">
            <label>
                <input
                    type="checkbox"
                    data-testid=format!("run-tick-{letter}")
                    prop:checked=move || repeating.visit.read().ticked.contains(&id)
                    on:change=tick
                />
                <b>{letter.clone()}</b>
                <span>
                    <bdi data-testid=format!("run-name-{letter}")>{move || side.read().name.clone()}</bdi>
                    " "
                    <small data-testid=format!("run-total-{letter}")>{move || side.read().summary()}</small>
                </span>
            </label>
            <button
                class="quiet"
                type="button"
                data-testid=format!("run-more-{letter}")
                aria-label=format!("More about run {letter}")
                title="Rename it, use its steps, or delete it"
                aria-expanded=move || is_open.get().to_string()
                on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)
            >
                "⋯"
            </button>
            <div class="form" hidden=move || !is_open.get()>
                <label>
                    "Name"
                    <input
                        dir="auto"
                        data-testid=format!("run-rename-{letter}")
                        maxlength=NAME_MAX
                        autocomplete="off"
                        placeholder=move || side.read().name.clone()
                        prop:value=move || side.read().first().facts().name.clone()
                        on:change=move |event| repeating.rename(id, &event_target_value(&event))
                    />
                </label>
                <button type="button" data-testid=format!("run-load-{letter}") on:click=load>
                    "Put its steps into the card"
                </button>
                <button type="button" data-testid=format!("run-delete-{letter}") on:click=ask>
                    "Delete…"
                </button>
            </div>
        </div>
    }
}

fn earlier_line(repeating: Repeating, earlier: Earlier, doomed: Doomed) -> impl IntoView {
    let Earlier {
        id,
        began_ms,
        title,
        steps,
    } = earlier;
    let began = day_and_time(began_ms);
    let listed = move || repeating.runs.read_untracked().listed_ids(Some(id));
    let open = move |_| {
        repeating.open(id, steps.clone());
        focus_first(RUN_BUTTON);
    };
    let question = format!("Delete all runs of the experiment of {began}?");
    view! {
        <div class="kept-run">
            <button class="link" type="button" data-testid="earlier-open" on:click=open>
                {title}
                " "
                <small>{began.clone()}</small>
            </button>
            <button
                class="quiet"
                type="button"
                data-testid="earlier-delete"
                aria-label=format!("Delete the experiment of {began}")
                title="Delete its runs"
                on:click=move |_| doomed.set(Some((question.clone(), listed())))
            >
                "×"
            </button>
        </div>
    }
}
