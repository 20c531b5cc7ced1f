//! The warning above the figures of a speed test that other work has disturbed.

use leptos::prelude::*;

use model::api::speed::Figures;
use view_model::speed::warning;

/// Says what else happened during a speed test, if anything did.
#[component]
pub fn DisturbanceWarning(figures: Figures) -> impl IntoView {
    let claims = format!("{:?}", figures.disturbed_by);
    warning(&figures).map(|sentence| view! {
        <p class="hint disturbed" role="status" data-testid="speed-disturbed" data-claims=claims>
            {sentence}
        </p>
    })
}
