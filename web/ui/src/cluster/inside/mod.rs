//! Inside a node: its [`memory`] above its [`disk`], and the steps of its [`recovery`].
//!
//! The [`reader`] gets both for the [`position`] that a person has chosen. [`view_model::inside`] makes
//! the picture, and [`row`](mod@row) draws its rows.

mod disk;
mod memory;
mod position;
mod reader;
mod recovery;
mod row;

use leptos::html;
use leptos::prelude::*;

use self::disk::Disk;
use self::memory::Memory;
use self::position::{Position, ROWS_MAX};
use self::reader::Reader;
use self::recovery::Recovery;
use self::row::{columns, number_titles, row};
use crate::cluster::controls::Controls;
use crate::cluster::controls::verb_button::InsideVerbs;
use crate::state::live::Client;
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::focus_first;
use crate::widgets::input::on_escape;
use crate::widgets::size::size_of;
use crate::widgets::styled::Styled;

use crate::state::navigation::Navigation;
use model::Code;
use view_model::inside::memory::why_empty;
use view_model::inside::recovery::Step;
use view_model::inside::{Picture, Reading, Viewport, recorded};
use view_model::text::figures::grouped;
use view_model::text::node_names::name;

/// Experiments send this to the window. Its `detail` has a node's `id`, or 0 to close the panel, and the
/// number of a `step` of the recovery, or 0.
const SHOW: &str = "tabraftinside";

/// The panel and its stylesheet are loaded when it is first opened.
#[component]
pub fn Inside(
    client: Client,
    shown: Shown,
    controls: Controls,
    guide_step: RwSignal<usize>,
) -> impl IntoView {
    let navigation = Navigation::get();
    let requested = RwSignal::new(None);
    window_event_listener_untyped(SHOW, move |event| {
        let detail = js_sys::Reflect::get(&event, &"detail".into()).unwrap_or_default();
        let number = |name: &str| {
            js_sys::Reflect::get(&detail, &name.into())
                .ok()
                .and_then(|it| it.as_f64())
                .unwrap_or(0.0) as u64
        };
        requested.set(
            Step::ALL
                .get((number("step") as usize).wrapping_sub(1))
                .copied(),
        );
        match number("id") {
            0 => navigation.leave_inside(),
            id if untrack(|| navigation.inspected_node()) != Some(id) => navigation.look_inside(id),
            _ => {}
        }
    });
    let was_opened =
        Memo::new(move |was| was == Some(&true) || navigation.inspected_node().is_some());

    move || {
        was_opened.get().then(|| {
            view! {
                <Styled file="inside.css">
                    <Panel client shown controls requested guide_step />
                </Styled>
            }
            .into_any()
        })
    }
}

