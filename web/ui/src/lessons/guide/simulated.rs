//! Tells what a simulated cluster does at the moment that is shown.

use leptos::prelude::*;
use view_model::text::bidi::isolated;

use crate::state::shown::player::Player;

/// The planted bug, and the last step or what a check has found.
#[component]
pub fn Simulated(player: Player) -> impl IntoView {
    let shown = player.shown;
    let step = Memo::new(move |_| shown.simulation(|moment| isolated(&moment.step)));
    let broken = Memo::new(move |_| {
        shown.simulation(|moment| {
            let promise = moment
                .bug
                .as_ref()
                .map(|it| format!(" The bug endangers this promise: {}", it.promise));
            (!moment.violation.is_empty()).then(|| {
                format!(
                    "A check has found that {}.{}",
                    isolated(&moment.violation),
                    promise.unwrap_or_default()
                )
            })
        })
    });
    let planted = Memo::new(move |_| {
        shown.simulation(|moment| Some(format!("Planted bug: {}", moment.bug.as_ref()?.mistake)))
    });
    view! {
        <p class="stepped planted" data-testid="planted">
            {planted}
        </p>
        <p class="stepped" role="status" data-testid="stepped" hidden=move || broken.with(Option::is_some)>
            {step}
        </p>
        <p class="stepped bad" role="status" data-testid="broken">
            {broken}
        </p>
    }
}
