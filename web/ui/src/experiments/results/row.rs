//! One row of the list: a cause, its consequences, and the buttons that lead on from there.

use std::time::Duration;

use leptos::prelude::*;

use crate::experiments::measure::Measuring;
use crate::state::navigation::Navigation;
use crate::state::replay::Replay;
use crate::state::shown::player::Player;
use crate::widgets::time::time_of_day;
use crate::widgets::visible_text;
use browser::clock::cluster_ms;
use model::label;
use view_model::navigation::replays::ReplayInput;
use view_model::results::row::{Cause, Effect, Row, SeriesKind};
use view_model::results::words::{Figure, RowText, age};
use view_model::write_result::Tone;

#[component]
pub fn ResultRow(
    row: Memo<Row>,
    is_open: Memo<bool>,
    is_chosen: Memo<bool>,
    hook: Signal<Option<&'static str>>,
    choose: impl Fn() + Copy + Send + Sync + 'static,
    /// Is called when one of its buttons leads elsewhere.
    on_action: impl Fn() + Copy + Send + Sync + 'static,
    player: Player,
    measuring: Measuring,
) -> impl IntoView {
    let text = Memo::new(move |_| RowText::new(&row.read()));
    let claims = Memo::new(move |_| row.read().claims());
    let hook_claims = move || match hook.get()? {
        "installed" => Some(format!("node={}", row.read().installer()?)),
        _ => Some(claims.get()),
    };
    // The map may show an earlier moment.
    let is_later = Memo::new(move |_| {
        player
            .shown
            .past_ms()
            .is_some_and(|ms| ms < row.read().at_ms)
    });
    let subject = move || {
        let subject = text.read().subject.clone()?;
        Some(view! {
            <bdi class="data" translate="no">
                {subject}
            </bdi>
            " "
        })
    };
    view! {
        <li
            class:open=is_open
            class:chosen=is_chosen
            data-testid="results-row"
            data-kind=move || text.read().kind.name()
            data-claims=claims
        >
            <div data-testid=hook data-claims=hook_claims>
                <button
                    class="line"
                    type="button"
                    data-live-label
                    aria-expanded=move || is_open.get().to_string()
                    on:click=move |_| choose()
                >
                    <span class="number">{move || row.read().number}</span>
                    " "
                    <span class="cause">
                        {move || is_later.get().then(|| view! { <i class="later">"Later: "</i> })} {subject}
                        {move || text.read().title.clone()}
                    </span>
                    {move || text.read().figure.as_ref().map(figure_value)}
                    {move || text.read().figure.as_ref().and_then(figure_measure)}
                    {move || text.read().brief.clone().map(|brief| view! { <span class="outcome">{brief}</span> })}
                    <Show when=move || is_open.get()>
                        <Age at_ms=Signal::derive(move || row.read().at_ms) player />
                    </Show>
                </button>
                <Show when=move || is_open.get()>
                    <div class="more">
                        <Details row text />
                        <Buttons row on_action player measuring />
                    </div>
                </Show>
            </div>
        </li>
    }
}

fn figure_value(figure: &Figure) -> impl IntoView + use<> {
    let class = match figure.tone {
        Tone::Good => "figure good",
        Tone::Neutral => "figure",
        Tone::Doubtful => "figure warn",
        Tone::Bad => "figure bad",
    };
    view! { <b class=class>{figure.value.clone()}</b> }
}

fn figure_measure(figure: &Figure) -> Option<impl IntoView + use<>> {
    let measure = figure.measure.clone();
    (!measure.is_empty()).then(|| view! { <span class="figure-kind">" " {measure} " "</span> })
}

