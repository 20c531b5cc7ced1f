//! The size of an element, for views that compute their geometry.
//!
//! People can choose larger text. So all lengths here count in sixteenths of a rem, which are
//! pixels otherwise.

use leptos::html::Div;
use leptos::prelude::*;
use leptos::web_sys::Element;
use wasm_bindgen::prelude::*;

use crate::widgets::signal::set_if_changed;

#[wasm_bindgen]
extern "C" {
    type ResizeObserver;

    #[wasm_bindgen(constructor)]
    fn new(on_change: &JsValue) -> ResizeObserver;

    #[wasm_bindgen(method)]
    fn observe(this: &ResizeObserver, element: &Element);
}

/// Width and height. They are zero until the element is drawn, and stay while it is hidden.
pub fn size_of(element: NodeRef<Div>) -> RwSignal<(f64, f64)> {
    let size = RwSignal::new((0.0, 0.0));
    Effect::new(move |_| {
        let Some(element) = element.get() else { return };
        let measured = element.clone();
        let measure = move || {
            let length = |pixels: i32| (f64::from(pixels) / scale()).floor();
            if measured.client_width() > 0 && !size.is_disposed() {
                set_if_changed(
                    size,
                    (
                        length(measured.client_width()),
                        length(measured.client_height()),
                    ),
                );
            }
        };
        measure();
        // Drawing again within the observer's call would be reported as an error.
        let measure = move || request_animation_frame(measure.clone());
        // The browser frees the observer with its element.
        ResizeObserver::new(&Closure::<dyn Fn()>::new(measure).into_js_value()).observe(&element);
    });
    size
}

fn root_style(property: &str) -> Option<String> {
    let root = document().document_element();
    let style = root.and_then(|it| window().get_computed_style(&it).ok().flatten());
    style?.get_property_value(property).ok()
}

/// Whether `narrow.css` lays the page out for a phone.
pub fn is_phone() -> bool {
    root_style("--phone").is_some_and(|value| !value.is_empty())
}

/// How many pixels a length of 1 has.
pub fn scale() -> f64 {
    root_style("font-size")
        .map(|it| js_sys::parse_float(&it) / 16.0)
        .filter(|it| *it > 0.0)
        .unwrap_or(1.0)
}

/// A length as a CSS value.
pub fn rem(length: f64) -> String {
    format!("{:.3}rem", length / 16.0)
}
