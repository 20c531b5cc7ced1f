//! One node in the table: its main figures and the usual actions, and below them its details. The actions'
//! results are below the table.

use leptos::html;
use leptos::prelude::*;

use super::facts::Facts;
use super::followers::Followers;
use super::role::{NodeRole, word};
use crate::controls::Controls;
use crate::controls::more::More;
use crate::controls::verb_button::RowVerbs;
use crate::parts::action::ActionStatus;
use crate::parts::visibility::in_sight;
use crate::shown::Shown;
use model::NodeStatus;
use view_model::map::whereabouts;
use view_model::nodes::log_range::{log_range, plus, short_log_range};
use view_model::nodes::progress;
use view_model::text::figures;
use view_model::text::node_names::name;

/// The table's heads: name, class of the column, and meaning. The stylesheet hides some columns on narrow
/// screens.
pub const HEADS: [(&str, &str, &str); 10] = [
    ("node", "id", ""),
    ("role", "role", ""),
    ("in", "where", "The tab that hosts it, or hosted it last"),
    ("term", "term", "A term has at most one leader"),
    ("vote", "vote", "The node that it voted for in this term"),
    (
        "commit",
        "commit",
        "The last entry that it knows to be committed",
    ),
    (
        "applied",
        "applied",
        "The last entry that it has applied to its keys",
    ),
    (
        "log",
        "log",
        "First and last index of its log. A + means at least",
    ),
    (
        "match",
        "match",
        "The last entry that the leader knows to be the same in both logs",
    ),
    ("actions", "actions", ""),
];

#[component]
pub fn Row(shown: Shown, controls: Controls, id: u64, action: ActionStatus) -> impl IntoView {
    let row = NodeRef::<html::Tbody>::new();
    let node = shown.node(id, shown.follows(in_sight(row)));
    let look = Memo::new(move |_| shown.look(&node.read()));
    let controls = controls.node(id);
    let open = RwSignal::new(false);
    view! {
        <tbody class=move || format!("card {}", look.get().class()) node_ref=row
            id=format!("card-{id}") tabindex="-1"
            aria-label=move || format!("Node {}, {}", name(id), word(shown, id, look.get()))
            aria-describedby=format!("problem-{id}")
            data-node=id data-testid=format!("node-{id}")>
            <tr>
                <th scope="row" class="id" title=name(id)><span class="unseen">"Node "</span>{figures::short_id(id)}</th>
                <td class="role"><NodeRole shown id look /></td>
                <td class="where" data-testid="where">{move || whereabouts::words(node.read().state, &shown.home(id), shown.viewing.get())}</td>
                <Figures shown node id />
                <td class="actions">
                    <div class="acts" role="group" aria-label=format!("Actions on node {id}")>
                        <RowVerbs node=controls action />
                        <button class="disclose" type="button" data-testid=format!("more-{id}")
                            aria-expanded=move || open.get().to_string() aria-controls=format!("more-panel-{id}")
                            on:click=move |_| open.update(|open| *open = !*open)>
                            "More"
                        </button>
                    </div>
                </td>
            </tr>
            <tr id=format!("more-panel-{id}") hidden=move || !open.get()>
                <td colspan=HEADS.len().to_string()>
                    <Show when=move || open.get()>
                        <div class="details">
                            <div>
                                <Facts node />
                                <Followers node />
                            </div>
                            <More node=controls />
                        </div>
                    </Show>
                </td>
            </tr>
        </tbody>
    }
}

#[component]
fn Figures(shown: Shown, node: Memo<NodeStatus>, id: u64) -> impl IntoView {
    // If this page has heard nothing from a node, or another program hasn't written it, show dashes: a 0 would look like
    // lost data.
    let figure = move |of: fn(&NodeStatus) -> u64| {
        move || {
            node.with(|n| match (n.epoch, of(n)) {
                (0, 0) => "–".to_owned(),
                (_, figure) => figures::grouped(figure),
            })
        }
    };
    let vote = move || match node.with(|n| n.vote) {
        0 => "–".to_owned(),
        vote => figures::short_id(vote),
    };
    let matched = Memo::new(move |_| {
        let known = shown.status(|s| progress::known(s, id));
        let matched = known.as_ref().and_then(progress::answered);
        matched.map_or("–".to_owned(), figures::grouped)
    });
    view! {
        <td class="term">{figure(|n| n.term)}</td>
        <td class="vote">{vote}</td>
        <td class="commit">{figure(|n| n.commit)}{move || node.with(plus)}</td>
        <td class="applied">{figure(|n| n.applied)}{move || node.with(plus)}</td>
        <td class="log" title=move || node.with(log_range)>{move || node.with(short_log_range)}</td>
        <td class="match">{matched}</td>
    }
}
