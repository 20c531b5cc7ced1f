//! The map: the nodes in their tabs, the links between them, and the messages on their way.
//!
//! [`frames`] draws the tabs, [`node`] a node and [`label`] its words. [`links`] draws the links and
//! [`messages`] and [`heartbeats`] what travels there, or [`in_flight`] the messages of a simulated cluster. A click
//! on a node's [`buttons`] or a link opens its [`menu`], with the paper's [`fields`]. People [`drag`] nodes to make [`walls`].
//! The [`client`] and the [`archive`] are below them.

mod archive;
mod buttons;
pub mod client;
mod drag;
mod fields;
mod frames;
mod heartbeats;
mod in_flight;
pub mod label;
pub mod links;
pub mod menu;
mod messages;
mod moves;
pub mod node;
mod walls;

use leptos::html;
use leptos::prelude::*;

use self::archive::{Archive, ArchiveLine};
use self::buttons::NodeButtons;
use self::client::{ClientLabel, ClientLine, Request};
use self::frames::{FramePatches, Frames};
use self::heartbeats::Heartbeats;
use self::in_flight::InFlight;
use self::label::NodeLabel;
use self::links::Links;
use self::menu::MapMenu;
use self::messages::Messages;
use self::moves::Moves;
use self::node::MapNode;
use self::walls::Walls;
use crate::cluster::controls::Controls;
use crate::cluster::controls::link_buttons::{Heal, LinkButtons};
use crate::cluster::controls::windows::{OpenWindows, ShowNode};
use crate::cluster::details::MAP_DETAILS;
use crate::state::replay::Replay;
use crate::state::shown::Shown;
use crate::state::shown::marked::Marked;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus;
use crate::widgets::input::is_touch_screen;
use crate::widgets::save::Picture;
use crate::widgets::size::size_of;
use crate::widgets::styled::Styled;
use crate::widgets::visibility::in_sight;
use view_model::map::client::CENTRED_FROM;
use view_model::map::frames::frames;
use view_model::map::sides::move_side;
use view_model::map::walls::layout;
use view_model::map::whereabouts::own_tab;
use view_model::map::{card, puzzle, row};
use view_model::partition::sides;

