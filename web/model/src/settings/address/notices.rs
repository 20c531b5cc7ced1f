//! Turns an address into settings, and says what is wrong with it.

use super::{Address, BEGIN, END, RUN, TEXTS};
use crate::settings::{Engine, QUESTION_MAX, Settings, parameter_names};

impl Address {
    /// Whether the link has lost its end.
    pub fn is_cut(&self) -> bool {
        if self.get(BEGIN).is_some() {
            return self.get(END).is_none();
        }
        self.get("question").is_some() && self.lacks_its_run()
    }

    /// Older links have no `begin`. With exactly these parameters, they had a run after the `#`.
    fn lacks_its_run(&self) -> bool {
        let ours = self
            .names()
            .filter(|name| *name != "speed" && parameter_names().any(|ours| ours == *name));
        ours.eq(["question", "answer", "engine"])
            && self.get("engine") == Some("sim")
            && self.get(RUN).is_none()
    }

    /// What the page opens, and what it must say about this address.
    pub fn settings(&self) -> (Settings, Vec<String>) {
        let mut plain = self.clone();
        plain.remove(&[BEGIN, END, RUN]);
        let (settings, mut notices, has_invalid) = Settings::read(plain.parameters);
        if self.is_cut() {
            return damaged(settings, "its end is missing. Ask for the whole link");
        }
        if settings.unclear_target.is_some() {
            return (settings, notices);
        }
        if has_invalid && (self.get(BEGIN).is_some() || !settings.question.is_empty()) {
            let (settings, mut all) = damaged(settings, "a part of it can't be read");
            all.append(&mut notices);
            return (settings, all);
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
fn damaged(mut settings: Settings, why: &str) -> (Settings, Vec<String>) {
    let mut notice = format!("This link is damaged: {why}.");
    if settings.engine == Engine::Room {
        settings.question.clear();
        settings.answer.clear();
    } else {
        settings = Settings::read(vec![("engine".into(), "sim".into())]).0;
        notice += " The cluster below is only an example.";
    }
    (settings, vec![notice])
}
