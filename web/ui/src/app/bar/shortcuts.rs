//! Keyboard shortcuts: single keys that move the focus to the parts of the page, and a dialog that
//! lists all keys. Single keys can be switched off there (WCAG 2.1.4).

use leptos::prelude::*;
use leptos::web_sys::{Element, HtmlDialogElement, HtmlElement, KeyboardEvent};
use leptos::{ev, html};
use wasm_bindgen::JsCast;

use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::{focus_shown, focus_still, is_lost};
use crate::widgets::preference::SINGLE_KEYS;
use crate::widgets::reveal::{all_panels, go_to};
use model::label;
use view_model::shortcuts::{SHORTCUTS, Target, letter};

/// Elements where a key types text or chooses an option.
const TYPING: &str =
    "input:not([type=checkbox], [type=radio], [type=file]), select, textarea, [contenteditable]";

/// Fields for text. Esc leaves them, so that the next key is a shortcut.
const TEXT: &str = "input:not([type=range], [type=radio], [type=checkbox], [type=file]), textarea";

/// The question marks that keyboards type.
const ASKS: [&str; 3] = ["?", "؟", "？"];

/// Moves the focus to a part of the page.
fn focus_target(shown: Shown, navigation: Navigation, target: Target) {
    if matches!(target, Target::Lab(_)) {
        navigation.leave_panel();
    }
    if matches!(target, Target::Lab("#log-cursor" | "#diagram-cursor")) {
        navigation.leave_timeline();
    }
    let selector = match target {
        Target::Lab(selector) | Target::Panel(selector) => selector,
        Target::NextNode => &next_card(shown),
    };
    if !go_to(selector) {
        // For example, a single node has no links.
        focus_still(document().get_element_by_id("map-title"));
    }
}

/// The selector of the leader's row or, if a row has the focus, of the next one.
fn next_card(shown: Shown) -> String {
    let ids = shown.ids.get_untracked();
    let active = document().active_element();
    let has_focus = |id: &u64| {
        let card = document().get_element_by_id(&format!("card-{id}"));
        card.is_some_and(|card| card.contains(active.as_deref()))
    };
    let next = match ids.iter().position(has_focus) {
        Some(at) => ids.get((at + 1) % ids.len()),
        None => {
            let leader = untrack(|| shown.status(|status| status.leader));
            let leads = ids.iter().find(|id| **id == leader);
            leads.or(ids.first())
        }
    };
    format!("#card-{}", next.copied().unwrap_or_default())
}

/// Keys, and what they do.
type Row = (&'static [&'static str], &'static str);

/// All other keys of the page, by where they work.
const OTHERS: [(&str, &[Row]); 6] = [
    (
        "Everywhere",
        &[
            (&["Tab"], "next control; with Shift, the previous one"),
            (&["Enter", "Space"], "press a button, open a section"),
            (
                &["Enter"],
                concat!("in a form, press its main button, such as ", label!(write)),
            ),
            (&["Esc"], "leave a text field, cancel or close"),
            (&["↑", "↓"], "scroll the focused table of keys or events"),
        ],
    ),
    (
        "In a node's menu",
        &[
            (&["↑", "↓"], "previous or next item"),
            (&["→"], "open a submenu"),
            (&["←", "Esc"], "leave a submenu"),
        ],
    ),
    (
        "On a link in the map",
        &[
            (&["←", "→", "↑", "↓"], "previous or next link"),
            (&["Home", "End"], "first or last link"),
            (&["Enter", "Space"], "cut or restore the link"),
            (&["C"], "make the link slow, lossy or one-way"),
        ],
    ),
    (
        "In the logs",
        &[
            (&["←", "→"], "previous or next entry"),
            (&["Page Up", "Page Down"], "one page forward or back"),
            (
                &["Home", "End"],
                "first entry; newest entry, and follow new ones",
            ),
            (&["+", "-"], "show fewer or more entries"),
            (&["Enter"], "show the entry's content and messages"),
            (&["Esc"], "close them"),
        ],
    ),
    (
        "In the diagram",
        &[
            (&["←", "→"], "previous or next message or change"),
            (
                &["Page Up", "Page Down", "Home"],
                "scroll forward, back, or to the beginning",
            ),
            (&["+", "-"], "zoom in or out"),
            (&["End", "Esc"], "return to the present"),
        ],
    ),
    (
        "On the time bar",
        &[
            (&["←", "→"], "go back or forward in time"),
            (&["Page Up", "Page Down"], "next or previous event"),
            (&["Home"], "the first moment"),
            (&["End", "Esc"], "return to the present"),
        ],
    ),
];

/// The dialog, and whether single keys are on.
#[derive(Clone, Copy)]
pub struct Shortcuts {
    dialog: NodeRef<html::Dialog>,
    on: RwSignal<bool>,
    navigation: Navigation,
    all_panels: RwSignal<bool>,
}

impl Shortcuts {
    /// Listens for keys for the lifetime of the page.
    pub fn new(shown: Shown) -> Self {
        let shortcuts = Self {
            dialog: NodeRef::new(),
            on: RwSignal::new(true),
            navigation: Navigation::get(),
            all_panels: all_panels(),
        };
        window_event_listener(ev::keydown, move |event| shortcuts.on_key(shown, &event));
        shortcuts
    }

    /// Opens the dialog.
    pub fn show(self) {
        self.look();
        let dialog = self.dialog.get_untracked().filter(|dialog| !dialog.open());
        if let Some(Err(error)) = dialog.map(|dialog| dialog.show_modal()) {
            leptos::logging::warn!("the list of keys does not open: {error:?}");
        }
    }

