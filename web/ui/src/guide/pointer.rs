//! Highlights what a step of an experiment refers to, and brings it to the front.

use std::time::Duration;

use leptos::prelude::*;
use leptos::web_sys::Element;

use crate::controls::selected::Selected;
use crate::panel::{OpenPanel, Panel};
use crate::parts::focus::{bring_into_view, is_shown};
use crate::parts::highlight::all;
use crate::parts::reveal::{all_panels, reveal};
use crate::signal::set_if_changed;
use model::Status;

const POINTED: &str = "data-pointed";
const RENEW_EVERY: Duration = Duration::from_millis(500);

/// Follows the current step. The elements may come and go with the cluster.
pub fn follow(
    pointed: RwSignal<String>,
    status: RwSignal<Status>,
    panel: OpenPanel,
    selected: Selected,
) {
    let all_panels = all_panels();
    Effect::new(move |before: Option<String>| {
        let at = pointed.get();
        if !at.is_empty() {
            set_if_changed(all_panels, true);
            status.track();
            panel.track();
            selected.get();
        }
        // Only once, so that a person can look at something else.
        let is_new = before.as_ref() != Some(&at);
        // The step is done, and the form would cover the next one.
        if before.is_some_and(|before| before.contains("open-settings"))
            && !at.contains("open-settings")
        {
            panel.write().take_if(|open| *open == Panel::Settings);
        }
        let names = at.clone();
        // A menu or a frame may be about to be drawn.
        request_animation_frame(move || point(&names, is_new));
        at
    });
    // The map is also drawn anew when its size changes.
    let renew = move || {
        pointed.with_untracked(|at| {
            if !at.is_empty() {
                point(at, false)
            }
        })
    };
    set_interval(renew, RENEW_EVERY);
}

fn point(at: &str, is_new: bool) {
    let mut wanted = Vec::new();
    for name in at.split_whitespace() {
        // The node that a button belongs to, on the map. Its menu has the button.
        let id = name
            .rsplit('-')
            .next()
            .filter(|id| id.parse::<u64>().is_ok() && !name.starts_with("entry-"));
        let node = id
            .filter(|_| !name.starts_with("close-tab"))
            .and_then(|id| find(&format!("[data-testid=map-open-{id}]")));
        wanted.extend(find(&format!("[data-testid=\"card-{name}\"]")));
        let Some(found) = find(&format!("[data-testid=\"{name}\"]")) else {
            wanted.extend(node);
            continue;
        };
        if !is_shown(&found) && matches!(found.closest(".panel, .menu, .bar"), Ok(Some(_))) {
            wanted.extend(
                opener(&found)
                    .filter(|_| node.is_none() || find(".map .menu").is_some())
                    .or(node),
            );
            continue;
        }
        if is_new {
            reveal(&found);
            // What was hidden is drawn with the next frame.
            let found = found.clone();
            request_animation_frame(move || bring_into_view(&found));
        }
        // A node's button already encloses its circle.
        if node.is_none() || !name.starts_with("map-node") {
            wanted.push(found);
        }
        wanted.extend(node);
    }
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

/// The visible button that leads to a hidden element, through any menus and panels.
fn opener(hidden: &Element) -> Option<Element> {
    let around = std::iter::successors(Some(hidden.clone()), |element| element.parent_element());
    let outermost = around.take_while(|element| !is_shown(element)).last()?;
    let button = find(&format!("[aria-controls~=\"{}\"]", outermost.id()))?;
    if is_shown(&button) {
        Some(button)
    } else {
        opener(&button)
    }
}

fn find(selector: &str) -> Option<Element> {
    document().query_selector(selector).ok().flatten()
}
