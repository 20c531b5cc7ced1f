//! What the guide shows without an experiment: a welcome or the link's question, and the list of what has happened.

use leptos::prelude::*;
use leptos::task::spawn_local;
use tabraft::node::Reason;

use super::leave::follow_link;
use super::{GuideState, tour};
use crate::cluster::controls::Controls;
use crate::cluster::controls::windows::OpenWindows;
use crate::experiments::measure::Measuring;
use crate::experiments::repeat::RepeatCard;
use crate::experiments::results::ResultList;
use crate::lessons::course::exercises;
use crate::state::live::Client;
use crate::state::navigation::Navigation;
use crate::state::shown::marked::Marked;
use crate::state::shown::player::Player;
use crate::widgets::action::{ActionMessage, ActionStatus};
use model::recording::refusal;
use model::settings::Settings;
use tab::page::reload::is_reload;
use view_model::navigation::open::{Layer, Menu};
use view_model::results::row::Row;
use view_model::summary::Summary;
use view_model::welcome::{Introduction, Place};

/// How many refusals are explained at once.
const REFUSALS_MAX: usize = 3;

#[component]
pub fn Welcome(
    client: Client,
    controls: Controls,
    guide: GuideState,
    player: Player,
    measuring: Measuring,
    summary: Memo<Summary>,
    settings: Settings,
    /// The link's question is about no other cluster.
    has_opened_link: Memo<bool>,
    marked: Marked,
) -> impl IntoView {
    let (navigation, shown) = (Navigation::get(), player.shown);
    let action = ActionStatus::passing().until_any_action();
    let has_question = !settings.question.is_empty();
    let is_exercise = move || has_question || shown.is_paper.get();
    let has_rows = Memo::new(move |_| {
        !controls
            .results
            .shown
            .read()
            .iter()
            .all(Row::is_only_settings)
    });
    let hint = Memo::new(move |_| {
        let hint = summary.read().hint.filter(|_| {
            !has_rows.get() && !shown.is_past() && !is_exercise() && !controls.is_measuring()
        })?;
        Some(format!("Try this: {}", hint.sentence()))
    });
    let is_room = client.cluster().room().is_some();
    let planned_nodes = settings.nodes as usize;
    let introduction = Memo::new(move |_| {
        let place = if shown.viewing.get() {
            Place::Recording
        } else if shown.capabilities.time {
            Place::Simulation
        } else if is_room {
            Place::Room
        } else {
            Place::Browser
        };
        let (nodes, voters) = match shown.members.read().len() {
            0 => (planned_nodes, planned_nodes),
            members => (members, controls.voters()),
        };
        Introduction {
            place,
            nodes,
            voters,
            badge: summary.read().badge,
        }
    });
    // The windows are the best demonstration. Without them, the tour is.
    let offers_windows = controls.offers_first_window(action);
    let is_tour_first = move || !offers_windows.get();
    let title = move || {
        // The past may have had other rules.
        if shown.has_only_paper_rules.get() && !shown.is_past() {
            "Raft as in the paper"
        } else {
            introduction.get().title()
        }
    };
    let advice = move || match shown.simulation(|moment| !moment.plays) {
        true if shown.simulation(|moment| !moment.violation.is_empty()) => "",
        true => {
            "Time stands still. Click a node to time it out, or a message to deliver it. ▶ lets time pass."
        }
        false if shown.is_paper.get() => "Click a node for its menu, or a message for its fields.",
        false => "",
    };
    let form = move |it: Menu, label: &'static str| {
        view! {
            <button
                class="opens-form"
                type="button"
                data-testid=Layer::Menu(it).opener().test_id()
                aria-haspopup="dialog"
                on:click=move |_| navigation.toggle_menu(it)
            >
                {label}
            </button>
        }
    };
    let has_started_over = shown.capabilities.time && is_reload();
    view! {
        <div class="welcome" class:brief=move || !is_exercise() && !shown.capabilities.time>
            <div class="page" tabindex=move || (is_exercise() || hint.read().is_some()).then_some("0")>
                {has_question
                    .then_some(move || {
                        has_opened_link
                            .get()
                            .then(|| {
                                view! { <Question question=settings.question.clone() answer=settings.answer.clone() /> }
                            })
                    })}
                <h2 class="intro" hidden=has_question>
                    {title}
                </h2>
                <p class="intro" hidden=is_exercise>
                    {move || introduction.get().text()}
                    " "
                    <span class="invitation">{move || introduction.get().invitation()}</span>
                </p>
                <div class="offers" hidden=is_exercise>
                    <OpenWindows controls action hook="side-by-side" is_primary=true />
                    <button
                        class:primary=is_tour_first
                        class:main=is_tour_first
                        type="button"
                        data-testid="guide-me"
                        on:click=move |_| guide.open(Some(tour::id(shown).to_owned()), true)
                    >
                        {tour::label(shown)}
                    </button>
                    <a
                        class="button"
                        data-testid="story"
                        href="?story=raft"
                        target="_blank"
                        rel="noopener"
                        on:click=move |event| follow_link(&event, guide, shown)
                    >
                        "Raft course"
                    </a>
                </div>
                <RepeatCard client />
                <ResultList results=controls.results player measuring />
                <p class="intro advice" class:hint=has_question hidden=move || advice().is_empty()>
                    {advice}
                </p>
                <p class="hint" data-testid="reloaded" hidden=!has_started_over>
                    "The simulation started over when this page was reloaded."
                </p>
                <div class="asides">
                    <ActionMessage action hook="welcome-told" />
                    <p class="hint" data-testid="hint">
                        {hint}
                    </p>
                    <Refusals marked />
                </div>
            </div>
            <Show when=move || (is_exercise() || shown.capabilities.time) && !shown.viewing.get()>
                <div class="exercise">
                    {form(Menu::Logs, "Edit logs")}{form(Menu::Question, "Set a question")}
                    {(has_question && shown.capabilities.time)
                        .then(|| {
                            view! {
                                <button
                                    type="button"
                                    data-testid="start-over"
                                    title="Opens the link again, with its own logs and settings"
                                    on:click=|_| _ = window().location().reload()
                                >
                                    "Restart exercise"
                                </button>
                            }
                        })}
                </div>
            </Show>
        </div>
    }
}

