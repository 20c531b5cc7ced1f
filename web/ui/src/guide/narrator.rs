//! Tells what the cluster does at the moment that is shown: a scene of a replay, or a step of a
//! simulation. While a replay speaks, the rest of the guide is silent.

use leptos::prelude::*;
use view_model::text::bidi::isolated;

use super::terms::Terms;
use crate::parts::focus::focus_first;
use crate::shown::player::Player;

/// The terms that scenes use.
const TERMS: [&str; 6] = [
    "Term",
    "Majority",
    "Commit",
    "Election timeout",
    "Split vote",
    "Heartbeat",
];

#[component]
pub fn Narrator(player: Player) -> impl IntoView {
    let shown = player.shown;
    let scene = Memo::new(move |_| shown.scene().map(|scene| scene.words()));
    let claims = move || shown.scene().map(|scene| format!("{:?}", scene.claims));
    let terms = Terms::new();
    let skip = move |_| {
        player.back_to_now();
        request_animation_frame(|| _ = focus_first(".guide .lesson .main, .guide .welcome .main"));
    };
    view! {
        <div class="narrator" hidden=move || scene.with(Option::is_none)>
            <p class="label">"What happened, in slow motion"</p>
            <div class="page">
                <p class="scene" role="status" data-testid="replay" data-claims=claims>{move || scene.get().map(|it| terms.mark(&it, &TERMS))}</p>
                {terms.definition()}
            </div>
            <div class="acts"><button class="primary" type="button" data-testid="replay-skip" on:click=skip>"Skip"</button></div>
        </div>
        {shown.capabilities.time.then(|| view! { <Simulated player /> })}
    }
}

/// The planted bug, and the last step or what a check has found.
#[component]
fn Simulated(player: Player) -> impl IntoView {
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
        <p class="stepped planted" data-testid="planted">{planted}</p>
        <p class="stepped" role="status" data-testid="stepped" hidden=move || broken.with(Option::is_some)>{step}</p>
        <p class="stepped bad" role="status" data-testid="broken">{broken}</p>
    }
}
