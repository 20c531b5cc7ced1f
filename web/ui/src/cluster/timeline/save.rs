//! Saves the timeline as an SVG or a PNG file.

use leptos::prelude::*;

use super::Sources;
use crate::state::repeating::Repeating;
use crate::widgets::action::ActionStatus;
use crate::widgets::save::{save_png, save_text};
use crate::widgets::time::{date_and_zone, time_of_day};
use browser::engine::user_agent;
use tab::page::files;
use view_model::repeat::comparison::Comparison;
use view_model::results::conditions::{build_name, describe_settings, settings_before, software};
use view_model::time_bar::axis::Span;
use view_model::timeline::report;

#[component]
pub fn SavePicture(
    sources: Sources,
    zoomed: RwSignal<Option<Span>>,
    /// The ticked runs of `repeating`, if they are shown.
    comparison: Memo<Option<Comparison>>,
    repeating: Option<Repeating>,
    action: ActionStatus,
) -> impl IntoView {
    let file = move || {
        untrack(|| match comparison.get().zip(repeating) {
            Some((it, repeating)) => {
                it.svg_file(&date_and_zone(it.began_ms()), repeating.round.get())
            }
            None => svg_file(sources, sources.span(zoomed.get())),
        })
    };
    view! {
        <div class="save-picture" role="group" aria-label="Save picture">
            <span aria-hidden="true">"Save picture"</span>
            <button
                type="button"
                data-testid="timeline-svg"
                title="Saves the timeline as an SVG picture"
                on:click=move |_| action.run_anyway(async move { save_text("tabraft-timeline.svg", file()) })
            >
                "SVG"
            </button>
            <button
                type="button"
                data-testid="timeline-png"
                title="Saves the timeline as a PNG picture"
                on:click=move |_| action.run_anyway(async move { save_png("tabraft-timeline.png", &file()).await })
            >
                "PNG"
            </button>
        </div>
    }
}

fn svg_file(sources: Sources, span: Span) -> String {
    let Sources {
        client,
        player,
        controls,
        ..
    } = sources;
    let rows = controls.results.shown.read();
    let (cluster, run) = (client.cluster(), player.run());
    let capabilities = cluster.page.capabilities;
    let kind = match &run {
        Some(run) => format!("A recording of the cluster “{}”", run.about.cluster),
        None if capabilities.time => "A simulated cluster".to_owned(),
        None if capabilities.control => "Real nodes in browser tabs".to_owned(),
        None => "A cluster of etcd".to_owned(),
    };
    let mut about = vec![format!(
        "{kind}, drawn by tabraft. The date is {}.",
        date_and_zone(span.from_ms)
    )];
    about.extend(match &run {
        // Another program's trace comes from no build.
        Some(run) if run.verdict.is_some() => None,
        Some(run) => Some(format!("It was saved by {}.", build_name(&run.about.build))),
        None => Some(format!(
            "The page ran as {}.",
            software(&files::build(), &user_agent())
        )),
    });
    // The rows say what has changed since.
    let settings = match rows.first() {
        Some(first) => settings_before(first).cloned(),
        None => (run.is_none() && capabilities.control).then(|| cluster.page.settings()),
    };
    let when = if rows.is_empty() {
        ""
    } else {
        " before the first row"
    };
    about.extend(
        settings.map(|settings| format!("Settings{when}: {}.", describe_settings(&settings))),
    );
    player.history(|history| {
        report::svg_file(&sources.timeline(history, span), &rows, &about, time_of_day)
    })
}
