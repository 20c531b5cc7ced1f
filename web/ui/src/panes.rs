//! The parts of the lab that share one place. Their tabs are below the map. On a narrow screen, the
//! write form, the logs and the keys are among them, too.

use leptos::prelude::*;
use leptos::web_sys::{Element, HtmlElement, KeyboardEvent};
use wasm_bindgen::JsCast;

use crate::parts::focus::{bring_into_view, focus};
use crate::signal::set_if_changed;
use client::state::offers::Offers;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pane {
    Nodes,
    /// The single events of a simulated cluster.
    Steps,
    Timeline,
    Events,
    Load,
    /// One entry of the log. It has a tab only while an entry is chosen.
    Entry,
    /// These have a tab only on narrow screens. Elsewhere they are always visible.
    Write,
    Logs,
    Keys,
}

const ALL: [Pane; 9] = [
    Pane::Write,
    Pane::Logs,
    Pane::Keys,
    Pane::Nodes,
    Pane::Steps,
    Pane::Timeline,
    Pane::Events,
    Pane::Load,
    Pane::Entry,
];

impl Pane {
    fn label(self) -> &'static str {
        match self {
            Self::Nodes => "Nodes",
            Self::Steps => "Steps",
            Self::Timeline => "Timeline",
            Self::Events => "Events",
            Self::Load => "Load",
            Self::Entry => "Entry",
            Self::Write => "Write",
            Self::Logs => "Logs",
            Self::Keys => "Keys",
        }
    }

    /// The pane's id. The lab's `data-front` has the one in front, for the stylesheet.
    pub fn id(self) -> &'static str {
        match self {
            Self::Nodes => "pane-nodes",
            Self::Steps => "pane-steps",
            Self::Timeline => "pane-timeline",
            Self::Events => "pane-events",
            Self::Load => "pane-load",
            Self::Entry => "pane-entry",
            Self::Write => "pane-write",
            Self::Logs => "pane-logs",
            Self::Keys => "pane-keys",
        }
    }

    fn is_always_there(self) -> bool {
        matches!(self, Self::Write | Self::Logs | Self::Keys)
    }
}

/// Whether most of the lab is behind tabs. `narrow.css` decides that.
fn is_narrow() -> bool {
    let root = document().document_element();
    let style = root.and_then(|it| window().get_computed_style(&it).ok().flatten());
    let set = style.and_then(|it| it.get_property_value("--is-narrow").ok());
    set.is_some_and(|it| !it.is_empty())
}

/// The pane that is in front.
#[derive(Clone, Copy)]
pub struct Panes {
    chosen: RwSignal<Pane>,
    is_narrow: RwSignal<bool>,
    /// Whether an entry of the log is chosen.
    has_entry: RwSignal<bool>,
}

impl Panes {
    pub fn new() -> Self {
        let is_narrow = RwSignal::new(is_narrow());
        let resized = window_event_listener(leptos::ev::resize, move |_| {
            set_if_changed(is_narrow, self::is_narrow());
        });
        on_cleanup(move || resized.remove());
        Self {
            chosen: RwSignal::new(Pane::Write),
            is_narrow,
            has_entry: RwSignal::new(false),
        }
    }

    /// A pane that is always visible can't be in front, so the nodes are.
    pub fn front(self) -> Pane {
        match self.chosen.get() {
            pane if pane.is_always_there() && !self.is_narrow.get() => Pane::Nodes,
            pane => pane,
        }
    }

    pub fn show(self, pane: Pane) {
        if pane == Pane::Entry {
            self.has_entry.set(true);
        }
        set_if_changed(self.chosen, pane);
    }

    pub fn close_entry(self) {
        self.has_entry.set(false);
        if self.chosen.get_untracked() == Pane::Entry {
            self.chosen.set(Pane::Nodes);
        }
    }
}

/// The tabs, with `children` at the end of their row.
#[component]
pub fn Tabs(panes: Panes, offers: Offers, children: Children) -> impl IntoView {
    let shown = ALL.into_iter().filter(move |pane| match pane {
        Pane::Logs => offers.logs,
        Pane::Steps => offers.time,
        _ => true,
    });
    let turn = move |event: KeyboardEvent| {
        let next = match event.key().as_str() {
            "ArrowRight" => Element::next_element_sibling,
            "ArrowLeft" => Element::previous_element_sibling,
            _ => return,
        };
        let mut tab = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        // Skip tabs that aren't drawn here.
        loop {
            tab = tab.as_ref().and_then(next);
            let Some(found) = &tab else { return };
            let html = found.dyn_ref::<HtmlElement>();
            if let Some(html) = html.filter(|it| it.offset_width() > 0) {
                event.prevent_default();
                html.click();
                focus(Some(html));
                return;
            }
        }
    };
    view! {
        <div class="tabs">
            <div role="tablist" aria-label="Views" on:keydown=turn>
                {shown.map(|pane| {
                    let is_front = move || panes.front() == pane;
                    view! {
                        <button type="button" role="tab" data-testid=format!("tab-{}", &pane.id()[5..])
                            class:narrow=pane.is_always_there()
                            hidden=move || pane == Pane::Entry && !panes.has_entry.get()
                            aria-controls=pane.id() aria-selected=move || is_front().to_string()
                            tabindex=move || if is_front() { "0" } else { "-1" }
                            on:click=move |_| {
                                panes.show(pane);
                                request_animation_frame(move || reveal(pane));
                            }>
                            {pane.label()}
                        </button>
                    }
                }).collect_view()}
            </div>
            {children()}
        </div>
    }
}

/// On a phone, a pane begins below the time bar until people scroll.
fn reveal(pane: Pane) {
    if let Some(pane) = document().get_element_by_id(pane.id()) {
        bring_into_view(&pane);
    }
}

/// One pane behind a tab.
#[component]
pub fn Panel(panes: Panes, pane: Pane, children: Children) -> impl IntoView {
    view! {
        <div class="panel" id=pane.id() role="tabpanel" aria-label=pane.label()
            hidden=move || panes.front() != pane>
            {children()}
        </div>
    }
}
