//! The page, built with Leptos. A component takes the signals that it uses, or these handles:
//!
//! - [`shown`]: the moment that is shown, and nothing else. Its `player` chooses that moment.
//! - [`controls`]: buttons that act on nodes and links. They tell views nothing.
//! - [`live`]: the cluster as it is now, and its client.
//! - [`replay`]: slow motion, told by the [`narrator`] and summed up by [`failover`]. The [`guide`] shares a small state with [`learn`].
//!
//! Each panel has a module. [`bar`] describes the cluster in a sentence, beside the menu of [`clusters`]. [`map`], [`logs`] and
//! [`diagram`] draw it, with more [`details`] on request, and [`inside`] one node's memory and disk.
//! [`openers`] has the buttons for the last two. Beside them are the guide,
//! [`write`](mod@write) and [`keys`], and below them the bar of [`timeline`]. The bar opens one [`panel`] at a time:
//! [`settings`], [`inspect`] with the [`nodes`], [`measure`] with the [`load`], [`files`], [`help`] or the [`room`]. [`parts`] has what
//! several panels use.
//! A [`story`] has a page of its own, and the [`endurance`] run a board.
//! What needs no browser is in [`view_model`].
//!
//! `tests/core/imports.rs` checks that modules don't import each other in a circle, and that those
//! which draw the cluster import nothing live.

mod bar;
mod clusters;
mod controls;
mod course;
mod details;
mod diagram;
mod endurance;
mod escape;
mod failover;
mod files;
mod guide;
mod help;
mod inside;
mod inspect;
mod keys;
mod learn;
mod live;
mod load;
mod logs;
mod map;
mod measure;
mod narrator;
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
use wasm_bindgen_futures::spawn_local;

use self::bar::entries::Entries;
use self::bar::notices::Notices;
use self::bar::shortcuts::{Shortcuts, ShortcutsDialog};
use self::bar::{Bar, summary, title};
use self::clusters::Clusters;
use self::controls::Controls;
use self::controls::selected::Selected;
use self::controls::stop_time::StopTime;
use self::details::DetailsButton;
use self::diagram::Diagram;
use self::failover::FailoverResult;
use self::files::moving::Moving;
use self::files::open::open_dropped;
use self::files::reset::{Reset, ResetScreen};
use self::files::{ClusterFiles, Link, Runs};
use self::guide::{Guide, GuideState, pointer};
use self::help::About;
use self::help::glossary::Glossary;
use self::inside::Inside;
use self::inspect::Inspect;
use self::keys::recent::RecentKeys;
use self::learn::{Learn, LearnButton};
use self::live::{Client, Live, Reports, updates};
use self::logs::Logs;
use self::logs::entry::Entry;
use self::map::Map;
use self::measure::{Measure, Measuring};
use self::narrator::Narrator;
use self::openers::{DiagramSwitch, Openers};
use self::panel::{OpenPanel, Panel, PanelFrame};
use self::parts::action::{ActionStatus, Situation, Viewing};
use self::parts::highlight::mark_node;
use self::parts::program::Later;
use self::parts::{focus, program};
use self::puzzle::{PuzzleBar, PuzzlePanel};
use self::replay::Replay;
use self::room::{RoomBar, RoomPanel, RoomReset};
use self::settings::SettingsForm;
use self::settings::break_raft::BreakRaft;
use self::shown::Shown;
use self::shown::entry::EntrySelection;
use self::shown::keys::KeySource;
use self::shown::marked::Marked;
use self::shown::player::Player;
use self::story::StoryPage;
use self::timeline::View;
use self::timeline::bar::TimeBar;
use self::timeline::run_bar::RunBar;
use self::timeline::verdict::Findings;
use self::write::Write;
use self::write::counter::Counter;
use self::write::judge::{History, Verdict};
use self::write::requests::Requests;
use crate::endurance::Endurance;
use client::Cluster;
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
    parts::input::guard_input_methods();
    match cluster.page.settings().simulation.story {
        Some(link) => mount_story(cluster, link),
        None => mount_to_body(move || view! { <App client=Client::new(cluster) /> }),
    }
}