    fn on_key(self, shown: Shown, event: &KeyboardEvent) {
        // Windows reports AltGr as Ctrl and Alt, too. On some keyboards, AltGr is needed to type
        // the question mark.
        let graph = event.get_modifier_state("AltGraph");
        let held = event.meta_key() || !graph && (event.ctrl_key() || event.alt_key());
        let composing = crate::widgets::input::is_composing(event);
        let taken = event.default_prevented() || composing || event.repeat();
        if held || taken || self.is_open() || shown.viewed_node.get_untracked().is_some() {
            return;
        }
        if is_typing(event) {
            let focused = document().active_element();
            let field =
                focused.filter(|it| event.key() == "Escape" && it.matches(TEXT) == Ok(true));
            if let Some(Ok(field)) = field.map(|it| it.dyn_into::<HtmlElement>()) {
                // It fails only if the element isn't on the page.
                let _gone = field.blur();
            }
            return;
        }
        let letter = letter(&event.key(), &event.code()).filter(|_| !graph && !event.shift_key());
        let part = SHORTCUTS
            .into_iter()
            .find(|(key, ..)| key.chars().next() == letter);
        if part.is_none() && !ASKS.contains(&event.key().as_str()) {
            return;
        }
        // Another tab may have switched them off.
        self.look();
        if !self.on.get_untracked() {
            return;
        }
        event.prevent_default();
        let go = move || match part {
            Some((.., target)) => focus_target(shown, self.navigation, target),
            None => self.show(),
        };
        if self.all_panels.get_untracked() {
            return go();
        }
        self.all_panels.set(true);
        request_animation_frame(go);
    }

    fn is_open(self) -> bool {
        let dialog = self.dialog.get_untracked();
        dialog.is_some_and(|dialog| dialog.open())
    }

    /// Reads the setting from the browser's storage, if there is one.
    fn look(self) {
        if let Some(on) = SINGLE_KEYS.is_on() {
            self.on.set(on);
        }
    }

    /// Switches single keys on or off in this browser.
    fn switch(self, on: bool, action: ActionStatus) {
        self.on.set(on);
        let word = if on { "on" } else { "off" };
        action.say(match SINGLE_KEYS.switch(on) {
            true => format!("Single-key shortcuts are {word}."),
            false => format!("Single-key shortcuts are {word} until you close this page."),
        });
    }
}

fn is_typing(event: &KeyboardEvent) -> bool {
    let target = event.target().and_then(|t| t.dyn_into::<Element>().ok());
    let asks =
        |it: &Element| it.has_attribute("data-unchosen") && ASKS.contains(&event.key().as_str());
    target.is_some_and(|it| !asks(&it) && !matches!(it.closest(TYPING), Ok(None)))
}

#[component]
pub fn ShortcutsButton(shortcuts: Shortcuts) -> impl IntoView {
    view! {
        <button
            class="quiet"
            type="button"
            id="list-keys"
            data-testid="list-keys"
            title="Lists the keyboard shortcuts"
            aria-haspopup="dialog"
            // The menu closes first, so that the dialog returns the focus to the menu's button.
            on:click=move |_| request_animation_frame(move || shortcuts.show())
        >
            "Keyboard"
        </button>
    }
}

#[component]
pub fn ShortcutsDialog(shortcuts: Shortcuts) -> impl IntoView {
    let action = ActionStatus::keeping();
    let close = move |_| {
        if let Some(dialog) = shortcuts.dialog.get_untracked() {
            let dialog: &HtmlDialogElement = &dialog;
            dialog.close();
        }
    };
    // The browser returns the focus to the element that had it before, but there may have been
    // none.
    let closed = move |_| {
        if is_lost() {
            _ = focus_shown("#help-open, #menu-open");
        }
    };
    let switch = move |ev| shortcuts.switch(event_target_checked(&ev), action);
    let parts = SHORTCUTS
        .map(|(key, place, _)| view! { <Line keys=vec![key] words=format!("go to {place}") /> });
    let others = OTHERS.into_iter().map(|(action, lines)| {
        let lines = lines.iter().map(|(keys, words)| {
            view! { <Line keys=keys.to_vec() words=*words /> }
        });
        view! {
            <h3>{action}</h3>
            <dl>{lines.collect_view()}</dl>
        }
    });
    view! {
        <dialog
            class="card raised shortcuts"
            aria-labelledby="shortcuts-title"
            data-testid="keys-dialog"
            node_ref=shortcuts.dialog
            on:close=closed
        >
            <div class="head">
                <h2 id="shortcuts-title">"Keyboard"</h2>
                <button type="button" data-testid="keys-close" on:click=close>
                    "Close"
                </button>
            </div>
            <h3>"Outside text fields"</h3>
            <dl class:off=move || {
                !shortcuts.on.get()
            }>{parts.collect_view()} <Line keys=vec!["?"] words="open this list" /></dl>
            <p class="hint">"Without Latin letters, use the positions of a US keyboard."</p>
            <label class="check">
                <input type="checkbox" data-testid="single-keys" prop:checked=shortcuts.on on:change=switch />
                <span>"Use single-key shortcuts"</span>
            </label>
            <ActionMessage action hook="single-keys-told" />
            {others.collect_view()}
        </dialog>
    }
}

#[component]
fn Line(keys: Vec<&'static str>, #[prop(into)] words: String) -> impl IntoView {
    let keys = keys.into_iter().map(|key| {
        view! {
            <kbd translate="no">{key}</kbd>
            " "
        }
    });
    view! {
        <div>
            <dt>{keys.collect_view()}</dt>
            <dd>{words}</dd>
        </div>
    }
}
