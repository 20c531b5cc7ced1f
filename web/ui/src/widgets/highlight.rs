//! Marks a node in all panels while the pointer is on it in one of them.

use leptos::prelude::*;
use leptos::web_sys::{Element, PointerEvent};
use wasm_bindgen::JsCast;

/// Elements about a node have this attribute, with the node's id.
const NODE: &str = "data-node";
const MARK: &str = "data-marked";

/// Handles the pointer reaching an element.
pub fn mark_node(event: &PointerEvent) {
    let target = event.target().and_then(|it| it.dyn_into::<Element>().ok());
    let around = target.and_then(|it| it.closest(&format!("[{NODE}]")).ok().flatten());
    let id = around.and_then(|it| it.get_attribute(NODE));
    let is_same = |it: &Element| id.is_some() && it.get_attribute(NODE) == id;
    for it in all(&format!("[{MARK}]")) {
        if !is_same(&it) {
            it.remove_attribute(MARK).ok();
        }
    }
    if id.is_some() {
        for it in all(&format!("[{NODE}]")).into_iter().filter(is_same) {
            it.set_attribute(MARK, "").ok();
        }
    }
}

/// All elements that match a CSS selector.
pub fn all(selector: &str) -> Vec<Element> {
    let Ok(found) = document().query_selector_all(selector) else {
        return Vec::new();
    };
    let all = (0..found.length()).filter_map(|i| found.item(i));
    all.filter_map(|it| wasm_bindgen::JsCast::dyn_into(it).ok())
        .collect()
}
