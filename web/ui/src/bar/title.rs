//! The tab's title: its name and the nodes that run in it, so that people can find the leader's
//! tab among many.

use leptos::prelude::*;

use crate::live::Client;
use model::{State, Status};
use view_model::nodes::look::Look;

/// Returns the tab's name.
pub fn follow(client: Client, status: RwSignal<Status>) -> Memo<String> {
    // The tab has its name by the time the first status arrives.
    let tab_name = Memo::new(move |_| {
        status.track();
        client
            .cluster()
            .control()
            .map_or("", |control| control.tab_name())
            .to_owned()
    });
    let title = Memo::new(move |_| title(&tab_name.get(), &status.read()));
    Effect::new(move |_| document().set_title(&title.get()));
    tab_name
}

fn title(tab: &str, status: &Status) -> String {
    let here = status
        .nodes
        .iter()
        .filter(|n| n.here && n.state != State::Stopped);
    let words: Vec<String> = here
        .map(|n| format!("{} {}", Look::from_node(n).class(), n.id))
        .collect();
    let parts = [
        tab.to_owned(),
        words.join(", "),
        format!("tabraft {}", status.cluster),
    ];
    let parts: Vec<String> = parts.into_iter().filter(|it| !it.is_empty()).collect();
    parts.join(" · ")
}
