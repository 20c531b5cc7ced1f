//! Everything that isn't needed all the time: it covers the logs and the diagram while it is open.

mod simulation;

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::KeyboardEvent;

use self::simulation::BreakRaft;
use crate::bar::TOOLS;
use crate::bar::shortcuts::{Shortcuts, ShortcutsButton};
use crate::controls::Controls;
use crate::controls::link_list::LinkList;
use crate::files::moving::Moving;
use crate::files::reset::Reset;
use crate::files::{ClusterFiles, Link, Runs};
use crate::keys::Keys;
use crate::keys::OtherAddress;
use crate::live::{Client, VirtualTime};
use crate::load::speed::Speed;
use crate::nodes::Nodes;
use crate::nodes::glossary::Glossary;
use crate::parts::focus::{focus, focus_first};
use crate::replay::Replay;
use crate::room::{RoomPanel, RoomReset};
use crate::settings::SettingsPanel;
use crate::shown::keys::KeySource;
use crate::shown::player::Player;
use crate::timeline::events::Events;
use crate::timeline::{Timeline, View};
use crate::write::judge::History;
use model::Work;
use model::settings::Settings;
use model::speed::{Figures, Load};
use view_model::history;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Tool {
    Room,
    Nodes,
    Timeline,
    Events,
    Load,
    Simulation,
    Keys,
    Links,
    Settings,
    Speed,
    Files,
    Machines,
    Words,
    Reset,
}

/// Each tool, with the id of its panel and its label.
const ALL: [(Tool, &str, &str); 14] = [
    (Tool::Room, "tool-room", "Room"),
    (Tool::Nodes, "tool-nodes", "Nodes"),
    (Tool::Events, "tool-events", "Events"),
    (Tool::Timeline, "tool-timeline", "Timeline"),
    (Tool::Load, "tool-load", "Load"),
    (Tool::Keys, "tool-keys", "All keys"),
    (Tool::Links, "tool-links", "Links"),
    (Tool::Settings, "tool-settings", "Settings"),
    (Tool::Simulation, "tool-simulation", "Break Raft"),
    (Tool::Speed, "tool-speed", "Speed test"),
    (Tool::Files, "tool-files", "Save and share"),
    (Tool::Machines, "machines", "etcd"),
    (Tool::Words, "tool-words", "Glossary"),
    (Tool::Reset, "tool-reset", "Reset"),
];

impl Tool {
    /// Whether it only makes sense if this page controls the nodes.
    fn needs_control(self) -> bool {
        matches!(self, Self::Links | Self::Settings | Self::Words)
    }

    /// Whether it shows the live cluster even while a saved run is open.
    fn is_live(self) -> bool {
        matches!(
            self,
            Self::Room
                | Self::Load
                | Self::Links
                | Self::Settings
                | Self::Speed
                | Self::Machines
                | Self::Reset
        )
    }
}

#[component]
pub fn Tools(
    open: RwSignal<bool>,
    client: Client,
    player: Player,
    time: View,
    replay: Replay,
    virtual_time: VirtualTime,
    controls: Controls,
    keys: KeySource,
    shortcuts: Shortcuts,
    settings: RwSignal<Settings>,
    work: RwSignal<Option<Work>>,
    measured: RwSignal<Option<(Load, Figures)>>,
    history: StoredValue<history::History>,
    experiment: RwSignal<Option<String>>,
) -> impl IntoView {
    let (shown, capabilities) = (player.shown, client.capabilities());
    let has_room = client.cluster().room().is_some();
    let front = RwSignal::new(if has_room { Tool::Room } else { Tool::Nodes });
    let first = NodeRef::<html::Button>::new();
    Effect::new(move |before: Option<bool>| {
        let is_open = open.get();
        if is_open && before != Some(true) {
            // Drawn only from now on.
            request_animation_frame(move || {
                // Unless a shortcut has led to one of the tools.
                let focused = document().active_element();
                let inside =
                    focused.is_some_and(|it| it.closest(".tools").ok().flatten().is_some());
                if !inside {
                    focus(first.get_untracked().as_ref());
                }
            });
        }
        is_open
    });
    let close = move || {
        open.set(false);
        focus_first("#tools-open");
    };
    let escape = move |event: KeyboardEvent| {
        if event.key() == "Escape" && !event.default_prevented() {
            event.prevent_default();
            close();
        }
    };
    let offered = ALL
        .into_iter()
        .filter(|(tool, ..)| has_room || *tool != Tool::Room)
        .filter(|(tool, ..)| capabilities.time || *tool != Tool::Simulation)
        .filter(|(tool, ..)| capabilities.control || !tool.needs_control());
    let buttons = offered.clone().map(|(tool, id, label)| {
        view! {
            <button type="button" aria-controls=id data-testid=format!("open-{id}")
                aria-expanded=move || (front.get() == tool).to_string()
                on:click=move |_| front.set(tool)>
                {label}
            </button>
        }
    });
    let panels = offered.map(|(tool, id, _)| {
        let inside = match tool {
            Tool::Room => view! { <RoomPanel client shown /> }.into_any(),
            Tool::Nodes => view! { <Nodes shown controls /> }.into_any(),
            Tool::Timeline => view! { <Timeline player time /> }.into_any(),
            Tool::Events => view! { <Events player client /> }.into_any(),
            Tool::Load => view! { <crate::load::Load client /> }.into_any(),
            Tool::Simulation => view! { <BreakRaft client virtual_time replay close /> }.into_any(),

            Tool::Keys => {
                view! { <Keys shown controls source=keys /> <OtherAddress shown /> }.into_any()
            }
            Tool::Links => view! { <LinkList controls viewing=shown.viewing /> }.into_any(),
            Tool::Settings => view! { <SettingsPanel client settings /> }.into_any(),
            Tool::Speed => view! { <Speed client measured /> }.into_any(),
            Tool::Files => view! {
                <div class="list">
                    {client.capabilities().control.then(|| view! { <ClusterFiles client work /> })}
                    <Runs client history />
                    <Link client experiment />
                    <History client />
                </div>
            }
            .into_any(),
            Tool::Machines => view! { <Moving client work /> }.into_any(),
            Tool::Words => view! { <Glossary /> }.into_any(),
            Tool::Reset if has_room => view! { <RoomReset client /> }.into_any(),
            Tool::Reset => view! { <Reset client /> }.into_any(),
        };
        view! {
            <div class="tool" id=id hidden=move || front.get() != tool>
                {move || (tool.is_live() && shown.viewing.get()).then(|| view! {
                    <p class="live-only" data-testid=format!("{id}-live")>"This is about the live cluster, not the saved run."</p>
                })}
                {inside}
            </div>
        }
    });
    view! {
        <section class="tools" id=TOOLS aria-label="Tools" hidden=move || !open.get()
            on:keydown=escape>
            <nav aria-label="Tools">
                <button class="close" type="button" data-testid="tools-close" node_ref=first
                    on:click=move |_| close()>
                    "Close"
                </button>
                {buttons.collect_view()}
                <ShortcutsButton shortcuts />
            </nav>
            {panels.collect_view()}
        </section>
    }
}
