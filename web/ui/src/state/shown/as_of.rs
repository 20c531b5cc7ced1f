//! Says that the past is shown.

use leptos::prelude::*;

use super::Shown;
use crate::widgets::time::time_of_day;

/// The time of the moment that is shown, next to what it belongs to.
#[component]
pub fn AsOf(shown: Shown) -> impl IntoView {
    let as_of = move || {
        let at_ms = shown.past_ms()?;
        Some(
            view! { <span class="pill warn as-of">{format!("as of {}", time_of_day(at_ms))}</span> },
        )
    };
    view! { {as_of} }
}
