//! A node's card on the map, with its role and its term. Votes are shown only during an election.

use leptos::prelude::*;
use tabraft::node::{Reason, Refused};

use crate::nodes::role::short_word;
use crate::parts::size::rem;
use crate::shown::Shown;
use crate::shown::marked::Marked;
use model::State;
use view_model::map::frames::Frame;
use view_model::map::ring::Ring;
use view_model::nodes::look::Look;
use view_model::text::figures::short_id;

#[component]
pub fn NodeLabel(
    shown: Shown,
    id: u64,
    ring: StoredValue<Ring>,
    frames: Memo<Vec<Frame>>,
    follows: Memo<bool>,
    marked: Marked,
) -> impl IntoView {
    let node = shown.node(id, follows);
    let look = Memo::new(move |_| node.with(Look::from_node));
    let (body, radius) = ring.with_value(|it| (it.body(id), it.card.radius));
    // Then its card is a part of its tab's frame.
    let is_alone = Memo::new(move |_| frames.read().iter().any(|it| it.nodes == [id]));
    let reason = Memo::new(move |_| marked.of(id).map(|refused| refused.reason));
    let vote_decided = move || matches!(reason.get(), Some(Reason::VotedFor(_)));
    // Until the sender has caught up, unless its message is still to come.
    let term_decided = move || match marked.of(id) {
        Some(Refused {
            reason: Reason::LaterTerm(term),
            from,
            ..
        }) => {
            marked.expected.read().is_some()
                || shown.status(|status| {
                    status
                        .nodes
                        .iter()
                        .any(|it| it.id == from && it.term < term)
                })
        }
        _ => false,
    };
    let is_election = Memo::new(move |_| match shown.scene() {
        Some(scene) => !scene.votes.is_empty(),
        None => shown.status(|status| {
            // A term that has an entry had a leader, so its election is over.
            let was_led = status
                .nodes
                .iter()
                .any(|node| node.term_at(node.last_index) == Some(status.term));
            status.leader == 0 && !was_led
        }),
    });
    let below = Memo::new(move |_| {
        node.with(|it| match (it.state, it.term) {
            (State::Stopped, 0) if shown.is_wiped(id) => "disk is wiped".to_owned(),
            (_, 0) => String::new(),
            (State::Stopped, _) if shown.capabilities.control && !shown.foreign.get() => {
                "disk is kept".to_owned()
            }
            (_, term) => format!("term {term}"),
        })
    });
    // Smaller cards have one line for the term and the vote.
    let is_large = ring.read_value().card.class == "large";
    let vote = Memo::new(move |_| {
        // The vote of an earlier term would look like one in the current election.
        let term = if shown.is_puzzle || vote_decided() {
            node.read().term
        } else {
            shown.status(|status| status.term)
        };
        let vote = node.with(|it| {
            Some(it.vote).filter(|vote| *vote != 0 && it.state == State::Running && it.term == term)
        });
        vote.filter(|_| is_election.get() || vote_decided() || shown.is_puzzle)
            .map(|vote| {
                if is_large {
                    format!("voted for {}", short_id(vote))
                } else {
                    format!("t{term}, voted {}", short_id(vote))
                }
            })
    });
    view! {
        <div class=move || format!("{}{}", look.get().class(), if is_alone.get() { " alone" } else { "" }) data-node=id data-term=move || node.read().term style:left=rem(body.left) style:top=rem(body.top)
            style:width=rem(body.right - body.left) style:height=rem(body.bottom - body.top) style=("--radius-of-node", rem(radius))>
            <p class="word" data-testid=format!("map-role-{id}")>{move || short_word(shown, id, look.get())}</p>
            <p class="term" data-testid=format!("map-term-{id}") class:decided=term_decided>{below}</p>
            <p class="voted" class:decided=vote_decided data-testid=format!("map-vote-{id}")>{vote}</p>
        </div>
    }
}
