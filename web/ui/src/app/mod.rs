//! Puts the page together: the bar, and below it the [`lab`] with its side [`column`](mod@column) and its [`panels`].

mod bar;
mod clusters;
mod column;
mod lab;
mod node_view;
mod openers;
mod panels;
mod state;

use leptos::prelude::*;

use self::lab::Lab;
use self::state::AppState;
use crate::app::bar::Bar;
use crate::app::bar::entries::Entries;
use crate::app::bar::shortcuts::{Shortcuts, ShortcutsDialog};
use crate::app::clusters::Clusters;
use crate::app::node_view::NodeView;
use crate::cluster::controls::windows::WindowBar;
use crate::cluster::notices::Notices;
use crate::cluster::time_bar::run_bar::RunBar;
use crate::lessons::guide::pointer;
use crate::lessons::learn::{Learn, LearnButton};
use crate::lessons::puzzle::PuzzleBar;
use crate::panels::files::open::open_dropped;
use crate::panels::files::reset::ResetScreen;
use crate::panels::room::RoomBar;
use crate::state::live::Client;
use crate::state::shown;
use crate::widgets::action::ActionStatus;
use wasm_bindgen_futures::spawn_local;

#[component]
pub fn App(client: Client) -> impl IntoView {
    let app = AppState::new(client);
    let AppState {
        live,
        reports,
        shown,
        controls,
        summary,
        ..
    } = app;
    let viewed = shown.viewed_node;
    // Once it is built, the style sheet hides it behind a node's view.
    let has_cluster_page = Memo::new(move |had| had == Some(&true) || viewed.get().is_none());
    view! {
        {move || {
            viewed
                .get()
                .map(|id| {
                    view! { <NodeView id client live shown controls summary notices=reports.notices /> }.into_any()
                })
        }}
        <Show when=move || has_cluster_page.get()>
            <ClusterPage app />
        </Show>
        <ResetScreen reset=reports.reset />
    }
}

#[component]
fn ClusterPage(app: AppState) -> impl IntoView {
    let AppState {
        client,
        live,
        reports,
        shown,
        player,
        controls,
        guide,
        room,
        summary,
        tab_name,
        ..
    } = app;
    let (cluster, capabilities) = (client.cluster(), client.capabilities());
    pointer::follow(live.status);
    open_dropped(client);
    let linked = cluster.page.settings().open;
    if !linked.is_empty() {
        spawn_local(player.open_linked(linked));
    }
    let shortcuts = Shortcuts::new(shown);
    shown::heartbeats::sample(client, shown);
    let below_map = ActionStatus::passing().until_any_action();
    view! {
        <Show when=move || !shown.is_puzzle fallback=PuzzleBar>
            <Bar
                shown
                controls
                summary
                tab_name
                is_guided=guide.runs
                clusters=view! { <Clusters client shown controls guide below=below_map /> }.into_any()
            >
                {capabilities.control.then(|| view! { <LearnButton guide /> })}
                <Entries shown shortcuts controls />
            </Bar>
        </Show>
        <Notices client notices=reports.notices />
        {room.map(|room| view! { <RoomBar shown room /> })}
        <WindowBar controls />
        <RunBar player />
        <Lab app below_map />
        {(capabilities.control && !shown.is_puzzle).then(|| view! { <Learn guide client shown /> })}
        {(!shown.is_puzzle).then(|| view! { <ShortcutsDialog shortcuts /> })}
    }
}
