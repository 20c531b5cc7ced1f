//! Draws a row of the grid that memory and disk share, and pairs.

use leptos::prelude::*;

use crate::widgets::visible_text::data;
use model::worker::inside::{Entry, Pair};
use view_model::inside::row::{Cell, Row};
use view_model::inside::source::Source;
use view_model::logs::command::entry_text;
use view_model::term_colours::TermColours;
use view_model::text::bidi::isolated;
use view_model::text::figures::{bytes, grouped};

/// A value that is longer than this is shown with its size.
const LONG_BYTES: u64 = 24;

pub fn columns((first, last): (u64, u64)) -> String {
    format!("{first} / {}", last + 1)
}

pub fn number_titles() -> impl IntoView {
    view! {
        <span class="number term">"term"</span>
        <span class="number vote">"vote"</span>
        <span class="number commit">"commit"</span>
    }
}

pub fn row(row: Row) -> AnyView {
    let number = |(name, text, is_new): (&'static str, String, bool)| {
        view! {
            <span class=format!("number {name}") class:new=is_new>
                <span class="unseen">{name}" "</span>
                {text}
            </span>
        }
    };
    let numbers = row.numbers().into_iter().map(number).collect_view();
    view! {
        <div class=format!("line {}", row.class) data-seq=row.seq title=row.title>
            <span class="name">{row.seq.map(|_| view! { <span class="wide">"record "</span> })}{row.name}</span>
            {numbers}
            {row.cells.into_iter().map(cell).collect_view()}
        </div>
    }.into_any()
}

fn cell(cell: Cell) -> AnyView {
    let place = columns(cell.columns);
    let Some(index) = cell.index else {
        let title = (cell.class == "outside")
            .then_some("Entries out of view. The arrows beside the indices lead to them");
        return view! {
            <span class=format!("note {}", cell.class) style:grid-column=place title=title>
                <span>{cell.text}</span>
            </span>
        }
        .into_any();
    };
    let state = match cell.class {
        "open" => "not known to be committed",
        "replaced" => "replaced by a later record",
        "unstored" => "not stored",
        state => state,
    };
    let (mut class, mut about) = (
        format!("log-entry cell {}", cell.class),
        format!("Entry {}", grouped(index)),
    );
    if let Some(entry) = &cell.entry {
        class += &format!(
            " term-{}{}",
            expect_context::<Memo<TermColours>>().read().of(entry.term),
            if entry.key.is_none() { " minor" } else { "" }
        );
        about += &format!(" of term {}", entry.term);
    }
    about += &format!(", {state}: ");
    let entry = cell.entry.unwrap_or_default();
    let words = entry_text(&entry);
    let title = about.clone() + &isolated(&words);
    let text = match entry {
        Entry {
            key: Some(key),
            value: Some(value),
            ..
        } => view! {
            <span class="key">{data(&key)}</span>
            <span>" = "{data(&value)}</span>
        }
        .into_any(),
        _ if words.is_empty() => "…".into_any(),
        _ => view! { <span>{data(&words)}</span> }.into_any(),
    };
    view! {
        <b class=class style:grid-column=place data-index=index title=title>
            <span class="unseen">{about}</span>
            <span class="command" translate="no">
                {text}
            </span>
        </b>
    }
    .into_any()
}

pub fn pair(pair: &Pair, source: Option<Source>) -> AnyView {
    view! {
        <span
            class="pair"
            data-source=source.map(|source| format!("{source:?}"))
            title=isolated(&format!("{} = {}", pair.key, pair.value))
        >
            <code translate="no">
                <span class="key">{data(&pair.key)}</span>
                " = "
                <span>{data(&pair.value)}</span>
            </code>
            {(pair.bytes > LONG_BYTES).then(|| view! { <small>{bytes(pair.bytes)}</small> })}
            {source.map(|source| view! { <small class="source">{source.words()}</small> })}
        </span>
    }
    .into_any()
}
