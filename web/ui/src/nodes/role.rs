//! What a node is: its role or, if it doesn't run, how it ended.

use leptos::prelude::*;

use crate::feed::Feed;
use crate::parts::look::RoleMark;
use view_model::nodes::look::Look;

/// The word that people read. A status doesn't tell a crashed node from a stopped one, but events do.
pub fn word(feed: Feed, id: u64, look: Look) -> &'static str {
    match look == Look::Stopped && feed.has_crashed(id) {
        true => "crashed",
        false => look.word(),
    }
}

/// A node's shape and word.
#[component]
pub fn NodeRole(feed: Feed, id: u64, look: Memo<Look>) -> impl IntoView {
    view! { <RoleMark look word=Signal::derive(move || word(feed, id, look.get())) /> }
}
