//! A button for a verb. If the verb doesn't apply, the button can still be reached by keyboard and
//! says why when it is pressed. If the verb is destructive, the button asks first.

use leptos::html;
use leptos::prelude::*;

use super::action::ActionStatus;
use super::focus::focus;
use super::question::Asked;
use crate::feed::Feed;
use model::State;
use view_model::nodes::allowed_verbs::AllowedVerbs;
use view_model::nodes::verb::Verb;
use view_model::nodes::warning::warning;

#[component]
pub fn VerbButton(
    feed: Feed,
    allowed: Memo<AllowedVerbs>,
    action: ActionStatus,
    asked: Asked,
    #[prop(into)] verb: Signal<Verb>,
    #[prop(optional)] primary: bool,
) -> impl IntoView {
    let id = allowed.with_untracked(|s| s.id);
    let obstacle = Memo::new(move |_| allowed.with(|s| s.obstacle(verb.get())));
    let asks = Memo::new(move |_| asked.get() == Some(verb.get()));
    let button = NodeRef::<html::Button>::new();
    // After an answer, the focus returns to the button that asked.
    Effect::new(move |asked_before: Option<bool>| {
        let answered = asked_before == Some(true) && asked.get().is_none();
        if answered {
            focus(button.get_untracked().as_ref());
        }
        asks.get()
    });
    let act = move |_| {
        let verb = verb.get_untracked();
        if !action.may_act() {
            asked.set(None);
        } else if let Some(why) = obstacle.get_untracked() {
            asked.set(None);
            action.say(format!("Node {id} {why}."));
        } else if asks.get_untracked() {
            asked.set(None);
        } else if allowed.with_untracked(|s| warning(verb, s).is_some()) {
            asked.set(Some(verb));
        } else {
            asked.set(None);
            action.order(feed.cluster(), verb, id);
        }
    };
    let expanded = move || {
        let destroys = allowed.with(|s| warning(verb.get(), s).is_some());
        destroys.then(|| asks.get().to_string())
    };
    view! {
        <button type="button" class:primary=primary node_ref=button on:click=act
            data-testid=move || format!("{}-{id}", verb.get().hook())
            title=move || verb.get().meaning()
            aria-expanded=expanded
            aria-disabled=move || obstacle.get().map(|_| "true").or_else(|| feed.fixed())>
            {move || verb.get().label()}
        </button>
    }
}

/// The actions that every node offers: to crash it, to stop or start it, and to pause or resume it.
/// Each is always the same button, so that it keeps the focus. A node can fail just before a click, so
/// *Stop* doesn't become *Start* then: it keeps the node from restarting by itself.
pub fn common_verbs(allowed: Memo<AllowedVerbs>) -> [Signal<Verb>; 3] {
    let state = move || allowed.with(|s| s.state);
    [
        Signal::stored(Verb::Crash),
        Signal::derive(move || match state() {
            State::Stopped => Verb::Start,
            _ => Verb::Stop,
        }),
        Signal::derive(move || match state() {
            State::Paused => Verb::Resume,
            State::Failed => Verb::Start,
            _ => Verb::Pause,
        }),
    ]
}
