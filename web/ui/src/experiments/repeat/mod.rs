//! The card *Experiment*, on a page that such a link has opened. It has the [`steps`] with their [`form`], and the kept [`runs`].

mod form;
mod runs;
mod steps;

use leptos::prelude::*;

use self::runs::RunList;
use self::steps::Steps;
use crate::panels::share::{Place, ShareMenu};
use crate::state::live::Client;
use crate::state::repeating::Repeating;
use crate::widgets::action::ActionMessage;
use crate::widgets::focus::focus_first;
use crate::widgets::styled::Styled;
use model::experiments::repeat::Progress;
use model::experiments::repeat::link::Link;
use model::experiments::repeat::visit::{Queue, Visit};
use view_model::repeat::comparison::{Comparison, ROUNDS};
use view_model::repeat::names::Names;
use view_model::repeat::words;

const RUN_AGAIN: &str = "Run both again";
const RUN_BUTTON: &str = ".repeat .main";

/// Shows nothing on other pages.
#[component]
pub fn RepeatCard(client: Client) -> impl IntoView {
    Repeating::get().map(|repeating| {
        view! {
            <Styled file="experiment.css">
                <Card client repeating />
            </Styled>
        }
        .into_any()
    })
}

#[component]
fn Card(client: Client, repeating: Repeating) -> impl IntoView {
    let Repeating {
        visit, progress, ..
    } = repeating;
    let is_running = Memo::new(move |_| progress.read().is_running());
    let shows_steps = RwSignal::new(true);
    // The part of the plan whose form is open.
    let open = RwSignal::new(None);
    let undo = move |_| {
        open.set(None);
        repeating.change(Visit::undo);
        if !visit.read_untracked().can_undo() {
            focus_first(RUN_BUTTON);
        }
    };
    // The press that began this run was on the page before the reload.
    if is_running.get_untracked() {
        request_animation_frame(|| _ = focus_first(RUN_BUTTON));
    }
    let left_behind = client
        .cluster()
        .repeat
        .and_then(|repeat| repeat.left_behind());
    view! {
        <section class="repeat" class:running=is_running data-testid="repeat" aria-labelledby="repeat-title">
            <div class="head">
                <h2 id="repeat-title">
                    <button
                        class="bare disclose"
                        type="button"
                        data-testid="repeat-show-steps"
                        title="Shows the steps, or the form for keys in their place"
                        aria-expanded=move || shows_steps.get().to_string()
                        on:click=move |_| shows_steps.update(|shows| *shows = !*shows)
                    >
                        "Experiment"
                    </button>
                </h2>
                <button
                    class="link"
                    type="button"
                    data-testid="repeat-undo"
                    data-repeats
                    title="Returns to the steps and settings that the card had before"
                    hidden=move || is_running.get() || !visit.read().can_undo()
                    on:click=undo
                >
                    "Undo"
                </button>
                <ShareMenu place=Place::Card />
            </div>
            <div
                class="plan"
                data-testid="repeat-steps"
                tabindex="0"
                role="group"
                aria-label="The steps"
                hidden=move || !shows_steps.get()
            >
                <Steps repeating is_running open />
            </div>
            <Buttons client repeating is_running />
            {left_behind
                .map(|cluster| {
                    view! {
                        <p class="hint" data-testid="repeat-left">
                            {format!("Your keys are still in the cluster “{cluster}”, which the cluster's menu lists.")}
                        </p>
                    }
                })}
            <Show when=move || !is_running.get()>
                <RunList repeating />
            </Show>
        </section>
    }
}

/// The buttons that begin and stop runs, and how far the present one has come.
#[component]
fn Buttons(client: Client, repeating: Repeating, is_running: Memo<bool>) -> impl IntoView {
    let Repeating {
        link,
        progress,
        running,
        comparison,
        action,
        ..
    } = repeating;
    // The ticked pair, unless the card shows another one. Two buttons for two different pairs would be confused.
    let again = Memo::new(move |_| {
        let is_offered = |it: &Comparison| {
            let link = link.read();
            it.pair().is_some()
                && (matches!(*link, Link::One(_)) || link.plans() == it.link().plans())
        };
        comparison.get().filter(is_offered)
    });
    let is_pair = move || matches!(*link.read(), Link::Pair(_));
    let run_again = move || {
        if let Some(comparison) = again.get_untracked().filter(|_| action.may_act()) {
            repeating.begin(&comparison.again());
        }
    };
    let press = move |_| {
        if is_running.get_untracked() {
            repeating.stop();
        } else if untrack(|| is_pair() && again.read().is_some()) {
            run_again();
        } else if action.may_act() {
            repeating.begin(&Queue::of_link(&link.get_untracked()));
        }
    };
    let label = move || match (is_pair(), again.read().is_some()) {
        _ if is_running.get() => "Stop",
        (false, _) => "Run it",
        (true, false) => "Run both",
        (true, true) => RUN_AGAIN,
    };
    let time = move || match again.get().map(|it| it.link()) {
        Some(pair) => format!(
            "{ROUNDS} more runs of each, {}",
            words::time_of(&pair.plans(), ROUNDS)
        ),
        None => words::time_of(&link.read().plans(), 1),
    };
    let turn = client
        .cluster()
        .repeat
        .and_then(|repeat| repeat.queue())
        .map(words::turn)
        .unwrap_or_default();
    let told = move || {
        let running = running.read();
        let (plan, cast) = running.as_ref()?;
        let is_shown = plan.steps == repeating.plan.read().steps;
        let names = if is_shown {
            Names::new(plan).sentence(cast)
        } else {
            String::new()
        };
        let turn = if is_running.get() { turn.as_str() } else { "" };
        Some(format!(
            "{turn} {} {names}",
            words::progress(&progress.read(), plan)
        ))
    };
    view! {
        <div class="buttons">
            <button
                class="main"
                class:primary=move || !is_running.get()
                type="button"
                data-testid="repeat-run"
                aria-disabled=move || action.disabled().filter(|_| !is_running.get())
                on:click=press
            >
                {label}
            </button>
            <button
                type="button"
                data-testid="repeat-again"
                aria-describedby="repeat-time"
                aria-disabled=move || action.disabled()
                hidden=move || is_pair() || again.read().is_none()
                on:click=move |_| run_again()
            >
                {RUN_AGAIN}
            </button>
            <small id="repeat-time" hidden=is_running>
                {time}
            </small>
        </div>
        <p
            class="told"
            class:bad=move || matches!(*progress.read(), Progress::Failed { .. })
            role="status"
            data-testid="repeat-progress"
            data-claims=move || format!("{:?}", *progress.read())
        >
            {told}
        </p>
        <ActionMessage action hook="repeat-told" />
    }
}
