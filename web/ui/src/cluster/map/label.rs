//! A node's card on the map, with its role, its term, its vote and its data.

use leptos::prelude::*;
use tabraft::node::{Reason, Refused};

use crate::cluster::nodes::role::word;
use crate::state::shown::Shown;
use crate::state::shown::marked::Marked;
use crate::widgets::size::rem;
use model::State;
use view_model::map::ring::Ring;
use view_model::map::strip::Strip;
use view_model::nodes::look::{Look, UNNOTICED_DAMAGE, disk_fault, failure, is_deposed};
use view_model::nodes::vote::is_undecided;
use view_model::text::bidi::isolated;
use view_model::text::figures::short_id;

#[component]
pub fn NodeLabel(
    shown: Shown,
    id: u64,
    ring: StoredValue<Ring>,
    follows: Memo<bool>,
    marked: Marked,
    details: RwSignal<bool>,
) -> impl IntoView {
    let node = shown.node(id, follows);
    let look = Memo::new(move |_| shown.look(&node.read()));
    let card = ring.read_value().card;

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

    let below = Memo::new(move |_| {
        node.with(|it| match (it.state, it.term) {
            _ if look.get() == Look::Starting => String::new(),
            (State::Stopped, 0) if shown.is_wiped(id) => "disk is wiped".to_owned(),
            (State::Failed, _) => it.problem_code.map_or("", failure).to_owned(),
            _ if it.as_of.is_damaged => UNNOTICED_DAMAGE.to_owned(),
            (_, 0) => String::new(),
            (State::Stopped, _) if shown.capabilities.control && !shown.foreign.get() => {
                "disk is kept".to_owned()
            }
            (_, term) => format!("term {term}"),
        })
    });
    let is_large = ring.read_value().card.is_large();
    let vote = Memo::new(move |_| {
        let node = node.read();
        // A node in pre-vote is still in its old term, whose vote only matters if it is the reason for a refusal.
        if is_large && look.get() == Look::Precandidate && !vote_decided() {
            return Some("looking for votes".to_owned());
        }
        if node.vote == 0 || !node.is_hosted() {
            return None;
        }
        let candidate = short_id(node.vote);
        let is_election = shown.scene().is_some_and(|scene| !scene.votes.is_empty())
            || shown.status(|status| is_undecided(status, node.term));
        let matters = is_election || vote_decided() || shown.is_puzzle;
        if is_large {
            // The nodes of a saved run have no menu that shows it.
            let is_wanted = shown.is_paper.get() || details.get() || shown.viewing.get();
            return (matters || is_wanted).then(|| format!("voted for {candidate}"));
        }
        // Smaller cards have one line for the term and the vote.
        matters.then(|| format!("t{}, voted {candidate}", node.term))
    });
    let strip = Memo::new(move |_| {
        let data = shown.data(&node.read())?;
        Some(Strip::new(&data, card.letters()))
    });
    let text = Memo::new(move |_| {
        let strip = strip.get();
        CardText {
            class: format!(
                "{}{}",
                look.get().class(),
                if shown.status(|status| is_deposed(status, id)) {
                    " deposed"
                } else {
                    ""
                },
            ),
            word: word(shown, id, look.get()).to_owned(),
            term: node.read().term,
            below: below.get(),
            fault: node.with(disk_fault),
            term_decided: term_decided(),
            vote: vote.get(),
            vote_decided: vote_decided(),
            data: match &strip {
                Some(strip) if strip.text.is_empty() => "no keys".to_owned(),
                Some(strip) => isolated(&strip.text),
                None if look.get() == Look::Stopped && node.read().term > 0 => {
                    "memory is lost".to_owned()
                }
                None => String::new(),
            },
            has_data: strip.as_ref().is_some_and(|strip| !strip.text.is_empty()),
            more: strip.unwrap_or_default().more,
        }
    });
    view! { <NodeCard id ring text /> }
}

/// What a card says.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CardText {
    pub class: String,
    pub word: String,
    pub term: u64,
    /// The line below the word.
    pub below: String,
    pub vote: Option<String>,
    /// What was injected into its disk.
    pub fault: Option<String>,
    /// Whether the term or the vote is the reason for a refusal.
    pub term_decided: bool,
    pub vote_decided: bool,
    /// The node's data, or why it has none.
    pub data: String,
    pub has_data: bool,
    /// How many other keys it has.
    pub more: String,
}

/// Draws a card from plain values.
#[component]
pub fn NodeCard(id: u64, ring: StoredValue<Ring>, text: Memo<CardText>) -> impl IntoView {
    let (body, card) = ring.with_value(|it| (it.body(id), it.card));
    view! {
        <div
            class=move || format!("card {}", text.read().class)
            data-node=id
            data-term=move || text.read().term
            style:left=rem(body.left)
            style:top=rem(body.top)
            style:width=rem(body.right - body.left)
            style:height=rem(body.bottom - body.top)
            style=("--radius-of-node", rem(card.radius))
            style=("--strip", rem(card.strip))
            style=("--buttons", rem(card.buttons))
        >
            <div class="role-band"></div>
            <p class="word" data-testid=format!("map-role-{id}")>
                {move || text.read().word.clone()}
            </p>
            <p class="term" data-testid=format!("map-term-{id}") class:decided=move || text.read().term_decided>
                {move || text.read().below.clone()}
            </p>
            <p class="voted" class:decided=move || text.read().vote_decided data-testid=format!("map-vote-{id}")>
                {move || text.read().vote.clone()}
            </p>
            {move || {
                text
                    .read()
                    .fault
                    .clone()
                    .map(|fault| {
                        view! {
                            <p class="pill warn fault" data-testid=format!("map-fault-{id}")>
                                {fault}
                            </p>
                        }
                    })
            }}
            <p
                class="strip"
                class:none=move || !text.read().has_data
                hidden=card.strip == 0.0
                id=format!("map-data-{id}")
            >
                <span data-testid=format!("map-data-{id}")>{move || text.read().data.clone()}</span>
                <span data-testid=format!("map-more-{id}")>{move || text.read().more.clone()}</span>
            </p>
        </div>
    }
}
