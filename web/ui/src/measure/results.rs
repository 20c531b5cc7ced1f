//! The table of all rows, with a dot for each trial.

use leptos::ev;
use leptos::prelude::*;

use super::Measuring;
use super::trial::TrialDetails;
use crate::controls::question::Question;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::focus::focus_first;
use crate::parts::highlight;
use crate::parts::input::once_per_click;
use crate::parts::save::save_text;
use crate::parts::size::is_phone;
use crate::replay::Replay;
use client::measure::rows;
use model::measure::row::{Row, RowId};
use view_model::measure::files;
use view_model::measure::table::{Dot, HEADS, TITLE, Table};

/// A row, and the place of one of its trials.
pub type Chosen = RwSignal<Option<(RowId, usize)>>;

#[component]
pub fn Results(measuring: Measuring, replay: Replay) -> impl IntoView {
    let (changed, action) = (Trigger::new(), ActionStatus::passing());
    let listener = window_event_listener_untyped("storage", move |_| changed.notify());
    on_cleanup(move || listener.remove());
    let all = Memo::new(move |_| {
        changed.track();
        measuring.progress.track();
        rows::list()
    });
    let table = Memo::new(move |_| Table::new(&all.read()));
    let (chosen, runs) = (Chosen::new(None), Memo::new(move |_| measuring.runs()));
    Effect::new(move |ran: Option<bool>| {
        if runs.get() {
            chosen.set(None);
            // The new rows come first.
            highlight::all("#measure :is(.content, .scroll)")
                .iter()
                .for_each(|part| part.set_scroll_top(0));
        } else if ran == Some(true) && is_phone() {
            // The form returns above the results.
            request_animation_frame(|| {
                highlight::all("#measure:not(:has(.start .bad)) #rows-title")
                    .iter()
                    .for_each(|title| title.scroll_into_view())
            });
        }
        runs.get()
    });
    // Unless a person has chosen one, it is the newest trial.
    let selected = Memo::new(move |_| {
        let all = all.read();
        let newest = all
            .iter()
            .max_by_key(|row| row.trials.last().map(|trial| trial.at_ms as u64));
        let picked = chosen
            .get()
            .and_then(|(id, place)| Some((all.iter().find(|row| row.id() == id)?, place)));
        let (row, place) = picked.or(newest.map(|row| (row, usize::MAX)))?;
        Some((row.clone(), place.min(row.trials.len().checked_sub(1)?)))
    });
    let marked = Memo::new(move |_| {
        selected
            .read()
            .as_ref()
            .map(|(row, place)| (row.id(), *place))
    });
    let delete = Callback::new(move |id| {
        rows::delete(id);
        changed.notify();
        focus_first("#rows-title");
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
    let save = move |label: &'static str, extension: &'static str, write: fn(&[Row]) -> String| {
        let press = move || {
            action.run_anyway(std::future::ready(save_text(
                &format!("tabraft-measurements.{extension}"),
                write(&all.read_untracked()),
            )))
        };
        view! { <button type="button" data-testid=format!("save-{extension}") aria-label=format!("Save {label}") on:click=once_per_click(press)>{label}</button> }
    };
    let is_empty = move || all.read().is_empty();
    let ticks = Memo::new(move |_| table.read().ticks.clone());
    view! {
        <div class="head">
            <h3 id="rows-title" tabindex="-1">{TITLE}</h3>
            <p class="save" hidden=is_empty>
                "Save"{save("CSV", "csv", files::csv)}{save("Markdown", "md", files::markdown)}{save("SVG", "svg", files::svg)}
                <button class="quiet" type="button" data-testid="delete-rows" class:idle=runs on:click=move |_| is_asking.set(true)>"Clear…"</button>
            </p>
        </div>
        <div class="rows-caption">
            <p>{move || if is_empty() { "No trials yet. Press Start, or choose a question.".to_owned() } else { table.read().caption.clone() }}</p>
            <ActionMessage action hook="rows-told" />
        </div>
        <Show when=move || is_asking.get()><Question text="Delete all rows?".to_owned() verb="Delete" hook="rows" answer /></Show>
        <div class="scroll" hidden=is_empty>
            <table class="waits" data-testid="rows" aria-labelledby="rows-title">
                <thead><tr>
                    <th scope="col"><span class="unseen">"fault"</span></th>
                    <th scope="col" class="trials"><span class="unseen">"trials"</span>
                        <div aria-hidden="true">{move || ticks.get().into_iter().map(|(x, label)| view! { <span style:left=format!("{x:.1}%")>{label}</span> }).collect_view()}</div>
                    </th>
                    {HEADS.map(|head| view! { <th scope="col">{head}</th> })}
                    <th scope="col"><span class="unseen">"delete"</span></th>
                </tr></thead>
                <tbody style=("--step", move || format!("{:.2}%", ticks.read().get(1).map_or(100.0, |(x, _)| *x)))>
                    <For each=move || Vec::from_iter(all.read().iter().map(Row::id)) key=|id| *id let:id><Line id table chosen marked runs delete /></For>
                </tbody>
            </table>
        </div>
        <TrialDetails selected chosen replay runs />
    }
}

#[component]
fn Line(
    id: RowId,
    table: Memo<Table>,
    chosen: Chosen,
    marked: Memo<Option<(RowId, usize)>>,
    runs: Memo<bool>,
    delete: Callback<RowId>,
) -> impl IntoView {
    let line = Memo::new(move |_| {
        table
            .read()
            .lines
            .iter()
            .find(|line| line.id == id)
            .cloned()
            .unwrap_or_default()
    });
    let own = Memo::new(move |_| {
        marked
            .get()
            .filter(|(row, _)| *row == id)
            .map(|(_, place)| place)
    });
    let dot = move |dot: Dot| {
        let place = dot.place;
        let choose = move |event: ev::MouseEvent| {
            event.stop_propagation();
            chosen.set(Some((id, place)));
        };
        view! { <i class:uncounted=!dot.counts class:beyond=dot.is_beyond class:chosen=own.get() == Some(place) style:left=format!("{:.1}%", dot.x) style=("--y", dot.y.to_string()) on:click=choose></i> }
    };
    let figure = move |column: usize| move || line.read().figures[column].clone();
    view! {
        <tr class:first=id.1 == 0 class:chosen=move || own.get().is_some() on:click=move |_| chosen.set(Some((id, usize::MAX)))>
            <th scope="row"><button type="button" aria-label=move || line.read().label() aria-pressed=move || own.get().is_some().to_string()><b>{move || line.read().title.clone()}</b>" "<small>{move || line.read().details.clone()}</small></button></th>
            <td class="trials">
                <span class="unseen">{move || line.read().trials}</span>
                <div aria-hidden="true">
                    {move || line.get().dots.into_iter().map(dot).collect_view()}
                    {move || line.read().median_x.map(|x| view! { <b style:left=format!("{x:.1}%")></b> })}
                </div>
            </td>
            <td class="median">{figure(0)}</td>
            <td>{figure(1)}</td>
            <td><span class=move || line.read().is_intact.map(|is_intact| if is_intact { "good" } else { "bad" })>{figure(2)}</span></td>
            <td><button class="quiet" type="button" class:idle=runs aria-label=move || format!("Delete the row {} {}", line.read().title, line.read().details) title="Delete this row" on:click=once_per_click(move || delete.run(id))>"×"</button></td>
        </tr>
    }
}
