//! Explains Raft's terms to people who haven't read the paper.

use leptos::prelude::*;

use view_model::text::glossary::WORDS;

#[component]
pub fn Glossary() -> impl IntoView {
    view! {
        <section class="glossary" aria-labelledby="words-title" data-testid="glossary">
            <h2 id="words-title">"Glossary"</h2>
            <Words />
        </section>
    }
}

#[component]
pub fn Words() -> impl IntoView {
    view! { <dl>{WORDS.map(|(word, meaning)| view! { <div><dt>{word}</dt><dd>{meaning}</dd></div> }).collect_view()}</dl> }
}
