//! Asks before something is destroyed: says exactly what will be lost, next to the button.

use leptos::html;
use leptos::prelude::*;

use super::NodeControls;
use crate::parts::action::ActionStatus;
use crate::parts::focus::focus;
use crate::parts::input::on_escape;
use view_model::nodes::verb::Verb;
use view_model::nodes::warning::warning;

/// The verb that waits for an answer, in one group of buttons.
pub type Asked = RwSignal<Option<Verb>>;

/// Asks, and focuses the answer that changes nothing.
#[component]
pub fn Question(node: NodeControls, asked: Asked, action: ActionStatus) -> impl IntoView {
    let answers = move |verb| view! { <Answers node asked action verb /> };
    move || asked.get().map(answers)
}

#[component]
fn Answers(node: NodeControls, asked: Asked, action: ActionStatus, verb: Verb) -> impl IntoView {
    let NodeControls { id, allowed, .. } = node;
    let hook = verb.hook();
    let text = Memo::new(move |_| allowed.with(|s| warning(verb, s)));
    let keep = NodeRef::<html::Button>::new();
    Effect::new(move |_| focus(keep.get().as_ref()));
    let close = move || asked.set(None);
    let confirm = move |_| {
        close();
        node.order(action, verb);
    };
    let escape = on_escape(close);
    let words = format!("ask-{hook}-{id}");
    view! {
        <div class="question" role="group" aria-labelledby=words.clone() on:keydown=escape>
            <p id=words.clone()>{text}</p>
            <div class="acts">
                <button class="danger" type="button" data-testid=format!("confirm-{hook}-{id}")
                    on:click=confirm>{verb.confirmation()}</button>
                <button type="button" data-testid=format!("keep-{hook}-{id}")
                    aria-describedby=words.clone() node_ref=keep on:click=move |_| close()>"Keep"</button>
            </div>
        </div>
    }
}