#[component]
fn Panel(
    client: Client,
    shown: Shown,
    controls: Controls,
    requested: RwSignal<Option<Step>>,
    guide_step: RwSignal<usize>,
) -> impl IntoView {
    let navigation = Navigation::get();
    let node = Memo::new(move |_| {
        navigation
            .inspected_node()
            .and_then(|id| shown.status(|status| status.node(id).cloned()))
    });
    let is_past = Memo::new(move |_| shown.is_past());
    // For the cells of all rows.
    provide_context(shown.term_colours);
    let position = Position::default();
    let reader = Reader::new(client, shown, node, Memo::new(move |_| position.query()));
    let reading = Memo::new(move |_| match &*node.read() {
        Some(node) if is_past.get() => recorded::reading(
            node,
            shown.data(node).as_deref(),
            position.to_index.get(),
            |index| shown.command(node, index),
        ),
        Some(node) => Reading {
            catchup_entries: Some(
                client
                    .cluster()
                    .page
                    .settings()
                    .live()
                    .limits
                    .catchup_entries,
            ),
            ..reader.get(node)
        },
        None => Default::default(),
    });
    follow_node(shown, node, position, requested);
    // An experiment's steps are about the newest records.
    Effect::new(move |_| {
        guide_step.track();
        position.show_records(None);
    });
    let step = Memo::new(move |_| {
        position.step.get().filter(|_| {
            reading
                .read()
                .memory
                .as_ref()
                .is_some_and(|memory| memory.start.is_some())
        })
    });
    let records = NodeRef::<html::Div>::new();
    let ruler = NodeRef::<html::Div>::new();
    let (size, row_size) = (size_of(records), size_of(ruler));
    let picture = Memo::new(move |_| {
        let ((_, height), (width, row_height)) = (size.get(), row_size.get());
        let viewport = Viewport {
            step: step.get(),
            to_index: position.to_index.get(),
            before: position.before.get(),
            width,
            rows: ((height / row_height.max(1.0)) as usize).min(ROWS_MAX as usize),
        };
        Picture::new(&reading.read(), viewport)
    });
    let no_memory = Memo::new(move |_| match (&*node.read(), reader.memory_error.get()) {
        (Some(node), _) if !node.is_hosted() => {
            ("Empty.", why_empty(node, shown.ending(node.id)).to_owned())
        }
        _ if is_past.get() => ("", "Not recorded.".to_owned()),
        (_, error) => (
            "",
            error.map_or("Reading…".to_owned(), |error| error.message),
        ),
    });
    let no_records = Memo::new(
        move |_| match (&reading.read().disk, reader.disk_error.get()) {
            _ if is_past.get() => {
                "The page doesn't record a disk's contents. Return to the present to see them."
                    .to_owned()
            }
            (Some(disk), _) if disk.newer > 0 => "These records were deleted.".to_owned(),
            (Some(_), _) => "The disk has no records.".to_owned(),
            (None, error) => error.map_or("Reading…".to_owned(), |error| error.message),
        },
    );
    let old_epoch = Memo::new(move |_| {
        let (node, picture) = (node.get()?, picture.read());
        let has_lost = picture.memory.is_some() || node.problem_code == Some(Code::LostEpoch);
        (has_lost && (1..picture.disk_epoch?).contains(&node.epoch)).then_some(node.epoch)
    });
    let dead_leader = Memo::new(move |_| picture.read().dead_leader.clone());
    let dead_leader = move || {
        let (id, rows) = dead_leader.get()?;
        Some(view! {
            <div class="band other" data-testid="dead-leader" data-id=id>
                <div class="title">
                    <h3>{format!("Disk of node {}", name(id))}</h3>
                    <p>"the old leader, which is down"</p>
                </div>
                {rows.into_iter().map(row).collect_view()}
            </div>
        })
    };
    let close = move || navigation.close_inside();
    let (action, axis) = (
        ActionStatus::passing().until_any_action(),
        Memo::new(move |_| picture.read().axis),
    );
    // A result is about the node as it was then.
    let subject = Memo::new(move |_| node.read().as_ref().map(|node| (node.id, node.state)));
    Effect::new(move |_| {
        subject.with(|_| ());
        action.clear();
    });
    let arrows = Memo::new(move |_| picture.read().arrows.clone());
    let place = if shown.capabilities.time {
        "simulated"
    } else {
        "IndexedDB"
    };
    let is_replay = move || step.get().is_some() && position.is_replay();
    view! {
        <section
            class="card inside"
            aria-labelledby="inside-title"
            data-testid="inside"
            data-id=move || navigation.inspected_node()
            hidden=move || navigation.inspected_node().is_none()
            class:simulated=shown.capabilities.time
            class:replay=is_replay
            data-step=move || step.get().map(|step| format!("{step:?}"))
            on:keydown=on_escape(close)
        >
            <div class="head">
                <h2 id="inside-title" tabindex="-1">
                    {move || navigation.inspected_node().map(|id| format!("Inside node {}", name(id)))}
                    <span class="warn">{move || is_replay().then_some(" (replay)")}</span>
                </h2>
                <p class="hint wide" hidden=move || is_past.get() || !shown.is_sampled()>
                    "Busy: memory was read after the disk"
                </p>
                <ActionMessage action hook="inside-told" />
                {move || navigation.inspected_node().map(|id| view! { <InsideVerbs node=controls.node(id) action /> })}
                <button
                    class="quiet"
                    type="button"
                    aria-label="Close"
                    data-testid="inside-close"
                    on:click=move |_| close()
                >
                    "×"
                </button>
            </div>
            <div
                class="bands"
                style=("--columns", move || axis.get().columns().to_string())
                class:has-earlier={move || axis.get().from > 1}
                class:has-later=move || axis.with(|axis| axis.to < axis.last)
            >
                <Indices picture position />
                {dead_leader}
                <Memory
                    picture
                    absence=no_memory
                    is_unknown=Signal::derive(move || {
                        is_past.get() && node.read().as_ref().and_then(|node| shown.data(node)).is_none()
                    })
                />
                <div class="arrows" data-testid="arrows">
                    {move || row(arrows.get())}
                </div>
                <Disk picture position place absence=no_records is_past old_epoch records ruler />
            </div>
            <Recovery reading position />
        </section>
    }
}

