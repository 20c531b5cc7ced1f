//! Follows links to lessons and other clusters. Leaving a page ends its nodes, so these links open a new tab unless that harms nobody.

use std::cell::Cell;

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::{HtmlAnchorElement, MouseEvent};
use wasm_bindgen::JsCast;

use super::GuideState;
use crate::state::live::Client;
use crate::state::shown::Shown;
use browser::frame::is_framed;
use tab::page::lesson_cluster::is_for_lessons;
use tab::page::{clusters, home};

const DOUBLE_CLICK_MS: u32 = 500;

thread_local! {
    /// Set from a press until shortly after its lesson has opened. Handing nodes over can take seconds.
    static IS_OPENING: Cell<bool> = const { Cell::new(false) };
}

/// Handles a click on a link with `target="_blank"`, and opens it in this tab if no other has the cluster open.
pub fn follow_link(event: &MouseEvent, guide: GuideState, shown: Shown) {
    remember_home(shown);
    // A simulation has no disks, and other devices depend on the nodes of a room.
    let loses_work =
        !shown.capabilities.disks || guide.runs.get_untracked() || shown.viewing.get_untracked();
    if (is_framed() || !loses_work)
        && let Some(address) = take_link(event)
    {
        spawn_local(async move { open(&address, is_alone(shown).await) });
    }
}

pub fn follow_lesson(event: &MouseEvent, client: Client, shown: Shown) {
    remember_home(shown);
    if let Some(address) = take_link(event) {
        open_lesson(address, client, shown);
    }
}

/// Says what [`open_lesson`] does to the cluster that this tab shows.
pub fn effect_on_cluster(client: Client, shown: Shown) -> &'static str {
    if shown.capabilities.disks && !shown.viewing.get() {
        "The next page replaces this cluster in this tab. The cluster keeps its data."
    } else if is_lesson_simulation(client, shown) || is_framed() {
        "The next page replaces what this tab shows now."
    } else {
        "The next page opens in a new tab."
    }
}

/// Whether the cluster is a simulation that was opened for an experiment. Nobody needs it afterwards.
fn is_lesson_simulation(client: Client, shown: Shown) -> bool {
    shown.capabilities.time && client.cluster().page.settings().experiment.is_some()
}

/// The course stays in one tab, so other tabs get this one's nodes.
pub fn open_lesson(address: String, client: Client, shown: Shown) {
    if IS_OPENING.replace(true) {
        return;
    }
    let finish = move |is_here| {
        open(&address, is_here);
        Timeout::new(DOUBLE_CLICK_MS, || IS_OPENING.set(false)).forget();
    };
    remember_home(shown);
    let cluster = client.cluster();
    if !shown.capabilities.disks || shown.viewing.get_untracked() {
        return finish(is_lesson_simulation(client, shown));
    }
    spawn_local(async move {
        let hand_over = async { cluster.control().ok()?.nodes.hand_over().await.ok() };
        finish(is_alone(shown).await || hand_over.await == Some(true));
    });
}

fn remember_home(shown: Shown) {
    if shown.capabilities.disks
        && !untrack(|| shown.status(|status| is_for_lessons(&status.cluster)))
    {
        home::remember();
    }
}

/// Keeps the browser from following a plain click, and returns the address.
fn take_link(event: &MouseEvent) -> Option<String> {
    let has_modifier = event.ctrl_key() || event.meta_key() || event.shift_key() || event.alt_key();
    let link: HtmlAnchorElement = event
        .current_target()
        .filter(|_| !has_modifier)?
        .dyn_into()
        .ok()?;
    event.prevent_default();
    Some(link.href())
}

async fn is_alone(shown: Shown) -> bool {
    let cluster = untrack(|| shown.status(|status| status.cluster.clone()));
    clusters::open_tabs(&cluster)
        .await
        .is_ok_and(|count| count <= 1)
}

fn open(address: &str, is_here: bool) {
    // A frame may not be allowed to open tabs.
    let opened = if is_here || is_framed() {
        window().location().assign(address)
    } else {
        window()
            .open_with_url_and_target_and_features(address, "_blank", "noopener")
            .map(drop)
    };
    if let Err(error) = opened {
        leptos::logging::warn!("the link does not open: {error:?}");
    }
}
