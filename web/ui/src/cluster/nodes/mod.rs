//! The nodes: a table with a [`row`] for each, or a [`machine`] for each if this page can't control them.

pub mod facts;
pub mod followers;
pub mod machine;
mod problems;
pub mod role;
mod row;

use leptos::prelude::*;

use self::machine::Machine;
use self::problems::Problems;
use self::row::{HEADS, Row};
use crate::state::shown::Shown;

#[component]
pub fn Nodes(shown: Shown) -> impl IntoView {
    let inside = match shown.capabilities.control {
        true => view! { <Table shown /> }.into_any(),
        false => view! {
            <p class="hint">{shown.capabilities.words.nodes}</p>
            <div class="cards">
                <For each=move || shown.ids.get() key=|id| *id let:id>
                    <Machine shown id />
                </For>
            </div>
        }
        .into_any(),
    };
    view! {
        <section class="nodes" aria-labelledby="nodes-title">
            <h2 class="unseen" id="nodes-title">
                "Nodes"
            </h2>
            {inside}
        </section>
    }
}

#[component]
fn Table(shown: Shown) -> impl IntoView {
    let heads = HEADS.map(|(name, class, meaning)| {
        let meaning = (!meaning.is_empty()).then_some(meaning);
        view! {
            <th scope="col" class=class title=meaning>
                {name}
            </th>
        }
    });
    view! {
        <div class="rows" tabindex="-1">
            <table>
                <caption class="unseen">"The nodes of the cluster"</caption>
                <thead>
                    <tr>{heads.into_iter().collect_view()}</tr>
                </thead>
                <For each=move || shown.ids.get() key=|id| *id let:id>
                    <Row shown id />
                </For>
            </table>
        </div>
        <p class="hint">"Each row is a node's last report."</p>
        <Problems shown />
    }
}
