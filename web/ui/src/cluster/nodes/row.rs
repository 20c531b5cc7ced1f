//! One node in the table: its main figures, the button for its menu, and on request all figures.

use leptos::html;
use leptos::prelude::*;

use super::facts::Facts;
use super::followers::Followers;
use super::role::{NodeRole, word};
use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use crate::widgets::visibility::in_sight;
use model::NodeStatus;
use view_model::map::whereabouts;
use view_model::navigation::control::Control;
use view_model::navigation::open::Menu;
use view_model::nodes::log_range::{log_range, plus, short_log_range};
use view_model::nodes::progress;
use view_model::text::figures;
use view_model::text::node_names::name;

/// The table's heads: name, class of the column, and meaning. The stylesheet hides some columns on narrow
/// screens.
pub const HEADS: [(&str, &str, &str); 10] = [
    ("node", "id", ""),
    ("role", "role", ""),
    ("tab", "where", "The tab that hosts it, or hosted it last"),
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
    ("menu", "actions", ""),
];

#[component]
pub fn Row(shown: Shown, id: u64) -> impl IntoView {
    let navigation = Navigation::get();
    let row = NodeRef::<html::Tbody>::new();
    let node = shown.node(id, shown.follows(in_sight(row)));
    let look = Memo::new(move |_| shown.look(&node.read()));
    let open = RwSignal::new(false);
    view! {
        <tbody
            class=move || look.get().class()
            node_ref=row
            id=format!("card-{id}")
            tabindex="-1"
            aria-label=move || format!("Node {}, {}", name(id), word(shown, id, look.get()))
            aria-describedby=format!("problem-{id}")
            data-node=id
            data-testid=format!("node-{id}")
        >
            <tr>
                <th scope="row" class="id" title=name(id)>
                    <button
                        class="quiet disclose"
                        type="button"
                        data-testid=format!("figures-{id}")
                        title="All figures"
                        aria-controls=format!("figures-{id}")
                        aria-expanded=move || open.get().to_string()
                        on:click=move |_| open.update(|open| *open = !*open)
                    >
                        <span class="unseen">"Node "</span>
                        {figures::short_id(id)}
                    </button>
                </th>
                <td class="role">
                    <NodeRole shown id look />
                </td>
                <td class="where" data-testid="where">
                    {move || whereabouts::words(node.read().state, &shown.home(id), shown.viewing.get())}
                </td>
                <Figures shown node id />
                <td class="actions">
                    <button
                        class="quiet opens-form"
                        type="button"
                        data-testid=Control::MoreActions(id).test_id()
                        aria-label=format!("Menu of node {id}")
                        aria-haspopup="dialog"
                        hidden=shown.viewing
                        aria-expanded=move || navigation.is_open(Menu::Row(id)).to_string()
                        on:click=move |_| navigation.toggle_menu(Menu::Row(id))
                    >
                        "⋯"
                    </button>
                </td>
            </tr>
            <tr id=format!("figures-{id}") hidden=move || !open.get()>
                <td colspan=HEADS.len().to_string()>
                    <Show when=move || open.get()>
                        <div class="details">
                            <div>
                                <Facts node />
                            </div>
                            <Followers node />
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
        <td class="log" title=move || node.with(log_range)>
            {move || node.with(short_log_range)}
        </td>
        <td class="match">{matched}</td>
    }
}
