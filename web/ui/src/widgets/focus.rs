//! Moves the keyboard focus, and keeps it on the page.

use std::time::Duration;

use leptos::ev;
use leptos::prelude::*;
use leptos::web_sys::{
    Element, FocusOptions, HtmlElement, ScrollIntoViewOptions, ScrollLogicalPosition,
};
use wasm_bindgen::JsCast;

use super::control::{selector, selector_of_id};
use browser::beat;
use model::Status;
use view_model::navigation::control::Control;

/// Distance between an element that is scrolled into view and the edge.
const MARGIN: f64 = 24.0;
const LOOK_EVERY: Duration = Duration::from_millis(500);
const MENU_CONTROLS: &str = ".menu :is(button, a, input, select, textarea)";

/// Focuses an element if it exists. A failure is only logged to the console.
pub fn focus(element: Option<&impl AsRef<HtmlElement>>) {
    if let Some(Err(error)) = element.map(|e| e.as_ref().focus()) {
        leptos::logging::warn!("the focus could not move: {error:?}");
    }
}

/// Like [`focus`], but without scrolling to the element.
pub fn focus_where_it_is(element: Option<&impl AsRef<HtmlElement>>) {
    let still = FocusOptions::new();
    still.set_prevent_scroll(true);
    if let Some(Err(error)) = element.map(|e| e.as_ref().focus_with_options(&still)) {
        leptos::logging::warn!("the focus could not move: {error:?}");
    }
}

/// Focuses the first element that matches a CSS selector. Returns whether there is one.
pub fn focus_first(selector: &str) -> bool {
    let found = document().query_selector(selector).ok().flatten();
    focus_element(found)
}

/// The same for the first one that isn't hidden.
pub fn focus_shown(selector: &str) -> bool {
    focus_element(super::highlight::all(selector).into_iter().find(is_shown))
}

/// Focuses a control or, if that is hidden, the first visible one that leads to it. Returns whether there is one.
pub fn focus_control(control: Control) -> bool {
    control.path().any(|step| focus_shown(&selector(&step)))
}

pub fn is_shown(element: &Element) -> bool {
    element.get_bounding_client_rect().width() > 0.0
}

/// Focuses an element that normally can't have the focus, such as a heading. The Tab key continues
/// from there.
pub fn focus_still(element: Option<Element>) -> bool {
    let marked = element.filter(|e| e.set_attribute("tabindex", "-1").is_ok());
    focus_element(marked)
}

fn focus_element(element: Option<Element>) -> bool {
    let element = element.and_then(|e| e.dyn_into::<HtmlElement>().ok());
    focus(element.as_ref());
    // Focusing doesn't scroll if the element already had the focus.
    if let Some(element) = &element {
        bring_into_view(element);
    }
    element.is_some()
}

/// Scrolls only as far as necessary.
pub fn bring_into_view(element: &Element) {
    let nearest = ScrollIntoViewOptions::new();
    nearest.set_block(ScrollLogicalPosition::Nearest);
    element.scroll_into_view_with_scroll_into_view_options(&nearest);
}

/// Whether nothing has the focus.
pub fn is_lost() -> bool {
    let active = document().active_element();
    active.is_none_or(|e| e.tag_name().eq_ignore_ascii_case("body"))
}

/// Call this before the map is drawn anew. The button that replaces the focused one then gets the focus.
pub fn keep_on_map() {
    if let Ok(Some(focused)) = document().query_selector(".ring :focus") {
        request_animation_frame(move || _ = is_lost() && focus_replacement(&focused, ".ring"));
    }
}

/// Focuses the element with the same test id in the part of the page that `within` selects.
pub fn focus_replacement(old: &Element, within: &str) -> bool {
    let test_id = old.get_attribute("data-testid").unwrap_or_default();
    focus_shown(&format!("{within} {}", selector_of_id(&test_id)))
}

/// The element that last had the focus, and what surrounds it.
#[derive(Clone)]
struct Held {
    element: HtmlElement,
    /// Its card or menu.
    card: Option<Element>,
    /// The controls of its menu: the element itself, those that follow it, and then those before it, the nearest first.
    neighbours: Vec<Element>,
    section: Option<Element>,
    /// How far the page was scrolled when the element was last in view.
    seen_at: Option<f64>,
}