#[component]
pub fn Map(
    shown: Shown,
    controls: Controls,
    details: RwSignal<bool>,
    marked: Marked,
    request: Memo<Option<Request>>,
    /// Whether something else is the subject of the screen.
    is_strip: Memo<bool>,
    /// The line below the map.
    action: ActionStatus,
) -> impl IntoView {
    controls.report_revivals(action);
    let sides = Memo::new(move |_| shown.faults(|faults| sides(&shown.members.get(), faults)));
    let dropped = drag::Dropped::default();
    let stage = NodeRef::<html::Div>::new();
    let follows = shown.follows(in_sight(stage));
    let size = size_of(stage);
    let note = Memo::new(move |_| {
        (shown.capabilities.disks && !shown.is_past() && sides.read().len() < 2)
            .then(|| {
                shown.faults(|links| {
                    shown.status(|status| own_tab(status, links, controls.revives()))
                })
            })
            .flatten()
            .or_else(|| match sides.read().len() {
                _ if shown.is_past() => None,
                1 => shown
                    .is_paper
                    .get()
                    .then(|| "Drag a node away to split the network.".to_owned()),
                _ => (!sides.read().is_empty()).then(|| "Drag a node across the wall.".to_owned()),
            })
    });
    let is_row = Memo::new(move |_| is_strip.get() && shown.has_inside());
    let redrawn = Trigger::new();
    // The geometry depends only on the membership, the partition and the size. Everything else updates by itself.
    let ring = move || {
        let size = Some(size.get()).filter(|(width, _)| *width > 0.0)?;
        let mut sides = sides.get();
        if let Some((id, place)) = dropped.get_value() {
            move_side(&mut sides, id, place);
        }
        // A row has no room for links and messages.
        let has_links = !is_row.get();
        let geometry = match (has_links, shown.has_data()) {
            _ if shown.is_puzzle => puzzle::layout(size),
            (false, _) => row::layout(&sides, size),
            // Buttons for fingers would fill the cards.
            (true, true) if !is_touch_screen() && !shown.viewing.get() => layout(
                &sides,
                size,
                &[card::WITH_BUTTONS, card::WITH_DATA].concat(),
            ),
            (true, true) => layout(&sides, size, card::WITH_DATA),
            (true, false) => layout(&sides, size, card::WITHOUT_DATA),
        };
        let class = format!(
            "ring {}{}",
            geometry.card.class,
            if geometry.ids().count() > 5 {
                " many"
            } else {
                ""
            }
        );
        let ids: Vec<u64> = geometry.ids().collect();
        let is_split = !geometry.sides.is_empty();
        let ring = StoredValue::new(geometry);
        redrawn.notify();
        focus::keep_on_map();
        let frames = Memo::new(move |_| {
            if shown.is_puzzle {
                Vec::new()
            } else {
                frames(&ring.read_value(), |id| shown.home(id))
            }
        });
        let view_box = format!("0 0 {} {}", size.0, size.1);
        Some(view! {
            <div class=class>
                <svg viewBox=view_box.clone() translate="no" aria-hidden="true">
                    <FramePatches shown all=frames />
                    {has_links.then(|| view! { <Links shown ring /> })}
                    {has_links.then(|| view! { <ClientLine shown ring request /> })}
                    {(has_links && shown.has_archive.get()).then(|| view! { <ArchiveLine shown ring /> }.into_any())}
                    // The lines pass behind the words below each side.
                    {is_split.then(|| view! { <Walls shown ring has_words=has_links /> })}
                </svg>
                <Frames shown controls all=frames size action />
                <div class="labels" aria-hidden="true" translate="no">
                    {ids.iter().map(|&id| view! { <NodeLabel shown id ring follows marked details /> }).collect_view()}
                </div>
                <svg viewBox=view_box translate="no" aria-hidden="true">
                    {ids.iter().map(|&id| view! { <MapNode shown id ring follows /> }).collect_view()}
                </svg>
                {(shown.capabilities.control && has_links)
                    .then(|| {
                        view! {
                            <div hidden=move || shown.viewing.get() || shown.is_puzzle>
                                <LinkButtons controls links=ring.read_value().links() action />
                            </div>
                        }
                    })}
                {shown.has_inside().then(|| view! { <NodeButtons shown controls ring action dropped /> })}
                {shown
                    .is_puzzle
                    .then(|| view! { <Moves shown controls ring /> })}
                {has_links
                    .then(|| {
                        view! {
                            <Messages shown ring follows />
                            <Heartbeats shown ring />
                        }
                    })}
                {(shown.capabilities.time && has_links && !shown.is_puzzle)
                    .then(|| view! { <InFlight shown ring /> })}
            </div>
        })
    };
    // After a jump, the last action may be part of a future that no longer happens.
    Effect::new(move |_| {
        shown.track_jumps();
        action.forget_success();
    });
    view! {
        <section
            class="map"
            class:in-row=is_row
            class:wide=move || { size.get().0 >= CENTRED_FROM }
            aria-labelledby="map-title"
        >
            <h2 class="unseen" id="map-title">
                "Cluster"
            </h2>
            <div class="stage" node_ref=stage>
                {ring}
            </div>
            <Show when=move || shown.has_inside() && !is_row.get() && !shown.viewing.get()>
                <ClientLabel request />
            </Show>
            {move || {
                shown
                    .has_archive
                    .get()
                    .then(|| {
                        view! {
                            <Styled file="archive.css">
                                <Archive shown controls action size />
                            </Styled>
                        }
                            .into_any()
                    })
            }}
            {shown
                .capabilities
                .control
                .then(|| {
                    view! {
                        <div class="corner">
                            <Heal controls action />
                            <ShowNode controls action />
                            <OpenWindows controls action hook="map-side-by-side" />
                            <div id=MAP_DETAILS hidden=move || !details.get()>
                                <SavePicture shown action />
                            </div>
                        </div>
                        <div class="caption">
                            <p class="hint" data-testid="own-tab">
                                {note}
                            </p>
                            // Shown while a link has the focus.
                            <p class="keys-hint" aria-hidden="true">
                                "← → next link, Enter cuts or restores, C changes"
                            </p>
                            <ActionMessage action hook="map-told" />
                        </div>
                        <MapMenu shown controls marked redrawn below=action />
                    }
                })}
        </section>
    }
}

/// Saves what the map, the logs and the diagram show, or a whole replay.
#[component]
fn SavePicture(shown: Shown, action: ActionStatus) -> impl IntoView {
    let replay = Replay::get();
    const VIEWS: &str = ".map > .stage, .lab > .logs, .lab > .diagram";
    let save = move |_| {
        action.run_anyway(async move {
            let picture = Picture::new(VIEWS).await?;
            let scene = untrack(|| shown.scene());
            if scene.is_some() && untrack(|| replay.is_playing()) {
                replay
                    .visit_scenes(async |scene| picture.add(&scene.words(), scene.read_ms()).await)
                    .await?;
            } else {
                picture
                    .add(&scene.map(|scene| scene.words()).unwrap_or_default(), 0)
                    .await?;
            }
            picture.save()
        })
    };
    view! {
        <button
            class="quiet"
            type="button"
            data-testid="save-picture"
            on:click=save
            title="Saves the views as an SVG, animated during a replay"
        >
            "Save picture"
        </button>
    }
}
