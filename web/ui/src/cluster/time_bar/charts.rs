//! Draws the charts of the timeline, and their times.

use leptos::prelude::*;

use crate::widgets::time::time_of_day;
use view_model::text::figures::{duration_in_short, grouped};
use view_model::time_bar::charts::view_box;
use view_model::time_bar::dots::{self, Dots};
use view_model::time_bar::faults::{Band, label_lines};
use view_model::time_bar::picture::Picture;

/// Beyond this position, in percent of the width, a time on the axis wouldn't fit.
const RIM: f64 = 95.0;

/// As a CSS value.
pub fn percent(part: f64) -> String {
    format!("{part:.3}%")
}

#[component]
pub fn Charts(picture: RwSignal<Picture>) -> impl IntoView {
    let charts = Memo::new(move |_| picture.with(|p| p.charts.clone()));
    let none = move || charts.with(|c| c.writes.is_empty());
    let most = move || (!none()).then(|| format!("{}/s", grouped(charts.with(|c| c.most) as u64)));
    let longest = move || (!none()).then(|| duration_in_short(charts.with(|c| c.longest_ms)));
    view! {
        <div class="chart" data-testid="timeline-writes">
            <span class="name" title="This tab's writes">
                "writes/s"
            </span>
            <div class="track lane">
                <svg viewBox=view_box() preserveAspectRatio="none" aria-hidden="true">
                    <path class="area" d=move || charts.with(|c| c.writes.clone())></path>
                </svg>
                <span class="top" title="The top of the scale">
                    {most}
                </span>
                <span class="none" hidden=move || !none()>
                    "No writes recorded."
                </span>
            </div>
        </div>
        <div class="chart" data-testid="timeline-latency">
            <span class="name" title="Latency of writes: the line is the median, and the area the slowest">
                "latency"
            </span>
            <div class="track lane">
                <svg viewBox=view_box() preserveAspectRatio="none" aria-hidden="true">
                    <path class="area faint" d=move || charts.with(|c| c.slowest.clone())></path>
                    <path class="line" d=move || charts.with(|c| c.median.clone())></path>
                </svg>
                <span class="top" title="The top of the scale">
                    {longest}
                </span>
            </div>
        </div>
    }
}

#[component]
pub fn Times(picture: RwSignal<Picture>) -> impl IntoView {
    let times = move || {
        picture.with(|p| {
            let tick = |at: &f64| {
                let left = p.span.at(*at);
                view! {
                    <span class:end={left > RIM} style:left=percent(left)>
                        {time_of_day(*at)}
                    </span>
                }
            };
            p.ticks.iter().map(tick).collect_view()
        })
    };
    view! {
        <div class="times" aria-hidden="true">
            {times}
        </div>
    }
}

#[component]
pub fn Bands(bands: Memo<Vec<Band>>) -> impl IntoView {
    let band = |band: Band| {
        view! {
            <p
                class:none=!band.is_fault
                style:left=percent(band.left)
                style:width=percent(band.width)
                style=("--level", band.level.to_string())
            >
                <span>{band.node.map(|id| view! { <i>{format!("node {id} ")}</i> })}{band.label}</span>
                {band.wait.map(|wait| view! { <b><i>"downtime "</i>{wait}</b> })}
            </p>
        }
    };
    view! {
        <div class="fault-bands" data-testid="fault-bands" aria-hidden="true">
            {move || bands.get().into_iter().map(band).collect_view()}
        </div>
    }
}

#[component]
pub fn WriteDots(dots: RwSignal<Option<Dots>>) -> impl IntoView {
    let path = move |of: fn(&Dots) -> &String| move || dots.read().as_ref().map(of).cloned();
    let bands = Memo::new(move |_| {
        dots.read()
            .as_ref()
            .map(|dots| dots.bands.clone())
            .unwrap_or_default()
    });
    view! {
        <div
            class="write-dots"
            data-testid="write-dots"
            style=("--label-lines", move || label_lines(&bands.read()).max(2).to_string())
            role="img"
            aria-label="A dot for each write. The table below has the figures."
        >
            {dots::TICKS.map(|(ms, label)| view! { <span style:top=percent(dots::y(ms))>{label}</span> })}
            <Bands bands />
            <svg viewBox=dots::VIEW_BOX preserveAspectRatio="none">
                <path d=path(|dots| &dots.acknowledged)></path>
                <path class="bad" d=path(|dots| &dots.failed)></path>
            </svg>
        </div>
    }
}
