//! Everything that isn't needed all the time: it covers the lab, but not the guide, while it is open.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::KeyboardEvent;

use super::bar::TOOLS;
use super::bar::shortcuts::{Shortcuts, ShortcutsButton};
use super::feed::Feed;
use super::files::moving::Moving;
use super::files::reset::Reset;
use super::files::{ClusterFiles, Link, Runs};
use super::keys::Keys;
use super::keys::source::KeySource;
use super::load::speed::Speed;
use super::map::link_list::LinkList;
use super::nodes::glossary::Glossary;
use super::parts::focus::{focus, focus_first};
use super::room::{RoomPanel, RoomReset};
use super::settings::SettingsPanel;
use super::write::judge::History;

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

const ALL: [Tool; 9] = [
    Tool::Room,
    Tool::Keys,
    Tool::Links,
    Tool::Settings,
    Tool::Speed,
    Tool::Files,
    Tool::Machines,
    Tool::Words,
    Tool::Reset,
];

impl Tool {
    fn label(self) -> &'static str {
        match self {
            Self::Room => "Room",
            Self::Keys => "All keys",
            Self::Links => "Links",
            Self::Settings => "Settings",
            Self::Speed => "Speed test",
            Self::Files => "Save and share",
            Self::Machines => "etcd",
            Self::Words => "Glossary",
            Self::Reset => "Reset",
        }
    }

    fn id(self) -> &'static str {
        match self {
            Self::Room => "tool-room",
            Self::Keys => "tool-keys",
            Self::Links => "tool-links",
            Self::Settings => "tool-settings",
            Self::Speed => "tool-speed",
            Self::Files => "tool-files",
            Self::Machines => "machines",
            Self::Words => "tool-words",
            Self::Reset => "tool-reset",
        }
    }

    /// Whether it only makes sense if this page controls the nodes.
    fn needs_control(self) -> bool {
        matches!(self, Self::Links | Self::Settings | Self::Words)
    }
}

#[component]
pub fn Tools(feed: Feed, keys: KeySource, shortcuts: Shortcuts) -> impl IntoView {
    let has_room = feed.cluster().room().is_some();
    let front = RwSignal::new(if has_room { Tool::Room } else { Tool::Keys });
    let first = NodeRef::<html::Button>::new();
    Effect::new(move |before: Option<bool>| {
        let is_open = feed.tools.get();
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
        feed.tools.set(false);
        focus_first("#tools-open");
    };
    let escape = move |event: KeyboardEvent| {
        if event.key() == "Escape" && !event.default_prevented() && !event.is_composing() {
            close();
        }
    };
    let shown = ALL
        .into_iter()
        .filter(|tool| has_room || *tool != Tool::Room)
        .filter(|tool| feed.offers.control || !tool.needs_control());
    let buttons = shown.clone().map(|tool| {
        view! {
            <button type="button" aria-controls=tool.id() data-testid=format!("open-{}", tool.id())
                aria-expanded=move || (front.get() == tool).to_string()
                on:click=move |_| front.set(tool)>
                {tool.label()}
            </button>
        }
    });
    let panels = shown.map(|tool| {
        let inside = match tool {
            Tool::Room => view! { <RoomPanel feed /> }.into_any(),
            Tool::Keys => view! { <Keys feed source=keys /> }.into_any(),
            Tool::Links => view! { <LinkList feed /> }.into_any(),
            Tool::Settings => view! { <SettingsPanel feed /> }.into_any(),
            Tool::Speed => view! { <Speed feed /> }.into_any(),
            Tool::Files => view! {
                <div class="list">
                    {feed.offers.control.then(|| view! { <ClusterFiles feed /> })}
                    <Runs feed />
                    <Link feed />
                    <History feed />
                </div>
            }
            .into_any(),
            Tool::Machines => view! { <Moving feed /> }.into_any(),
            Tool::Words => view! { <Glossary /> }.into_any(),
            Tool::Reset if has_room => view! { <RoomReset feed /> }.into_any(),
            Tool::Reset => view! { <Reset feed /> }.into_any(),
        };
        view! {
            <div class="tool" id=tool.id() hidden=move || front.get() != tool>
                {inside}
            </div>
        }
    });
    view! {
        <section class="tools" id=TOOLS aria-label="Tools" hidden=move || !feed.tools.get()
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
