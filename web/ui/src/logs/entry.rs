//! One entry of the log as each node has it: its contents, and when it went through each step. For
//! a moment of the past, only what the statuses say is shown.

use leptos::prelude::*;

use crate::parts::action::ActionMessage;
use crate::parts::time::time_of_day;
use crate::parts::visible_text;
use crate::shown::Shown;
use crate::shown::entry::EntrySelection;
use model::EntryAt;
use view_model::logs::entry::{EARLIER, UNKNOWN, known, sentences, table};
use view_model::text::figures::grouped;

#[component]
pub fn Entry(shown: Shown, selection: EntrySelection) -> impl IntoView {
    let index = Memo::new(move |_| selection.index());
    let answers = Memo::new(move |_| selection.answers());
    let title = move || index.get().map(|index| format!("Entry {}", grouped(index)));
    let step = move |by: i64| {
        if let Some(index) = index.get_untracked() {
            selection.ask(index.saturating_add_signed(by));
        }
    };
    let contents = move || {
        let index = index.get()?;
        Some(match answers.get() {
            Some(told) => view! { <Inside told /> }.into_any(),
            None => {
                let told =
                    shown.status(|status| known(status, index, |id| shown.command(id, index)));
                view! { <Known shown told /> }.into_any()
            }
        })
    };
    view! {
        <div class="entry" data-testid="entry" hidden=move || index.get().is_none()>
            <div class="head">
                <h3>{title}</h3>
                <div class="acts">
                    <button type="button" data-testid="entry-before"
                        on:click=move |_| step(-1)>"Previous"</button>
                    <button type="button" data-testid="entry-after"
                        on:click=move |_| step(1)>"Next"</button>
                    <button type="button" data-testid="entry-close"
                        on:click=move |_| selection.close()>"Close"</button>
                </div>
            </div>
            {contents}
        </div>
        <ActionMessage action=selection.action hook="entry-told" />
    }
}

/// What is known without a request.
#[component]
fn Known(shown: Shown, told: Vec<EntryAt>) -> impl IntoView {
    let sentences = sentences(&told).into_iter();
    view! {
        <div data-testid="entry-is">
            {sentences.map(|it| view! { <p>{visible_text::sentence(&it)}</p> }).collect_view()}
        </div>
        <p class="hint" hidden=shown.foreign>
            "You can see the content and steps only of the live cluster's entries."
        </p>
    }
}

#[component]
fn Inside(told: Vec<EntryAt>) -> impl IntoView {
    let steps = told.iter().flat_map(|e| &e.steps);
    let first_ms = steps.map(|s| s.at_ms).min_by(f64::total_cmp);
    let unit = first_ms.map(|at_ms| format!(", in ms after {}", time_of_day(at_ms)));
    let sentences = sentences(&told).into_iter();
    let heads = told
        .iter()
        .map(|e| view! { <th scope="col">"node " {e.node}</th> });
    let table = table(&told);
    let has = |word: &str| {
        table
            .iter()
            .any(|row| row.cells.iter().any(|it| it == word))
    };
    let (has_earlier, has_unknown) = (has(EARLIER), has(UNKNOWN));
    let rows = table.into_iter().map(|row| {
        let cells = row.cells.into_iter().map(|cell| view! { <td>{cell}</td> });
        view! {
            <tr>
                <th scope="row">{row.words}</th>
                {cells.collect_view()}
            </tr>
        }
    });
    view! {
        <div data-testid="entry-is">
            {sentences.map(|it| view! { <p>{visible_text::sentence(&it)}</p> }).collect_view()}
        </div>
        <div class="way" hidden=told.is_empty()>
            <div class="scroll" role="region" tabindex="0" aria-label="Steps of the entry">
                <table data-testid="entry-steps">
                    <thead>
                        <tr>
                            <th scope="col">"Step" {unit}</th>
                            {heads.collect_view()}
                        </tr>
                    </thead>
                    <tbody>{rows.collect_view()}</tbody>
                </table>
            </div>
            <p class="hint">
                "A dash: not yet, or not a step of this node."
                {has_earlier.then_some(" “Earlier”: before the node last started, or before the oldest \
                                        moment it remembers.")}
                {has_unknown.then_some(" “Unknown”: only the leader does this, and the node no longer \
                                        knows whether it led then.")}
            </p>
        </div>
    }
}
