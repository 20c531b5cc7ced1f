//! Explains Raft's terms to people who haven't read the paper.

use leptos::prelude::*;

use view_model::text::glossary::WORDS;

#[component]
pub fn Glossary() -> impl IntoView {
    view! {
        <dl class="glossary" data-testid="glossary">
            {WORDS
                .map(|(word, meaning)| {
                    view! {
                        <div>
                            <dt>{word}</dt>
                            <dd>{meaning}</dd>
                        </div>
                    }
                })
                .collect_view()}
        </dl>
    }
}
