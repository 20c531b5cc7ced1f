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
    let listener = window_event_listener_untyped("tabraftwhole", move |_| whole.set(true));
    on_cleanup(move || listener.remove());
    whole
}

/// Draws its children when the whole program is there, or earlier if `or` says that somebody wants
/// them. That keeps their code out of the first download.
#[component]
pub fn Later(
    #[prop(optional, into)] or: Signal<bool>,
    #[prop(optional, into)] until: ViewFn,
    children: ChildrenFn,
) -> impl IntoView {
    let whole = whole();
    let is_due = Memo::new(move |was| was == Some(&true) || whole.get() || or.get());
    move || {
        if is_due.get() {
            children()
        } else {
            until.run()
        }
    }
}
