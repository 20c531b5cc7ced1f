//! The end of the course: Raft's rules, its limits, and where to go on.

use leptos::prelude::*;

const PAPER: &str = "https://raft.github.io/raft.pdf";
const RULES: [&str; 6] = [
    "One leader orders all writes in a log. Followers copy that log.",
    "A leader needs the votes of a majority. A node votes once per term, and never for a log that is behind its own.",
    "An entry of the leader's own term is committed when a majority has it, and so is everything before it.",
    "A node that sees a higher term takes it, and becomes a follower.",
    "A node stores its term, its vote and its entries before it answers.",
    "Before a read, the leader checks with a majority that it still leads.",
];

/// `is_open` belongs to the dialog, which covers the visitor's cluster.
#[component]
pub fn Summary(is_open: RwSignal<bool>) -> impl IntoView {
    view! {
        <section class="course-end" data-testid="course-summary">
            <h3>"Raft in six rules"</h3>
            <ol>{RULES.map(|rule| view! { <li>{rule}</li> })}</ol>
            <p>
                "Raft works while a majority of the nodes run and reach each other. It doesn't survive nodes that lie, or that forget what they have stored."
            </p>
            <p>
                "Figure 2 of the paper has the exact rules: Diego Ongaro and John Ousterhout, "
                <a href=PAPER target="_blank" rel="noopener noreferrer">
                    "In Search of an Understandable Consensus Algorithm"
                </a>"."
            </p>
            <button
                class="primary next"
                type="button"
                data-testid="own-experiments"
                on:click=move |_| is_open.set(false)
            >
                "Break your own cluster"
            </button>
        </section>
    }
}
