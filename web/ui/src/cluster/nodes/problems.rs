//! What is wrong with nodes. The header says what helps. All problems are below the table,
//! so that no row moves when one appears.

use leptos::prelude::*;

use crate::state::shown::Shown;

#[component]
pub fn Problems(shown: Shown) -> impl IntoView {
    view! {
        <ul class="problems">
            <For each=move || shown.ids.get() key=|id| *id let:id>
                <Problem shown id />
            </For>
        </ul>
    }
}

#[component]
fn Problem(shown: Shown, id: u64) -> impl IntoView {
    let node = shown.node(id, Memo::new(|_| true));
    let code = move || {
        node.with(|n| {
            n.was_removed()
                .then_some(model::Code::Removed)
                .or(n.problem_code)
        })
        .map(|code| code.name())
    };
    let text = Memo::new(move |_| {
        node.with(|n| match (n.was_removed(), n.problem.as_str()) {
            (true, _) => {
                format!("Node {id} was removed from the cluster. Wipe it to take it off this list.")
            }
            (_, problem) => problem.to_owned(),
        })
    });

    view! {
        <li class="trouble" id=format!("problem-{id}") hidden=move || text.with(String::is_empty)>
            <b aria-hidden="true">{format!("Node {id}")}</b>
            <p
                class="problem"
                class:removed=move || !node.with(|n| n.member)
                data-claims=code
                data-testid=format!("problem-{id}")
            >
                {text}
            </p>
        </li>
    }
}
