//! Draws a frame of a story with the map's cards, shapes and links, and adds clients and logs.

use leptos::html;
use leptos::prelude::*;
use tabraft::wire::Address;

use super::majorities::Majorities;
use super::menu::NodeMenu;
use super::reader::Reader;
use super::rows::Rows;
use crate::cluster::map::label::{CardText, NodeCard};
use crate::cluster::map::links::draw_link;
use crate::cluster::map::node::{NodeShape, circle};
use crate::widgets::size::{rem, size_of};
use model::lessons::story::scene::{
    ClientView, EntryView, Fate, Frame, MessageView, NodeView, Tone,
};
use model::word;
use model::{LinkFault, Role};
use view_model::map::ring::Ring;
use view_model::map::ways::Ways;
use view_model::nodes::look::Look;
use view_model::story::Layout;

#[component]
pub fn Picture(reader: Reader) -> impl IntoView {
    let stage = NodeRef::<html::Div>::new();
    let size = size_of(stage);
    let frame = Memo::new(move |_| reader.frame());
    let layout = Memo::new(move |_| {
        frame.with(|it| Layout::new(it.nodes.len(), it.clients.len(), size.get()))
    });
    let class = move || {
        let parts = reader.scene.with(|scene| {
            String::from_iter(
                scene
                    .script
                    .parts
                    .iter()
                    .map(|part| format!(" with-{}", part.text)),
            )
        });
        layout.with(|it| {
            format!(
                "ring {}{}{parts}",
                it.ring.card.class,
                if it.is_narrow { " upright" } else { "" }
            )
        })
    };
    let is_illustration = move || {
        reader
            .scene
            .with(|it| it.script.tried.is_none() && it.script.shows("majorities"))
    };
    let has_rows = move || reader.scene.read().script.shows("rows");
    let quoted = |text: String| format!("'{}'", text.replace(['\'', '\\'], "’"));
    view! {
        <div
            class="story-stage"
            node_ref=stage
            on:click=move |_| reader.menu.set(None)
            style=("--term", quoted(word!("term")))
            style=("--log", quoted(word!("log")))
            style=("--disk", quoted(word!("disk")))
            style=("--memory", quoted(word!("memory")))
        >
            <p class="unseen" data-testid="story-description" hidden=is_illustration>
                {move || reader.scene.read().description.clone()}
            </p>
            <Show when=is_illustration>
                <Majorities />
            </Show>
            <Show when=has_rows>
                <Rows reader frame />
            </Show>
            <Show when=move || !is_illustration() && !has_rows()>
                <div
                    class=class
                    style:width=move || rem(layout.read().ring.width)
                    style:height=move || rem(layout.read().ring.height)
                    style=("--scale", move || format!("{:.3}", layout.read().scale(size.get())))
                    style=("--ms", move || format!("{}ms", frame.read().ms))
                    data-time-passes=move || frame.read().time_passes
                >
                    <For
                        each=move || [layout.get().ring]
                        key=|ring| (ring.ids().count(), ring.card.class, ring.width as u32)
                        let:ring
                    >
                        <Cluster reader frame layout ring=StoredValue::new(ring) />
                    </For>
                </div>
            </Show>
        </div>
    }
}

