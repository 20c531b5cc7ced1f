//! The tab's title: its name and the nodes that run in it, so that people can find the leader's
//! tab among many.

use leptos::prelude::*;

use crate::feed::Feed;
use model::{State, Status};
use view_model::nodes::look::Look;

pub fn follow(feed: Feed) {
    let title = Memo::new(move |_| feed.status.with(|s| title(&feed.cluster().tab_name(), s)));
    Effect::new(move |_| document().set_title(&title.get()));
}

fn title(tab: &str, status: &Status) -> String {
    let here = status
        .nodes
        .iter()
        .filter(|n| n.here && n.state != State::Stopped);
    let words: Vec<String> = here
        .map(|n| format!("{} {}", n.id, Look::from_node(n).class()))
        .collect();
    let parts = [
        tab.to_owned(),
        words.join(", "),
        format!("tabraft {}", status.cluster),
    ];
    let parts: Vec<String> = parts.into_iter().filter(|it| !it.is_empty()).collect();
    parts.join(" · ")
}
