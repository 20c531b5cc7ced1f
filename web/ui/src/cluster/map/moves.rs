//! The moves of a puzzle, as buttons next to their nodes and on their links. At the end, marks take their place.

use std::collections::BTreeSet;

use leptos::prelude::*;

use crate::cluster::controls::Controls;
use crate::state::shown::Shown;
use crate::widgets::size::rem;
use model::label;
use model::lessons::puzzle::{GameView, Move};
use view_model::map::puzzle::{has_long_names, request_area};
use view_model::map::ring::Ring;
use view_model::nodes::look::Look;

#[component]
pub fn Moves(shown: Shown, controls: Controls, ring: StoredValue<Ring>) -> impl IntoView {
    let game = Memo::new(move |_| {
        shown
            .simulation(|moment| moment.game.clone())
            .unwrap_or_default()
    });
    let is_over = move || game.read().outcome().is_some();
    let of_node = move |id: u64| {
        let body = ring.read_value().body(id);
        let button = |(next, label): (Move, &'static str)| {
            view! {
                <button
                    type="button"
                    aria-label=format!("{label}, node {id}")
                    data-testid=format!("move-{next}")
                    hidden=move || is_over() || !game.read().possible.contains(&next)
                    on:click=move |_| controls.play(next)
                >
                    {label}
                </button>
            }
        };
        let buttons = [
            (Move::TimeOut(id), label!(time_out)),
            (Move::Put(id), label!(write)),
            (Move::Get(id), "Read"),
            (Move::Restart(id), "Restart"),
        ]
        .map(button);
        let label = move || {
            shown.status(|status| {
                let node = status.nodes.iter().find(|node| node.id == id)?;
                Some(format!(
                    "Node {id}, {} in term {}",
                    Look::from_node(node).word(),
                    node.term
                ))
            })
        };
        let mark = move || {
            let game = game.read();
            let (_, words) = game
                .outcome()?
                .nodes
                .iter()
                .find(|(node, _)| *node == id)?
                .clone();
            let is_harm = game.has_harm();
            Some(view! {
                <b
                    class="outcome-mark"
                    class:harm=is_harm
                    data-testid=format!("puzzle-mark-{id}")
                    data-claims=format!("harm={is_harm}")
                >
                    <span>{words}</span>
                </b>
            })
        };
        view! {
            <div
                role="group"
                aria-label=label
                class=format!("moves of-{id}")
                style:left=rem(body.left)
                style:top=rem(body.top)
                style:width=rem(body.right - body.left)
                style:height=rem(body.bottom - body.top)
            >
                <div>{buttons}</div>
                {mark}
            </div>
        }
    };
    // A button that keeps its link and its order keeps the focus.
    let links = move || {
        BTreeSet::from_iter(
            game.read()
                .requests
                .iter()
                .filter(|_| !is_over())
                .map(|request| (request.from, request.to)),
        )
    };
    view! {
        {[1, 2, 3].map(of_node)}
        <For each=links key=|link| *link let:link>
            <RequestButton game link controls ring />
        </For>
    }
}

#[component]
fn RequestButton(
    game: Memo<GameView>,
    link: (u64, u64),
    controls: Controls,
    ring: StoredValue<Ring>,
) -> impl IntoView {
    let ((from, to), ring) = (link, ring.read_value());
    let (area, way, is_long) = (
        request_area(&ring, from, to),
        ring.link(from, to),
        has_long_names(ring.card),
    );
    let delivery = Move::Deliver(from, to);
    let words = move || {
        let game = game.read();
        let request = game.requests.iter().find(|it| (it.from, it.to) == link)?;
        let names = if request.is_vote {
            ("RequestVote", "Vote?")
        } else {
            ("AppendEntries", "Append")
        };
        Some((names, request.lines.clone()))
    };
    let title = move || {
        let ((name, _), [first, second]) = words()?;
        Some(format!(
            "Deliver {name} from node {from} to node {to}: {first}, {second}"
        ))
    };
    let content = move || {
        let ((long, short), [first, second]) = words()?;
        let name = way.with_arrow(if is_long { long } else { short });
        Some(view! {
            <b>{name}</b>
            <span>{first}</span>
            <span>{second}</span>
        })
    };
    view! {
        <button
            class="request"
            type="button"
            translate="no"
            title=title
            aria-label=title
            data-testid=format!("move-{delivery}")
            style:left=rem(area.left)
            style:top=rem(area.top)
            style:width=rem(area.right - area.left)
            style:height=rem(area.bottom - area.top)
            on:click=move |_| controls.play(delivery)
        >
            {content}
        </button>
    }
}