type LastHeld = StoredValue<Option<Held>, LocalStorage>;

/// Keeps the focus on the page and in view, however the page changes with the cluster.
///
/// If a menu's focused item disappears, its replacement or its neighbour gets the focus.
/// If the focused element disappears together with its surroundings, the next thing around it gets
/// the focus: the card or menu, or the heading of that section. For example, a node's card disappears when
/// the node is wiped. If something above the focused element grows, such as a new leader's card,
/// the page scrolls along.
pub fn keep(status: RwSignal<Status>) {
    let held = LastHeld::new_local(None);
    window_event_listener(ev::focusin, move |event| {
        let target = event.target();
        let element = target.and_then(|t| t.dyn_into::<HtmlElement>().ok());
        held.set_value(element.map(|element| {
            let around = |selector| element.closest(selector).ok().flatten();
            Held {
                card: around(".menu, [id^=card-]"),
                neighbours: neighbours(&element),
                section: around("section"),
                seen_at: None,
                element,
            }
        }));
        look_when_drawn(held);
    });
    Effect::new(move |_| {
        status.track();
        // A status is set in an animation frame, so this runs when that frame is drawn.
        set_timeout(move || look(held), Duration::ZERO);
    });
    // Buttons also disappear while no status changes, and not all browsers tell.
    beat::every(LOOK_EVERY, move || look(held));
}

fn neighbours(element: &Element) -> Vec<Element> {
    let mut controls = super::highlight::all(MENU_CONTROLS);
    let Some(position) = controls.iter().position(|control| control == element) else {
        return Vec::new();
    };
    controls[..position].reverse();
    controls.rotate_left(position);
    controls
}

/// Waits until the page is drawn. Only then has the browser scrolled to a newly focused element,
/// and taken the focus from a hidden one.
fn look_when_drawn(held: LastHeld) {
    request_animation_frame(move || set_timeout(move || look(held), Duration::ZERO));
}

fn look(held: LastHeld) {
    let Some(last) = held.get_value() else {
        return;
    };
    if is_lost() {
        restore(last);
    } else if matches!(last.element.matches(":focus-visible"), Ok(true)) {
        let seen_at = follow(&last);
        held.update_value(|held| {
            if let Some(held) = held {
                held.seen_at = seen_at;
            }
        });
    }
}

/// Focuses what surrounds an element that had the focus and is gone.
fn restore(last: Held) {
    let drawn = |e: &Element| {
        let html = e.dyn_ref::<HtmlElement>();
        html.is_some_and(|e| e.is_connected() && e.offset_width() > 0)
    };
    if drawn(&last.element) {
        // The user clicked on an empty part of the page to remove the focus.
        return;
    }
    // An item is drawn anew when its explanation changes.
    let focus_item = |item: &Element| {
        drawn(item) && focus_element(Some(item.clone())) || focus_replacement(item, ".menu")
    };
    let has_menu_kept_it =
        last.card.as_ref().is_some_and(drawn) && last.neighbours.iter().any(focus_item);
    // The map is drawn anew when the network splits or heals.
    if has_menu_kept_it || focus_replacement(&last.element, ".ring") {
        return;
    }
    let title = last.section.filter(drawn);
    let title = title.and_then(|s| s.query_selector("h2").ok().flatten());
    focus_still(last.card.filter(drawn).or(title));
}

/// Scrolls to the focused element if it has moved out of view by itself. Returns the scroll
/// position if the element is in view.
fn follow(last: &Held) -> Option<f64> {
    let window = window();
    let height = window.inner_height().ok()?.as_f64()?;
    let scrolled = window.scroll_y().ok()?;
    let place = last.element.get_bounding_client_rect();
    let middle = (place.top() + place.bottom()) / 2.0;
    if (0.0..height).contains(&middle) {
        return Some(scrolled);
    }
    // The user scrolled it away, or it is in the dialog, which scrolls by itself.
    let meant = last.seen_at != Some(scrolled);
    if meant || !matches!(last.element.closest("dialog"), Ok(None)) {
        return None;
    }
    let by = match middle < 0.0 {
        true => place.top() - MARGIN,
        false => place.bottom() - height + MARGIN,
    };
    window.scroll_by_with_x_and_y(0.0, by);
    window.scroll_y().ok()
}
