//! The page, built with Leptos. A component takes the signals that it uses, or these handles:
//!
//! - [`shown`]: the moment that is shown, and nothing else. Its `player` chooses that moment.
//! - [`controls`]: buttons that act on nodes and links. They tell views nothing.
//! - [`live`]: the cluster as it is now, and its client.
//! - [`replay`]: slow motion. The [`guide`] has a small state of its own.
//!
//! Each panel has a module. [`bar`] describes the cluster in a sentence. [`map`],
//! [`write`](mod@write), [`logs`] and [`keys`] are always visible, next to the guide. [`nodes`],
//! [`timeline`] and [`load`] share a place, with the tabs of [`panes`]. [`tools`] has everything
//! else: [`settings`], [`files`], the [`room`], and so on. [`parts`] has what several panels use.
//! What needs no browser is in [`view_model`].
//!
//! `tests/core/imports.rs` checks that modules don't import each other in a circle, and that those
//! which draw the cluster import nothing live.

mod bar;
mod controls;
mod files;
mod guide;
mod keys;
mod live;
mod load;
mod logs;
mod map;
mod nodes;
mod panes;
mod parts;
mod preference;
mod replay;
mod room;
mod settings;
mod shown;
mod signal;
mod timeline;
mod tools;
mod write;

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use self::bar::notices::Notices;
use self::bar::shortcuts::{Shortcuts, ShortcutsDialog};
use self::bar::{Bar, summary, title};
use self::controls::Controls;
use self::files::open::open_dropped;
use self::files::reset::ResetScreen;
use self::guide::{Guide, GuideState, pointer};
use self::keys::recent::RecentKeys;
use self::live::{Client, Live, Reports, updates};
use self::load::Load;
use self::logs::Logs;
use self::logs::entry::Entry;
use self::map::Map;
use self::nodes::Nodes;
use self::panes::{Pane, Panel, Panes, Tabs};
use self::parts::action::Viewing;
use self::parts::highlight::mark_node;
use self::parts::{focus, program};
use self::replay::Replay;
use self::room::RoomBar;
use self::shown::Shown;
use self::shown::entry::EntrySelection;
use self::shown::keys::KeySource;
use self::shown::player::Player;
use self::timeline::bar::TimeBar;
use self::timeline::events::Events;
use self::timeline::run_bar::RunBar;
use self::timeline::steps::Steps;
use self::timeline::verdict::Findings;
use self::timeline::{Timeline, View};
use self::tools::Tools;
use self::write::Write;
use self::write::judge::Verdict;
use client::Cluster;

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
    if !cluster.page.settings().views {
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
    mount_to_body(move || view! { <App client=Client::new(cluster) /> });
}

#[component]
fn App(client: Client) -> impl IntoView {
    let (cluster, offers) = (client.cluster(), client.offers());
    // Whether the tools cover the lab.
    let tools = RwSignal::new(false);
    // Whether hidden views are drawn, too. Their code is in the part of the program that is loaded
    // later.
    let draws_all = program::whole();

    let (live, reports) = (Live::new(&cluster), Reports::new(&cluster));
    let (virtual_time, settings) = (live.virtual_time, reports.settings);
    let shown = Shown::new(live, offers);
    let player = Player::new(client, shown, tools);
    let controls = Controls::new(client, live);
    let guide = GuideState::default();
    guide.experiment.set(cluster.page.settings().experiment);
    updates::subscribe(cluster, live, reports, move || player.forget_past());
    provide_context(Viewing(shown.viewing));

    let room = cluster.room().map(|_| room::follow(client));
    let is_offline = move || room.is_some_and(|room| !room.read().is_connected);
    let summary = Memo::new(move |_| summary::describe(shown, is_offline()));
    let tab_name = title::follow(client, live.status);
    let keys = KeySource::new(client, shown);
    focus::keep(live.status);
    pointer::follow(guide.pointed, live.status, tools);
    open_dropped(client);
    let linked = cluster.page.settings().open;
    if !linked.is_empty() {
        spawn_local(player.open_linked(linked));
    }
    let shortcuts = Shortcuts::new(shown, tools, draws_all);
    let panes = Panes::new();
    let selection = EntrySelection::new(client, shown, panes);
    let time = View::new(player, live.busy);
    let replay = Replay::new(client, live, player, guide, tools);
    Effect::new(move |_| {
        if shown.foreign.get() {
            panes.show(Pane::Events);
        }
    });
    if offers.time && cluster.time.opens_a_run() {
        panes.show(Pane::Steps);
    }
    if room.is_some() {
        draws_all.set(true);
    }
    Effect::new(move |_| {
        let is_first = matches!(panes.front(), Pane::Nodes | Pane::Write);
        if !is_first || tools.get() || reports.reset.with(Option::is_some) {
            draws_all.set(true);
        }
    });
    let all = move || draws_all.get();
    view! {
        <Bar shown controls summary tab_name tools />
        <Notices client notices=reports.notices />
        {room.map(|room| view! { <RoomBar shown room tools /> })}
        <RunBar player />
        <main class="lab" class:machines=!offers.control class:foreign=shown.foreign data-front=move || panes.front().id()
            on:pointerover=move |event| {
                if program::is_whole() {
                    mark_node(&event);
                }
            }>
            <Map shown controls replay />
            <Write client shown controls typed=keys.typed replay show_steps=move |index| selection.ask(index) />
            {offers.logs.then(|| view! { <Logs shown selection /> })}
            <RecentKeys shown source=keys />
            <section class="board" aria-label="More views">
                <Tabs panes offers><Verdict verdict=reports.verdict /></Tabs>
                <Panel panes pane=Pane::Nodes><Nodes shown controls /></Panel>
                {offers.time.then(|| view! { <Panel panes pane=Pane::Steps><Steps client controls virtual_time panes /></Panel> })}
                <Panel panes pane=Pane::Timeline><Show when=all><Timeline player time /></Show></Panel>
                <Panel panes pane=Pane::Events><Show when=all><Events player client /></Show></Panel>
                <Panel panes pane=Pane::Load><Show when=all><Load client /></Show></Panel>
                <Panel panes pane=Pane::Entry><Show when=all><Entry shown selection /></Show></Panel>
            </section>
            <TimeBar player client virtual_time settings time summary panes replay />
            <Show when=move || shown.foreign.get()><Findings player selection /></Show>
            {offers.control.then(|| view! { <Guide guide client controls player virtual_time summary /> })}
            <Show when=all>
                <Tools open=tools client shown controls keys shortcuts settings work=reports.work
                    measured=reports.measured history=live.history experiment=guide.experiment />
            </Show>
        </main>
        <Show when=all><ShortcutsDialog shortcuts /></Show>
        <Show when=all><ResetScreen reset=reports.reset /></Show>
    }
}
