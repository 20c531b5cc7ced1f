//! Asks before something is destroyed, and says exactly what will be lost.

use leptos::html;
use leptos::prelude::*;

use crate::widgets::focus::focus;
use crate::widgets::input::on_escape;

/// Focuses the answer that changes nothing. `answer` gets whether the person has confirmed.
#[component]
pub fn Question(
    #[prop(into)] text: Signal<String>,
    verb: &'static str,
    #[prop(into)] hook: String,
    answer: Callback<bool>,
    /// What stands between the question and its answers, such as an offer of backups.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let keep = NodeRef::<html::Button>::new();
    Effect::new(move |_| focus(keep.get().as_ref()));
    view! {
        <div class="question" role="group" aria-labelledby="asked" on:keydown=on_escape(move || answer.run(false))>
            <p id="asked">{text}</p>
            {children.map(|children| children())}
            <div class="acts">
                <button
                    class="danger"
                    type="button"
                    data-testid=format!("confirm-{hook}")
                    on:click=move |_| answer.run(true)
                >
                    {verb}
                </button>
                <button
                    type="button"
                    data-testid=format!("keep-{hook}")
                    aria-describedby="asked"
                    node_ref=keep
                    on:click=move |_| answer.run(false)
                >
                    "Cancel"
                </button>
            </div>
        </div>
    }
}
