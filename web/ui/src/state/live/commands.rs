//! Asks the nodes for the commands of the entries in view that this page doesn't know. Usually it
//! does, because leaders report new entries.

use std::time::Duration;

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use super::{Client, Live};
use browser::beat;

/// How often to ask, and the same in a room, where all devices get each question and answer.
const EVERY: [Duration; 2] = [Duration::from_millis(500), Duration::from_secs(4)];

pub fn follow(client: Client, live: Live) {
    let is_asking = StoredValue::new(false);
    let ask = move || {
        let (Some((from, to)), Ok(control)) =
            (live.entries_in_view.get_value(), client.cluster().control())
        else {
            return;
        };
        if is_asking.get_value() || live.busy.get_untracked() || document().hidden() {
            return;
        }
        let Some((id, first, last)) =
            live.history
                .read_value()
                .commands
                .missing(&live.status.read_untracked(), from, to)
        else {
            return;
        };
        let applied = live
            .status
            .read_untracked()
            .node(id)
            .map_or(0, |node| node.applied);
        is_asking.set_value(true);
        spawn_local(async move {
            // If the node doesn't answer, the cells show only their terms for now.
            if let Ok(commands) = control.nodes.commands(id, first, last).await {
                live.history
                    .write_value()
                    .commands
                    .add_answer(commands, applied);
                live.redraw();
            }
            is_asking.set_value(false);
        });
    };
    beat::every(EVERY[usize::from(client.cluster().room().is_some())], ask);
}
