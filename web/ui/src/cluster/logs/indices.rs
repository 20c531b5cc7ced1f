//! The index above each column of the logs, or above some if they are narrow.

use leptos::prelude::*;

use super::scroll::Scroll;
use view_model::text::figures::grouped;

/// The width of a digit in pixels, with some room.
const DIGIT: f64 = 9.0;

#[component]
pub fn Indices(
    scroll: Scroll,
    size: RwSignal<(f64, f64)>,
    named: Memo<Option<u64>>,
) -> impl IntoView {
    let indices = move || {
        let (columns, named) = (scroll.columns.get(), named.get());
        let (window, last) = (columns.window, scroll.kept.get().last);
        // In percent of the row.
        let label =
            (100.0 * DIGIT * (grouped(window.to).len() as f64 + 0.5) / size.get().0).min(100.0);
        let every = if label <= columns.wide {
            1
        } else {
            (1.5 * label / columns.wide).ceil() as usize
        };
        let mut free_from = 0.0;
        let index = |index: u64| {
            let middle = (columns.at(index) + columns.at(index.saturating_add(1))) / 2.0;
            // A long number doesn't fit above each narrow column.
            if middle < free_from {
                return None;
            }
            free_from = middle + label;
            Some(view! {
                <span class:named=named == Some(index) style:left=format!("{middle:.3}%")>
                    {grouped(index)}
                </span>
            })
        };
        (window.from.saturating_add(every as u64 / 2)..=window.to.min(last))
            .step_by(every.max(1))
            .filter_map(index)
            .collect_view()
    };
    view! {
        <div class="indices" aria-hidden="true" data-testid="logs-indices">
            {indices}
        </div>
    }
}
