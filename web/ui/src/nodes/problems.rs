//! What is wrong with nodes, with the buttons that solve it. All problems are below the table,
//! so that no row moves when one appears.

use leptos::prelude::*;

use crate::controls::Controls;
use crate::controls::verb_button::Remedy;
use crate::shown::Shown;

#[component]
pub fn Problems(shown: Shown, controls: Controls) -> impl IntoView {
    view! {
        <ul class="problems">
            <For each=move || shown.ids.get() key=|id| *id let:id>
                <Problem shown controls id />
            </For>
        </ul>
    }
}

#[component]
fn Problem(shown: Shown, controls: Controls, id: u64) -> impl IntoView {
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
            (true, "") => format!("Node {id} was removed from the cluster. It can be wiped."),
            (_, problem) => problem.to_owned(),
        })
    });

    view! {
        <li class="trouble" id=format!("problem-{id}") hidden=move || text.with(String::is_empty)>
            <b aria-hidden="true">{format!("Node {id}")}</b>
            <p class="problem" class:removed=move || !node.with(|n| n.member)
                data-claims=code data-testid=format!("problem-{id}")>{text}</p>
            <Remedy node=controls.node(id) />
        </li>
    }
}
