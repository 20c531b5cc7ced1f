//! Highlights what a step of an experiment refers to, and brings the pane that has it to the front.

use leptos::prelude::*;
use leptos::web_sys::Element;

use crate::parts::focus::bring_into_view;
use crate::parts::highlight::all;
use crate::parts::reveal::reveal;
use model::Status;

const POINTED: &str = "data-pointed";

/// Follows the current step. The elements may come and go with the cluster.
pub fn follow(pointed: RwSignal<String>, status: RwSignal<Status>, tools: RwSignal<bool>) {
    Effect::new(move |before: Option<String>| {
        let at = pointed.get();
        if !at.is_empty() {
            status.track();
            tools.track();
        }
        // Only once, so that a person can look at something else.
        let is_new = before.as_ref() != Some(&at);
        point(&at, is_new);
        at
    });
}

fn point(at: &str, is_new: bool) {
    let mut wanted = Vec::new();
    for name in at.split_whitespace() {
        let Some(found) = find(&format!("[data-testid=\"{name}\"]")) else {
            continue;
        };
        let in_closed_tools = found.closest(".tools[hidden]").ok().flatten().is_some();
        if in_closed_tools {
            wanted.extend(find("#tools-open"));
        } else {
            if is_new {
                reveal(&found);
                // What was hidden is drawn with the next frame.
                let found = found.clone();
                request_animation_frame(move || bring_into_view(&found));
            }
            wanted.push(found);
        }
        // The node that a button belongs to, on the map.
        let id = name
            .rsplit('-')
            .next()
            .and_then(|it| it.parse::<u64>().ok());
        wanted.extend(id.and_then(|id| find(&format!("[data-testid=map-open-{id}]"))));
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
