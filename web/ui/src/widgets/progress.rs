//! Shows a long operation in progress, wherever it was started.

use leptos::prelude::*;

use model::Work;

#[component]
pub fn Working(work: RwSignal<Option<Work>>) -> impl IntoView {
    let what =
        Memo::new(move |_| work.with(|w| w.as_ref().map(|w| w.what.clone()).unwrap_or_default()));
    let done = Memo::new(move |_| work.with(|w| w.as_ref().and_then(share)));
    view! {
        <div class="working" data-testid="working" hidden=move || work.with(Option::is_none)>
            <label>
                <span role="status">{what} "…"</span>
                // Without a value, the bar shows that the remaining time is unknown.
                <progress max="100" value=move || done.get().map(|d| d.to_string())></progress>
            </label>
            <span class="count">{move || done.get().map(|d| format!("{d} %"))}</span>
        </div>
    }
}

/// The completed share, in percent.
fn share(work: &Work) -> Option<u8> {
    work.done.map(|done| (done.clamp(0.0, 1.0) * 100.0) as u8)
}
