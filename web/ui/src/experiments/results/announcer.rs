//! Tells screen readers of each new result, once.

use std::collections::BTreeSet;
use std::time::Duration;

use leptos::prelude::*;

use view_model::results::row::{Row, RowId};
use view_model::results::words::RowText;

/// Most faults have their consequence after this time, so both are announced together.
const WAIT: Duration = Duration::from_millis(1_200);
/// How many rows one announcement has at most.
const ROWS_MAX: usize = 3;

/// A row, and its figure if it has one. A figure that arrives or changes later is a new result.
type Said = (RowId, Option<String>);

fn said(row: &Row) -> Said {
    // A downtime that still grows would be announced again and again.
    let figure = RowText::new(row)
        .figure
        .filter(|_| row.downtime.is_complete());
    (row.id, figure.map(|figure| figure.value))
}

#[component]
pub fn Announcer(rows: RwSignal<Vec<Row>>) -> impl IntoView {
    let known = StoredValue::new(BTreeSet::from_iter(rows.read_untracked().iter().map(said)));
    let (text, is_waiting) = (RwSignal::new(Vec::new()), StoredValue::new(false));
    let announce = move || {
        // The list may be gone by now.
        let Some(before) = known.try_update_value(std::mem::take) else {
            return;
        };
        let rows = rows.read_untracked();
        let new = rows.iter().rev().filter(|row| !before.contains(&said(row)));
        let mut lines = Vec::from_iter(new.take(ROWS_MAX).map(|row| RowText::new(row).in_short()));
        if !lines.is_empty() {
            lines.reverse();
            text.set(lines);
        }
        known.set_value(rows.iter().map(said).collect());
        is_waiting.set_value(false);
    };
    Effect::new(move |before: Option<()>| {
        rows.track();
        if before.is_some() && !is_waiting.get_value() {
            is_waiting.set_value(true);
            set_timeout(announce, WAIT);
        }
    });
    view! {
        <p class="unseen" role="status" data-testid="results-announced">
            {move || text.get().join(" ")}
        </p>
    }
}
