//! The arrow keys in a node's menu, and its protection against double taps.

use leptos::prelude::*;
use leptos::web_sys::{Element, HtmlElement, KeyboardEvent, MouseEvent};
use wasm_bindgen::JsCast;

use super::OpenMenu;
use crate::widgets::focus::{focus, is_shown};
use crate::widgets::highlight::all;
use crate::widgets::input::has_modifier;

/// Selects the items that open a submenu.
const OPENER: &str = ".menu-item[aria-controls]";
/// A second tap within this time and this distance belongs to the first one.
const DOUBLE_TAP_MS: f64 = 500.0;
const DOUBLE_TAP_PIXELS: i32 = 16;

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

/// A capturing handler of clicks. It drops the second half of a double click or tap that has opened a submenu, because that
/// would press an item of the submenu. It goes by time and place, because some touch screens don't count taps.
pub(super) fn guard_double_taps() -> impl FnMut(MouseEvent) {
    let mut opening_click = None::<MouseEvent>;
    move |event| {
        // A click from the keyboard has no place.
        if event.detail() == 0 {
            return;
        }
        let is_repeated = opening_click.as_ref().is_some_and(|first| {
            event.time_stamp() - first.time_stamp() < DOUBLE_TAP_MS
                && (event.client_x() - first.client_x()).abs() < DOUBLE_TAP_PIXELS
                && (event.client_y() - first.client_y()).abs() < DOUBLE_TAP_PIXELS
        });
        if is_repeated {
            event.prevent_default();
            event.stop_propagation();
        } else if matches!(event_target::<Element>(&event).closest(OPENER), Ok(Some(_))) {
            opening_click = Some(event);
        }
    }
}
