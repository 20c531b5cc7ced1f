//! The map: the nodes on a ring, the links between them, the messages on their way, and controls to
//! cause faults.
//!
//! [`node`] draws a node, and [`label`] says what it does. [`links`] draws the links and [`dots`]
//! the messages, or [`in_flight`] those of a simulated cluster. A click on a node or a link opens
//! its [`menu`]. [`tally`] counts the copies of a write.

mod dots;
mod in_flight;
mod label;
mod links;
mod menu;
mod node;
mod tally;

use leptos::html;
use leptos::prelude::*;

use self::dots::{Dots, DotsLegend};
use self::in_flight::InFlight;
use self::label::NodeLabels;
use self::links::LinkLine;
use self::menu::Menu;
use self::node::{MapNode, NodeButtons};
use self::tally::Tally;
use crate::controls::Controls;
use crate::controls::link_buttons::{Heal, LinkButtons};
use crate::controls::partition::{Choice, PartitionButton, PartitionForm};
use crate::controls::selected::Selected;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::focus::bring_into_view;
use crate::parts::save::save_picture;
use crate::parts::visibility::in_sight;
use crate::replay::Replay;
use crate::shown::Shown;
use view_model::map::picture::{Picture, draw};
use view_model::map::ring::{self, Frame};

#[component]
pub fn Map(shown: Shown, controls: Controls, replay: Replay) -> impl IntoView {
    let action = ActionStatus::passing();
    let selected = Selected::new();
    let choice = Choice::new(controls, shown.viewing, selected);
    let panel = NodeRef::<html::Section>::new();
    let follows = shown.follows(in_sight(panel));
    // On a phone, whoever writes a key has scrolled the map away.
    Effect::new(move |was_on: Option<bool>| {
        let is_on = replay.is_on();
        if is_on
            && was_on == Some(false)
            && let Some(panel) = panel.get_untracked()
        {
            bring_into_view(&panel);
        }
        is_on
    });
    view! {
        <section class="map" aria-labelledby="map-title" node_ref=panel>
            <div class="head">
                <h2 id="map-title">"Cluster"</h2>
                {shown.offers.control.then(|| view! {
                    <p class="hint" hidden=move || replay.is_on()>"Click a node or a link"</p>
                    <p class="place" data-testid="replay-place" hidden=move || !replay.is_on()>{move || replay.place()}</p>
                    // Shown while a link has the focus.
                    <span class="keys-hint" aria-hidden="true">"← → next link, Enter cuts or restores, C changes"</span>
                    <button type="button" data-testid="replay-play" hidden=move || !replay.is_offered()
                        on:click=move |_| replay.toggle()
                        title="Shows what took milliseconds in slow motion">{move || replay.verb()}</button>
                })}
            </div>
            // The geometry depends only on the membership. Everything else updates by itself.
            {move || {
                let ids = shown.members.get();
                let links = ring::links(&ids);
                let frame = Frame::around(ids.len());
                let lines = links.iter().map(|&link| view! { <LinkLine shown link /> });
                let ring = match ids.len() {
                    0..=3 => "ring few",
                    4 | 5 => "ring",
                    _ => "ring many",
                };
                let count = ids.len();
                let nodes = ids.iter().enumerate().map(|(i, &id)| {
                    let at = ring::place(i, count);
                    view! { <MapNode shown id at count follows choice /> }
                });
                view! {
                    <div class="stage">
                        <Tally shown />
                        <div class=ring class:choosing=move || choice.is_open()
                            style=("--shape", frame.shape()) style=("--unit", frame.unit())>
                            <svg viewBox=frame.view_box() translate="no" aria-hidden="true">
                                {lines.collect_view()}
                                {nodes.collect_view()}
                            </svg>
                            <NodeLabels shown ids=ids.clone() frame follows choice />
                            {shown.offers.control.then(|| view! {
                                <Dots shown links=links.clone() frame follows />
                                {shown.offers.time.then(|| view! {
                                    <InFlight shown links=links.clone() frame selected />
                                })}
                                <div hidden=move || shown.viewing.get()>
                                    <LinkButtons controls links=links.clone() frame action selected />
                                    <NodeButtons shown ids=ids.clone() frame selected choice />
                                </div>
                            })}
                        </div>
                    </div>
                }
            }}
            {shown.offers.control.then(|| view! {
                <div class="caption">
                    <DotsLegend shown />
                    <ActionMessage action hook="map-told" />
                    <p class="slow" hidden=move || !replay.is_on() data-testid="replay">{move || replay.words()}</p>
                </div>
                <div class="foot" hidden=move || shown.viewing.get()>
                    <SavePicture shown replay action />
                    <PartitionButton choice />
                    <Heal controls action />
                </div>
                <Menu shown controls selected below=action />
                <PartitionForm controls choice told=action />
            })}
        </section>
    }
}

/// Saves what the map and the logs show, or a whole replay.
#[component]
fn SavePicture(shown: Shown, replay: Replay, action: ActionStatus) -> impl IntoView {
    let save = move |_| {
        let scenes = replay.scenes();
        let drawn = match scenes.is_empty() {
            false => draw(
                &scenes
                    .iter()
                    .map(|it| Picture::from_scene(it))
                    .collect::<Vec<_>>(),
            ),
            true => untrack(|| {
                shown.status(|status| {
                    draw(&[Picture {
                        status,
                        words: "",
                        messages: &[],
                        ms: 0,
                    }])
                })
            }),
        };
        action.take_anyway(async move { save_picture(&drawn) });
    };
    view! {
        <button type="button" class="save" data-testid="save-picture" on:click=save
            title="Saves the map and the logs as an SVG. During a replay, it is animated">
            "Save picture"
        </button>
    }
}
