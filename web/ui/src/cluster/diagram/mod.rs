//! The diagram of messages. [`view_model::diagram`] draws it, and this lets people move through it.
//!
//! [`window`] knows what is in view, and [`input`] handles pointers and keys.

mod input;
mod legend;
mod window;

use leptos::html;
use leptos::prelude::*;

use self::input::Cursor;
use self::legend::Legend;
use self::window::Window;
use crate::cluster::details::DIAGRAM_DETAILS;
use crate::state::live::Client;
use crate::state::navigation::Navigation;
use crate::state::shown::entry::EntrySelection;
use crate::state::shown::player::Player;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::save::Picture;
use crate::widgets::size::{rem, size_of};
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;

/// While it is closed, it follows nothing.
#[component]
pub fn Diagram(
    player: Player,
    client: Client,
    selection: EntrySelection,
    details: RwSignal<bool>,
    is_open: RwSignal<bool>,
) -> impl IntoView {
    let navigation = Navigation::get();
    let shown = player.shown;
    let area = NodeRef::<html::Div>::new();
    let size = size_of(area);
    let window = Window::new(player, selection, size, is_open);
    let (drawing, heartbeats) = (window.drawing, window.heartbeats);
    let action = ActionStatus::passing();
    Effect::new(move |before: Option<bool>| {
        let records = is_open.get() && heartbeats.get();
        if let (true, Ok(control)) = (
            records != before.unwrap_or(false),
            client.cluster().control(),
        ) {
            control.nodes.record_heartbeats(records);
        }
        records
    });
    let save = move |_| {
        action.run_anyway(async {
            let picture = Picture::new(".paper").await?;
            picture.add("", 0).await?;
            picture.save()
        });
    };
    let note = Memo::new(move |_| {
        let is_unknown = window
            .focus
            .with(|it| it.as_ref().is_some_and(|it| it.span_ms().is_none()));
        match () {
            () if is_unknown => "This entry's messages weren't recorded",
            () if drawing.with(|it| it.has_gap && it.has_fold) => {
                "Dotted: not recorded. Double line: repeated elections"
            }
            () if drawing.with(|it| it.has_gap) => "Dotted: too many messages to record",
            () if drawing.with(|it| it.has_fold) => "Double line: repeated elections",
            () if !shown.capabilities.control && !shown.viewing.get() => {
                "etcd doesn't report its messages"
            }
            () if heartbeats.get() && shown.is_past() => "Heartbeats are recorded only while shown",
            () if heartbeats.get() || details.get() => "",
            () => "heartbeats hidden",
        }
    });
    let only = move || {
        window.focus.with(|it| {
            let focus = it.as_ref().filter(|it| it.span_ms().is_some())?;
            Some(match focus.index.filter(|_| selection.index().is_some()) {
                Some(index) => format!("Only entry {index}"),
                None => "Only what led to it".to_owned(),
            })
        })
    };
    // A screen reader also gets those for which there is no room.
    let coming = Memo::new(move |_| {
        if !is_open.get() {
            return Vec::new();
        }
        let place = |id| {
            drawing.with(|it| {
                it.coming
                    .iter()
                    .find(|(other, _)| *other == id)
                    .map(|(_, at)| *at)
            })
        };
        shown.simulation(|moment| {
            moment
                .coming
                .iter()
                .map(|it| (it.id, it.what.clone(), place(it.id)))
                .collect::<Vec<_>>()
        })
    });
    let button = move |id: u64, what: String| {
        let place = Memo::new(move |_| {
            coming.with(|all| all.iter().find(|it| it.0 == id).and_then(|it| it.2))
        });
        view! {
            <button
                class="bare"
                type="button"
                class:unseen=move || place.get().is_none()
                data-testid=Control::ComingEvent(id).test_id()
                title=what.clone()
                aria-label=format!("Coming: {what}")
                aria-haspopup="dialog"
                style:left=move || place.get().map(|at| rem(at.0))
                style:top=move || place.get().map(|at| rem(at.1))
                on:click=move |_| navigation.toggle_menu(Menu::Event(id))
            ></button>
        }
    };
    let svg = Memo::new(move |_| drawing.with(|it| it.svg.clone()));
    let list = Memo::new(move |_| {
        drawing.with(|it| Vec::from_iter(it.list.iter().cloned().zip(it.claims.clone())))
    });
    view! {
        <section
            class="diagram"
            id="diagram"
            aria-labelledby="diagram-title"
            data-testid="diagram"
            hidden=move || !is_open.get()
        >
            <div class="head">
                <h2 id="diagram-title" title="In order, but not to scale">
                    "Messages"
                </h2>
                <label class="check" hidden=move || only().is_none()>
                    <input type="checkbox" data-testid="diagram-only" bind:checked=window.only_focus />
                    <span>{only}</span>
                </label>
                <ActionMessage action hook="diagram-told" />
                <p
                    class="hint"
                    data-testid="diagram-note"
                    data-claims=move || drawing.with(|it| format!("gap={} fold={}", it.has_gap, it.has_fold))
                >
                    {note}
                </p>
                <button
                    class="quiet"
                    type="button"
                    data-testid="diagram-newest"
                    hidden=move || !window.has_left()
                    on:click=move |_| window.follow()
                >
                    "Newest"
                </button>
                <div class="choosers" id=DIAGRAM_DETAILS hidden=move || !details.get()>
                    <label class="check">
                        <input type="checkbox" data-testid="heartbeats" bind:checked=heartbeats />
                        <span>"Heartbeats"</span>
                    </label>
                    <button
                        type="button"
                        aria-label="Zoom out"
                        data-testid="diagram-out"
                        data-repeats
                        on:click=move |_| _ = window.zoom_by(2.0)
                    >
                        "−"
                    </button>
                    <button
                        type="button"
                        aria-label="Zoom in"
                        data-testid="diagram-in"
                        data-repeats
                        on:click=move |_| _ = window.zoom_by(0.5)
                    >
                        "+"
                    </button>
                    <button type="button" data-testid="save-diagram" title="Saves the diagram as an SVG" on:click=save>
                        "Save"
                    </button>
                </div>
            </div>
            <div class="paper" node_ref=area>
                <Cursor player window>
                    <svg
                        viewBox=move || format!("0 0 {} {}", size.get().0.max(1.0), size.get().1.max(1.0))
                        aria-hidden="true"
                        translate="no"
                        inner_html=svg
                    ></svg>
                </Cursor>
                <ol class="unseen" aria-label="The diagram as a list" data-testid="diagram-list">
                    {move || {
                        list
                            .get()
                            .into_iter()
                            .map(|(it, claims)| view! { <li data-claims=claims>{it}</li> })
                            .collect_view()
                    }}
                </ol>
                {shown
                    .capabilities
                    .time
                    .then(|| {
                        view! {
                            <div class="coming" data-testid="coming">
                                <For each=move || coming.get() key=|it| it.0 let:it>
                                    {button(it.0, it.1)}
                                </For>
                            </div>
                        }
                    })}
            </div>
            <Legend />
        </section>
    }
}
