//! Says that a saved run is shown, and leads back to the live cluster.

use leptos::html;
use leptos::prelude::*;

use crate::state::shown::player::Player;
use crate::widgets::control::selector;
use crate::widgets::focus::{focus, focus_first};
use crate::widgets::time::{day_and_time, time_of_day};
use view_model::navigation::control::Control;
use view_model::run::Run;

/// A line at the top of the page while a saved run is shown.
#[component]
pub fn RunBar(player: Player) -> impl IntoView {
    let about = move || player.run().as_deref().map(words);
    let settings = move || player.run().as_deref().map(settings);
    let moment = move || player.shown.past_ms().map(time_of_day);
    let back = NodeRef::<html::Button>::new();
    // The run has just been opened.
    Effect::new(move |_| focus(back.get().as_ref()));
    let close = move |_| {
        player.close_run();
        focus_first(&selector(&Control::OpenRun));
    };
    view! {
        <p class="run" role="status" data-testid="run-reading" hidden=move || player.reading.with(Option::is_none)>
            {move || player.reading.get()}
        </p>
        <Show when=move || player.shown.viewing.get()>
            <div class="run" role="region" aria-label="A file is shown" data-testid="run">
                <p>
                    <strong role="status" data-testid="run-about">
                        {about}
                    </strong>
                    <span class="hint" title=settings>
                        " Shown: "
                        <span data-testid="run-moment">{moment}</span>
                        ". Read-only."
                    </span>
                </p>
                <button
                    class:primary=move || !player.shown.foreign.get()
                    type="button"
                    data-testid="close-run"
                    node_ref=back
                    on:click=close
                >
                    {move || if player.shown.foreign.get() { "Close" } else { "Back to the live cluster" }}
                </button>
            </div>
        </Show>
    }
}

fn words(run: &Run) -> String {
    if let Some(verdict) = &run.verdict {
        return format!("The trace in {}: {}.", run.about.cluster, verdict.size);
    }
    let (from, to) = run.span_ms();
    format!(
        "A recording of cluster {}, from {} to {}.",
        run.about.cluster,
        day_and_time(from),
        time_of_day(to)
    )
}

/// The build that saved the run, and the settings that differed from their defaults.
fn settings(run: &Run) -> String {
    let settings = if run.about.settings.is_empty() {
        "the defaults".to_owned()
    } else {
        view_model::settings::labels::parameters(&run.about.settings)
    };
    format!("Saved by build {}. Settings: {settings}", run.about.build)
}
