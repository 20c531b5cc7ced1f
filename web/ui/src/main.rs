//! The page, built with Leptos. It is a thin layer: what needs no browser is in [`view_model`], with its tests.
//!
//! Each folder may import only those that are listed below it:
//!
//! - [`app`] puts the page together, with its bar and the view of a single node.
//! - [`lessons`]: guided experiments, the course, stories and puzzles
//! - [`experiments`]: measurements, loads and their results
//! - [`panels`]: settings, files and the other panels of the bar
//! - [`data`]: the form that writes, and the lists of keys
//! - [`cluster`]: the map, the logs and the other views of the nodes, and the buttons that act on them
//! - [`state`]: the signals that views draw from
//! - [`widgets`]: small parts that several views use
//!
//! For the demo alone, read [`cluster`] and [`data`]. `tests/core/imports.rs` checks these rules, and lists the views that
//! may read the live cluster instead of the moment that is shown.

mod app;
mod cluster;
mod data;
mod experiments;
mod lessons;
mod panels;
mod state;
mod widgets;

use leptos::prelude::*;

use self::app::App;
use self::lessons::story::StoryPage;
use self::state::live::Client;
use model::lessons::story::StoryLink;
use model::settings::View;
use tab::Cluster;

/// What a page without views says.
const PLAIN: &str = "Views are off (view=none). Use window.tabraft in the \
     console.";

fn main() {
    // The browser only reports where a program stopped, not why. www/loading.js tells the user.
    std::panic::set_hook(Box::new(|panic| {
        let told = format!("tabraft: the page's program failed: {panic}");
        web_sys::console::error_1(&told.into());
    }));
    mount(tab::console::open());
}

/// Replaces the loading text of `index.html` by the page, which then follows `cluster`. If views
/// are switched off, or if there is no cluster to show, shows only a sentence.
fn mount(cluster: Cluster) {
    let target = cluster.page.check_target();
    if target.is_ok() && cluster.page.settings().view == View::None {
        if let Some(text) = document().get_element_by_id("loading-text") {
            text.set_text_content(Some(PLAIN));
        }
        return;
    }
    if let Some(loading) = document().get_element_by_id("loading") {
        loading.remove();
    }
    if let Err(error) = target {
        return mount_to_body(move || {
            view! {
                <main class="no-cluster" data-testid="no-cluster">
                    <h1>"tabraft"</h1>
                    <p role="alert">{error.message}</p>
                    <p>"Correct the URL, or " <a href="?">"open the default cluster"</a> "."</p>
                </main>
            }
        });
    }
    widgets::input::guard_input_methods();
    match cluster.page.settings().simulation.story {
        Some(link) => mount_story(cluster, link),
        None => mount_to_body(move || view! { <App client=Client::new(cluster) /> }),
    }
}

fn mount_story(cluster: Cluster, link: StoryLink) {
    mount_to_body(move || view! { <StoryPage client=Client::new(cluster) link /> });
}
