//! What the diagram's most common shapes mean.

use leptos::prelude::*;

/// Each with its shape, its name, and more for those who point at it. `diagram.css` has the classes.
const SHAPES: [(&str, &str, &str); 6] = [
    (
        r#"<path d="M0 5.5h8V3l6 3-6 3V6.5H0z"/>"#,
        "message",
        "From its sender to its receiver. Time goes to the right",
    ),
    (
        r#"<rect class="term-2" y="2" width="14" height="8" rx="2"/>"#,
        "term",
        "A band has the colour of the node's term. It is thick for a leader, and dashed for a candidate",
    ),
    (
        r#"<rect class="term-2 appended" x="3" y="1" width="8" height="10" rx="2"/>"#,
        "entry",
        "The node adds entries to its log",
    ),
    (
        r#"<rect x="3" y="2" width="7" height="7"/>"#,
        "on disk",
        "The node has written to its disk",
    ),
    (
        r#"<circle class="good" cx="7" cy="6" r="4.5"/>"#,
        "committed",
        "The node learns that entries are committed",
    ),
    (
        r#"<path class="bad" d="M3 2l8 8m0-8l-8 8"/>"#,
        "lost",
        "A message is lost, or a node goes down",
    ),
];

#[component]
pub fn Legend() -> impl IntoView {
    let item = |(shape, name, title): (&'static str, &'static str, &'static str)| {
        view! {
            <li title=title>
                <svg viewBox="0 0 14 12" aria-hidden="true" inner_html=shape></svg>
                {name}
            </li>
        }
    };
    view! {
        <ul class="shapes" aria-label="Legend" data-testid="diagram-legend">
            {SHAPES.map(item)}
        </ul>
    }
}
