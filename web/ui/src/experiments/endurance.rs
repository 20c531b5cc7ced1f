//! The board of the endurance run, in place of the logs and the diagram: its figures, a lane per node, a bar per downtime.

use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::html;
use leptos::prelude::*;
use model::ClusterAction;
use model::experiments::ledger::deaths::{Death, Figures, Kind};
use model::settings::Hosting;
use tab::control::endurance::{Board, Stage};
use tab::experiments;
use view_model::endurance::{Chart, describe, duration};
use view_model::text::figures::{count, grouped};

use crate::state::live::Client;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::focus_first;
use crate::widgets::size::{rem, size_of};
use crate::widgets::styled::Styled;

#[component]
pub fn Endurance(
    client: Client,
    board: RwSignal<Option<Board>>,
    /// The id of the experiment that is open in the guide.
    lesson: RwSignal<Option<String>>,
) -> impl IntoView {
    let is_open = Memo::new(move |_| board.read().is_some());
    move || {
        is_open.get().then(|| {
            let board = Memo::new(move |_| board.get().unwrap_or_default());
            view! {
                <Styled file="endurance.css">
                    <div id="experiment-view">
                        <Panel client board lesson />
                    </div>
                </Styled>
            }
            .into_any()
        })
    }
}

#[component]
fn Panel(client: Client, board: Memo<Board>, lesson: RwSignal<Option<String>>) -> impl IntoView {
    let action = ActionStatus::passing();
    let close = move || {
        _ = client
            .cluster()
            .control()
            .map(|control| control.endurance.close())
    };
    let is_done = move || board.read().stage == Stage::Done;
    // The board ends when the guide turns to something else.
    let subject = lesson.get_untracked();
    Effect::new(move |_| {
        if *lesson.read() != subject && is_done() {
            close();
        }
    });
    let move_node = move |_| {
        action.run(async move {
            let (control, host) = (
                client.cluster().control()?,
                client.cluster().page.settings().host,
            );
            // A tab doesn't give up the node that it was opened for.
            let movable = client.cluster().kind.status().ids(|node| {
                node.member && !matches!(&host, Hosting::Nodes(own) if own.contains(&node.id))
            });
            control.endurance.pause();
            let last = movable.last().copied().unwrap_or(0);
            client
                .act(ClusterAction::MoveToTab(last))
                .await
                .map(|_| String::new())
        })
    };
    let end = move |_| {
        if is_done() {
            close();
            focus_first(".guide .primary");
        } else if let Err(error) = experiments::stop() {
            action.fail(error);
        }
    };
    let title = move || match board.read().figures.target {
        100 => "Two nodes, a hundred crashes".to_owned(),
        target => format!("Two nodes, {}", count(target as u64, "crash", "crashes")),
    };
    view! {
        <section class="endurance" data-testid="endurance" aria-labelledby="endurance-title">
            <div class="head">
                <h2 id="endurance-title">{title}</h2>
                <button
                    type="button"
                    class="move-node"
                    data-testid="endurance-move"
                    hidden=move || board.read().stage != Stage::Writing
                    on:click=move_node
                >
                    "Move a node to a new tab"
                </button>
                <button
                    type="button"
                    class:stop=move || !is_done()
                    data-testid=move || if is_done() { "endurance-close" } else { "endurance-stop" }
                    on:click=end
                >
                    {move || if is_done() { "Show the logs" } else { "Stop" }}
                </button>
            </div>
            <ActionMessage action />
            <dl>{move || totals(&board.read().figures)}</dl>
            <Plot board has_archive=client.cluster().page.settings().archive />
        </section>
    }
}

fn totals(figures: &Figures) -> impl IntoView + use<> {
    let deaths = |is_counted: fn(&Death) -> bool| {
        figures
            .deaths
            .iter()
            .filter(|death| is_counted(death))
            .count() as u64
    };
    let noun = if figures.deaths.len() == 1 {
        "crash"
    } else {
        "crashes"
    };
    let (missing, look) = match (figures.missing.len() as u64, figures.checked) {
        (0, 0) => ("–".to_owned(), ""),
        (0, _) => ("0".to_owned(), "good"),
        (missing, _) => (grouped(missing), "bad"),
    };
    [
        (
            "deaths",
            grouped(deaths(|_| true)),
            format!(
                "{noun} ({} of both nodes)",
                grouped(deaths(|death| death.kind == Kind::Both))
            ),
            "",
        ),
        (
            "acknowledged",
            grouped(figures.acknowledged),
            "writes acknowledged".to_owned(),
            "",
        ),
        (
            "missing",
            missing,
            "acknowledged writes lost".to_owned(),
            look,
        ),
        (
            "median",
            duration(figures.median_wait_ms),
            "median downtime".to_owned(),
            "",
        ),
        (
            "longest",
            duration(figures.longest_wait_ms),
            "longest downtime".to_owned(),
            "",
        ),
    ]
    .map(|(name, value, label, look)| {
        view! {
            <div>
                <dt>{label}</dt>
                <dd class=look data-testid=format!("endurance-{name}") translate="no">
                    {value}
                </dd>
            </div>
        }
    })
}

