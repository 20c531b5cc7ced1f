//! Escape closes what is open, one thing at a time, wherever the focus is. A panel that has the focus comes first.

use leptos::ev;
use leptos::prelude::*;

use crate::controls::selected::Selected;
use crate::panel::OpenPanel;
use crate::replay::Replay;

pub fn listen(selected: Selected, panel: OpenPanel, replay: Replay) {
    window_event_listener(ev::keydown, move |event| {
        // Dialogs and dragged nodes handle it themselves.
        let is_taken = || {
            matches!(
                document().query_selector("dialog[open], .dragged"),
                Ok(Some(_))
            )
        };
        if event.key() != "Escape" || event.default_prevented() || is_taken() {
            return;
        }
        untrack(|| {
            if selected.get().is_some() {
                selected.close();
            } else if panel.get().is_some() {
                panel.set(None);
            } else if selected.inside.get().is_some() {
                selected.inside.set(None);
            } else if replay.is_on() {
                replay.end();
            }
        });
    });
}
