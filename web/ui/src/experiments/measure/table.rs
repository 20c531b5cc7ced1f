//! The rows of one comparison, with a dot for each trial.

use leptos::ev;
use leptos::prelude::*;

use super::trial::{Chosen, TrialDetails};
use model::experiments::measure::row::RowId;
use view_model::measure::group::Group;
use view_model::measure::table::{Dot, HEADS, LOST, Table};

/// The rows that the visitor wants to compare, at most two.
pub type Ticked = RwSignal<Vec<RowId>>;

/// Its children go beside the selected trial.
#[component]
pub fn RowTable(
    group: Memo<Group>,
    runs: Memo<bool>,
    ticked: Ticked,
    delete: Callback<RowId>,
    children: Children,
) -> impl IntoView {
    let (table, chosen) = (
        Memo::new(move |_| Table::new(&group.read())),
        Chosen::new(None),
    );
    // Unless a person has chosen one, it is the newest trial.
    let selected = Memo::new(move |_| {
        let all = &group.read().rows;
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
    let ticks = Memo::new(move |_| table.read().ticks.clone());
    view! {
        <table class="waits" data-testid="rows" aria-label=move || group.read().title.clone()>
            <thead>
                <tr>
                    <th scope="col">
                        <span class="unseen">"fault"</span>
                        <span aria-hidden="true">{move || table.read().caption.clone()}</span>
                    </th>
                    <th scope="col" class="trials">
                        <span class="unseen">"trials"</span>
                        <div aria-hidden="true">
                            {move || {
                                ticks
                                    .get()
                                    .into_iter()
                                    .map(|(x, label)| view! { <span style:left=format!("{x:.1}%")>{label}</span> })
                                    .collect_view()
                            }}
                        </div>
                    </th>
                    {HEADS.map(|head| view! { <th scope="col">{head}</th> })}
                    <th scope="col">
                        <span class="unseen">"delete"</span>
                    </th>
                </tr>
            </thead>
            <tbody style=("--step", move || format!("{:.2}%", ticks.read().get(1).map_or(100.0, |(x, _)| *x)))>
                <For each=move || Vec::from_iter(table.read().lines.iter().map(|line| line.id)) key=|id| *id let:id>
                    <Line id table chosen marked runs ticked delete />
                </For>
            </tbody>
        </table>
        <TrialDetails selected chosen runs>
            {children()}
        </TrialDetails>
    }
}

#[component]
fn Line(
    id: RowId,
    table: Memo<Table>,
    chosen: Chosen,
    marked: Memo<Option<(RowId, usize)>>,
    runs: Memo<bool>,
    ticked: Ticked,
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
        view! {
            <i
                class:uncounted=!dot.counts
                class:beyond=dot.is_beyond
                class:chosen=own.get() == Some(place)
                style:left=format!("{:.1}%", dot.x)
                style=("--y", dot.y.to_string())
                on:click=choose
            ></i>
        }
    };
    let tick = move |_| {
        let mut ticked = ticked.write();
        if ticked.extract_if(.., |other| *other == id).count() == 0 {
            // A third tick replaces the second.
            ticked.truncate(1);
            ticked.push(id);
        }
    };
    let figure = move |column: usize| move || line.read().figures[column].clone();
    view! {
        <tr class:chosen=move || own.get().is_some() on:click=move |_| chosen.set(Some((id, usize::MAX)))>
            <th scope="row">
                <label class:idle=runs title="Tick two rows to compare them" on:click=|event| event.stop_propagation()>
                    <input
                        type="checkbox"
                        data-testid="row-tick"
                        aria-label=move || format!("Compare the row {} {}", line.read().title, line.read().details)
                        prop:checked=move || ticked.read().contains(&id)
                        on:change=tick
                    />
                </label>
                <button
                    class="bare"
                    type="button"
                    aria-label=move || line.read().label()
                    aria-pressed=move || own.get().is_some().to_string()
                >
                    <b>{move || line.read().title.clone()}</b>
                    " "
                    <small>{move || line.read().details.clone()}</small>
                </button>
            </th>
            <td class="trials">
                <span class="unseen">{move || line.read().trials}</span>
                <div aria-hidden="true">
                    {move || line.get().dots.into_iter().map(dot).collect_view()}
                    {move || line.read().median_x.map(|x| view! { <b style:left=format!("{x:.1}%")></b> })}
                </div>
            </td>
            {(0..LOST)
                .map(|column| view! { <td class:asked=move || line.read().asked == column>{figure(column)}</td> })
                .collect_view()}
            <td>
                <span class=move || {
                    line.read().is_intact.map(|is_intact| if is_intact { "good" } else { "bad" })
                }>{figure(LOST)}</span>
            </td>
            <td>
                <button
                    class="quiet"
                    type="button"
                    class:idle=runs
                    aria-label=move || format!("Delete the row {} {}", line.read().title, line.read().details)
                    title="Delete this row"
                    on:click=move |_| delete.run(id)
                >
                    "×"
                </button>
            </td>
        </tr>
    }
}
