//! The fields that choose which node to ask, and how fresh its answer must be.

use leptos::prelude::*;

use super::Controls;
use crate::state::choice::Choice;
use model::Consistency;

pub fn word(consistency: Consistency) -> &'static str {
    match consistency {
        Consistency::Linearizable => "linearizable",
        Consistency::Stale => "stale",
    }
}

/// `of` names the surrounding form, for ids and test hooks. While `idle` is true, the choice doesn't
/// apply, and is hidden. With `is_always_stale`, only the node can be chosen.
#[component]
pub fn ReplicaChooser(
    controls: Controls,
    choice: Choice,
    of: &'static str,
    #[prop(optional)] idle: Option<Memo<bool>>,
    #[prop(optional)] is_always_stale: bool,
) -> impl IntoView {
    let idle = move || idle.is_some_and(|idle| idle.get());
    // The list can't show a node that has left.
    Effect::new(move |_| {
        if choice
            .node
            .get()
            .is_some_and(|id| !controls.live.members.read().contains(&id))
        {
            choice.node.set(None);
        }
    });
    let has_leader = Memo::new(move |_| controls.live.status.read().leader != 0);
    let chosen = move || {
        choice
            .node
            .get()
            .map_or("leader".to_owned(), |id| id.to_string())
    };
    let choose = move |ev| choice.node.set(event_target_value(&ev).parse().ok());
    let fresh = move |ev| {
        let stale = event_target_value(&ev) == "stale";
        let consistency = if stale {
            Consistency::Stale
        } else {
            Consistency::Linearizable
        };
        choice.consistency.set(consistency);
    };
    // The form's writes go there, too.
    let name = match of {
        "write" => "Send to",
        _ => "From",
    };
    view! {
        <label hidden=idle>
            <span>{name}</span>
            <select data-testid=format!("{of}-from") prop:value=chosen on:change=choose disabled=idle>
                <option value="leader">{move || if has_leader.get() { "leader" } else { "any" }}</option>
                <For each=move || controls.live.members.get() key=|id| *id let:id>
                    <option value=id.to_string()>"node " {id}</option>
                </For>
            </select>
        </label>
        <label hidden=idle>
            <span>"Read"</span>
            <select
                data-testid=format!("{of}-read")
                on:change=fresh
                disabled=move || idle() || is_always_stale
                prop:value=move || word(choice.consistency.get())
                title="Linearizable: up to date, confirmed by a majority. Stale: whatever this \
                 node has applied."
            >
                <option value="linearizable">"linearizable"</option>
                <option value="stale">"stale"</option>
            </select>
        </label>
    }
}
