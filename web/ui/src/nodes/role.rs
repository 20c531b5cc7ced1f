//! What a node is: its role or, if it doesn't run, how it ended.

use leptos::prelude::*;

use crate::parts::look::RoleMark;
use crate::shown::Shown;
use view_model::nodes::look::Look;

/// The word that people read.
pub fn word(shown: Shown, id: u64, look: Look) -> &'static str {
    look.or_crashed(Look::word, || shown.has_crashed(id))
}

/// A node's shape and word.
#[component]
pub fn NodeRole(shown: Shown, id: u64, look: Memo<Look>) -> impl IntoView {
    view! { <RoleMark look word=Signal::derive(move || word(shown, id, look.get())) /> }
}