/// How long ago the cause was. In a simulation or a saved recording, it is the time on their own clock.
#[component]
fn Age(at_ms: Signal<f64>, player: Player) -> impl IntoView {
    let (shown, tick) = (player.shown, Trigger::new());
    if let Ok(timer) = set_interval_with_handle(move || tick.notify(), Duration::from_secs(1)) {
        on_cleanup(move || timer.clear());
    }
    let words = Memo::new(move |_| {
        if shown.capabilities.time || shown.viewing.get() {
            return format!("at {}", time_of_day(at_ms.get()));
        }
        tick.track();
        age(cluster_ms() - at_ms.get())
    });
    view! {
        <span class="age" title=move || time_of_day(at_ms.get())>
            {words}
        </span>
    }
}

#[component]
fn Details(row: Memo<Row>, text: Memo<RowText>) -> impl IntoView {
    let claims = move || {
        let row = row.read();
        let claims = row.effects().filter_map(|effect| match effect {
            Effect::Differs(difference, node) => Some(format!("{difference:?} {{ node: {node} }}")),
            _ => None,
        });
        Vec::from_iter(claims).join(", ")
    };
    move || {
        let RowText {
            figure,
            details,
            differences,
            ..
        } = text.get();
        let figure = figure.map(|figure| {
            view! { <p class="headline">{figure_value(&figure)} " " {figure.caption.clone()}</p> }
        });
        let remarks = differences
            .into_iter()
            .map(|sentence| view! { <p>{sentence}</p> });
        let remarks = Vec::from_iter(remarks);
        view! {
            {figure}
            {(!details.is_empty()).then(|| view! { <p>{visible_text::sentence(&details.join(" "))}</p> })}
            {(!remarks.is_empty())
                .then(|| {
                    view! {
                        <div class="differences" data-testid="differences" data-claims=claims>
                            {remarks}
                        </div>
                    }
                })}
        }
    }
}

#[component]
fn Buttons(
    row: Memo<Row>,
    on_action: impl Fn() + Copy + Send + Sync + 'static,
    player: Player,
    measuring: Measuring,
) -> impl IntoView {
    let (shown, navigation, replay) = (player.shown, Navigation::get(), Replay::get());
    let won_ms = Memo::new(move |_| {
        shown.track_points();
        player.history(|history| row.read().replayable_ms(history))
    });
    let can_measure = move || shown.capabilities.disks && !shown.viewing.get();
    let fault = Memo::new(move |_| row.read().failover()?.fault().filter(|_| can_measure()));
    let is_measurement = move || row.read().cause == Cause::Series(SeriesKind::Measurement);
    let inspected = Memo::new(move |_| {
        let node = row.read().node_to_inspect();
        node.filter(|id| shown.has_inside() && shown.ids.read().contains(id))
    });
    let repairs = move || {
        fault.get()?;
        let notice = measuring.announce_repairs(concat!("“", label!(measure_it), "”"))?;
        Some(view! {
            <p class="repairs" data-testid="failover-repairs">
                {notice}
            </p>
        })
    };
    view! {
        <p class="buttons" on:click=move |_| on_action()>
            <Show when=move || won_ms.get().is_some()>
                <button
                    type="button"
                    data-testid="failover-replay"
                    on:click=move |_| {
                        if let Some(won_ms) = won_ms.get_untracked() {
                            replay.send(ReplayInput::OpenElection(won_ms));
                        }
                    }
                >
                    "Replay it"
                </button>
            </Show>
            <Show when=move || fault.get().is_some()>
                <button class="measures" type="button" data-testid="failover-measure" on:click=move |_| measuring.repeat(fault.get_untracked())>
                    {label!(measure_it)}
                </button>
            </Show>
            <Show when=is_measurement>
                <button type="button" data-testid="results-measure" on:click=move |_| measuring.repeat(None)>
                    {concat!("Open ", label!(measure))}
                </button>
            </Show>
            {move || {
                let id = inspected.get()?;
                Some(
                    view! {
                        <button type="button" data-testid="results-inside" on:click=move |_| navigation.look_inside(id)>
                            {format!("Look inside node {id}")}
                        </button>
                    },
                )
            }}
        </p>
        {repairs}
    }
}
