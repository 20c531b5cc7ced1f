//! The form in a node's view. It sends each write to that node.

use leptos::prelude::*;

use super::EXAMPLE_VALUES;
use super::example::Example;
use super::fields::{KeyField, ValueField, ignore_held_enter};
use super::last_request::{LastRequest, Request};
use super::result::committed;
use crate::cluster::controls::Controls;
use crate::state::live::Client;
use crate::state::shown::Shown;
use browser::clock::ticking_ms;
use model::label;
use model::{CallOptions, NodeStatus, State};
use view_model::nodes::menu::short_write;

#[component]
pub fn WriteHere(
    client: Client,
    shown: Shown,
    controls: Controls,
    node: Memo<NodeStatus>,
    last: LastRequest,
) -> impl IntoView {
    let action = last.action;
    let (a_key, a_value) = (Example::new(&["greeting"]), Example::new(EXAMPLE_VALUES));
    // Each window begins with another value, so that its write shows. The page's own form has used the first two.
    a_value.at.set_value(Some(
        node.read_untracked().id.wrapping_add(1) as usize % EXAMPLE_VALUES.len(),
    ));
    let [key, value] = [a_key, a_value]
        .map(|example| RwSignal::new(example.text().unwrap_or_default().to_owned()));
    let put = move |id| {
        let (cluster, pair) = (
            client.cluster(),
            (key.get_untracked(), value.get_untracked()),
        );
        let begun = last.begin(Request::put(&pair.0, &pair.1));
        action.run(async move {
            let start_ms = ticking_ms();
            let options = begun.follow(CallOptions {
                node: Some(id),
                ..CallOptions::default()
            });
            let written = cluster.data.put(&pair.0, pair.1.into(), options).await;
            begun.finish(&written);
            let written = written?;
            if begun.is_last()
                && let Some(next) = a_value.advance()
            {
                value.set(next.to_owned());
            }
            Ok(committed(client, written, start_ms, ""))
        });
    };
    Effect::new(move |_| {
        controls
            .typed_write
            .set(Some(short_write(&key.read(), &value.read())))
    });
    controls.on_put_at(|| true, put);
    let reason = Memo::new(move |_| action.is_waiting().then(|| node.with(reason_to_wait)));
    Effect::new(move |_| reason.get().map(|reason| action.advise(reason)));
    view! {
        <form
            class="write-here"
            aria-label="Write to this node"
            autocomplete="off"
            on:keydown=move |event| ignore_held_enter(&event)
            on:input=move |_| action.forget_bad_argument()
            on:submit=move |event| {
                event.prevent_default();
                put(node.read_untracked().id);
            }
        >
            <KeyField shown key example=a_key />
            <ValueField value example=a_value />
            <button type="submit" data-testid="put">
                {label!(write_here)}
            </button>
        </form>
    }
}

fn reason_to_wait(node: &NodeStatus) -> String {
    let reason = match (node.state, node.leader) {
        (State::Paused, _) => "is paused".to_owned(),
        (State::Stopped | State::Failed, _) => "is down".to_owned(),
        (_, 0) => "knows no leader".to_owned(),
        (_, leader) if leader == node.id => "needs a majority".to_owned(),
        (_, leader) => format!("needs an answer from node {leader}"),
    };
    format!("Node {} {reason}.", node.id)
}
