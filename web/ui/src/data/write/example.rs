//! The example in a field.

use leptos::prelude::*;

/// What a field contains at first. The click that enters the field selects it, so that typing replaces it. The
/// next click sets the caret.
#[derive(Clone, Copy)]
pub struct Example {
    pub texts: &'static [&'static str],
    /// Which of them the field has. `None` once a person has typed.
    pub at: StoredValue<Option<usize>>,
    entered: StoredValue<bool>,
    pub will_select: StoredValue<bool>,
}

impl Example {
    pub fn new(texts: &'static [&'static str]) -> Self {
        Self {
            texts,
            at: StoredValue::new(Some(0)),
            entered: StoredValue::new(false),
            will_select: StoredValue::new(false),
        }
    }

    pub fn text(self) -> Option<&'static str> {
        self.at.get_value().map(|at| self.texts[at])
    }

    /// The next example, unless a person has typed.
    pub fn advance(self) -> Option<&'static str> {
        self.at
            .update_value(|at| *at = at.map(|at| (at + 1) % self.texts.len()));
        self.text()
    }

    /// The field now has a stored value. Nothing may select it, or the next keystroke would replace all of it.
    pub fn dismiss(self) {
        self.at.set_value(None);
        self.will_select.set_value(false);
    }

    pub fn enter(self) {
        self.entered.set_value(true);
    }

    /// `text` is what the field contains, and `select` selects all of it.
    pub fn click(self, text: &str, select: impl FnOnce() + 'static) {
        let entered = self.entered.get_value();
        self.entered.set_value(false);
        self.will_select.set_value(false);
        if entered && Some(text) == self.text() {
            // If the text was selected before, the browser sets the caret only after this event.
            self.will_select.set_value(true);
            request_animation_frame(move || self.finish_click(select));
        }
    }

    /// Call this before each key, too. On a busy page, a key may come before the next frame.
    pub fn finish_click(self, select: impl FnOnce()) {
        if self.will_select.try_update_value(std::mem::take) == Some(true) {
            select();
        }
    }
}
