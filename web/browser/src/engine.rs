//! Which browser this is. Ask only where browsers differ and the feature itself can't be tested for.

use js_sys::Reflect;

/// Whether this is Safari, or another browser with WebKit.
pub fn is_webkit() -> bool {
    of_navigator("vendor").starts_with("Apple")
}

/// For reports, which name the browser.
pub fn user_agent() -> String {
    of_navigator("userAgent")
}

fn of_navigator(property: &str) -> String {
    let navigator = Reflect::get(&js_sys::global(), &"navigator".into());
    let value = navigator.and_then(|it| Reflect::get(&it, &property.into()));
    value.ok().and_then(|it| it.as_string()).unwrap_or_default()
}
