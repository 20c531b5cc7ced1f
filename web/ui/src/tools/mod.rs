//! Everything that isn't needed all the time: it covers the lab, but not the guide, while it is open.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::KeyboardEvent;

use crate::bar::TOOLS;
use crate::bar::shortcuts::{Shortcuts, ShortcutsButton};
use crate::controls::Controls;
use crate::controls::link_list::LinkList;
use crate::files::moving::Moving;
use crate::files::reset::Reset;
use crate::files::{ClusterFiles, Link, Runs};
use crate::keys::Keys;
use crate::live::Client;
use crate::load::speed::Speed;
use crate::nodes::glossary::Glossary;
use crate::parts::focus::{focus, focus_first};
use crate::room::{RoomPanel, RoomReset};
use crate::settings::SettingsPanel;
use crate::shown::Shown;
use crate::shown::keys::KeySource;
use crate::write::judge::History;
use model::Work;
use model::settings::Settings;
use model::speed::{Figures, Load};
use view_model::history;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Tool {
    Room,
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
const ALL: [(Tool, &str, &str); 9] = [
    (Tool::Room, "tool-room", "Room"),
    (Tool::Keys, "tool-keys", "All keys"),
    (Tool::Links, "tool-links", "Links"),
    (Tool::Settings, "tool-settings", "Settings"),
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
}

#[component]
pub fn Tools(
    open: RwSignal<bool>,
    client: Client,
    shown: Shown,
    controls: Controls,
    keys: KeySource,
    shortcuts: Shortcuts,
    settings: RwSignal<Settings>,
    work: RwSignal<Option<Work>>,
    measured: RwSignal<Option<(Load, Figures)>>,
    history: StoredValue<history::History>,
    experiment: RwSignal<Option<String>>,
) -> impl IntoView {
    let has_room = client.cluster().room().is_some();
    let front = RwSignal::new(if has_room { Tool::Room } else { Tool::Keys });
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
        if event.key() == "Escape" && !event.default_prevented() && !event.is_composing() {
            close();
        }
    };
    let offered = ALL
        .into_iter()
        .filter(|(tool, ..)| has_room || *tool != Tool::Room)
        .filter(|(tool, ..)| client.offers().control || !tool.needs_control());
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
            Tool::Keys => view! { <Keys shown controls source=keys /> }.into_any(),
            Tool::Links => view! { <LinkList controls viewing=shown.viewing /> }.into_any(),
            Tool::Settings => view! { <SettingsPanel client settings /> }.into_any(),
            Tool::Speed => view! { <Speed client measured /> }.into_any(),
            Tool::Files => view! {
                <div class="list">
                    {client.offers().control.then(|| view! { <ClusterFiles client work /> })}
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
                {inside}
            </div>
        }
    });
    view! {
        <section class="tools" id=TOOLS aria-label="Tools" hidden=move || !open.get()
            on:keydown=escape>
            <nav aria-label="Tools">
                <button class="primary" type="button" data-testid="tools-close" node_ref=first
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
