//! A button for a verb. If the verb doesn't apply, the button can still be reached by keyboard and
//! says why when it is pressed. If the verb is destructive, the button asks first.

use leptos::html;
use leptos::prelude::*;

use super::NodeControls;
use super::question::{Asked, Question};
use super::selected::Actions;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::focus::focus;
use crate::parts::input::once_per_click;
use model::State;
use view_model::nodes::allowed_verbs::AllowedVerbs;
use view_model::nodes::verb::Verb;
use view_model::nodes::warning::warning;

#[component]
pub(super) fn VerbButton(
    node: NodeControls,
    action: ActionStatus,
    asked: Asked,
    #[prop(into)] verb: Signal<Verb>,
    #[prop(optional)] primary: bool,
) -> impl IntoView {
    let NodeControls { id, allowed, .. } = node;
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
    // "Node 1 is running: stop it first." must go when the node stops.
    let has_refused = StoredValue::new(false);
    Effect::new(move |_| {
        obstacle.with(|_| ());
        if has_refused.try_update_value(std::mem::take) == Some(true) {
            action.forget_success();
        }
    });
    let act = move |_| {
        let (verb, was_asking) = (verb.get_untracked(), asks.get_untracked());
        asked.set(None);
        if !action.may_act() {
            return;
        }
        if let Some(why) = obstacle.get_untracked() {
            has_refused.set_value(true);
            action.say(format!("Node {id} {why}."));
        } else if allowed.with_untracked(|allowed| warning(verb, allowed).is_none()) {
            node.order(action, verb);
        } else if !was_asking {
            asked.set(Some(verb));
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
            aria-disabled=move || obstacle.get().map(|_| "true").or_else(|| action.disabled())>
            {move || verb.get().label()}
        </button>
    }
}

/// The actions that every node offers: to crash it, to stop or start it, and to pause or resume it.
/// Each is always the same button, so that it keeps the focus. A node can fail just before a click,
/// so *Stop* doesn't become *Restart* then: it keeps the node from restarting by itself.
fn common_verbs(allowed: Memo<AllowedVerbs>) -> [Signal<Verb>; 3] {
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

/// The buttons in a node's row of the table.
#[component]
pub fn RowVerbs(node: NodeControls, action: ActionStatus) -> impl IntoView {
    let asked = Asked::new(None);
    let has_tabs = node.controls.client.capabilities().disks;
    let verbs = common_verbs(node.allowed)
        .into_iter()
        .chain(has_tabs.then(|| Signal::stored(Verb::OpenTab)));
    verbs
        .map(|verb| view! { <VerbButton node action asked verb /> })
        .collect_view()
}

/// The buttons above a node's memory and disk.
#[component]
pub fn InsideVerbs(node: NodeControls, action: ActionStatus) -> impl IntoView {
    let asked = Asked::new(None);
    [Verb::Snapshot, Verb::Crash, Verb::Start]
        .map(|verb| view! { <VerbButton node action asked verb /> })
}

/// The button that solves a node's problem, if there is one.
#[component]
pub fn Remedy(node: NodeControls) -> impl IntoView {
    let action = ActionStatus::keeping();
    let asked = Asked::new(None);
    let remedy = Memo::new(move |_| {
        node.allowed
            .read()
            .remedy()
            .filter(|_| !action.is_refused())
    });
    view! {
        {move || remedy.get().map(|verb| view! {
            <VerbButton node action asked verb primary=true />
            <ActionMessage action />
        })}
        <Question node asked action />
    }
}

/// The buttons in a node's menu on the map, each with what it does.
#[component]
pub fn MenuVerbs(node: NodeControls, actions: Actions, has_tabs: bool) -> impl IntoView {
    let verbs = common_verbs(node.allowed)
        .into_iter()
        .chain(has_tabs.then(|| Signal::stored(Verb::OpenTab)));
    verbs
        .map(|verb| view! { <VerbItem node verb actions /> })
        .collect_view()
}

/// A button for a verb that can be undone, so it doesn't ask first. If the verb doesn't apply, it
/// says why.
#[component]
fn VerbItem(node: NodeControls, verb: Signal<Verb>, actions: Actions) -> impl IntoView {
    let NodeControls { id, allowed, .. } = node;
    let obstacle = Memo::new(move |_| allowed.with(|s| s.obstacle(verb.get())));
    // "Node 2 is not running." must not stay when it runs again.
    Effect::new(move |_| {
        obstacle.with(|_| ());
        actions.inside.forget_success();
    });
    let act = move || {
        if let Some(why) = obstacle.get_untracked() {
            return actions.inside.say(format!("Node {id} {why}."));
        }
        let verb = verb.get_untracked();
        actions.run(async move {
            let said = node.run(verb, actions.inside).await?;
            Ok(node.explain(verb, done(verb, id).unwrap_or(said)))
        });
    };
    view! {
            <div>
                <button type="button" on:click=once_per_click(act) data-testid=move || format!("{}-{id}", verb.get().hook())
                    aria-disabled=move || obstacle.get().map(|_| "true")>
                    {move || verb.get().label()}
                </button>
                <span>{move || verb.get().meaning()}</span>
            </div>
    }
}

/// What a verb did, as a whole sentence: outside of the menu, nothing else names the node.
fn done(verb: Verb, id: u64) -> Option<String> {
    let did = match verb {
        Verb::Crash => "was crashed",
        Verb::Stop => "was stopped",
        Verb::Start => "was restarted",
        Verb::Pause => "was paused",
        Verb::Resume => "was resumed",
        Verb::OpenTab => "has moved to a new tab",
        _ => return None,
    };
    Some(format!("Node {id} {did}."))
}
