//! Shows the ticked runs of an experiment in the timeline's place: their totals, their timelines, and what their marks mean.

use leptos::prelude::*;

use crate::state::repeating::Repeating;
use crate::widgets::focus::{bring_into_view, focus_first};
use crate::widgets::size::{is_phone, rem, size_of};
use view_model::repeat::comparison::{Cell, Comparison, HEADS, Side};
use view_model::results::words::RowText;

/// The height of the line that opens the rows, with its margin.
const ROWS_OPENER: f64 = 26.0;
/// The height of each timeline on a phone.
const PHONE_HEIGHT: f64 = 290.0;

/// The controls that take the place of the zooms.
#[component]
pub fn ComparedControls(repeating: Repeating) -> impl IntoView {
    let rounds = Memo::new(move |_| {
        repeating
            .comparison
            .read()
            .as_ref()
            .map_or(0, Comparison::rounds)
    });
    let option = move |round: usize| {
        view! {
            <option value=round prop:selected=move || repeating.round.get().min(rounds.get().saturating_sub(1)) == round>
                {format!("Run {} of {}", round + 1, rounds.get())}
            </option>
        }
    };
    let untick = move |_| {
        repeating.change(|visit| visit.ticked.clear());
        focus_first(".timeline .openers button");
    };
    view! {
        <div class="zooms">
            <select
                data-testid="compared-round"
                aria-label="Which of the repeated runs is drawn"
                hidden=move || { rounds.get() < 2 }
                on:change=move |event| repeating.round.set(event_target_value(&event).parse().unwrap_or_default())
            >
                {move || (0..rounds.get()).map(option).collect_view()}
            </select>
            <button type="button" data-testid="compared-close" title="Unticks the runs" on:click=untick>
                "Show the live cluster"
            </button>
        </div>
    }
}

/// `size` is that of the whole view. If the timelines need more, it scrolls.
#[component]
pub fn Compared(
    comparison: Comparison,
    round: RwSignal<usize>,
    size: RwSignal<(f64, f64)>,
) -> impl IntoView {
    let above = NodeRef::new();
    let used = size_of(above);
    let (differences, notes) = (
        comparison.differences().join(" "),
        comparison.notes().join(" "),
    );
    let lines = comparison.sides.iter().map(table_line).collect_view();
    let comparison = StoredValue::new(comparison);
    let drawn = Memo::new(move |_| {
        let (comparison, (width, height)) = (comparison.read_value(), size.get());
        // On a phone, the view gets the drawing's height, so that mustn't depend on the view's.
        let height = if is_phone() {
            PHONE_HEIGHT * comparison.sides.len() as f64
        } else {
            height - used.get().1 - ROWS_OPENER
        };
        comparison.draw((width, height), round.get())
    });
    let rows = move || {
        comparison
            .read_value()
            .sides
            .iter()
            .map(|side| rows_of(side, round.get()))
            .collect_view()
    };
    view! {
        <div class="compared" data-testid="compared">
            <div node_ref=above>
                <p data-testid="compared-differences" hidden=differences.is_empty()>
                    <b>"What differs. "</b>
                    {differences.clone()}
                </p>
                <table data-testid="compared-totals" aria-label="Totals">
                    <thead>
                        <tr>
                            <th scope="col">"run"</th>
                            {HEADS.map(|head| view! { <th scope="col">{head}</th> })}
                        </tr>
                    </thead>
                    <tbody>{lines}</tbody>
                </table>
                <p data-testid="compared-notes">{notes}</p>
            </div>
            <div class="plot" style:height=move || rem(drawn.read().1)>
                <svg
                    role="img"
                    tabindex="0"
                    data-testid="compared-timelines"
                    aria-label=move || comparison.read_value().description(round.get())
                    viewBox=move || format!("0 0 {} {}", size.get().0, drawn.read().1)
                    inner_html=move || drawn.read().0.clone()
                ></svg>
            </div>
            <details data-testid="compared-rows" on:toggle=|event| bring_into_view(&event_target(&event))>
                <summary>"What happened at the numbered marks"</summary>
                {rows}
            </details>
        </div>
    }
}

fn table_line(side: &Side) -> impl IntoView + use<> {
    let cell =
        |Cell { value, detail }| view! { <td><b>{value}</b> " " <small>{detail}</small></td> };
    view! {
        <tr>
            <th scope="row">{side.letter.clone()}</th>
            {side.cells().map(cell)}
        </tr>
    }
}

fn rows_of(side: &Side, round: usize) -> impl IntoView + use<> {
    let run = side.drawn(round);
    let rows = run.rows.iter().map(|row| {
        let text = RowText::new(row);
        let title = format!(
            "{}: {} {}",
            run.time(row.at_ms),
            text.subject.as_deref().unwrap_or_default(),
            text.title
        );
        view! { <li value=row.number><b>{title}</b> " " {text.all()}</li> }
    });
    view! {
        <h3><bdi>{side.heading(round)}</bdi></h3>
        <p>{side.cast(round)}</p>
        <ol>{rows.collect_view()}</ol>
    }
}
