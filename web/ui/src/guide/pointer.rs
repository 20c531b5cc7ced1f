//! Highlights what a step of an experiment refers to, and brings it to the front.

use std::time::Duration;

use leptos::prelude::*;
use leptos::web_sys::Element;

use crate::controls::selected::Selected;
use crate::parts::focus::bring_into_view;
use crate::parts::highlight::all;
use crate::parts::reveal::reveal;
use model::Status;

const POINTED: &str = "data-pointed";
const RENEW_EVERY: Duration = Duration::from_millis(500);

/// Follows the current step. The elements may come and go with the cluster.
pub fn follow(
    pointed: RwSignal<String>,
    status: RwSignal<Status>,
    tools: RwSignal<bool>,
    selected: Selected,
) {
    Effect::new(move |before: Option<String>| {
        let at = pointed.get();
        if !at.is_empty() {
            status.track();
            tools.track();
            selected.get();
        }
        // Only once, so that a person can look at something else.
        let is_new = before.as_ref() != Some(&at);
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
        if found.closest(".tools[hidden]").ok().flatten().is_some() {
            wanted.extend(node.or_else(|| find("#tools-open")));
            continue;
        }
        // A press that was meant for the open tool would land on another one.
        if node.is_some() && found.closest(".tool[hidden]").ok().flatten().is_some() {
            wanted.extend(node);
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

fn find(selector: &str) -> Option<Element> {
    document().query_selector(selector).ok().flatten()
}
