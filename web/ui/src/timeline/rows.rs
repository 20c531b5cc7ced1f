//! Draws the rows: the bands and marks of each node, the charts, the times, and the legend.

use leptos::prelude::*;

use crate::parts::time::time_of_day;
use crate::shown::player::Player;
use view_model::history::marks::MarkKind;
use view_model::logs::segments::LOOKS;
use view_model::text::figures::{duration_in_short, grouped};
use view_model::text::node_names::name;
use view_model::timeline::bands::{self, Band, Links, Phase, Placed};
use view_model::timeline::charts::view_box;
use view_model::timeline::picture::Picture;

/// Beyond this position, in percent of the width, a time on the axis wouldn't fit.
const RIM: f64 = 95.0;

#[component]
pub fn Row(player: Player, picture: RwSignal<Picture>, id: u64) -> impl IntoView {
    let row = Memo::new(move |_| picture.with(|p| p.row(id)));
    let name = match id {
        0 => "cluster".to_owned(),
        id => format!("node {}", name(id)),
    };
    view! {
        <li data-testid=format!("timeline-{id}")>
            <span class="name">{name}</span>
            <div class="track lane">
                {move || row.with(|r| r.bands.iter().map(band).collect_view())}
                {move || row.with(|r| r.links.iter().map(links).collect_view())}
                {move || row.with(|r| r.marks.iter().map(|m| mark(player, m)).collect_view())}
            </div>
            <span class="unseen">{move || row.with(|r| r.words.clone())}</span>
        </li>
    }
}

/// As a CSS value.
pub fn percent(part: f64) -> String {
    format!("{part:.3}%")
}

fn band(band: &Band<Phase>) -> impl IntoView + use<> {
    let (class, term, text) = match band.what {
        Phase::Leads { term } => (
            format!("leads term-{}", term % LOOKS),
            Some(term),
            term.to_string(),
        ),
        Phase::Asks { term } => ("asks".to_owned(), Some(term), String::new()),
        Phase::Runs => ("runs".to_owned(), None, String::new()),
        Phase::Paused => ("paused".to_owned(), None, String::new()),
        Phase::Stopped => ("stopped".to_owned(), None, String::new()),
        Phase::Failed => ("failed".to_owned(), None, String::new()),
    };
    let kind = class.split(' ').next().unwrap_or_default().to_owned();
    view! {
        <b class=class style:left=percent(band.left) style:width=percent(band.width) aria-hidden="true"
            data-phase=kind data-term=term>{text}</b>
    }
}

fn links(band: &Band<Links>) -> impl IntoView + use<> {
    let class = match band.what {
        Links::Cut => "links cut",
        Links::Disturbed => "links disturbed",
    };
    view! { <i class=class style:left=percent(band.left) style:width=percent(band.width) aria-hidden="true"></i> }
}

/// A click on a mark goes to its moment. With the keyboard, Page Up and Page Down on the slider do
/// the same.
fn mark(player: Player, mark: &Placed) -> impl IntoView + use<> {
    let at_ms = mark.at_ms;
    view! {
        <button type="button" tabindex="-1" class="at"
            style:left=percent(mark.left) data-kind=mark.kind.class()
            title=mark.words.clone() aria-label=mark.words.clone()
            on:click=move |_| player.look_at(at_ms)>
            {glyph(mark.kind)}
        </button>
    }
}

pub fn glyph(kind: MarkKind) -> impl IntoView {
    view! {
        <svg class=format!("glyph {}", kind.class()) viewBox="-6 -6 12 12" aria-hidden="true">
            <path d=kind.path()></path>
        </svg>
    }
}

#[component]
pub fn Charts(picture: RwSignal<Picture>) -> impl IntoView {
    let charts = Memo::new(move |_| picture.with(|p| p.charts.clone()));
    let none = move || charts.with(|c| c.writes.is_empty());
    let most = move || (!none()).then(|| format!("{}/s", grouped(charts.with(|c| c.most) as u64)));
    let longest = move || (!none()).then(|| duration_in_short(charts.with(|c| c.longest_ms)));
    view! {
        <div class="chart" data-testid="timeline-writes">
            <span class="name">"writes/s"</span>
            <div class="track lane">
                <svg viewBox=view_box() preserveAspectRatio="none" aria-hidden="true">
                    <path class="area" d=move || charts.with(|c| c.writes.clone())></path>
                </svg>
                <span class="top" title="The top of the scale">{most}</span>
                <span class="none" hidden=move || !none()>"This tab wrote nothing in this period."</span>
            </div>
        </div>
        <div class="chart" data-testid="timeline-latency">
            <span class="name" title="Latency of writes">"latency"</span>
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

/// Explains the colours and shapes that are in view.
#[component]
pub fn Legend(picture: RwSignal<Picture>) -> impl IntoView {
    type IsShown = fn(Phase) -> bool;
    let phases: [(&str, &str, IsShown); 6] = [
        ("leads term-2", "leads; the number is the term", |it| {
            matches!(it, Phase::Leads { .. })
        }),
        ("runs", "runs", |it| it == Phase::Runs),
        ("asks", "asks for votes", |it| {
            matches!(it, Phase::Asks { .. })
        }),
        ("paused", "paused", |it| it == Phase::Paused),
        ("stopped", "not running", |it| it == Phase::Stopped),
        ("failed", "failed", |it| it == Phase::Failed),
    ];
    let links = [
        ("links cut", "links cut", Links::Cut),
        ("links disturbed", "slow or lossy", Links::Disturbed),
    ];
    let kinds = [
        (MarkKind::Crashed, "crash"),
        (MarkKind::Stopped, "stop"),
        (MarkKind::Failed, "failure"),
        (MarkKind::Started, "start"),
        (MarkKind::Snapshot, "snapshot"),
        (MarkKind::Conf, "conf change"),
        (MarkKind::Links, "links changed"),
        (MarkKind::Contradiction, "contradiction"),
    ];
    let has = move |is_in: &dyn Fn(&bands::Row) -> bool| picture.read().rows.iter().any(is_in);
    let has_phase = move |is: IsShown| has(&|row| row.bands.iter().any(|band| is(band.what)));
    let has_links = move |what| has(&|row| row.links.iter().any(|band| band.what == what));
    let has_mark = move |kind| has(&|row| row.marks.iter().any(|mark| mark.kind == kind));
    let no_writes = move || picture.with(|p| p.charts.writes.is_empty());
    view! {
        <ul class="hint legend">
            {phases.map(|(class, word, is)| view! {
                <li hidden=move || !has_phase(is)><span class="track lane"><b class=class></b></span>{word}</li>
            }).collect_view()}
            {links.map(|(class, word, what)| view! {
                <li hidden=move || !has_links(what)><span class="track lane"><i class=class></i></span>{word}</li>
            }).collect_view()}
            {kinds.map(|(kind, word)| view! {
                <li hidden=move || !has_mark(kind)>{glyph(kind)}{word}</li>
            }).collect_view()}
            <li hidden=no_writes><span class="track lane"><i class="area faint"></i></span>"slowest write"</li>
            <li hidden=no_writes><span class="track lane"><i class="line"></i></span>"median"</li>
        </ul>
    }
}
