//! A node on the map: its shape, its election timer and the votes it has got.
//! [`label`](super::label) says the rest.

use leptos::prelude::*;

use crate::state::repeating::Repeating;
use crate::state::shown::Shown;
use crate::widgets::look::shape;
use model::{NodeStatus, Role, State};
use view_model::map::heartbeats::time_left;
use view_model::map::ring::{Point, Ring};
use view_model::navigation::control::Control;
use view_model::nodes::look::{Look, is_deposed};
use view_model::text::figures::short_id;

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
pub struct Votes {
    pub granted: usize,
    pub rejected: usize,
    pub all: usize,
}

#[component]
pub fn MapNode(
    shown: Shown,
    id: u64,
    ring: StoredValue<Ring>,
    follows: Memo<bool>,
) -> impl IntoView {
    let node = shown.node(id, follows);
    let campaign = Memo::new(move |_| node.with(|node| campaign(shown, node)));
    let look = Memo::new(move |_| shown.look(&node.read()));
    let votes = Memo::new(move |_| campaign.with(|it| it.votes));
    let timer = Memo::new(move |_| campaign.with(|it| it.timer));
    let deposed = Memo::new(move |_| shown.status(|status| is_deposed(status, id)));
    let circle = circle(ring, id);
    view! {
        <NodeShape id circle look timer votes deposed />
        {Repeating::get().map(|repeating| plan_name(shown, repeating, id, circle))}
    }
}

/// The letter by which an experiment's steps name the node, at the upper left of its shape.
fn plan_name(shown: Shown, repeating: Repeating, id: u64, (at, radius): (Point, f64)) -> AnyView {
    let letters = Memo::new(move |_| {
        if shown.viewing.get() {
            String::new()
        } else {
            repeating.letters(id)
        }
    });
    let badge = move || {
        let letters = Some(letters.get()).filter(|letters| !letters.is_empty())?;
        let width = 10.0 + 7.0 * letters.len() as f64;
        Some(view! {
            <g class="plan-name" data-testid=format!("map-name-{id}") transform=format!("translate({:.1} {:.1})", at.x - 0.6 * radius - width, at.y - 0.6 * radius - 15.0)>
                <rect width=width height="17" rx="4"></rect>
                <text x=width / 2.0 y="13">{letters}</text>
            </g>
        })
    };
    badge.into_any()
}

/// The same for a node's own view, around the origin.
#[component]
pub fn LoneNode(shown: Shown, node: Memo<NodeStatus>, look: Memo<Look>) -> impl IntoView {
    let campaign = Memo::new(move |_| node.with(|node| node.here.then(|| campaign(shown, node))));
    let (timer, votes) = (
        Memo::new(move |_| campaign.get()?.timer),
        Memo::new(move |_| campaign.get()?.votes),
    );
    view! { <NodeShape id=node.read_untracked().id circle=(Point { x: 0.0, y: 0.0 }, RADIUS) look timer votes /> }
}

/// A node's centre and radius.
pub fn circle(ring: StoredValue<Ring>, id: u64) -> (Point, f64) {
    ring.with_value(|ring| (ring.circle(id), ring.card.radius))
}

/// Draws a node from plain values. `timer` is from 0 to 1.
#[component]
pub fn NodeShape(
    id: u64,
    circle: (Point, f64),
    look: Memo<Look>,
    timer: Memo<Option<f64>>,
    votes: Memo<Option<Votes>>,
    #[prop(optional, into)] deposed: Signal<bool>,
) -> impl IntoView {
    let (at, radius) = circle;

    // Shapes without a mark of their own have room for the number in the middle.
    let line = move || match look.get() {
        _ if votes.get().is_some() => 3,
        Look::Follower
        | Look::Candidate
        | Look::Precandidate
        | Look::Learner
        | Look::Starting
        | Look::Unknown => 7,
        _ => 15,
    };
    view! {
        <g
            class=move || format!("node {}{}", look.get().class(), if deposed.get() { " deposed" } else { "" })
            data-node=id
            data-testid=Control::NodeShape(id).test_id()
            transform=format!("translate({:.2} {:.2})", at.x, at.y)
        >
            <g transform=format!("scale({:.2})", radius / RADIUS)>
                <g class="shape" transform="scale(2.3)">
                    {move || shape(look.get(), "translate(0 -4.5) scale(.5)")}
                </g>
                // A follower's outline is its timer. That of a candidate is dashed, so its timer is around it.
                <circle
                    class="timer"
                    r=move || if look.get() == Look::Follower { 23 } else { 30 }
                    pathLength="100"
                    transform="rotate(-90)"
                    class:none=move || timer.get().is_none()
                    stroke-dasharray=move || format!("{:.0} 100", 100.0 * timer.get().unwrap_or(0.0))
                ></circle>
                <text class="id" class:long={short_id(id).chars().count() > 2} y=line>
                    {short_id(id)}
                </text>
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
            .map(|mut it| {
                // A real node reports after a tick, so never with a full timer. Sampled heartbeats show that tick.
                if it.elapsed == 1 && !shown.capabilities.time {
                    it.elapsed = 0;
                }
                time_left(it, shown.is_paper.get())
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
