//! What is open next to the map: the menu of a node, a link or a message, or a form.
//! There is only one at a time. It closes when one of its actions has succeeded, and when something
//! else on the page is clicked.

use std::future::Future;

use leptos::ev;
use leptos::prelude::*;
use leptos::web_sys::Element;
use wasm_bindgen::JsCast;

use crate::parts::action::{ActionStatus, Said};
use crate::parts::focus::{focus_shown, focus_still, is_lost};
use model::ApiError;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Selection {
    Node(u64),
    /// The same menu, opened from the node's row in the table.
    Row(u64),
    Link(u64, u64),
    /// A coming event of a simulated cluster, by its number.
    Event(u64),
    /// A recorded message, by the time of one of its points.
    Message(f64),
    Archive,
    Clusters,
    /// On narrow screens, it also has the other entries of the bar.
    Help,
    Logs,
    Question,
}

impl Selection {
    /// The selector of the button that opens it.
    pub fn button(self) -> String {
        match self {
            Self::Node(id) => format!("[data-testid=map-open-{id}]"),
            Self::Row(id) => format!("[data-testid=more-{id}]"),
            Self::Link(a, b) => format!("[data-testid=link-{a}-{b}]"),
            Self::Event(id) => format!("[data-testid=coming-{id}]"),
            Self::Message(_) => "#diagram-cursor".to_owned(),
            Self::Archive => "[data-testid=archive-inside]".to_owned(),
            Self::Clusters => "[data-testid=clusters]".to_owned(),
            Self::Help => "#help-open, #menu-open".to_owned(),
            Self::Logs => "[data-testid=edit-logs]".to_owned(),
            Self::Question => "[data-testid=set-question]".to_owned(),
        }
    }

    /// The selector of everything that belongs to it. Clicks there don't close it.
    fn surroundings(self) -> &'static str {
        match self {
            Self::Node(_) | Self::Link(..) | Self::Event(_) => {
                ".menu, .node-buttons, .link-buttons, .in-flight, .coming"
            }
            Self::Message(_) => ".menu, .paper, .flights",
            Self::Row(_) | Self::Archive | Self::Clusters | Self::Help => ".menu, .opens-form",
            // People look at the cluster while they type.
            Self::Logs | Self::Question => "body",
        }
    }
}

#[derive(Clone, Copy)]
pub struct Selected {
    menu: RwSignal<Option<Selection>>,
    /// The node whose memory and disk are shown. It stays open while menus come and go.
    pub inside: RwSignal<Option<u64>>,
}

impl Selected {
    pub fn new() -> Self {
        let selected = Self {
            menu: RwSignal::new(None),
            inside: RwSignal::new(None),
        };
        window_event_listener(ev::click, move |event| {
            let Some(it) = selected.menu.get_untracked() else {
                return;
            };
            let target = event
                .target()
                .and_then(|target| target.dyn_into::<Element>().ok());
            let belongs = |target: Element| {
                let around = target.closest(it.surroundings());
                // What was clicked may have been replaced by now.
                matches!(around, Ok(Some(_))) || !target.is_connected()
            };
            if !target.is_some_and(belongs) {
                selected.leave();
            }
        });
        selected
    }

    pub fn get(self) -> Option<Selection> {
        self.menu.get()
    }

    pub fn is(self, it: Selection) -> bool {
        self.menu.get() == Some(it)
    }

    pub fn open(self, it: Selection) {
        self.menu.set(Some(it));
    }

    pub fn toggle(self, it: Selection) {
        let next = (self.menu.get_untracked() != Some(it)).then_some(it);
        self.menu.set(next);
    }

    /// Opens the inside of a node, in place of a menu.
    pub fn look_inside(self, id: u64) {
        self.close();
        self.inside.set(Some(id));
    }

    /// Closes it without moving the focus.
    pub fn leave(self) {
        self.menu.set(None);
    }

    /// Closes it. If the focus was there, it returns to the button that opened it.
    pub fn close(self) {
        let Some(it) = self.menu.get_untracked() else {
            return;
        };
        let focused = document().active_element();
        let inside = focused.and_then(|at| at.closest(".menu, .over-map").ok().flatten());
        self.leave();
        // A wipe takes the row of a removed node away.
        if (inside.is_some() || is_lost())
            && !focus_shown(&it.button())
            && matches!(it, Selection::Row(_))
        {
            focus_still(document().get_element_by_id("nodes-title"));
        }
    }
}

/// The actions of what is open. When one has succeeded, that closes.
#[derive(Clone, Copy)]
pub struct Actions {
    pub selected: Selected,
    /// Shows what goes wrong, next to the buttons.
    pub inside: ActionStatus,
    /// Shows what was done, below the map.
    pub below: ActionStatus,
}

impl Actions {
    pub fn run<S: Into<Said>>(self, action: impl Future<Output = Result<S, ApiError>> + 'static) {
        let selected = self.selected.menu;
        let began = selected.get_untracked();
        self.inside.run(async move {
            let done: Result<Said, _> = action.await.map(S::into);
            let is_open = began.is_some() && selected.get_untracked() == began;
            match &done {
                Ok(said) => {
                    if is_open {
                        self.selected.close();
                    }
                    if !self.below.is_past() {
                        self.below.say(said.clone());
                    }
                }
                Err(error) if !is_open => self.below.fail(error.clone()),
                Err(_) => {}
            }
            done
        });
    }
}