#[component]
fn Plot(board: Memo<Board>, has_archive: bool) -> impl IntoView {
    let (plot, chosen) = (NodeRef::<html::Div>::new(), RwSignal::new(None::<usize>));
    let size = size_of(plot);
    let chart = Memo::new(move |before: Option<&Chart>| {
        Chart::new(
            &board.read().figures,
            size.get().0,
            chosen.get(),
            before.map_or(0, |chart| chart.shown.start),
        )
    });
    let last = move || board.read().figures.deaths.len().checked_sub(1);
    let current = move || chosen.get().or(last());
    let choose = move |position: usize| chosen.set(last().map(|last| position.min(last)));
    let point = move |event: PointerEvent| {
        let share = plot.get().map_or(0.0, |plot| {
            f64::from(event.offset_x()) / f64::from(plot.client_width())
        });
        let Chart { shown, columns, .. } = chart.get();
        choose(shown.start + (share * columns as f64) as usize);
    };
    let press = move |event: KeyboardEvent| {
        let position = current().unwrap_or(0);
        choose(match event.key().as_str() {
            "ArrowLeft" | "ArrowDown" => position.saturating_sub(1),
            "ArrowRight" | "ArrowUp" => position + 1,
            "Home" => 0,
            "End" => usize::MAX,
            _ => return,
        });
        event.prevent_default();
        event.stop_propagation();
    };
    let death = move || {
        current()
            .and_then(|position| {
                Some(describe(
                    board.read().figures.deaths.get(position)?,
                    position,
                ))
            })
            .unwrap_or("No crash yet.".to_owned())
    };
    let note = move || {
        let (shown, note) = (chart.get().shown, board.read().note.clone());
        let range = (Some(shown.len()) <= last()).then(|| {
            format!(
                " Showing crashes {} to {}.",
                grouped(shown.start as u64 + 1),
                grouped(shown.end as u64)
            )
        });
        (if note.is_empty() || chosen.get().is_some() {
            death()
        } else {
            note
        }) + &range.unwrap_or_default()
    };
    // A restore changes the ids.
    let name = move |(lane, id)| {
        view! {
            <span>
                {if has_archive { if lane == 0 { "first" } else { "second" }.to_owned() } else { format!("node {id}") }}
            </span>
        }
    };
    view! {
        <div class="endurance-chart">
            <div class="endurance-axis" aria-hidden="true" translate="no">
                {move || board.read().figures.nodes.iter().copied().enumerate().map(name).collect_view()}
                <div>
                    <small>{move || duration(Some(chart.read().top_ms))}</small>
                    "downtime"
                    <small>"0"</small>
                </div>
            </div>
            <div
                class="endurance-plot"
                data-testid="endurance-plot"
                node_ref=plot
                role="slider"
                tabindex="0"
                aria-label="Crashes"
                aria-valuemin="0"
                aria-valuemax=move || last().map_or(0, |last| last + 1)
                aria-valuenow=move || current().map_or(0, |position| position + 1)
                aria-valuetext=death
                style=("--column", move || rem(size.get().0 / chart.read().columns as f64))
                style=("--done", move || chart.with(|chart| format!("{}%", 100 * chart.shown.len() / chart.columns)))
                on:pointermove=point
                on:pointerdown=point
                on:keydown=press
                on:focus=move |_| chosen.set(current())
                on:blur=move |_| _ = chosen.try_set(None)
                on:pointerleave=move |event| {
                    if event.pointer_type() == "mouse" {
                        chosen.set(None)
                    }
                }
            >
                {move || marks(&chart.get(), &board.read().figures, chosen.get())}
            </div>
        </div>
        <div class="endurance-foot">
            <p data-testid="endurance-note">{note}</p>
            <ul>
                <li>
                    <i class="killed"></i>
                    "planned crash"
                </li>
                <li hidden=!has_archive>
                    <i class="killed wiped"></i>
                    "disk erased and restored"
                </li>
                <li>
                    <i class="outside"></i>
                    "closed tab or other cause"
                </li>
                <li>
                    <i class="snapshotted"></i>
                    {move || count(board.read().figures.snapshots.len() as u64, "snapshot", "snapshots")}
                </li>
            </ul>
        </div>
    }
}

fn marks(chart: &Chart, figures: &Figures, chosen: Option<usize>) -> impl IntoView + use<> {
    let mark = |class: &'static str, column: f64, height: Option<u64>| {
        let left = 100.0 * (column - chart.shown.start as f64) / chart.columns as f64;
        view! {
            <i
                class=class
                style:left=format!("{left:.2}%")
                style:height=height.map(|percent| format!("{percent}%")).unwrap_or_default()
            ></i>
        }
    };
    let deaths = || {
        chart
            .shown
            .clone()
            .filter_map(|position| Some((position as f64 + 0.5, figures.deaths.get(position)?)))
    };
    let lane = |lane: usize| {
        let snapshots = figures.snapshots.iter().filter(|snapshot| {
            snapshot.lane == lane
                && (chart.shown.start..=chart.shown.end).contains(&snapshot.after_deaths)
        });
        let class = |death: &Death| {
            if death.wiped {
                "killed wiped"
            } else if death.planned {
                "killed"
            } else {
                "outside"
            }
        };
        view! {
            <div class="endurance-lane" data-testid=format!("endurance-lane-{}", lane + 1)>
                {snapshots.map(|snapshot| mark("snapshotted", snapshot.after_deaths as f64, None)).collect_view()}
                {deaths()
                    .filter(|(_, death)| death.lanes.contains(&lane))
                    .map(|(column, death)| mark(class(death), column, None))
                    .collect_view()}
            </div>
        }
    };
    let bar = |(column, death): (f64, &Death)| match death.wait_ms {
        Some(ms) if ms > chart.top_ms => mark("waited longer", column, Some(100)),
        Some(ms) => mark("waited", column, Some(100 * ms / chart.top_ms)),
        None => mark("unmeasured", column, None),
    };
    view! {
        {chosen.map(|position| mark("endurance-cursor", position as f64 + 0.5, None))}
        {(0..figures.nodes.len()).map(lane).collect_view()}
        <div class="endurance-waits">{deaths().map(bar).collect_view()}</div>
    }
}
