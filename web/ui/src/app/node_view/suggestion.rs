//! Keeps track of the experiment that the windows suggest. They share it through `localStorage`, so that all of them suggest the
//! same one, also a window that was just reopened.

use leptos::prelude::*;

use crate::cluster::controls::Controls;
use crate::state::live::Client;
use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use crate::widgets::signal::set_if_changed;
use browser::web_storage;
use model::Change;
use model::protocol::storage_keys::local;
use tab::control::settings::Hold;
use view_model::node_view::suggestion::{Observed, Prompt, Suggestion};
use view_model::summary::Summary;

/// What the cluster's state means for the current suggestion.
#[derive(Clone, PartialEq)]
struct Assessment {
    prompt: Option<Prompt>,
    is_done: bool,
    keeps_settings: bool,
}

/// Cheap to copy.
#[derive(Clone, Copy)]
pub struct Suggestions {
    storage_key: StoredValue<String>,
    client: Client,
    current: RwSignal<Suggestion>,
    /// The temporary settings that this window's button has applied. They end with this view at the latest.
    settings: StoredValue<Option<Hold>>,
    /// What this window suggests now.
    pub prompt: Memo<Option<Prompt>>,
}

impl Suggestions {
    /// There is no prompt while `has_room` is false.
    pub fn new(
        client: Client,
        shown: Shown,
        controls: Controls,
        summary: Memo<Summary>,
        has_room: Memo<bool>,
    ) -> Self {
        let storage_key = StoredValue::new(local::suggestion(&client.cluster().page.name));
        let stored = move || {
            let name = web_storage::local()?
                .get_item(&storage_key.read_value())
                .ok()??;
            Suggestion::named(&name)
        };
        let current = RwSignal::new(stored().unwrap_or_default());
        let listener = window_event_listener_untyped("storage", move |_| {
            set_if_changed(current, stored().unwrap_or_default());
        });
        on_cleanup(move || listener.remove());

        let navigation = Navigation::get();
        let assessment = Memo::new(move |_| {
            let failover = navigation.failover();
            shown.status(|status| {
                let cluster = Observed {
                    status,
                    summary: &summary.read(),
                    settings: &controls.settings.read(),
                    failover: failover.as_ref(),
                };
                let suggestion = current.get();
                Assessment {
                    prompt: suggestion.prompt(cluster),
                    is_done: suggestion.is_done(cluster),
                    keeps_settings: suggestion.keeps_settings(cluster),
                }
            })
        });
        let prompt = Memo::new(move |_| assessment.get().prompt.filter(|_| has_room.get()));
        let suggestions = Self {
            storage_key,
            client,
            current,
            settings: StoredValue::new(None),
            prompt,
        };
        Effect::new(move |_| {
            if !assessment.read().keeps_settings {
                suggestions.settings.set_value(None);
            }
        });
        // A fault counts only for a suggestion that was shown before. Otherwise one fault could complete several suggestions.
        Effect::new(move |last_shown: Option<Option<Suggestion>>| {
            let shown_now = prompt.read().as_ref().map(|prompt| prompt.suggestion);
            let last_shown = shown_now.or(last_shown.flatten());
            let is_done = assessment.read().is_done;
            if is_done && last_shown == Some(current.get()) {
                suggestions.advance();
            }
            last_shown
        });
        suggestions
    }

    /// Applies the temporary settings of a prompt's button in all tabs.
    pub fn apply(self, settings: Change) {
        if let Ok(control) = self.client.cluster().control() {
            self.settings.set_value(control.settings.hold(settings));
        }
    }

    /// Goes on to the next suggestion, in all windows.
    pub fn advance(self) {
        let next = self.current.get_untracked().next();
        self.current.set(next);
        // Without the browser's storage, each window has its own suggestion.
        _ = web_storage::local()
            .map(|storage| storage.set_item(&self.storage_key.read_value(), &next.name()));
    }
}
