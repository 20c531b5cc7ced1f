//! What is wrong with nodes, with the buttons that solve it. All problems are below the table,
//! so that no row moves when one appears.

use leptos::prelude::*;

use crate::feed::Feed;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::question::{Asked, Question};
use crate::parts::verb_button::VerbButton;
use view_model::nodes::allowed_verbs::AllowedVerbs;

#[component]
pub fn Problems(feed: Feed) -> impl IntoView {
    view! {
        <ul class="problems">
            <For each=move || feed.shown_ids.get() key=|id| *id let:id>
                <Problem feed id />
            </For>
        </ul>
    }
}

#[component]
fn Problem(feed: Feed, id: u64) -> impl IntoView {
    let node = feed.node(id, Memo::new(|_| true));
    let allowed = Memo::new(move |_| feed.status.with(|s| AllowedVerbs::new(s, id)));
    let action = ActionStatus::keeping();
    let asked = Asked::new(None);
    let text = Memo::new(move |_| {
        node.with(|n| match (n.member, n.problem.as_str()) {
            (false, "") => format!("Node {id} was removed from the cluster. It can be wiped."),
            (_, problem) => problem.to_owned(),
        })
    });
    let remedy = Memo::new(move |_| {
        let remedy = allowed.with(AllowedVerbs::remedy);
        remedy.filter(|_| !feed.viewing.get())
    });
    view! {
        <li class="trouble" id=format!("problem-{id}") hidden=move || text.with(String::is_empty)>
            <b aria-hidden="true">{id}</b>
            <p class="problem" class:removed=move || !node.with(|n| n.member)
                data-testid=format!("problem-{id}")>{text}</p>
            {move || remedy.get().map(|verb| view! {
                <VerbButton feed allowed action asked verb primary=true />
                <ActionMessage action />
            })}
            <Question feed allowed asked action />
        </li>
    }
}
