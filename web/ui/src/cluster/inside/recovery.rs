//! The buttons that go through a node's last start, and the sentence for each step.

use leptos::prelude::*;

use super::position::Position;
use view_model::inside::Reading;
use view_model::inside::recovery::Step;

#[component]
pub fn Recovery(reading: Memo<Reading>, position: Position) -> impl IntoView {
    let has_start = move || {
        reading
            .read()
            .memory
            .as_ref()
            .is_some_and(|memory| memory.start.is_some())
    };
    let words = Memo::new(move |_| position.step.get()?.words(reading.read().memory.as_ref()?));
    let button = move |(number, step): (u32, Step)| {
        let is_chosen = move || position.step.get() == Some(step);
        view! {
            <button
                type="button"
                data-testid=format!("recovery-{number}")
                aria-pressed=move || is_chosen().to_string()
                on:click=move |_| position.show_step(Some(step))
            >
                <b>{number}</b>
                " "
                <span class:wide=move || !is_chosen()>{step.title()}</span>
            </button>
        }
    };
    view! {
        <div
            class="recovery"
            role="group"
            aria-labelledby="recovery-title"
            data-testid="recovery"
            hidden=move || !has_start()
        >
            <div class="title">
                <h3 id="recovery-title">"Recovery"</h3>
                {(1..).zip(Step::ALL).map(button).collect_view()}
            </div>
            <p role="status" data-testid="recovery-text">
                {move || {
                    words
                        .get()
                        .unwrap_or("The node has restarted. Press a step to see how it refilled its memory.".to_owned())
                }}
            </p>
        </div>
    }
}
