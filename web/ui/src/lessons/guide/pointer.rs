//! Highlights the controls that a step of an experiment refers to, and brings them to the front.

use std::time::Duration;

use leptos::prelude::*;
use leptos::web_sys::Element;

use crate::state::navigation::Navigation;
use crate::widgets::control::{find, selector};
use crate::widgets::focus::{bring_into_view, is_shown};
use crate::widgets::highlight::all;
use crate::widgets::reveal::{all_panels, reveal};
use crate::widgets::signal::set_if_changed;
use browser::beat;
use model::Status;
use view_model::navigation::control::Control;

const POINTED: &str = "data-pointed";
const RENEW_EVERY: Duration = Duration::from_millis(500);

/// Follows the current step. The elements may come and go with the cluster.
pub fn follow(status: RwSignal<Status>) {
    let navigation = Navigation::get();
    let all_panels = all_panels();
    Effect::new(move |before: Option<Vec<Control>>| {
        let controls = navigation.highlighted();
        if !controls.is_empty() {
            set_if_changed(all_panels, true);
            status.track();
            navigation.panel();
            navigation.menu();
        }
        // A control is brought to the front only once, so that the visitor can look at something else.
        let is_new = before.as_ref() != Some(&controls);
        let wanted = controls.clone();
        // A menu or a frame may be about to be drawn.
        request_animation_frame(move || highlight(&wanted, is_new));
        controls
    });
    // The map is also drawn anew when its size changes.
    let renew = move || {
        let controls = untrack(|| navigation.highlighted());
        if !controls.is_empty() {
            highlight(&controls, false);
        }
    };
    beat::every(RENEW_EVERY, renew);
}

fn highlight(controls: &[Control], is_new: bool) {
    let wanted: Vec<Element> = controls
        .iter()
        .flat_map(|control| elements_for(control, is_new))
        .collect();
    for old in all(&format!("[{POINTED}]")) {
        if !wanted.contains(&old) {
            old.remove_attribute(POINTED).ok();
        }
    }
    for new in wanted {
        if !new.has_attribute(POINTED) {
            new.set_attribute(POINTED, "").ok();
        }
    }
}

/// The elements that lead the visitor to a control: the control itself or what opens it, and the card of its node.
fn elements_for(control: &Control, brings_to_front: bool) -> Vec<Element> {
    let card = control.node_card().and_then(|card| find(&card));
    let mut elements = Vec::from_iter(find(&control.clone().on_card()));
    let first_visible = || control.clone().path().find_map(|step| find_shown(&step));
    match find(control) {
        None => elements.extend(card.or_else(first_visible)),
        Some(hidden) if is_in_closed_layer(&hidden) => {
            // While no menu is open, the node's card is the shortest way to the node's controls.
            let has_menu = !all(".map .menu").is_empty();
            let opener = opener_in_document(&hidden).filter(|_| card.is_none() || has_menu);
            elements.extend(opener.or(card).or_else(first_visible));
        }
        Some(found) => {
            if brings_to_front {
                reveal(&found);
                // What was hidden is drawn with the next frame.
                let found = found.clone();
                request_animation_frame(move || bring_into_view(&found));
            }
            // A node's card already encloses its shape.
            if card.is_none() || !matches!(control, Control::NodeShape(_)) {
                elements.push(found);
            }
            elements.extend(card);
        }
    }
    elements
}

fn find_shown(control: &Control) -> Option<Element> {
    all(&selector(control)).into_iter().find(is_shown)
}

fn is_in_closed_layer(element: &Element) -> bool {
    !is_shown(element) && matches!(element.closest(".panel, .menu, .bar"), Ok(Some(_)))
}

/// The visible button that leads to a hidden element, found through `aria-controls`. This also works for test ids that only
/// an experiment knows.
fn opener_in_document(hidden: &Element) -> Option<Element> {
    let around = std::iter::successors(Some(hidden.clone()), |element| element.parent_element());
    let outermost = around.take_while(|element| !is_shown(element)).last()?;
    let selector = format!("[aria-controls~=\"{}\"]", outermost.id());
    let button = all(&selector).into_iter().next()?;
    if is_shown(&button) {
        Some(button)
    } else {
        opener_in_document(&button)
    }
}
