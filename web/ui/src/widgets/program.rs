//! What of the page's program is there.

use leptos::prelude::*;

/// Whether all of it is there: start.js loads a part soon after the page has opened. If something that nobody needs at
/// once used that part earlier, the page would stand still until it is there.
pub fn is_whole() -> bool {
    let root = document().document_element();
    root.is_some_and(|it| it.has_attribute("data-whole"))
}

/// Calls `then` as soon as [`is_whole`] is true.
pub fn when_whole(then: impl Fn() + 'static) {
    if is_whole() {
        then();
    } else {
        window_event_listener_untyped("tabraftwhole", move |_| then());
    }
}

thread_local! {
    static WHOLE: ArcRwSignal<bool> = {
        let whole = ArcRwSignal::new(is_whole());
        let set = whole.clone();
        when_whole(move || set.set(true));
        whole
    };
}

/// Becomes true with [`is_whole`], or when somebody needs the rest earlier. All callers share it.
pub fn whole() -> RwSignal<bool> {
    WHOLE.with(|whole| whole.clone().into())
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