fn mount_story(cluster: Cluster, link: StoryLink) {
    mount_to_body(move || view! { <StoryPage client=Client::new(cluster) link /> });
}

#[component]
fn App(client: Client) -> impl IntoView {
    let (cluster, capabilities) = (client.cluster(), client.capabilities());
    let open = OpenPanel::new(None);
    // Whether hidden views are drawn, too. Their code is in the part of the program that is loaded
    // later.
    let draws_all = program::whole();

    let (live, reports) = (Live::new(&cluster), Reports::new(&cluster));
    let (virtual_time, settings) = (live.virtual_time, reports.settings);
    let shown = Shown::new(live, capabilities, settings);
    let marked = Marked::new(shown);
    let player = Player::new(client, shown, open);
    let controls = Controls::new(client, live, reports);
    let guide = GuideState::default();
    guide.experiment.set(cluster.page.settings().experiment);
    updates::subscribe(cluster, live, reports, move || player.forget_past());
    let is_informed = live::recent::share(client, live, draws_all);
    provide_context(Viewing {
        is_saved_run: shown.viewing,
        is_past: Memo::new(move |_| shown.is_past()),
        show_present: Callback::new(move |()| player.back_to_now()),
        acted: Trigger::new(),
    });
    provide_context(Situation(Memo::new(move |_| live.situation())));

    let room = cluster.room().map(|_| room::follow(client));
    let summary = summary::follow(shown, room, is_informed, settings);
    let ledger = live.ledger;
    let requests = Requests::new(client, shown, ledger);
    let tab_name = title::follow(client, live.status);
    let keys = KeySource::new(client, shown);
    focus::keep(live.status);
    let selected = Selected::new();
    pointer::follow(guide.pointed, live.status, open, selected);
    live::commands::follow(client, live);
    live::archive::follow(client, live);
    open_dropped(client);
    let linked = cluster.page.settings().open;
    if !linked.is_empty() {
        spawn_local(player.open_linked(linked));
    }
    let shortcuts = Shortcuts::new(shown, open, draws_all);
    let selection = EntrySelection::new(client, shown);
    let time = View::new(player, live);
    let replay = Replay::new(client, live, player, guide, open, selected);
    let measuring = Measuring::new(client, controls, open, live.measuring);

    escape::listen(selected, open, replay);
    // Whether the visitor has begun to use the cluster.
    let has_begun = Memo::new(move |had| {
        had == Some(&true) || requests.shown.read().is_some() || summary.read().help.is_some()
    });
    let details = RwSignal::new(false);
    let diagram = DiagramSwitch::new(shown);
    if !shown.is_puzzle {
        diagram.open_when_needed(shown, settings, virtual_time, replay);
    }
    // The paper's rules enlarge the map. It stays large, so that nothing moves while people compare the rules.
    let is_for_projector = Memo::new(move |was| was == Some(&true) || shown.is_paper.get());
    Effect::new(move |_| {
        if room.is_some() || open.get().is_some() || reports.reset.with(Option::is_some) {
            draws_all.set(true);
        }
    });
    // The inside of a node needs the same room.
    Effect::new(move |_| {
        if selected.inside.get().is_some() {
            open.write().take_if(|panel| panel.is_below_map());
        }
    });
    let (below_map, viewing, work) = (
        ActionStatus::passing().until_any_action(),
        shown.viewing,
        reports.work,
    );
    let all = move || draws_all.get() && !shown.is_puzzle;
    view! {
        <Show when=move || !shown.is_puzzle fallback=PuzzleBar>
            <Bar shown controls summary tab_name is_guided=guide.runs
                clusters=view! { <Clusters client shown controls guide selected open below=below_map /> }.into_any()>
                {capabilities.control.then(|| view! { <LearnButton guide /> })}
                <Entries shown open selected shortcuts controls />
            </Bar>
        </Show>
        <Notices client notices=reports.notices />
        {room.map(|room| view! { <RoomBar shown room panel=open /> })}
        <RunBar player />
        <Later>{untrack(|| shown::heartbeats::sample(client, shown))}{parts::input::guard_behind_dialogs()}</Later>
        <main class="lab" class:machines=!capabilities.control class:foreign=shown.foreign class:saved=shown.viewing class:puzzle=shown.is_puzzle class:paper-rules=shown.is_paper class:projector=is_for_projector class:messages=diagram.is_open class:panel-below=move || open.get().is_some_and(Panel::is_below_map)
            class:measure-open=move || open.get() == Some(Panel::Measure) class:inside-open=move || selected.inside.get().is_some()
            on:pointerover=move |event| {
                if program::is_whole() {
                    mark_node(&event);
                }
            }>
            <Map shown controls replay selected details marked request=requests.shown action=below_map />
            <Inside client shown controls open=selected.inside guide_step=guide.step />
            {capabilities.logs.then(|| view! {
                <Logs shown selection named=guide.entry labels=guide.labels details marked>
                    <DetailsButton details />
                </Logs>
                <Openers shown diagram selected />
            })}
            <Later or=move || capabilities.time || shown.viewing.get() || details.get()>
                <Diagram player client selection selected details is_open=diagram.is_open />
            </Later>
            <Endurance client board=live.endurance guide />
            <div class="column" class:begun=has_begun>
                <Show when=move || shown.foreign.get()><Findings player selection /></Show>
                <Show when=move || virtual_time.with(|moment| moment.game.is_some())><PuzzlePanel client virtual_time marked named=guide.entry /></Show>
                {(capabilities.control && !shown.is_puzzle).then(|| view! {
                    <Guide guide client controls player virtual_time summary selected marked>
                        <Later or=move || replay.is_on()><Narrator shown replay /><FailoverResult shown replay measure=Callback::new(move |fault| measuring.repeat(fault)) /></Later>
                    </Guide>
                })}
                <div class="data-panel">
                    <Write client shown controls typed=keys.typed requests replay show_steps=move |index| { diagram.need(); selection.ask(index); } />
                    {capabilities.disks.then(|| view! { <Counter client shown ledger summary is_guided=guide.runs /> })}
                    <RecentKeys shown source=keys />
                    <Verdict shown verdict=reports.verdict />
                </div>
                <Show when=move || all() || selection.index().is_some()><Entry shown selection /></Show>
            </div>
            <TimeBar player client virtual_time time summary replay>
                {capabilities.disks.then(|| view! { <StopTime controls /> })}
            </TimeBar>
            <Show when=all>
                <Inspect open client player controls selected keys />
                <Measure measuring player time replay speed=reports.measured />
                {capabilities.control.then(|| view! {
                    <PanelFrame panel=Panel::Settings open viewing>
                        <SettingsForm controls viewing>
                            {capabilities.time.then(|| view! { <BreakRaft client virtual_time replay close=move || Panel::Settings.close(open) /> })}
                        </SettingsForm>
                    </PanelFrame>
                })}
                <PanelFrame panel=Panel::Files open viewing>
                    {capabilities.disks.then(|| view! { <ClusterFiles client work /> })}
                    <Runs client history=live.history /><Link client experiment=guide.experiment /><History client />
                </PanelFrame>
                {(capabilities.disks || capabilities.users).then(|| view! { <PanelFrame panel=Panel::Etcd open viewing><Moving client work /></PanelFrame> })}
                {room.map(|_| view! { <PanelFrame panel=Panel::Room open viewing><RoomPanel client shown /></PanelFrame> })}
                <PanelFrame panel=Panel::Reset open viewing>
                    {if room.is_some() { view! { <RoomReset client /> }.into_any() } else { view! { <Reset client open /> }.into_any() }}
                </PanelFrame>
                <PanelFrame panel=Panel::Glossary open viewing><Glossary /></PanelFrame>
                <PanelFrame panel=Panel::About open viewing><About /></PanelFrame>
            </Show>
        </main>
        {(capabilities.control && !shown.is_puzzle).then(|| view! { <Learn guide client shown /> })}
        <Show when=all><ShortcutsDialog shortcuts /></Show>
        <Show when=all><ResetScreen reset=reports.reset /></Show>
    }
}
