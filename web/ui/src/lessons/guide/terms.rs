//! Underlines Raft's terms in a text. A click on one shows its definition.

use leptos::prelude::*;

use view_model::text::bidi::isolated;
use view_model::text::glossary::{meaning, split};

/// The term whose definition is shown.
#[derive(Clone, Copy)]
pub struct Terms(RwSignal<Option<&'static str>>);

impl Terms {
    pub fn new() -> Self {
        Self(RwSignal::new(None))
    }

    pub fn close(self) {
        self.0.set(None);
    }

    pub fn mark(self, text: &str, terms: &[&'static str]) -> AnyView {
        let part = |(text, term): (&str, Option<&'static str>)| {
            match term {
            None => text.to_owned().into_any(),
            Some(term) => view! {
                <button
                    class="bare defined"
                    type="button"
                    aria-expanded=move || (self.0.get() == Some(term)).to_string()
                    on:click=move |_| self.0.update(|open| *open = (*open != Some(term)).then_some(term))
                >
                    {text.to_owned()}
                </button>
            }
            .into_any(),
        }
        };
        split(&isolated(text), terms)
            .into_iter()
            .map(part)
            .collect_view()
            .into_any()
    }

    pub fn definition(self) -> impl IntoView {
        let text = move || {
            self.0.get().and_then(meaning).map(|(word, meaning)| {
                view! {
                    <b>{word}</b>
                    ": "
                    {meaning}
                }
            })
        };
        view! {
            <p class="definition" role="status" data-testid="definition">
                {text}
            </p>
        }
    }
}
