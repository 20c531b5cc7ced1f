//! What of the page's program is there.

use leptos::prelude::*;

/// Whether all of it is there: start.js loads a part soon after the page has opened. If something that nobody needs at
/// once used that part earlier, the page would stand still until it is there.
pub fn is_whole() -> bool {
    let root = document().document_element();
    root.is_some_and(|it| it.has_attribute("data-whole"))
}

/// Becomes true with [`is_whole`].
pub fn whole() -> RwSignal<bool> {
    let whole = RwSignal::new(is_whole());
    window_event_listener_untyped("tabraftwhole", move |_| whole.set(true));
    whole
}
