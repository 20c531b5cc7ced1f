//! Finds the element of a [`Control`]. This is the only place that selects elements by their test ids.

use leptos::web_sys::Element;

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
