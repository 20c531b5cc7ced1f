//! Keeps the row that the visitor has opened in its place, while new rows are added above it.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::HtmlElement;
use wasm_bindgen::JsCast;

/// Cheap to copy. It scrolls just before the next frame is drawn, when the rows have their new places.
#[derive(Clone, Copy)]
pub struct Anchor {
    list: NodeRef<html::Ol>,
    /// How far the open row was from the beginning of the list in the last frame, in pixels.
    top: StoredValue<Option<i32>>,
}

impl Anchor {
    pub fn new(list: NodeRef<html::Ol>) -> Self {
        Self {
            list,
            top: StoredValue::new(None),
        }
    }

    /// Scrolls the list, but not the page, until the open row is in view.
    pub fn reveal(self) {
        self.with_open_row(move |list, row| {
            let lowest = row.offset_top() + row.offset_height() - list.client_height();
            list.set_scroll_top(list.scroll_top().max(lowest).min(row.offset_top()));
            self.top.set_value(Some(row.offset_top()));
        });
    }

    /// Scrolls by as much as the open row has moved.
    pub fn follow(self) {
        self.with_open_row(move |list, row| {
            let Some(top) = self.top.get_value().filter(|top| *top != row.offset_top()) else {
                return;
            };
            self.top.set_value(Some(row.offset_top()));
            let wanted = list.scroll_top() + row.offset_top() - top;
            let last: Option<HtmlElement> = list
                .last_element_child()
                .and_then(|last| last.dyn_into().ok());
            let rows_height = last.map_or(0, |last| last.offset_top() + last.offset_height());
            set_spare(list, wanted + list.client_height() - rows_height);
            list.set_scroll_top(wanted);
        });
    }

    /// Shows the newest row again.
    pub fn release(self) {
        self.top.set_value(None);
        if let Some(list) = self.list.get_untracked() {
            set_spare(&list, 0);
            list.set_scroll_top(0);
        }
    }

    fn with_open_row(self, act: impl FnOnce(&HtmlElement, &HtmlElement) + 'static) {
        request_animation_frame(move || {
            // The list may be gone by now.
            if let Some(list) = self.list.try_get_untracked().flatten()
                && let Ok(Some(row)) = list.query_selector(".chosen")
            {
                act(&list, row.unchecked_ref());
            }
        });
    }
}

/// Adds empty pixels below the last row, without which a short list couldn't scroll.
fn set_spare(list: &HtmlElement, pixels: i32) {
    let value = format!("{}px", pixels.max(0));
    _ = HtmlElement::style(list).set_property("--spare", &value);
}
