//! The page, built with Leptos: one folder per panel, one file per component.
//!
//! - [`feed`] turns the cluster's updates into signals, and records the past. Nothing else listens to
//!   the cluster.
//! - [`parts`] has what several panels use: actions and their results, questions, numbers, the keyboard
//!   focus.
//! - [`panes`] has the tabs.
//! - [`bar`] describes the state of the cluster in a sentence.
//! - [`map`], [`write`], [`logs`] and [`keys`] are always visible, next to the [`guide`]. [`nodes`],
//!   [`timeline`] and [`load`] share a place. [`tools`] has everything else: [`settings`], [`files`], the
//!   [`room`], and so on.
//!
//! They don't import each other in a circle: `tests/core/imports.rs` checks that.

mod bar;
mod feed;
mod files;
mod guide;
mod keys;
mod load;
mod logs;
mod map;
mod nodes;
mod panes;
mod parts;
mod preference;
mod room;
mod settings;
mod timeline;
mod tools;
mod write;

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use self::bar::notices::Notices;
use self::bar::shortcuts::{Shortcuts, ShortcutsDialog};
use self::bar::{Bar, title};
use self::feed::Feed;
use self::feed::program::is_whole;
use self::feed::replay::Replay;
use self::feed::viewing::Viewing;
use self::files::open::open_dropped;
use self::files::reset::ResetScreen;
use self::guide::Guide;
use self::keys::recent::RecentKeys;
use self::keys::source::KeySource;
use self::load::Load;
use self::logs::Logs;
use self::logs::entry::{Entry, Looked};
use self::map::Map;
use self::nodes::Nodes;
use self::panes::{Pane, Panel, Panes, Tabs};
use self::parts::focus;
use self::parts::highlight::mark_node;
use self::room::RoomBar;
use self::timeline::bar::TimeBar;
use self::timeline::events::Events;
use self::timeline::run_bar::RunBar;
use self::timeline::steps::Steps;
use self::timeline::verdict::Findings;
use self::timeline::{Timeline, View};
use self::tools::Tools;
use self::write::Write;
use self::write::judge::Verdict;
use client::cluster::Cluster;
use view_model::summary;

/// What a page without views says.
const PLAIN: &str = "This page shows no views because its address says view=none. Use window.tabraft in the \
     console.";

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
    if !cluster.settings().views {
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
    mount_to_body(move || view! { <App feed=Feed::new(cluster) /> });
}

#[component]
fn App(feed: Feed) -> impl IntoView {
    let is_broken = Memo::new(move |_| {
        let time = feed.virtual_time;
        let failed = time.with(|t| t.as_ref().is_some_and(|t| !t.violation.is_empty()));
        failed && feed.past.with(Option::is_none)
    });
    let room = feed.cluster().room().map(|_| room::follow(feed));
    let summary = Memo::new(move |_| {
        if is_broken.get() {
            return summary::broken();
        }
        if feed.foreign.get() {
            return feed.shown(summary::from_trace);
        }
        if room.is_some_and(|room| room.with(|it| !it.is_connected))
            && feed.past.with(Option::is_none)
        {
            return summary::offline();
        }
        feed.shown(|status| match feed.offers.control {
            true => feed.shown_faults(|faults| summary::sentence(status, faults)),
            false => summary::machines::sentence(status),
        })
    });
    title::follow(feed);
    let keys = KeySource::new(feed);
    Viewing::provide(feed);
    focus::keep(feed);
    open_dropped(feed);
    let linked = feed.cluster().settings().open;
    if !linked.is_empty() {
        spawn_local(feed.open_linked(linked));
    }
    let shortcuts = Shortcuts::new(feed);
    let panes = Panes::new();
    let looked = Looked::new(feed, panes);
    let time = View::new(feed);
    let replay = Replay::new(feed);
    let offers = feed.offers;
    Effect::new(move |_| {
        if feed.foreign.get() {
            panes.show(Pane::Events);
        }
    });
    if offers.time && feed.cluster().opens_a_run() {
        panes.show(Pane::Steps);
    }
    Effect::new(move |_| {
        let is_first = matches!(panes.front(), Pane::Nodes | Pane::Write);
        if !is_first || feed.tools.get() || feed.reset.with(Option::is_some) {
            feed.draws_all.set(true);
        }
    });
    let all = move || feed.draws_all.get();
    view! {
        <Bar feed summary />
        <Notices feed />
        {room.map(|room| view! { <RoomBar feed room /> })}
        <RunBar feed />
        <main class="lab" class:machines=!offers.control class:foreign=feed.foreign data-front=move || panes.front().id()
            on:pointerover=move |event| {
                if is_whole() {
                    mark_node(&event);
                }
            }>
            <Map feed replay />
            <Write feed replay show_steps=move |index| looked.ask(index) />
            {offers.logs.then(|| view! { <Logs feed looked /> })}
            <RecentKeys feed source=keys />
            <section class="board" aria-label="More views">
                <Tabs panes offers><Verdict feed /></Tabs>
                <Panel panes pane=Pane::Nodes><Nodes feed /></Panel>
                {offers.time.then(|| view! { <Panel panes pane=Pane::Steps><Steps feed panes /></Panel> })}
                <Panel panes pane=Pane::Timeline><Show when=all><Timeline feed time /></Show></Panel>
                <Panel panes pane=Pane::Events><Show when=all><Events feed /></Show></Panel>
                <Panel panes pane=Pane::Load><Show when=all><Load feed /></Show></Panel>
                <Panel panes pane=Pane::Entry><Show when=all><Entry looked /></Show></Panel>
            </section>
            <TimeBar feed time summary panes replay />
            <Show when=move || feed.foreign.get()><Findings feed looked /></Show>
            {offers.control.then(|| view! { <Guide feed summary /> })}
            <Show when=all><Tools feed keys shortcuts /></Show>
        </main>
        <Show when=all><ShortcutsDialog shortcuts /></Show>
        <Show when=all><ResetScreen feed /></Show>
    }
}
