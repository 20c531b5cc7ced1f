//! *Timeline*: the writes, the nodes' roles and the rows of the list on one time axis. [`view_model::timeline`] draws it.
//!
//! - [`plot`] shows the drawing, and lets people choose a row, a moment or a span in it
//! - [`save`] saves it as a picture

mod plot;
mod save;

use leptos::prelude::*;

use self::plot::Plot;
use self::save::SavePicture;
use crate::cluster::controls::Controls;
use crate::cluster::time_bar::View;
use crate::state::live::Client;
use crate::state::load_form::LoadForm;
use crate::state::shown::player::Player;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::size::size_of;
use crate::widgets::styled::Styled;
use model::experiments::write_rate::WriteRate;
use model::{ClusterAction, label};
use view_model::time_bar::axis::{Span, Zoom};

/// What a timeline draws from. Cheap to copy.
#[derive(Clone, Copy)]
pub struct Sources {
    pub client: Client,
    pub player: Player,
    pub controls: Controls,
    /// The timeline has the span of the time bar, and is drawn again with it.
    pub time: View,
}

/// It and its style sheet are loaded when it is first opened. While it is closed, it draws nothing. Its children begin its heading.
#[component]
pub fn Timeline(sources: Sources, is_open: Memo<bool>, children: ChildrenFn) -> impl IntoView {
    let was_opened = Memo::new(move |was| was == Some(&true) || is_open.get());
    let children = StoredValue::new(children);
    move || {
        was_opened.get().then(|| {
            view! {
                <Styled file="timeline.css">
                    <Frame sources is_open children />
                </Styled>
            }
            .into_any()
        })
    }
}

#[component]
fn Frame(
    sources: Sources,
    is_open: Memo<bool>,
    children: StoredValue<ChildrenFn>,
) -> impl IntoView {
    let Sources { player, time, .. } = sources;
    // The span that the visitor has dragged over.
    let zoomed = RwSignal::new(None::<Span>);
    Effect::new(move |_| {
        time.zoom.track();
        player.run();
        zoomed.set(None);
    });
    // A chosen row must have its mark in view.
    let results = sources.controls.results;
    Effect::new(move |_| {
        let chosen = results.chosen.get();
        untrack(|| {
            let rows = results.shown.read();
            let row = rows.iter().find(|row| Some(row.id) == chosen);
            let is_outside = row.is_some_and(|row| {
                row.at_ms < sources.span(zoomed.get()).from_ms
                    || zoomed.get().is_some_and(|span| row.at_ms > span.to_ms)
            });
            if is_outside && is_open.get() {
                time.zoom.set(Zoom::All);
            }
        });
    });
    let room = NodeRef::new();
    let size = size_of(room);
    let action = ActionStatus::passing();
    let zoom_button = move |zoom: Zoom| {
        view! {
            <button
                type="button"
                data-testid=zoom.hook()
                aria-pressed=move || (time.zoom.get() == zoom && zoomed.get().is_none()).to_string()
                on:click=move |_| time.zoom.set(zoom)
            >
                {zoom.label()}
            </button>
        }
    };
    view! {
        <section class="timeline" aria-label="Timeline" hidden=move || !is_open.get()>
            <Show when=move || is_open.get()>
                <div class="head">
                    {children.read_value()()}
                    <div class="zooms" role="group" aria-label="Visible time span">
                        {Zoom::ALL.map(zoom_button)}
                    </div>
                    <SavePicture sources zoomed action />
                </div>
                <ActionMessage action hook="timeline-told" />
            </Show>
            <div class="room" node_ref=room>
                <Show when=move || is_open.get() && size.read().0.is_normal()>
                    <Plot sources size zoomed>
                        <NoWrites sources action />
                    </Plot>
                </Show>
            </div>
        </section>
    }
}

/// Says that there are no writes to draw, and offers some.
#[component]
fn NoWrites(sources: Sources, action: ActionStatus) -> impl IntoView {
    let Sources { client, player, .. } = sources;
    let load_form = LoadForm::get();
    let has_counter = client.capabilities().disks;
    let start = move |_| {
        if !has_counter {
            return load_form.open();
        }
        action.run(async move {
            client
                .act(ClusterAction::KeepWriting(Some(WriteRate::Fast)))
                .await?;
            Ok(String::new())
        });
    };
    view! {
        <p>"No writes were recorded in this time, so there is no downtime to show."</p>
        <button type="button" data-testid="timeline-write" hidden=player.shown.viewing on:click=start>
            {if has_counter { label!(keep_writing) } else { "Start a load" }}
        </button>
    }
}
