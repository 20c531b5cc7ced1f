//! Whether a view is visible. Views that nobody sees needn't be drawn.

use leptos::html::ElementType;
use leptos::prelude::*;
use leptos::web_sys::{Element, IntersectionObserver, IntersectionObserverEntry};
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::*;

/// Whether this tab is visible.
pub fn page_visible() -> ReadSignal<bool> {
    let (is_visible, set) = signal(!document().hidden());
    window_event_listener_untyped("visibilitychange", move |_| set.set(!document().hidden()));
    is_visible
}

/// Whether any part of `view` is in the window. True until the browser reports otherwise.
pub fn in_sight<E>(view: NodeRef<E>) -> RwSignal<bool>
where
    E: ElementType + 'static,
    E::Output: JsCast + Clone + 'static,
{
    let seen = RwSignal::new(true);
    Effect::new(move |_| {
        let Some(view) = view.get() else { return };
        let hear = Closure::<dyn FnMut(js_sys::Array)>::new(move |entries: js_sys::Array| {
            // The last entry is the newest.
            let entry: IntersectionObserverEntry =
                entries.get(entries.length() - 1).unchecked_into();
            if seen.try_get_untracked() == Some(!entry.is_intersecting()) {
                seen.set(entry.is_intersecting());
            }
        });
        // Views exist for the lifetime of the page, so this is never freed.
        let hear = hear.into_js_value();
        match IntersectionObserver::new(hear.unchecked_ref()) {
            Ok(observer) => observer.observe(view.unchecked_ref::<Element>()),
            Err(error) => leptos::logging::warn!("views are always taken to be seen: {error:?}"),
        }
    });
    seen
}