#[component]
fn Question(question: String, answer: String) -> impl IntoView {
    let asked = question.clone();
    let finish = move |_| spawn_local(exercises::finish(asked.clone()));
    view! {
        <h2>"This link's question"</h2>
        <p class="typed" dir="auto" data-testid="question">
            {question}
        </p>
        {(!answer.is_empty())
            .then(|| {
                view! {
                    <details>
                        <summary data-testid="show-answer" on:click=finish>
                            "Show its answer"
                        </summary>
                        <p class="typed" dir="auto" data-testid="answer">
                            {answer}
                        </p>
                    </details>
                }
            })}
    }
}

#[component]
fn Refusals(marked: Marked) -> impl IntoView {
    let refusals =
        Memo::new(move |_| Vec::from_iter(marked.standing.get().into_iter().take(REFUSALS_MAX)));
    move || {
        let refusals = Some(refusals.get()).filter(|all| !all.is_empty())?;
        let claims = refusals
            .iter()
            .map(|(node, refused)| format!("Refuses {{ node: {node}, refused: {refused:?} }}"));
        let claims = Vec::from_iter(claims).join(", ");
        let sentences = refusals.iter().map(|(node, refused)| {
            let is_beyond_figure_2 = matches!(refused.reason, Reason::LeaderIsAlive(_));
            let source = is_beyond_figure_2.then(|| refusal::source(refused));
            view! { <p>{refusal::sentence(*node, refused)} " " {source}</p> }
        });
        let sentences = sentences.collect_view();
        Some(view! {
            <div class="remarks" data-testid="refusals" data-claims=claims tabindex="0" role="note">
                <b>"Why requests were refused"</b>
                {sentences}
            </div>
        })
    }
}
