//! What a node is: its role or, if it doesn't run, how it ended.

use leptos::prelude::*;

use crate::state::shown::Shown;
use crate::widgets::look::RoleMark;
use model::recording::point::Ending;
use view_model::nodes::look::{Look, is_deposed};

/// The word that people read.
pub fn word(shown: Shown, id: u64, look: Look) -> &'static str {
    match (look, (look == Look::Stopped).then(|| shown.ending(id))) {
        (_, Some(Ending::Crashed | Ending::TabClosed)) => "crashed",
        (_, Some(Ending::Unknown)) => "down",
        (Look::Leader, _) if shown.status(|status| is_deposed(status, id)) => "old leader",
        (look, _) => look.word(),
    }
}

/// A node's shape and word.
#[component]
pub fn NodeRole(shown: Shown, id: u64, look: Memo<Look>) -> impl IntoView {
    let is_deposed = Signal::derive(move || shown.status(|status| is_deposed(status, id)));
    view! { <RoleMark look is_deposed word=Signal::derive(move || word(shown, id, look.get())) /> }
}
