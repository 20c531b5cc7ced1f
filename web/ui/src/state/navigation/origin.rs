//! Remembers where a replay was opened, to return there afterwards: the focused button, and the moment that was shown.

use leptos::prelude::*;
use leptos::web_sys::{Element, HtmlElement};
use wasm_bindgen::JsCast;

use crate::state::shown::player::Player;
use crate::widgets::focus::{focus, focus_replacement, focus_shown, is_lost, is_shown};

/// Cheap to copy.
#[derive(Clone, Copy)]
pub struct Origin {
    opener: StoredValue<Option<Element>, LocalStorage>,
    /// `None` for the present.
    past_ms: StoredValue<Option<f64>>,
}

impl Origin {
    pub fn new(player: Player) -> Self {
        let origin = Self {
            opener: StoredValue::new_local(None),
            past_ms: StoredValue::default(),
        };
        // However a replay ends, its buttons disappear.
        Effect::new(move |was_replay: Option<bool>| {
            let is_replay = player.shown.scene().is_some();
            if was_replay == Some(true) && !is_replay {
                request_animation_frame(move || origin.return_focus());
            }
            is_replay
        });
        origin
    }

    /// Call this before the first scene is shown, which may hide or remove the focused button.
    pub fn remember(self, player: Player) {
        // Safari doesn't focus a button that is clicked.
        let opener = document().active_element().filter(|_| !is_lost());
        self.opener.set_value(opener);
        if player.shown.scene().is_none() {
            self.past_ms.set_value(player.shown.past_ms());
        }
        request_animation_frame(|| _ = is_focus_gone() && focus_shown(".narrator .main"));
    }

    pub fn show_moment(self, player: Player) {
        if let Some(at_ms) = self.past_ms.get_value() {
            player.look_at(at_ms);
        }
    }

    fn return_focus(self) {
        let opener = self.opener.write_value().take();
        // A panel that opens again takes the focus. Elsewhere, the visitor may have gone on to another control.
        let is_in_panel =
            |opener: &Element| is_shown(opener) && opener.matches(".panel *") == Ok(true);
        if !is_focus_gone() && !opener.as_ref().is_some_and(is_in_panel) {
            return;
        }
        match opener {
            Some(opener) if is_shown(&opener) => focus(opener.dyn_ref::<HtmlElement>()),
            // A list may have drawn its button anew.
            Some(opener) if focus_replacement(&opener, "body") => {}
            _ => _ = focus_shown(".guide .main"),
        }
    }
}

/// A hidden element keeps the focus until the browser has drawn the next frame.
fn is_focus_gone() -> bool {
    let focused = document().active_element();
    is_lost() || focused.is_some_and(|element| !is_shown(&element))
}
