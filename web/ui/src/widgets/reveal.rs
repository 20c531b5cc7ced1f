//! Brings any element of the page to the front. Whatever is hidden has an `id`, and the button that
//! shows it names that in `aria-controls`.

use leptos::prelude::*;
use leptos::web_sys::{Element, HtmlElement};
use wasm_bindgen::JsCast;

use super::focus::focus_first;

/// Shows an element that is in a hidden part of the page, as a person would: with the buttons that
/// control these parts.
pub fn reveal(element: &Element) {
    let mut hidden = Vec::new();
    let mut around = Some(element.clone());
    while let Some(it) = around {
        let drawn = it
            .dyn_ref::<HtmlElement>()
            .is_none_or(|it| it.offset_width() > 0);
        if !drawn && !it.id().is_empty() {
            hidden.push(it.id());
        }
        around = it.parent_element();
    }
    for id in hidden.into_iter().rev() {
        let button =
            format!("[aria-controls~=\"{id}\"]:not([aria-selected=true], [aria-expanded=true])");
        let button = document().query_selector(&button).ok().flatten();
        if let Some(button) = button.and_then(|it| it.dyn_into::<HtmlElement>().ok()) {
            button.click();
        }
    }
}

/// Shows the first element that matches a CSS selector, and focuses it. Returns whether there is one.
pub fn go_to(selector: &str) -> bool {
    let Some(found) = document().query_selector(selector).ok().flatten() else {
        return false;
    };
    reveal(&found);
    focus_first(selector);
    if !has_focus(&found) {
        // What was hidden is drawn with the next frame, and can't have the focus before.
        let selector = selector.to_owned();
        request_animation_frame(move || _ = focus_first(&selector));
    }
    true
}

thread_local! {
    static ALL_PANELS: ArcRwSignal<bool> = {
        let is_wanted = ArcRwSignal::new(false);
        let set = is_wanted.clone();
        window_event_listener_untyped("tabraftpanels", move |_| set.set(true));
        is_wanted
    };
}

/// Whether closed panels are built, too, so that their elements can be found. Scripts send the event `tabraftpanels` for that.
pub fn all_panels() -> RwSignal<bool> {
    ALL_PANELS.with(|is_wanted| is_wanted.clone().into())
}

/// The same as [`go_to`] for an element of a panel that may not be built yet.
pub fn go_to_later(selector: String) {
    all_panels().set(true);
    request_animation_frame(move || _ = go_to(&selector));
}

fn has_focus(element: &Element) -> bool {
    let focused = document().active_element();
    focused.is_some_and(|it| it.is_same_node(Some(element)))
}
