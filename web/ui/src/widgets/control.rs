//! Finds the element of a [`Control`]. This is the only place that selects elements by their test ids.

use leptos::web_sys::Element;

use super::focus::{focus_shown, is_shown};
use super::highlight::all;
use view_model::navigation::control::Control;

/// The CSS selector of a control.
pub fn selector(control: &Control) -> String {
    selector_of_id(&control.test_id())
}

pub(super) fn selector_of_id(test_id: &str) -> String {
    format!("[data-testid=\"{test_id}\"]")
}

/// The first element of a control, even if it is hidden.
pub fn find(control: &Control) -> Option<Element> {
    all(&selector(control)).into_iter().next()
}

/// The element of a control if it is visible.
pub fn find_shown(control: &Control) -> Option<Element> {
    all(&selector(control)).into_iter().find(is_shown)
}

/// Focuses a control or, if that is hidden, the first visible one that leads to it. Returns whether there is one.
pub fn focus_control(control: Control) -> bool {
    control.path().any(|step| focus_shown(&selector(&step)))
}
