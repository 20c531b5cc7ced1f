//! *Timeline*: the writes, the nodes' roles and the rows of the list on one time axis. [`view_model::timeline`] draws it.
//!
//! - [`plot`] shows the drawing, and lets people choose a row, a moment or a span in it
//! - [`compared`] shows the kept runs of an experiment instead
//! - [`save`] saves it as a picture

mod compared;
mod plot;
mod save;

use leptos::prelude::*;

use self::compared::{Compared, ComparedControls};
use self::plot::Plot;
use self::save::SavePicture;
use crate::cluster::controls::Controls;
use crate::cluster::time_bar::View;
use crate::state::live::Client;
use crate::state::load_form::LoadForm;
use crate::state::repeating::Repeating;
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
pub fn Timeline(
    sources: Sources,
    is_open: Memo<bool>,
    /// The experiment whose ticked runs take the live cluster's place.
    #[prop(default = None)]
    repeating: Option<Repeating>,
    children: ChildrenFn,
) -> impl IntoView {
    let was_opened = Memo::new(move |was| was == Some(&true) || is_open.get());
    let children = StoredValue::new(children);
    move || {
        was_opened.get().then(|| {
            view! {
                <Styled file="timeline.css">
                    <Frame sources is_open repeating children />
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
    repeating: Option<Repeating>,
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
    keep_chosen_in_view(sources, zoomed, is_open);
    let comparison = Memo::new(move |_| {
        repeating?
            .comparison
            .get()
            .filter(|_| !player.shown.viewing.get())
    });
    let compared = Memo::new(move |_| comparison.read().is_some());
    let room = NodeRef::new();
    let size = size_of(room);
    let is_drawn = Memo::new(move |_| is_open.get() && size.read().0.is_normal());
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
                    <div class="zooms" role="group" aria-label="Visible time span" hidden=compared>
                        {Zoom::ALL.map(zoom_button)}
                    </div>
                    {move || {
                        let repeating = repeating.filter(|_| compared.get())?;
                        Some(view! { <ComparedControls repeating /> }.into_any())
                    }}
                    <SavePicture sources zoomed comparison repeating action />
                </div>
                <ActionMessage action hook="timeline-told" />
            </Show>
            <div class="room" node_ref=room>
                {move || {
                    let (comparison, round) = (comparison.get().filter(|_| is_drawn.get())?, repeating?.round);
                    Some(view! { <Compared comparison round size /> }.into_any())
                }}
                <Show when=move || is_drawn.get() && !compared.get()>
                    <Plot sources size zoomed>
                        <NoWrites sources action />
                    </Plot>
                </Show>
            </div>
        </section>
    }
}

/// Moves the span to the mark of a chosen row, without changing its length. Afterwards, it follows the present again if it did so
/// before.
fn keep_chosen_in_view(sources: Sources, zoomed: RwSignal<Option<Span>>, is_open: Memo<bool>) {
    let results = sources.controls.results;
    // The span that this has moved away from the present.
    let moved = StoredValue::new(None::<Span>);
    Effect::new(move |_| {
        let chosen = results.chosen.get();
        untrack(|| {
            let was_following = zoomed.get().is_none() || zoomed.get() == moved.get_value();
            let at_ms = results
                .shown
                .read()
                .iter()
                .find(|row| Some(row.id) == chosen)
                .map(|row| row.at_ms);
            let usual = sources.span(None);
            let span = match at_ms {
                _ if !is_open.get() => return,
                Some(at_ms) if zoomed.get().is_some_and(|span| span.holds(at_ms)) => return,
                Some(at_ms) if !was_following || at_ms < usual.from_ms => Some(
                    zoomed
                        .get()
                        .unwrap_or(usual)
                        .around(at_ms, sources.player.latest_ms()),
                ),
                None if !was_following => return,
                _ => None,
            };
            moved.set_value(span.filter(|_| was_following));
            zoomed.set(span);
        });
    });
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
