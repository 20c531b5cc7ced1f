//! Tells a replay in the guide's place, one scene for each press. Its buttons are where an experiment has those that do the same.

use leptos::prelude::*;

use crate::lessons::guide::GuideState;
use crate::lessons::guide::terms::Terms;
use crate::state::replay::Replay;
use crate::state::shown::Shown;
use view_model::navigation::replays::ReplayInput;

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
pub fn Narrator(shown: Shown, guide: GuideState) -> impl IntoView {
    let replay = Replay::get();
    let scene = Memo::new(move |_| shown.scene().map(|scene| scene.words()));
    let claims = move || shown.scene().map(|scene| format!("{:?}", scene.claims));
    let is_on = Memo::new(move |_| replay.is_on());
    let terms = Terms::new();
    let title = move || guide.title().unwrap_or_else(|| "In slow motion".to_owned());
    let (number, count) = (move || replay.position().0, move || replay.position().1);
    view! {
        <div class="narrator" hidden=move || !is_on.get()>
            <div class="head">
                <h2 data-testid="replay-title">{title}</h2>
                <button
                    class="quiet"
                    type="button"
                    data-testid="replay-skip"
                    on:click=move |_| replay.send(ReplayInput::End)
                >
                    "End replay"
                </button>
                <span class="label">{move || format!("{} of {}", number(), count())}</span>
            </div>
            <div class="page">
                <p class="scene" role="status" data-testid="replay" data-claims=claims>
                    {move || scene.get().map(|it| terms.mark(&it, &TERMS))}
                </p>
                {terms.definition()}
            </div>
            <div class="acts">
                <button
                    type="button"
                    data-testid="replay-back"
                    aria-disabled=move || (number() == 1).then_some("true")
                    data-repeats
                    on:click=move |_| replay.send(ReplayInput::Step(-1))
                >
                    "Back"
                </button>
                <button
                    class="primary"
                    class:main=is_on
                    type="button"
                    data-testid="replay-next"
                    data-repeats
                    on:click=move |_| replay.send(ReplayInput::Step(1))
                >
                    {move || if number() < count() { "Next" } else { "Done" }}
                </button>
                <button
                    type="button"
                    data-testid="replay-run"
                    data-runs=move || replay.is_playing()
                    on:click=move |_| replay.send(ReplayInput::PlayOrPause)
                >
                    {move || if replay.is_playing() { "Pause" } else { "Play" }}
                </button>
            </div>
        </div>
    }
}
