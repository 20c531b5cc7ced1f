//! Turns an address into settings, and says what is wrong with it.

use super::{Address, BEGIN, END, RUN, TEXTS};
use crate::settings::{Engine, QUESTION_MAX, Settings, target};

impl Address {
    /// Whether the link has lost its end.
    pub fn is_cut(&self) -> bool {
        self.get(BEGIN).is_some() && self.get(END).is_none()
    }

    /// What the page opens, and what it must say about this address.
    pub fn settings(&self) -> (Settings, Vec<String>) {
        let is_link = self.get(BEGIN).is_some();
        let mut plain = self.clone();
        plain.remove(&[BEGIN, END, RUN]);
        // An `&` that was escaped as `&#38;` moves the parameters after it into the anchor.
        if self.anchor.contains('=') {
            plain.set(&format!("#{}", self.anchor), "");
        }
        let is_mangled = plain.names().any(target::hides_chooser);
        let (settings, mut notices, has_invalid) = Settings::read(plain.parameters, is_link);
        // A cut may leave half of any parameter, which is then no mistake of its own.
        if settings.unclear_target.is_some() && (is_mangled || !self.is_cut()) {
            return (settings, notices);
        }
        if self.is_cut() {
            let why = "it lacks its last parameter, “end”. Ask for the whole link";
            return damaged(settings, why, notices);
        }
        if has_invalid && (is_link || !settings.question.is_empty()) {
            return damaged(settings, "a part of it can't be read", notices);
        }
        for name in TEXTS {
            if self
                .get(name)
                .is_some_and(|text| text.trim().chars().count() > QUESTION_MAX)
            {
                notices.push(format!(
                    "Only the first {QUESTION_MAX} characters of the link's {name} are shown."
                ));
            }
        }
        (settings, notices)
    }
}

/// A damaged link opens a simulation, which stores nothing, and asks no question. A room's cluster doesn't depend on the link.
fn damaged(mut settings: Settings, why: &str, mut notices: Vec<String>) -> (Settings, Vec<String>) {
    let mut notice = format!("This link is damaged: {why}.");
    if settings.engine == Engine::Room {
        settings.question.clear();
        settings.answer.clear();
    } else {
        settings = Settings::read(vec![("engine".into(), "sim".into())], false).0;
        notice += " The cluster below is only an example.";
    }
    notices.insert(0, notice);
    (settings, notices)
}