/// Returns to the present when something new happens to the node, and closes the panel when the node is gone.
fn follow_node(
    shown: Shown,
    node: Memo<Option<model::NodeStatus>>,
    position: Position,
    requested: RwSignal<Option<Step>>,
) {
    let navigation = Navigation::get();
    let subject = Memo::new(move |_| node.read().as_ref().map(|node| (node.id, node.is_hosted())));
    Effect::new(move |before: Option<Option<(u64, bool)>>| {
        let now = subject.get();
        requested.track();
        let step = requested.write_untracked().take();
        // An experiment can learn of a start before the page draws it.
        let has_started = before.flatten().map(|(id, was_hosted)| (id, !was_hosted)) == now
            && now.is_some_and(|now| now.1);
        if step.is_some() || !has_started {
            position.show_step(step);
        }
        now
    });
    if let Some(viewing) = use_context::<crate::widgets::action::Viewing>() {
        Effect::new(move |is_later: Option<()>| {
            viewing.acted.track();
            if is_later.is_some() {
                position.show_step(None);
            }
        });
    }
    Effect::new(move |_| {
        if navigation.inspected_node().is_some()
            && (subject.get().is_none() && !shown.is_past() || shown.foreign.get())
        {
            navigation.leave_inside();
        }
    });
    Effect::new(move |_| {
        // The button that opened it is gone, because the map is drawn again.
        if navigation.inspected_node().is_some() {
            request_animation_frame(|| {
                let is_on_map = document()
                    .active_element()
                    .is_none_or(|it| it.matches("body, .map *, .openers *").unwrap_or(true));
                if is_on_map {
                    focus_first("#inside-title");
                }
            });
        }
    });
}

/// The heading of all rows, with the buttons that move the axis.
#[component]
fn Indices(picture: Memo<Picture>, position: Position) -> impl IntoView {
    let axis = Memo::new(move |_| picture.read().axis);
    let indices = move || {
        let axis = axis.get();
        let index = |index| view! { <span style:grid-column=columns((axis.column(index), axis.column(index)))>{grouped(index)}</span> };
        (axis.from..=axis.to).map(index).collect_view()
    };
    let earlier = move |_| {
        position.to_index.set(axis.with_untracked(|axis| {
            Some(axis.from.max(axis.columns())).filter(|to| *to < axis.last)
        }))
    };
    let later =
        move |_| {
            position.to_index.set(axis.with_untracked(|axis| {
                Some(axis.to + axis.columns() - 1).filter(|to| *to < axis.last)
            }))
        };
    view! {
        <div class="line axis">
            <span class="name">
                <button
                    class="quiet"
                    type="button"
                    aria-label="Earlier indices"
                    data-testid="earlier-indices"
                    data-repeats
                    on:click=earlier
                    aria-disabled=move || (axis.get().from <= 1).then_some("true")
                >
                    "‹"
                </button>
                <span class="wide">"index"</span>
                <button
                    class="quiet"
                    type="button"
                    aria-label="Later indices"
                    data-testid="later-indices"
                    data-repeats
                    on:click=later
                    aria-disabled=move || axis.with(|axis| axis.last <= axis.to).then_some("true")
                >
                    "›"
                </button>
            </span>
            {number_titles()}
            {indices}
        </div>
    }
}