#[component]
fn Cluster(
    reader: Reader,
    frame: Memo<Frame>,
    layout: Memo<Layout>,
    ring: StoredValue<Ring>,
) -> impl IntoView {
    let view_box = ring.with_value(|ring| format!("0 0 {} {}", ring.width, ring.height));
    let node = |id: u64| {
        (
            id,
            Memo::new(move |_| {
                frame
                    .read()
                    .nodes
                    .get(id as usize - 1)
                    .cloned()
                    .unwrap_or_default()
            }),
        )
    };
    let nodes = Vec::from_iter(ring.read_value().ids().map(node));
    let card = |&(id, node): &(u64, Memo<NodeView>)| view! { <NodeCard id ring text=Memo::new(move |_| card_text(node.get())) /> };
    let shape = |&(id, node): &(u64, Memo<NodeView>)| {
        view! {
            <NodeShape
                id
                circle=circle(ring, id)
                look=Memo::new(move |_| look(&node.read()))
                timer=Memo::new(move |_| node.read().timer)
                votes=Memo::new(|_| None)
                deposed=Signal::derive(move || node.read().is_deposed)
            />
        }
    };
    let messages = move || {
        untrack(|| {
            frame.with(|frame| {
                frame
                    .messages
                    .iter()
                    .map(|it| message(&layout.read(), frame, it))
                    .collect_view()
            })
        })
    };
    view! {
        <div aria-hidden="true">
            {move || reader.scene.read().script.shows("sites").then(|| sites(&layout.read()))}
            <svg viewBox=view_box.clone()>{move || links(&layout.read(), &frame.read())}</svg>
            <div class="labels">{nodes.iter().map(card).collect_view()}</div> <svg viewBox=view_box translate="no">
                {nodes.iter().map(shape).collect_view()}
            </svg> {nodes.iter().map(|&(id, node)| view! { <Log id node ring /> }).collect_view()}
            <div>{move || frame.get().clients.into_iter().map(|it| client(&layout.read(), it)).collect_view()}</div>
            // New elements for each frame, because each moves only once.
            <div class="flights" data-testid="story-messages">
                <For each=move || [reader.shown.get()] key=|shown| *shown children=move |_| messages() />
            </div>
        </div>
        <Show when=move || {
            reader.is_trying()
        }>{Vec::from_iter(ring.get_value().ids().map(|id| view! { <NodeMenu reader id ring /> }))}</Show>
    }
}

/// Nodes 1 and 2 are in one data centre, and the others in a second.
fn sites(layout: &Layout) -> Option<impl IntoView + use<>> {
    Some(view! {
        <div class="story-sites" style=("--divide", rem(layout.divide()?))>
            {["A", "B"].map(|name| view! { <p>{word!("data centre {name}", name = name)}</p> })}
        </div>
    })
}

pub fn look(node: &NodeView) -> Look {
    node.role.map_or(Look::Stopped, Look::from_role)
}

pub fn role_class(node: &NodeView) -> String {
    format!(
        "{}{}",
        look(node).class(),
        if node.is_deposed { " deposed" } else { "" }
    )
}

fn card_text(node: NodeView) -> CardText {
    CardText {
        class: role_class(&node),
        word: node.word,
        below: node.lines.first().cloned().unwrap_or_default(),
        vote: node.lines.get(1).cloned(),
        data: node.data,
        has_data: node.has_data,
        ..CardText::default()
    }
}

fn links(layout: &Layout, frame: &Frame) -> impl IntoView + use<> {
    let role = |id: u64| frame.nodes.get(id as usize - 1).and_then(|node| node.role);
    let has_leader = frame
        .nodes
        .iter()
        .any(|node| node.role == Some(Role::Leader));
    let of_nodes = layout.links(frame).into_iter().map(|(link, is_cut)| {
        let ends = [link.a, link.b].map(role);
        (
            link,
            is_cut,
            ends.contains(&None),
            !has_leader || ends.contains(&Some(Role::Leader)),
        )
    });
    let of_clients = frame.clients.iter().flat_map(|client| {
        client.nodes.iter().map(|id| {
            (
                layout.link(Address::Client(client.id), Address::Node(*id), 0.0),
                false,
                role(*id).is_none(),
                true,
            )
        })
    });
    let lines = of_nodes
        .chain(of_clients)
        .map(|(link, is_cut, is_down, is_used)| {
            let fault = if is_cut {
                LinkFault::CUT
            } else {
                LinkFault::default()
            };
            view! {
                <g class:down=is_down class:used=is_used && !is_down>
                    {draw_link(&layout.ring, link, Ways { there: fault, back: fault })}
                </g>
            }
        });
    let wall = layout
        .wall(frame)
        .map(|x| view! { <path class="wall" d=format!("M{x} 0V{}", layout.ring.height)></path> });
    (lines.collect_view(), wall)
}

