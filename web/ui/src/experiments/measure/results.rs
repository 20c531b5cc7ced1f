//! All comparisons, each with its answer. The newest is open, and older ones are folded.

use leptos::prelude::*;

use super::Measuring;
use super::table::{RowTable, Ticked};
use crate::cluster::controls::question::Question;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::focus_first;
use crate::widgets::highlight;
use crate::widgets::save::save_text;
use crate::widgets::size::is_phone;
use model::experiments::measure::row::RowId;
use model::label;
use tab::measure::rows;
use view_model::measure::files;
use view_model::measure::group::{Group, ticked_answer};

/// How many comparisons are shown at first, and added by each press. They are worked out again after every trial.
const PAGE: usize = 10;

#[component]
pub fn Results(measuring: Measuring) -> impl IntoView {
    let changed = Trigger::new();
    let listener = window_event_listener_untyped("storage", move |_| changed.notify());
    on_cleanup(move || listener.remove());
    let all = Memo::new(move |_| {
        changed.track();
        measuring.progress.track();
        rows::list()
    });
    let count = RwSignal::new(PAGE);
    let groups = Memo::new(move |_| Group::newest(&all.read(), count.get()));
    let has_older = move || {
        let shown: usize = groups.read().iter().map(|group| group.rows.len()).sum();
        shown < all.read().len()
    };
    let all_groups = Signal::derive(move || Group::all(&all.read()));
    let runs = Memo::new(move |_| measuring.runs());
    keep_in_view(runs);
    let ticked = Ticked::default();
    let delete = Callback::new(move |id| {
        rows::delete(id);
        ticked.write().retain(|other| *other != id);
        changed.notify();
        focus_first("#runs");
    });
    let is_asking = RwSignal::new(false);
    let answer = Callback::new(move |is_confirmed| {
        is_asking.set(false);
        if is_confirmed {
            all.get_untracked()
                .iter()
                .for_each(|row| delete.run(row.id()));
        }
    });
    let compared = Memo::new(move |_| ticked_answer(&all.read(), &ticked.read()));
    let is_empty = move || all.read().is_empty();
    view! {
        <div class="scroll" id="runs" role="group" aria-label="Results" tabindex="-1">
            <p class="hint" hidden=move || !is_empty() || runs.get()>
                {concat!("No trials yet. Press ", label!(start), ", or choose a question.")}
            </p>
            // A rank test that is repeated after each trial would find differences too often.
            <div class="conclusion ticked" role="status" data-testid="ticked-answer" hidden=runs>
                {move || compared.get().into_iter().map(|line| view! { <p>{line}</p> }).collect_view()}
            </div>
            <For each=move || Vec::from_iter(groups.read().iter().map(|group| group.id)) key=|id| *id let:id>
                <Comparison id groups measuring ticked delete />
            </For>
            <div class="all-runs" hidden=is_empty>
                <button
                    type="button"
                    data-testid="older-rows"
                    hidden=move || !has_older()
                    on:click=move |_| count.update(|count| *count += PAGE)
                >
                    "Show older results"
                </button>
                <Show when=move || groups.read().get(1).is_some()>
                    <Save label="Save all results as" hook="save-all" groups=all_groups />
                </Show>
                <button
                    class="quiet"
                    type="button"
                    data-testid="delete-rows"
                    class:idle=runs
                    on:click=move |_| is_asking.set(true)
                >
                    "Delete all results…"
                </button>
            </div>
            <Show when=move || is_asking.get()>
                <Question text="Delete all results of measurements?".to_owned() verb="Delete" hook="rows" answer />
            </Show>
        </div>
    }
}

/// Scrolls to the newest comparison when it begins. On a phone, the form returns above it when it ends.
fn keep_in_view(runs: Memo<bool>) {
    Effect::new(move |ran: Option<bool>| {
        if runs.get() {
            highlight::all("#measure :is(.content, .scroll)")
                .iter()
                .for_each(|part| part.set_scroll_top(0));
        } else if ran == Some(true) && is_phone() {
            request_animation_frame(|| {
                highlight::all("#measure:not(:has(.start .bad)) #runs")
                    .iter()
                    .for_each(|runs| runs.scroll_into_view())
            });
        }
        runs.get()
    });
}

#[component]
fn Comparison(
    id: u64,
    groups: Memo<Vec<Group>>,
    measuring: Measuring,
    ticked: Ticked,
    delete: Callback<RowId>,
) -> impl IntoView {
    let group = Memo::new(move |_| {
        groups
            .read()
            .iter()
            .find(|group| group.id == id)
            .cloned()
            .unwrap_or_default()
    });
    let is_newest = Memo::new(move |_| groups.read().first().is_some_and(|group| group.id == id));
    let is_open = RwSignal::new(is_newest.get_untracked());
    Effect::new(move |_| is_open.set(is_newest.get()));
    let runs = Memo::new(move |_| {
        measuring
            .controls
            .activities
            .read()
            .iter()
            .any(|activity| activity.id.0 == id)
    });
    // A rank test that is repeated after each trial would find differences too often.
    let lines = move || {
        let group = group.read();
        if runs.get() && group.rows.iter().all(|row| !row.by_hand) {
            vec!["The answer comes after the last trial.".to_owned()]
        } else {
            group.answer.clone()
        }
    };
    view! {
        <article class="measured" data-testid="group">
            <div class="head">
                <h3>
                    <button
                        class="bare disclose"
                        type="button"
                        data-testid="group-title"
                        aria-expanded=move || is_open.get().to_string()
                        on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)
                    >
                        {move || group.read().title.clone()}
                    </button>
                </h3>
                <span class="count">{move || group.read().conditions.join(", ")}</span>
            </div>
            <div class="conclusion" data-testid="group-answer">
                {move || lines().into_iter().map(|line| view! { <p>{line}</p> }).collect_view()}
            </div>
            <Show when=move || is_open.get()>
                <RowTable group runs ticked delete>
                    <Save label="Save as" hook="save" groups=Signal::derive(move || vec![group.get()]) />
                </RowTable>
            </Show>
        </article>
    }
}

#[component]
fn Save(label: &'static str, hook: &'static str, groups: Signal<Vec<Group>>) -> impl IntoView {
    let action = ActionStatus::passing();
    let button =
        move |name: &'static str, extension: &'static str, write: fn(&[Group]) -> String| {
            let press = move |_| {
                action.run_anyway(std::future::ready(save_text(
                    &format!("tabraft-measurements.{extension}"),
                    write(&groups.read_untracked()),
                )))
            };
            view! {
                <button
                    type="button"
                    data-testid=format!("{hook}-{extension}")
                    aria-label=format!("{label} {name}")
                    on:click=press
                >
                    {name}
                </button>
            }
        };
    view! {
        <div class="save">
            <ActionMessage action hook="rows-told" />
            {label}
            {button("CSV", "csv", files::csv)}
            {button("Markdown", "md", files::markdown)}
            {button("SVG", "svg", files::svg)}
        </div>
    }
}
