//! The map: the nodes on a ring, the links between them, the messages on their way, and controls to
//! cause faults.
//!
//! [`node`] draws a node, and [`label`] says what it does. [`links`] draws the links and [`dots`] the messages, or
//! [`in_flight`] those of a simulated cluster. A click on a node or a link opens its [`menu`]. [`partition`] and
//! [`cut_off`] separate nodes. [`selected`] knows what is open, and [`picture`] draws the map for slides.
//! [`tally`] counts the copies of a write.

mod cut_off;
pub mod dots;
pub mod in_flight;
mod label;
pub mod link_list;
pub mod links;
pub mod menu;
mod node;
pub mod partition;
mod selected;
mod tally;

use leptos::html;
use leptos::prelude::*;

use self::dots::{Dots, DotsLegend};
use self::in_flight::InFlight;
use self::label::NodeLabels;
use self::links::{LinkButtons, LinkLine};
use self::menu::Menu;
use self::node::{MapNode, NodeButtons};
use self::partition::{Choice, PartitionButton, PartitionForm};
use self::selected::Selected;
use self::tally::Tally;
use crate::feed::Feed;
use crate::feed::replay::Replay;
use crate::feed::visibility::in_sight;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::focus::bring_into_view;
use crate::parts::save::save_picture;
use view_model::map::picture::{Picture, draw};
use view_model::map::ring::{self, Frame};

#[component]
pub fn Map(feed: Feed, replay: Replay) -> impl IntoView {
    let action = ActionStatus::passing();
    let selected = Selected::new();
    let choice = Choice::new(feed, selected);
    let panel = NodeRef::<html::Section>::new();
    let follows = feed.follows(in_sight(panel));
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
                {feed.offers.control.then(|| view! {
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
                let ids = feed.shown_members.get();
                let links = ring::links(&ids);
                let frame = Frame::around(ids.len());
                let lines = links.iter().map(|&link| view! { <LinkLine feed link /> });
                let ring = match ids.len() {
                    0..=3 => "ring few",
                    4 | 5 => "ring",
                    _ => "ring many",
                };
                let count = ids.len();
                let nodes = ids.iter().enumerate().map(|(i, &id)| {
                    let at = ring::place(i, count);
                    view! { <MapNode feed id at count follows choice /> }
                });
                view! {
                    <div class="stage">
                        <Tally feed />
                        <div class=ring class:choosing=move || choice.is_open()
                            style=("--shape", frame.shape()) style=("--unit", frame.unit())>
                            <svg viewBox=frame.view_box() translate="no" aria-hidden="true">
                                {lines.collect_view()}
                                {nodes.collect_view()}
                            </svg>
                            <NodeLabels feed ids=ids.clone() frame follows choice />
                            {feed.offers.control.then(|| view! {
                                <Dots feed links=links.clone() frame follows />
                                {feed.offers.time.then(|| view! {
                                    <InFlight feed links=links.clone() frame selected />
                                })}
                                <div hidden=move || feed.viewing.get()>
                                    <LinkButtons feed links=links.clone() frame action selected />
                                    <NodeButtons feed ids=ids.clone() frame selected choice />
                                </div>
                            })}
                        </div>
                    </div>
                }
            }}
            {feed.offers.control.then(|| view! {
                <div class="caption">
                    <DotsLegend feed />
                    <ActionMessage action hook="map-told" />
                    <p class="slow" hidden=move || !replay.is_on() data-testid="replay">{move || replay.words()}</p>
                </div>
                <div class="foot" hidden=move || feed.viewing.get()>
                    <SavePicture feed replay action />
                    <PartitionButton choice />
                    <Heal feed action />
                </div>
                <Menu feed selected below=action />
                <PartitionForm feed choice told=action />
            })}
        </section>
    }
}

/// Saves what the map and the logs show, or a whole replay.
#[component]
fn SavePicture(feed: Feed, replay: Replay, action: ActionStatus) -> impl IntoView {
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
                feed.shown(|status| {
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

#[component]
fn Heal(feed: Feed, action: ActionStatus) -> impl IntoView {
    let faulty = Memo::new(move |_| feed.faults.with(|f| !f.is_empty()));
    let heal = move |_| {
        if !faulty.get_untracked() {
            return action.say("All links work.".to_owned());
        }
        let cluster = feed.cluster();
        action.take(async move {
            cluster.nodes()?.heal().await?;
            Ok("All links work.".to_owned())
        });
    };
    view! {
        <button type="button" data-testid="heal" on:click=heal title="Makes all links work again"
            aria-disabled=move || (!faulty.get()).then_some("true")>
            "Heal"
        </button>
    }
}
