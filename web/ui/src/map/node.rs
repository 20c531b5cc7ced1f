//! A node on the map: its shape, its election timer, the votes it has got, and the button that opens its menu.
//! [`label`](super::label) says the rest.

use leptos::prelude::*;
use tabraft::node::ELECTION_TICKS;

use super::drag::{Drag, Dropped};
use crate::controls::Controls;
use crate::controls::selected::{Selected, Selection};
use crate::nodes::role::word;
use crate::parts::action::ActionStatus;
use crate::parts::look::shape;
use crate::parts::size::rem;
use crate::shown::Shown;
use model::{NodeStatus, Role, State};
use view_model::map::ring::Ring;
use view_model::nodes::look::Look;
use view_model::text::figures::short_id;
use view_model::text::node_names::name;

/// The longest election timeout, which fills the whole circle.
const LONGEST_TICKS: u32 = 2 * ELECTION_TICKS as u32;
/// The radius at which a node is drawn, before it is scaled to its card.
const RADIUS: f64 = 25.0;

/// Distance between the dots that stand for votes, and the width of all of them at most.
const VOTE: f64 = 8.0;
const VOTES: f64 = 36.0;

/// How an election goes for a node.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Campaign {
    /// The remaining time until the node starts an election, from 0 to 1. `None` while it hears
    /// from a leader, except with the paper's rules.
    timer: Option<f64>,
    votes: Option<Votes>,
}

/// The votes of a candidate.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Votes {
    granted: usize,
    rejected: usize,
    all: usize,
}

#[component]
pub fn MapNode(
    shown: Shown,
    id: u64,
    ring: StoredValue<Ring>,
    follows: Memo<bool>,
) -> impl IntoView {
    let (at, radius) = ring.with_value(|it| (it.circle(id), it.card.radius));

    let node = shown.node(id, follows);
    let campaign = Memo::new(move |_| node.with(|node| campaign(shown, node)));
    let look = Memo::new(move |_| node.with(Look::from_node));
    let votes = Memo::new(move |_| campaign.with(|it| it.votes));
    let timer = Memo::new(move |_| campaign.with(|it| it.timer));

    // Shapes without a mark of their own have room for the number in the middle.
    let line = move || match look.get() {
        _ if votes.get().is_some() => 3,
        Look::Follower | Look::Candidate | Look::Precandidate | Look::Learner | Look::Unknown => 7,
        _ => 15,
    };
    view! {
        <g class=move || format!("node {}", look.get().class()) data-node=id data-testid=format!("map-node-{id}")
            transform=format!("translate({:.2} {:.2})", at.x, at.y)>
            <g transform=format!("scale({:.2})", radius / RADIUS)>
                <circle class="timer" r="31" pathLength="100" transform="rotate(-90)"
                    class:none=move || timer.get().is_none()
                    stroke-dasharray=move || format!("{:.0} 100", 100.0 * timer.get().unwrap_or(0.0))></circle>
                <g class="shape" transform="scale(2.3)">{move || shape(look.get(), "translate(0 -4.5) scale(.5)")}</g>
                <text class="id" class:long={short_id(id).chars().count() > 2} y=line>{short_id(id)}</text>
                {move || votes.get().map(dots)}
            </g>
        </g>
    }
}

fn campaign(shown: Shown, node: &NodeStatus) -> Campaign {
    let election = shown.timer(node).filter(|_| node.state == State::Running);
    let waits = matches!(
        node.role,
        Role::Follower | Role::Candidate | Role::Precandidate
    );
    let asks = matches!(node.role, Role::Candidate);
    Campaign {
        timer: election
            .filter(|it| waits && (it.elapsed > 0 || shown.is_paper.get()))
            .map(|it| {
                let left = it.timeout.saturating_sub(it.elapsed).min(LONGEST_TICKS);
                f64::from(left) / f64::from(LONGEST_TICKS)
            }),
        votes: match shown.scene().filter(|_| asks) {
            Some(scene) => scene.votes.get(&node.id).map(|granted| Votes {
                granted: granted.len(),
                rejected: 0,
                // It may know other voters than the winner does.
                all: match node.quorum().voters().len() {
                    0 => scene.quorum.voters().len(),
                    known => known,
                },
            }),
            None => election.filter(|_| asks).map(|it| Votes {
                // Its own vote counts even before its timer reports it.
                granted: it.granted.max(1) as usize,
                rejected: it.rejected as usize,
                all: node.quorum().voters().len(),
            }),
        },
    }
}

/// A dot for each voter: full for its vote, crossed out if it refused, and empty until it answers.
fn dots(votes: Votes) -> impl IntoView {
    let gaps = votes.all.saturating_sub(1) as f64;
    let apart = VOTE.min(VOTES / gaps.max(1.0));
    let radius = 0.375 * apart;
    let dot = move |n: usize| {
        let class = match n {
            n if n < votes.granted => "vote yes",
            n if n >= votes.all - votes.rejected.min(votes.all) => "vote no",
            _ => "vote",
        };
        let x = apart * (n as f64 - gaps / 2.0);
        view! { <circle class=class r=format!("{radius:.1}") cx=format!("{x:.1}") cy="13"></circle> }
    };
    (0..votes.all).map(dot).collect_view()
}

/// A button over each node that opens its menu. It can be dragged, too.
#[component]
pub fn NodeButtons(
    shown: Shown,
    ring: StoredValue<Ring>,
    selected: Selected,
    controls: Controls,
    action: ActionStatus,
    dropped: Dropped,
) -> impl IntoView {
    let ids = Vec::from_iter(ring.read_value().ids());
    let buttons = ids.into_iter().map(|id| {
        let (body, drag) = (ring.read_value().body(id), Drag::default());
        let target = move || drag.target(&ring.read_value(), id);
        let release = move |_| {
            let side = untrack(target);
            drag.end();
            if let Some((place, side)) = side {
                // The others were on that side before, so the past has it in the same place.
                dropped.set_value(Some((side.first().copied().unwrap_or(id), place)));
                action.run(controls.join_side(id, side));
            }
        };
        let words = move || {
            let look = shown.status(|s| s.nodes.iter().find(|n| n.id == id).map(Look::from_node));
            let word = look.map_or("", |look| word(shown, id, look));
            format!("Node {}, {word}: open its menu", name(id))
        };
        view! {
            <button type="button" aria-label=words aria-haspopup="dialog"
                aria-expanded=move || selected.is(Selection::Node(id)).to_string()
                style:left=rem(body.left) style:top=rem(body.top)
                style:width=rem(body.right - body.left) style:height=rem(body.bottom - body.top)
                data-node=id data-testid=format!("map-open-{id}")
                class:dragged=move || drag.offset().is_some() style:translate=move || drag.offset()
                data-drop=move || target().map(|(_, side)| if side.is_empty() { "Cut off" } else { "Join" })
                on:pointerdown:target=move |event| {
                    // It fails only if the pointer is gone.
                    _ = event.target().set_pointer_capture(event.pointer_id());
                    drag.press(&event);
                }
                on:pointermove=move |event| drag.follow(&event) on:pointerup=release on:pointercancel=move |_| drag.end()
                on:click=move |event| if event.detail() == 0 || !drag.has_moved() { selected.toggle(Selection::Node(id)) }></button>
        }
    });
    view! {
        <div class="node-buttons">{buttons.collect_view()}</div>
    }
}
