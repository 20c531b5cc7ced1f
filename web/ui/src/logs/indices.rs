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
        let (window, named) = (scroll.window.get(), named.get());
        let room = (size.get().0 / (DIGIT * (grouped(window.to).len() + 2) as f64)).max(1.0);
        let every = (window.entries() as f64 / room).ceil() as usize;
        let index = |index: u64| {
            let middle = (window.at(index) + window.at(index.saturating_add(1))) / 2.0;
            view! { <span class:named=named == Some(index) style:left=format!("{middle:.3}%")>{grouped(index)}</span> }
        };
        (window.from + every as u64 / 2..=window.to)
            .step_by(every.max(1))
            .map(index)
            .collect_view()
    };
    view! { <div class="indices" aria-hidden="true" data-testid="logs-indices">{indices}</div> }
}
