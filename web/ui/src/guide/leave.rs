//! Follows links to stories, exercises, puzzles and other clusters. Leaving a page crashes its nodes, so these links open a new tab unless
//! that harms nobody.

use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::{HtmlAnchorElement, MouseEvent};
use wasm_bindgen::JsCast;

use super::GuideState;
use crate::shown::Shown;
use browser::frame;
use client::page::clusters;

/// Handles a click on a link with `target="_blank"`, and opens it in this tab if it can.
#[inline(never)]
pub fn follow_link(event: &MouseEvent, guide: GuideState, shown: Shown) {
    let link = event
        .current_target()
        .and_then(|link| link.dyn_into::<HtmlAnchorElement>().ok());
    let has_modifier = event.ctrl_key() || event.meta_key() || event.shift_key() || event.alt_key();
    // A frame may not be allowed to open tabs.
    let is_framed = frame::is_framed();
    // A simulation has no disks, and other devices depend on the nodes of a room.
    let loses_work =
        !shown.capabilities.disks || guide.runs.get_untracked() || shown.viewing.get_untracked();
    let Some(link) = link.filter(|_| !has_modifier && (is_framed || !loses_work)) else {
        return;
    };
    event.prevent_default();
    let cluster = untrack(|| shown.status(|status| status.cluster.clone()));
    spawn_local(async move {
        let opened = if is_framed
            || clusters::open_tabs(&cluster)
                .await
                .is_ok_and(|count| count <= 1)
        {
            window().location().assign(&link.href())
        } else {
            window()
                .open_with_url_and_target_and_features(&link.href(), "_blank", "noopener")
                .map(drop)
        };
        if let Err(error) = opened {
            leptos::logging::warn!("the link does not open: {error:?}");
        }
    });
}
