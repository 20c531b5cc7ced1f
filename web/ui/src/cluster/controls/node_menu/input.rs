//! The arrow keys in a node's menu.

use leptos::prelude::*;
use leptos::web_sys::{Element, HtmlElement, KeyboardEvent};
use wasm_bindgen::JsCast;

use super::OpenMenu;
use crate::widgets::focus::{focus, is_shown};
use crate::widgets::highlight::all;
use crate::widgets::input::has_modifier;

/// Selects the items that open a submenu.
const OPENER: &str = ".menu-item[aria-controls]";

/// Up, Down, Home and End move the focus. Right opens a submenu, and Left goes back.
pub(super) fn on_arrow_key(menu: OpenMenu, event: &KeyboardEvent) {
    if has_modifier(event) {
        return;
    }
    let focused = event_target::<HtmlElement>(event);
    let is = |selector| matches!(focused.matches(selector), Ok(true));
    let mut controls = all(".node-actions :is(button, a, input)");
    controls.retain(is_shown);
    let position = controls.iter().position(|control| *control == *focused);
    let move_to = |control: Option<&Element>| {
        focus(control.and_then(|control| control.dyn_ref::<HtmlElement>()))
    };
    // The header's buttons come first in the document, but Down from any of them leads into the list.
    let header_buttons = controls
        .iter()
        .take_while(|control| is_in_header(control))
        .count();
    match event.key().as_str() {
        "ArrowDown" => {
            let next = position
                .map_or(0, |position| position + 1)
                .max(header_buttons);
            move_to(controls.get(next).or(controls.get(header_buttons)));
        }
        "ArrowUp" => {
            let previous = position
                .filter(|position| *position > header_buttons)
                .map(|position| &controls[position - 1]);
            move_to(previous.or(controls.last()));
        }
        // In a text field, the other keys move the caret.
        _ if is("input:read-write") => return,
        "Home" => move_to(controls.get(header_buttons)),
        "End" => move_to(controls.last()),
        "ArrowRight" if is(OPENER) => focused.click(),
        "ArrowLeft" => menu.go_back(),
        _ => return,
    }
    event.prevent_default();
}

fn is_in_header(control: &Element) -> bool {
    matches!(control.closest(".head"), Ok(Some(_)))
}