/// A node's log, below its card. A long one shows its end, and how many entries come before.
#[component]
fn Log(id: u64, node: Memo<NodeView>, ring: StoredValue<Ring>) -> impl IntoView {
    const ENTRIES_MAX: usize = 3;
    let body = ring.read_value().body(id);
    let skipped = Memo::new(move |_| match node.read().log.len() {
        all if node.read().snapshot.is_some() => all.saturating_sub(1),
        ..=ENTRIES_MAX => 0,
        // The count takes the place of an entry.
        all => all + 1 - ENTRIES_MAX,
    });
    let entry = move |EntryView {
                          index,
                          text,
                          colour,
                          ..
                      }| {
        let is_committed = move || {
            node.read()
                .log
                .iter()
                .any(|it| it.index == index && it.is_committed)
        };
        view! {
            <b
                class=format!("log-entry term-{colour}")
                class:committed=is_committed
                class:open=move || !is_committed()
                data-committed=is_committed
                data-index=index
            >
                {text}
            </b>
        }
    };
    view! {
        <div
            class="story-log"
            data-testid=format!("story-log-{id}")
            style:left=rem(body.left)
            style:top=rem(body.bottom)
            style:width=rem(body.right - body.left)
        >
            <div translate="no">
                {move || {
                    node
                        .get()
                        .snapshot
                        .map(|text| {
                            view! {
                                <b class="log-entry committed snapshot" data-committed>
                                    {text}
                                </b>
                            }
                        })
                }} <i hidden=move || skipped.get() == 0>{move || format!("+{}", skipped.get())}</i>
                <For
                    each=move || node.get().log.into_iter().skip(skipped.get())
                    key=|it| (it.index, it.term, it.colour, it.text.clone())
                    children=entry
                />
            </div>
            {move || {
                node
                    .get()
                    .count
                    .map(|(count, is_committed)| {
                        view! {
                            <strong class="pill" class:good=is_committed style:top=rem(body.top - body.bottom)>
                                {count}
                            </strong>
                        }
                    })
            }}
            {move || node.get().notes.into_iter().map(|note| view! { <p>{note}</p> }).collect_view()}
        </div>
    }
}

pub fn tone_class(tone: Tone) -> &'static str {
    match tone {
        Tone::Request => "request",
        Tone::Reply => "reply",
        Tone::Good => "reply good",
        Tone::Bad => "reply no",
    }
}

fn client(layout: &Layout, client: ClientView) -> impl IntoView + use<> {
    let area = layout.area(Address::Client(client.id));
    view! {
        <div
            class="card story-client"
            data-testid=format!("story-client-{}", client.id)
            style:left=rem(area.left)
            style:top=rem(area.top)
            style:width=rem(area.right - area.left)
            style:height=rem(area.bottom - area.top)
        >
            <b>{word!("client")}</b>
            <span class=tone_class(client.tone)>{format!("{} {}", client.request, client.outcome)}</span>
        </div>
    }
}

fn message(layout: &Layout, frame: &Frame, message: &MessageView) -> impl IntoView + use<> {
    let [begin, slow, fast, end] = layout
        .course(message, frame)
        .map(|at| format!("translate({}, {})", rem(at.x), rem(at.y)));
    let fate = match message.fate {
        Fate::Waits => "waits",
        Fate::Arrives => "arrives",
        Fate::IsLost => "is-lost",
    };
    view! {
        <b
            class=format!("pill {} {fate}", tone_class(message.tone))
            class:has-waited=message.has_waited
            class:dot=message.label.is_empty()
            style=("--begin", begin)
            style=("--slow", slow)
            style=("--fast", fast)
            style=("--end", end)
        >
            {message.label.clone()}
        </b>
    }
}
