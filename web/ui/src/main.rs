//! The page, built with Leptos. A component takes the signals that it uses, or these handles:
//!
//! - [`shown`]: the moment that is shown, and nothing else. Its `player` chooses that moment.
//! - [`controls`]: buttons that act on nodes and links. They tell views nothing.
//! - [`live`]: the cluster as it is now, and its client.
//! - [`replay`]: slow motion, told by the [`narrator`] and summed up by [`last_result`]. The [`guide`] shares a small state with [`learn`].
//!
//! [`app`] puts the page together.
//! Each panel has a module. [`bar`] describes the cluster in a sentence, beside the menu of [`clusters`]. [`map`], [`logs`] and
//! [`diagram`] draw it, with more [`details`] on request, and [`inside`] one node's memory and disk.
//! [`openers`] has the buttons for the last two. Beside them are the guide,
//! [`write`](mod@write) and [`keys`], and below them the bar of [`timeline`]. The bar opens one [`panel`] at a time:
//! [`settings`], [`inspect`] with the [`nodes`], [`measure`] with the [`load`], [`files`], [`help`] or the [`room`]. [`parts`] has what
//! several panels use.
//! A [`story`] and a [`node_view`] have pages of their own, and the [`endurance`] run a board.
//! What needs no browser is in [`view_model`].
//!
//! `tests/core/imports.rs` checks that modules don't import each other in a circle, and that those
//! which draw the cluster import nothing live.

mod app;
mod bar;
mod choice;
mod clusters;
mod controls;
mod course;
mod details;
mod diagram;
mod endurance;
mod files;
mod guide;
mod help;
mod inside;
mod inspect;
mod keys;
mod last_result;
mod learn;
mod live;
mod load;
mod logs;
mod map;
mod measure;
mod narrator;
mod navigation;
mod node_view;
mod nodes;
mod openers;
mod panel;
mod parts;
mod preference;
mod puzzle;
mod replay;
mod room;
mod settings;
mod shown;
mod signal;
mod story;
mod timeline;
mod write;

use leptos::prelude::*;

use self::app::App;
use self::live::Client;
use self::story::StoryPage;
use client::Cluster;
use model::settings::View;
use model::story::StoryLink;

/// What a page without views says.
const PLAIN: &str = "Views are off (view=none). Use window.tabraft in the \
     console.";

const _: () = assert!(
    cfg!(any(debug_assertions, not(target_arch = "wasm32"))) || !tabraft::planted::IS_ENABLED,
    "A release of the page must not have the feature `planted`. Build the simulation with a separate command."
);

fn main() {
    // The browser only reports where a program stopped, not why. www/loading.js tells the user.
    std::panic::set_hook(Box::new(|panic| {
        let told = format!("tabraft: the page's program failed: {panic}");
        web_sys::console::error_1(&told.into());
    }));
    mount(client::console::open());
}

/// Replaces the loading text of `index.html` by the page, which then follows `cluster`. If views
/// are switched off, shows only a sentence.
fn mount(cluster: Cluster) {
    if cluster.page.settings().view == View::None {
        if let Some(text) = document().get_element_by_id("loading-text") {
            text.set_text_content(Some(PLAIN));
            // The page did start, so `loading.js` must not report here that it didn't.
            text.remove_attribute("id").ok();
        }
        return;
    }
    if let Some(loading) = document().get_element_by_id("loading") {
        loading.remove();
    }
    parts::input::guard_input_methods();
    match cluster.page.settings().simulation.story {
        Some(link) => mount_story(cluster, link),
        None => mount_to_body(move || view! { <App client=Client::new(cluster) /> }),
    }
}

fn mount_story(cluster: Cluster, link: StoryLink) {
    mount_to_body(move || view! { <StoryPage client=Client::new(cluster) link /> });
}
