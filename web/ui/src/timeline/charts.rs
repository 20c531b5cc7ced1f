//! Draws the charts of the timeline, and their times.

use leptos::prelude::*;

use crate::parts::time::time_of_day;
use view_model::text::figures::{duration_in_short, grouped};
use view_model::timeline::charts::view_box;
use view_model::timeline::picture::Picture;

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
            <span class="name" title="This tab's writes">"writes/s"</span>
            <div class="track lane">
                <svg viewBox=view_box() preserveAspectRatio="none" aria-hidden="true">
                    <path class="area" d=move || charts.with(|c| c.writes.clone())></path>
                </svg>
                <span class="top" title="The top of the scale">{most}</span>
                <span class="none" hidden=move || !none()>"No writes recorded."</span>
            </div>
        </div>
        <div class="chart" data-testid="timeline-latency">
            <span class="name" title="Latency of writes: the line is the median, and the area the slowest">"latency"</span>
            <div class="track lane">
                <svg viewBox=view_box() preserveAspectRatio="none" aria-hidden="true">
                    <path class="area faint" d=move || charts.with(|c| c.slowest.clone())></path>
                    <path class="line" d=move || charts.with(|c| c.median.clone())></path>
                </svg>
                <span class="top" title="The top of the scale">{longest}</span>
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
    view! { <div class="times" aria-hidden="true">{times}</div> }
}
