//! Takes an answer to the question before a step of an experiment.

use std::collections::BTreeMap;

use leptos::prelude::*;

use view_model::prediction::is_right;

/// The steps that were answered, and whether with yes.
pub type Guess = RwSignal<BTreeMap<usize, bool>>;

#[component]
pub fn Answers(guess: Guess, step: usize) -> impl IntoView {
    [("Yes", true), ("No", false)].map(|(label, is_yes)| {
        view! {
            <button
                type="button"
                aria-describedby="prediction"
                data-testid=format!("guess-{is_yes}")
                aria-pressed=move || (guess.read().get(&step) == Some(&is_yes)).to_string()
                on:click=move |_| _ = guess.write().insert(step, is_yes)
            >
                {label}
            </button>
        }
    })
}

pub fn verdict(guess: Guess, step: usize, seen: &str) -> Option<impl IntoView + use<>> {
    let said_yes = *guess.read().get(&step)?;
    let is_right = is_right(said_yes, seen)?;
    Some(view! {
        <b
            class=if is_right { "good" } else { "bad" }
            data-testid="guess-verdict"
            data-claims=format!("right={is_right}")
        >
            {if is_right { "Right: " } else { "Not quite: " }}
        </b>
    })
}
