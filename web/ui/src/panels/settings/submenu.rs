//! The submenus of *Settings*, for the groups that few visitors need. An open submenu replaces the main list.

use leptos::ev::KeyboardEvent;
use leptos::prelude::*;

use crate::state::navigation::Navigation;
use crate::widgets::focus::{focus_first, is_shown};
use crate::widgets::highlight::all;
use view_model::navigation::panel::Panel;

/// The id of the main list.
pub const MAIN_ID: &str = "settings-main";

#[derive(Clone, Copy, PartialEq)]
pub enum Submenu {
    Snapshots,
    Pauses,
    More,
}

impl Submenu {
    pub const ALL: [Self; 3] = [Self::Snapshots, Self::Pauses, Self::More];

    /// The id of its element, and the test id of the button that opens it.
    fn id(self) -> &'static str {
        match self {
            Self::Snapshots => "settings-snapshots",
            Self::Pauses => "settings-pauses",
            Self::More => "settings-more",
        }
    }

    fn title(self) -> &'static str {
        match self {
            Self::Snapshots => "When to take snapshots",
            Self::Pauses => "What a node does after a pause",
            Self::More => "URL parameters",
        }
    }
}

/// Knows which submenu is open, and draws the buttons that change that.
#[derive(Clone, Copy)]
pub struct Submenus {
    open: RwSignal<Option<Submenu>>,
}

impl Submenus {
    /// The panel always opens with its main list.
    pub fn new() -> Self {
        let open = RwSignal::new(None);
        let navigation = Navigation::get();
        let is_panel_open = Memo::new(move |_| navigation.panel() == Some(Panel::Settings));
        Effect::new(move |was_open: Option<bool>| {
            if was_open == Some(true) && !is_panel_open.get() {
                open.set(None);
            }
            is_panel_open.get()
        });
        Self { open }
    }

    pub fn is_any_open(self) -> bool {
        self.open.read().is_some()
    }

    /// Shows a submenu, or the main list for `None`. The focus moves to the button that leads back to what was shown before.
    fn show(self, next: Option<Submenu>) {
        let before = self.open.get_untracked();
        self.open.set(next);
        let back_to = before.map_or(MAIN_ID, Submenu::id);
        request_animation_frame(move || {
            // A shortcut may have led to one of the fields.
            if !is_field_focused() {
                focus_first(&format!("[aria-controls={back_to}]"));
            }
        });
    }

    /// A handler of keys. Esc closes a submenu before it closes the panel.
    pub fn on_escape(self) -> impl Fn(KeyboardEvent) {
        move |event| {
            let is_unhandled = event.key() == "Escape" && !event.default_prevented();
            if is_unhandled && self.open.read_untracked().is_some() {
                event.prevent_default();
                self.show(None);
            }
        }
    }

    pub fn opener(self, submenu: Submenu) -> AnyView {
        view! {
            <button
                class="bare"
                type="button"
                data-testid=submenu.id()
                aria-controls=submenu.id()
                on:click=move |_| self.show(Some(submenu))
            >
                {submenu.title()}
            </button>
        }
        .into_any()
    }

    /// The heading of the open submenu, which leads back to the main list.
    pub fn back_button(self) -> AnyView {
        let title = move || self.open.get().map_or("", Submenu::title);
        view! {
            <button
                class="bare back"
                type="button"
                data-testid="settings-back"
                aria-controls=MAIN_ID
                aria-label=move || format!("{}: back to all settings", title())
                hidden=move || !self.is_any_open()
                on:click=move |_| self.show(None)
            >
                {title}
            </button>
        }
        .into_any()
    }

    pub fn page(self, submenu: Submenu, content: AnyView) -> AnyView {
        view! {
            <div
                class="part submenu"
                id=submenu.id()
                role="group"
                aria-label=submenu.title()
                hidden=move || self.open.get() != Some(submenu)
            >
                {content}
            </div>
        }
        .into_any()
    }
}

fn is_field_focused() -> bool {
    all("#settings .setting :focus").iter().any(is_shown)
}
